import { hasAgent } from '../../../dialog/first-only/agent-legs.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { isHeld } from '../../../dialog/sdp/may-be-silent.ts';
import type { KeyPress } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';

/** The time between two short silences for an agent whose call is on hold, in ms. LiveKit SIP hangs up after 15 s without RTP. */
const ROUND_MS = 1_000;

/** How soon the relay is asked again for a key that it cannot play yet, in ms. */
const RETRY_MS = 200;

/** Limits the keys that wait in a record. */
const MAX_KEYS = 32;

export interface AgentSoundsParts {
  readonly calls: Calls;
  readonly knownTargets: KnownTargets;
  readonly media: MediaSessions;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** Has the media relay send an agent the keys that have come by INFO, and silence during a hold, so that it does not hang up. */
export class AgentSounds {
  readonly #parts: AgentSoundsParts;
  /** The calls whose keys are being played. */
  readonly #playing = new WeakSet<Call>();
  /** The description of the relay's session that was last made ready for keys. A call without keys is spared that work. */
  readonly #prepared = new WeakMap<Call, string>();

  constructor(parts: AgentSoundsParts) {
    this.#parts = parts;
    const rounds = new RepeatedTask(parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    parts.calls.onAdded((record) => {
      if (parts.knownTargets.hasFirstOnly || hasAgent(record)) rounds.wake();
    });
  }

  /** Adds a key to those that the agent of a leg has yet to get; false if there is no room. The caller saves the record. */
  addKey(call: Call, to: LegIndex, key: KeyPress): boolean {
    const keys = [...keysFor(call, to), key];
    if (keys.length > MAX_KEYS) return false;
    this.#parts.writer.edit(call, ({ legs }) => (legs[to].firstOnly = { keys }));
    return true;
  }

  /** Plays the keys that wait. rtpengine adds them to the audio of the other endpoint, so it refuses them before the first packet. */
  playKeys(call: Call, to: LegIndex, isRetry = false): void {
    const { media, runtime, writer } = this.#parts;
    const [key] = keysFor(call, to);
    if (!key || this.#playing.has(call) || !call.may('play')) return;
    const { sdpOriginal, sdpSent } = call.record.legs[to];
    if (call.relayedOffer || sdpOriginal === '') return;
    // A session that is given to the relay while keys wait becomes ready for them with the next packet.
    const isReady = this.#prepared.get(call) === sdpSent;
    if (!isReady) media.restore(call);
    this.#prepared.set(call, sdpSent);
    const goOn = (isPlayed: boolean): void => {
      this.#playing.delete(call);
      const [first, ...keys] = keysFor(call, to);
      if (isPlayed && first === key && call.phase.name !== 'ended')
        writer.change(call, ({ legs }) => (legs[to].firstOnly = { keys }), 'now');
      this.playKeys(call, to, !isPlayed);
    };
    this.#playing.add(call);
    call.outbox.add(() => {
      media.commands.play(
        call.record,
        { from: otherLeg(to), key, mayWait: isReady && !isRetry },
        (isPlayed) => {
          if (isPlayed) goOn(true);
          else runtime.wheel.set(RETRY_MS, goOn, false);
        },
      );
    });
  }

  /** Returns whether another round is needed. */
  #round(): boolean {
    const { calls, knownTargets } = this.#parts;
    let isNeeded = false;
    for (const call of calls.values()) {
      isNeeded ||= knownTargets.hasFirstOnly || hasAgent(call.record);
      if (!hasAgent(call.record)) continue;
      for (const leg of BOTH_LEGS) {
        this.playKeys(call, leg);
        if (this.#needsSilence(call, leg)) this.#playSilence(call, leg);
      }
    }
    return isNeeded;
  }

  #playSilence(call: Call, to: LegIndex): void {
    const { media, runtime } = this.#parts;
    const isWanted = this.#needsSilence.bind(this, call, to);
    // Each call has its own moment in the round, so that the relay gets no bursts.
    runtime.wheel.set(parseInt(call.record.id.slice(-6), 16) % ROUND_MS, () => {
      if (isWanted()) media.commands.ring(call.record, { to, isWanted, sound: 'silence' });
    });
  }

  /** The remaining party of a transfer needs no silence, since it gets a ringing tone. */
  #needsSilence(call: Call, to: LegIndex): boolean {
    const { legs, state, transfer } = call.record;
    if (!legs[to].firstOnly || state !== 'confirmed' || transfer?.leg === otherLeg(to)) return false;
    return isHeld(legs[otherLeg(to)].sdpOriginal) && call.may('play');
  }
}

function keysFor({ record }: Call, leg: LegIndex): readonly KeyPress[] {
  return record.legs[leg].firstOnly?.keys ?? [];
}
