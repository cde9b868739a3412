import { decode, encode } from '../../../../src/proxy/media/engines/bencode.ts';

/** An rtpengine that puts its own address into descriptions. */
export class SimRelay {
  readonly mediaAddress: string;
  readonly sessions: Set<string> = new Set();
  /** The `o=` name in the last offer of each session, also of former ones. */
  readonly offerers: Map<string, string> = new Map();
  /** The offers and answers that it has got. */
  descriptions = 0;
  isRunning = true;

  constructor(mediaAddress: string) {
    this.mediaAddress = mediaAddress;
  }

  /** The reply to a command; undefined for none. */
  answer(text: string): string | undefined {
    if (!this.isRunning) return undefined;
    const { command, 'call-id': id = '', sdp = '' } = decode(text) as Record<string, string>;
    if (command === 'ping') return encode({ result: 'pong' });
    if (command === 'offer') {
      this.sessions.add(id);
      this.offerers.set(id, /^o=(\S+)/m.exec(sdp)?.[1] ?? '');
    }
    if (!this.sessions.has(id)) return encode({ result: 'error', 'error-reason': 'Unknown call-id' });
    if (command === 'delete') this.sessions.delete(id);
    if (sdp !== '') this.descriptions++;
    return encode({ result: 'ok', sdp: sdp.replace(/^c=.*/m, `c=IN IP4 ${this.mediaAddress}`) });
  }
}
