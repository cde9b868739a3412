import type { LegIndex } from '../../../dialog/record/record.ts';
import type { KeyPress } from '../../../sip/index.ts';
import { NG, type NgCommand } from './ng-protocol.ts';
import type { RelayChannel } from './relay-channel.ts';
import { TAGS, type RelaySession, type RelaySounds, type Sound } from './relay-engine.ts';
import { RINGING_TONE, SHORT_SILENCE } from './ringing-tone.ts';

/** The level of a key, in dB below 0 dBm0. Without one, rtpengine sends the lowest level, which receivers reject (RFC 4733 §2.3.4). */
const KEY_VOLUME = 8;

/** Has rtpengine play keys and tones. */
export class RtpengineSounds implements RelaySounds {
  readonly #channel: RelayChannel;

  constructor(channel: RelayChannel) {
    this.#channel = channel;
  }

  count({ id, relay }: RelaySession, from: LegIndex, settled: (packets: number) => void): void {
    this.#channel.ask(relay, NG, { command: 'query', 'call-id': id }, (reply) => {
      settled(reply?.quality?.[from === 0 ? 'callerPackets' : 'calleePackets'] ?? 0);
    });
  }

  play(
    { id, relay }: RelaySession,
    from: LegIndex,
    key: KeyPress,
    settled: (isPlayed: boolean) => void,
  ): void {
    const command: NgCommand = {
      command: 'play DTMF',
      'call-id': id,
      'from-tag': TAGS[from],
      code: key.event,
      duration: key.durationMs,
      volume: KEY_VOLUME,
    };
    this.#channel.ask(relay, NG, command, (reply) => {
      settled(reply?.result === 'ok');
    });
  }

  ring({ id, relay }: RelaySession, to: LegIndex, sound: Sound): void {
    const command: NgCommand = {
      command: 'play media',
      'call-id': id,
      'from-tag': TAGS[to],
      blob: sound === 'ringing' ? RINGING_TONE : SHORT_SILENCE,
    };
    this.#channel.ask(relay, NG, command, () => undefined);
  }
}
