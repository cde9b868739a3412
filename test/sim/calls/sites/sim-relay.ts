import { decode, encode } from '../../../../src/proxy/media/engines/bencode.ts';
import { profileIn } from '../servers/strict-session.ts';

/** An rtpengine that puts its own address into descriptions, and gives each side its profile. */
export class SimRelay {
  readonly mediaAddress: string;
  readonly sessions: Set<string> = new Set();
  /** The `o=` name in the last offer of each session, also of former ones. */
  readonly offerers: Map<string, string> = new Map();
  /** The profile of the last offer in each session, which its answer gets. */
  readonly #profiles = new Map<string, string>();
  /** The sessions whose callee has been offered a port for a caller without an offer. It keeps that port. */
  readonly #assumed = new Set<string>();
  /** The offers and answers that it has got. */
  descriptions = 0;
  isRunning = true;

  constructor(mediaAddress: string) {
    this.mediaAddress = mediaAddress;
  }

  /** The reply to a command; undefined for none. */
  answer(text: string): string | undefined {
    if (!this.isRunning) return undefined;
    const { command, 'call-id': id = '', sdp = '', ...rest } = decode(text) as Record<string, string>;
    if (command === 'ping') return encode({ result: 'pong' });
    if (command === 'offer') {
      this.sessions.add(id);
      this.#profiles.set(id, profileIn(sdp));
      this.offerers.set(id, /^o=(\S+)/m.exec(sdp)?.[1] ?? '');
    }
    if (!this.sessions.has(id)) return encode({ result: 'error', 'error-reason': 'Unknown call-id' });
    if (command === 'delete') this.sessions.delete(id);
    if (sdp !== '') this.descriptions++;
    const profile = rest['transport-protocol'] ?? this.#profiles.get(id);
    const isLatched = this.#isLatched(id, sdp, rest['replace']);
    const converted = sdp.replace(
      /(?<=^m=audio )(\S+) \S+/m,
      (_, port) => `${isLatched ? 9 : port} ${profile}`,
    );
    return encode({ result: 'ok', sdp: converted.replace(/^c=.*/m, `c=IN IP4 ${this.mediaAddress}`) });
  }

  #isLatched(id: string, sdp: string, replace = ''): boolean {
    if (sdp.includes('m=audio 9 ')) this.#assumed.add(id);
    return this.#assumed.has(id) && replace.includes('zero-address');
  }
}
