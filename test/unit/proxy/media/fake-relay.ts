import type { NgReply } from '../../../../src/proxy/media/engines/ng-protocol.ts';
import type { RelayRequest } from '../test-pod.ts';

type Tag = 'caller' | 'callee';

const NOTHING_MEASURED = { callerPackets: 0, calleePackets: 0, mos: 0 };

/** What a relay makes of a session description. */
export function relayed(sdp: string): string {
  return sdp.replace(/^c=.*/m, 'c=IN IP4 relay');
}

/** The session of one call at a media relay, which knows its endpoints as rtpengine does: by offers and answers in turns. */
export class FakeRelay {
  /** The last description of each endpoint. */
  readonly known: Record<Tag, string> = { caller: '', callee: '' };
  /** Who has made an offer that is not answered yet. */
  offerer: Tag | undefined;
  /** Answers without an offer. rtpengine accepts them, and mixes up the capabilities of the two endpoints. */
  strayAnswers = 0;
  readonly deleted: Tag[] = [];
  /** To whom it has played tones, and in whose place keys. */
  readonly played: string[] = [];
  playsKeys = true;
  /** What it has counted, whenever it is asked. */
  measure = (): NgReply['quality'] => NOTHING_MEASURED;

  /** Answers these requests, and removes them. */
  serve(requests: RelayRequest[]): void {
    for (let next = requests.shift(); next; next = requests.shift()) next.settled(this.#reply(next.command));
  }

  #reply({ command, sdp, ...tags }: RelayRequest['command']): NgReply {
    const reply = { result: 'ok', sdp: relayed(String(sdp)), quality: this.measure() };
    const offerer = tags['from-tag'] as Tag;
    if (command === 'offer') {
      this.known[offerer] = String(sdp);
      this.offerer = offerer;
    } else if (command === 'answer') {
      if (this.offerer !== offerer) this.strayAnswers++;
      this.known[tags['to-tag'] as Tag] = String(sdp);
      this.offerer = undefined;
    } else if (command === 'delete') {
      this.deleted.push(offerer);
    } else if (command === 'play media') {
      this.played.push(`${offerer} tone`);
    } else if (command === 'play DTMF') {
      this.played.push(`${offerer} ${tags['code']} ${tags['duration']}`);
      if (!this.playsKeys) return { ...reply, result: 'error' };
    }
    return reply;
  }
}
