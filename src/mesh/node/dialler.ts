import { BackOff } from '../../common/back-off.ts';
import type { Link, LinkEnd } from './link.ts';

/** Head start of the pod with the lower name, so that usually only one of two pods dials. */
const HEAD_START_MS = 250;
/** Longest delay between attempts while the peer has not started yet, closes each connection at once, or has let an attempt time out. */
const CHEAP_LIMIT_MS = 200;
/** Delay between attempts after the peer has exited. More attempts would slow down the takeover, and a restarted peer dials this pod anyway. */
const EXITED_MS = 500;
/** Longest delay between attempts that cost a TLS handshake, for example with a wrong key. */
const COSTLY_LIMIT_MS = 2000;
/** A stream that ends sooner counts as a failed attempt: a second process with the name of this pod may have replaced it. */
const SHORT_STREAM_MS = 1000;
const CHEAP: ReadonlySet<LinkEnd> = new Set<LinkEnd>(['refused', 'remote', 'timeout']);

/** Connects to a peer whenever there is no stream with it. */
export class Dialler {
  readonly #dial: () => Link;
  readonly #backOff: BackOff;
  /** Whether this pod's stream is kept when both pods dial at the same time. */
  readonly #hasPriority: boolean;
  #pending: Link | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Whether there should be a stream but is none. */
  #isNeeded = false;
  #hadStream = false;

  constructor(dial: () => Link, hasPriority: boolean, random: () => number) {
    this.#dial = dial;
    this.#hasPriority = hasPriority;
    this.#backOff = new BackOff(random);
  }

  /** Connects for the first time. */
  start(): void {
    this.#isNeeded = true;
    this.#dialAfter(this.#hasPriority ? 0 : HEAD_START_MS);
  }

  /**
   * The stream has ended, `lastedMs` after it was opened. If the peer closed it, dials at once: a refused connection proves that its process
   * has ended.
   */
  lost(closedByPeer: boolean, lastedMs: number): void {
    this.#isNeeded = true;
    if (lastedMs < SHORT_STREAM_MS) {
      this.#dialAfter(this.#backOff.next(COSTLY_LIMIT_MS));
      return;
    }
    this.#backOff.reset();
    this.#dialAfter(closedByPeer ? 0 : this.#backOff.next(CHEAP_LIMIT_MS));
  }

  /**
   * The peer answers probes again. Resets the back-off, since timeouts during its stall say nothing about the next
   * attempt.
   */
  peerIsBack(): void {
    this.#backOff.reset();
    if (this.#hadStream) this.#dialAfter(0);
  }

  /** An attempt has failed. */
  failed(link: Link, how: LinkEnd): void {
    if (link !== this.#pending) return;
    this.#pending = undefined;
    if (how === 'refused' && this.#hadStream) this.#dialAfter(EXITED_MS);
    else this.#dialAfter(this.#backOff.next(CHEAP.has(how) ? CHEAP_LIMIT_MS : COSTLY_LIMIT_MS));
  }

  /** There is a stream. An attempt in progress continues only if its stream would replace that one. */
  connected(link: Link): void {
    this.#hadStream = true;
    this.#isNeeded = false;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const pending = this.#pending;
    if (link === pending) this.#pending = undefined;
    else if (!this.#hasPriority) pending?.close('duplicate');
  }

  /** Stops dialling for good. */
  stop(): void {
    this.#isNeeded = false;
    clearTimeout(this.#timer);
    this.#pending?.close('given-up');
  }

  #dialAfter(delayMs: number): void {
    if (!this.#isNeeded || this.#pending !== undefined) return;
    clearTimeout(this.#timer);
    if (delayMs === 0) this.#connect();
    else this.#timer = setTimeout(this.#connect.bind(this), delayMs);
  }

  #connect(): void {
    this.#timer = undefined;
    if (this.#isNeeded && this.#pending === undefined) this.#pending = this.#dial();
  }
}
