import type { Session } from '../endpoints/phone-dialog.ts';

export const [PCMU, PCMA] = ['0', '8'];

export function formatsIn(sdp: string): string[] {
  return /^m=audio \S+ \S+ ([\d ]+)/m.exec(sdp)?.[1].split(' ') ?? [];
}

/** Hosts differ in their ports, so that the judge can tell whose port an endpoint is told. */
function portAt(host: string): number {
  return 4_000 + 2 * host.split('.').reduce((sum, part) => sum + Number(part), 0);
}

/** The side of a session as RFC 3264 wants it: it answers a hold, and raises its version with each change. */
export class StrictSession implements Session {
  /** The only address that it accepts in offers; '' for any. */
  boundTo = '';
  readonly #tag: string;
  readonly #host: string;
  #holds = false;
  readonly #codecs: readonly string[];
  #last = '';
  #version = 0;

  constructor(tag: string, address: string, codecs: readonly string[] = [PCMU]) {
    this.#codecs = codecs;
    this.#tag = tag;
    [this.#host = ''] = address.split(':');
  }

  offer(direction: 'sendonly' | 'sendrecv'): string {
    this.#holds = direction === 'sendonly';
    return this.#describe(direction, this.#codecs);
  }

  answer(offer: string): string | undefined {
    if (this.boundTo !== '' && !offer.includes(`c=IN IP4 ${this.boundTo}\r`)) return undefined;
    const sends = !/^a=(sendonly|inactive)/m.test(offer);
    const receives = !this.#holds && !/^a=(recvonly|inactive)/m.test(offer);
    const common =
      offer === '' ? this.#codecs : formatsIn(offer).filter((each) => this.#codecs.includes(each));
    if (common.length === 0) return undefined;
    if (sends) return this.#describe(receives ? 'sendrecv' : 'sendonly', common);
    return this.#describe(receives ? 'recvonly' : 'inactive', common);
  }

  #describe(direction: string, codecs: readonly string[]): string {
    const summary = [direction, ...codecs].join();
    if (summary !== this.#last) this.#version++;
    this.#last = summary;
    const lines = [
      'v=0',
      `o=${this.#tag} 1 ${String(this.#version)} IN IP4 ${this.#host}`,
      's=-',
      `c=IN IP4 ${this.#host}`,
      't=0 0',
      `m=audio ${portAt(this.#host)} RTP/AVP ${codecs.join(' ')}`,
      `a=${direction}`,
    ];
    return lines.map((line) => `${line}\r\n`).join('');
  }
}

/** Returns the same session for the same tag. */
export function strictSessions(address: string, codecs?: readonly string[]): (tag: string) => StrictSession {
  const sessions = new Map<string, StrictSession>();
  return (tag) => {
    const session = sessions.get(tag) ?? new StrictSession(tag, address, codecs);
    sessions.set(tag, session);
    return session;
  };
}
