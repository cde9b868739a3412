import type { Session } from '../endpoints/phone-dialog.ts';

export const [PCMU, PCMA] = ['0', '8'];

export function formatsIn(sdp: string): string[] {
  return /^m=audio \S+ \S+ ([\d ]+)/m.exec(sdp)?.[1].split(' ') ?? [];
}

export function profileIn(sdp: string): string | undefined {
  return /^m=audio \S+ (\S+)/m.exec(sdp)?.[1];
}

/** Hosts differ in their ports, so that the judge can tell whose port an endpoint is told. */
function portAt(host: string): number {
  return 4_000 + 2 * host.split('.').reduce((sum, part) => sum + Number(part), 0);
}

/** The side of a session as RFC 3264 wants it: it answers a hold, and raises its version with each change. */
export class StrictSession implements Session {
  /** The only address that it accepts in offers; '' for any. */
  boundTo = '';
  /** That of its offers. It takes over that of each offer which it answers. */
  profile = 'RTP/AVP';
  /** After an offer of `recvonly`, its own offers are `sendonly`, until another offer comes. */
  remembersDirection = false;
  #wasOfferedRecvonly = false;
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
    return this.#describe(
      this.remembersDirection && this.#wasOfferedRecvonly ? 'sendonly' : direction,
      this.#codecs,
    );
  }

  answer(offer: string): string | undefined {
    if (this.boundTo !== '' && !offer.includes(`c=IN IP4 ${this.boundTo}\r`)) return undefined;
    const sends = !/^a=(sendonly|inactive)/m.test(offer);
    const receives = !this.#holds && !/^a=(recvonly|inactive)/m.test(offer);
    const common =
      offer === '' ? this.#codecs : formatsIn(offer).filter((each) => this.#codecs.includes(each));
    if (common.length === 0) return undefined;
    this.profile = profileIn(offer) ?? this.profile;
    if (offer !== '') this.#wasOfferedRecvonly = /^a=recvonly/m.test(offer);
    if (sends) return this.#describe(receives ? 'sendrecv' : 'sendonly', common);
    return this.#describe(receives ? 'recvonly' : 'inactive', common);
  }

  #describe(direction: string, codecs: readonly string[]): string {
    const summary = [direction, this.profile, ...codecs].join();
    if (summary !== this.#last) this.#version++;
    this.#last = summary;
    const lines = [
      'v=0',
      `o=${this.#tag} 1 ${String(this.#version)} IN IP4 ${this.#host}`,
      's=-',
      `c=IN IP4 ${this.#host}`,
      't=0 0',
      `m=audio ${portAt(this.#host)} ${this.profile} ${codecs.join(' ')}`,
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

/** In what the sessions of user agents differ. */
export type SessionHabits = Partial<Pick<StrictSession, 'profile' | 'remembersDirection'>>;

/** The same sessions, each of which begins with these habits. */
export function withHabits(
  sessionOf: (tag: string) => Session,
  habits: SessionHabits,
): (tag: string) => Session {
  const begun = new Set<string>();
  return (tag) => {
    if (!begun.has(tag)) Object.assign(sessionOf(tag), habits);
    begun.add(tag);
    return sessionOf(tag);
  };
}
