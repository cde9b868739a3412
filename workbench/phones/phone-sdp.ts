/** Content type of a session description. */
export const SDP = 'application/sdp';

/** Direction of media (RFC 3264 §5.1). */
export type MediaDirection = 'sendrecv' | 'sendonly' | 'recvonly' | 'inactive';

const DIRECTION = /^a=(sendrecv|sendonly|recvonly|inactive)\r?$/m;

/** The direction in a session description; `sendrecv` by default. */
export function directionOf(sdp: string): MediaDirection {
  return (DIRECTION.exec(sdp)?.[1] ?? 'sendrecv') as MediaDirection;
}

/** The direction of the answer to an offer; `holding` means that the answerer has put the call on hold (RFC 3264 §6.1, §8.4). */
export function answerDirection(offered: MediaDirection, holding: boolean): MediaDirection {
  const sends = offered === 'sendrecv' || offered === 'recvonly';
  const receives = !holding && (offered === 'sendrecv' || offered === 'sendonly');
  if (sends) return receives ? 'sendrecv' : 'sendonly';
  return receives ? 'recvonly' : 'inactive';
}

const PORTS = 10_000;
/** Ports are given in turn, so that all calls of a process can have audio at the same time. */
let portsGiven = 0;

/** The session description of one party in one call. Its version grows whenever its content changes (RFC 3264 §8). */
export class PhoneSdp {
  readonly #address: string;
  readonly #sessionId: number;
  #port: number;
  #version = 1;
  #direction: MediaDirection = 'sendrecv';

  constructor(address: string, sessionId: number) {
    this.#address = address;
    this.#sessionId = sessionId;
    this.#port = 10_000 + 2 * (portsGiven++ % PORTS);
  }

  /** Sets the direction and returns the description. */
  with(direction: MediaDirection): string {
    if (direction !== this.#direction) {
      this.#direction = direction;
      this.#version += 1;
    }
    return this.current();
  }

  /** Moves the media to another port, as after a change of network, and returns the description. */
  movePort(): string {
    this.#port += 20_000;
    this.#version += 1;
    return this.current();
  }

  /** The current description. */
  current(): string {
    const family = this.#address.includes(':') ? 'IP6' : 'IP4';
    const lines = [
      'v=0',
      `o=phone ${String(this.#sessionId)} ${String(this.#version)} IN ${family} ${this.#address}`,
      's=-',
      `c=IN ${family} ${this.#address}`,
      't=0 0',
      `m=audio ${String(this.#port)} RTP/AVP 8 0 101`,
      'a=rtpmap:101 telephone-event/8000',
      'a=ptime:20',
      `a=${this.#direction}`,
    ];
    return lines.map((line) => `${line}\r\n`).join('');
  }
}
