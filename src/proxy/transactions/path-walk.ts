/**
 * Takes one request along the paths to its receiver, until the receiver responds.
 *
 * - A path that fails is left, and the next one takes its place.
 * - A path that is only silent stays in use, and the next one gets a copy of the request. The copy has the same branch, so a receiver that
 *   was only slow sees a retransmission. Silence therefore never fails a request before its transaction times out.
 * - A guessed path may lead to a stranger, so its provisional responses count for nothing, and a denial fails only that path.
 * - An unclear response on a guess is kept. It counts once the peer's other open flows and the paths in use have brought nothing better.
 * - The request fails when no path is in use, none is left, and the list awaits none.
 */
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Flow } from '../transport/flow.ts';
import { pathKey, type Evidence, type Path, type PathFailure, type PathList } from '../transport/path.ts';
import { evidenceOf, hasOtherSession, isOwnRefusal } from './guessed-answers.ts';

/** How long a server may stay silent before the next one is tried, in ms. */
export const SILENCE_LIMIT_MS = 4_000;
/**
 * The longer silence limit for a request other than INVITE over a connection, in ms. No 100 is due for such a request,
 * and its receiver recognises no retransmission once it has responded (RFC 3261 §17.2.2).
 */
const CONNECTION_SILENCE_MS = 10_000;
/** Endpoints choose their next hops, so the paths of one request are bounded. */
export const MAX_PATHS = 8;

/** What a walk does with its request. */
export interface WalkedRequest {
  readonly isInvite: boolean;
  /** Whether silence says anything about the path now: not without the lease, nor while the request may wait at a stalled pod. */
  silenceCounts(path: Path): boolean;
  /** Starts the transaction anew on a path. */
  restart(path: Path): void;
  sendCopy(path: Path): void;
  /** Gives the transaction a response. `path` is set if the transaction has to move to that path. */
  accept(response: SipMessage, path?: Path): void;
  /** Ends an INVITE on a path whose response the transaction does not get. */
  dismiss(path: Path, response: SipMessage): void;
  fail(): void;
}

export class PathWalk {
  readonly #runtime: Runtime;
  readonly #list: PathList;
  readonly #request: WalkedRequest;
  readonly #tried: Path[];
  /** The paths in use. The first is that of the transaction, and the others get copies. */
  #inUse: Path[];
  #silence: SilenceTimer | undefined;
  /** The last response of each path that the transaction has not got, other than a 100. */
  #withheld: Map<Path, SipMessage> | undefined;
  #unclear: { readonly path: Path; readonly response: SipMessage } | undefined;
  #isSearching = false;
  #isOver = false;
  /** The walk has ended with a provisional response, which a server may send without knowing the dialog. */
  #isUnproven = false;

  constructor(runtime: Runtime, first: Path, list: PathList, request: WalkedRequest) {
    this.#runtime = runtime;
    this.#list = list;
    this.#request = request;
    this.#tried = [first];
    this.#inUse = [first];
    this.#watch(first, list.patienceMs);
  }

  get inUse(): readonly Path[] {
    return this.#inUse;
  }

  /** Whether a later response still matters after the end of the walk: that of a stranger, or the final one on a later path. */
  get awaitsMore(): boolean {
    const mayBeStranger = (path: Path): boolean =>
      path.guess !== undefined || this.#withheld?.has(path) === true;
    return this.#tried.length > 1 && (this.#isUnproven || this.#tried.some(mayBeStranger));
  }

  /** Called when the transaction retransmits its request: sends the copies over UDP again, too. */
  repeat(): void {
    for (const path of this.#inUse.slice(1)) if (path.transport === 'UDP') this.#request.sendCopy(path);
  }

  /** The request could not be sent along a path. */
  failed(path: Path): void {
    if (this.#isOver || !this.#inUse.includes(path)) return;
    this.#list.failed?.(path);
    this.#leave(path, 'error');
  }

  /** Judges a response that has come over `from`. */
  receive(response: SipMessage, from: Flow | undefined, self: string): void {
    const path = this.#tried.length === 1 ? this.#tried[0] : this.#pathOf(from, self);
    if (!path) {
      this.#reportForLastPath(response);
      this.#accept(response, undefined);
      return;
    }
    const isSettled = this.#isOver && path === this.#inUse[0];
    if (isSettled && this.#isUnproven) this.#report(response, path);
    if (isSettled) this.#accept(response, undefined);
    else if ((path.guess && this.#list.isInDoubt?.(path)) || isOwnRefusal(response))
      this.#judge(response, path);
    else this.#believe(response, path);
  }

  #stop(): void {
    this.#isOver = true;
    this.#silence?.stop();
  }

  /**
   * Called when the transaction is over. Only now is the INVITE cancelled where a provisional response was withheld: an
   * earlier CANCEL could have hit the endpoint itself, if two paths lead there.
   */
  end(): void {
    this.#stop();
    for (const [path, response] of this.#withheld ?? [])
      if (response.status < 200) this.#request.dismiss(path, response);
  }

  #judge(response: SipMessage, path: Path): void {
    if (response.status < 200) {
      if (response.status === 100 || this.#withheld?.has(path)) return;
      (this.#withheld ??= new Map()).set(path, response);
      return;
    }
    const evidence = this.#evidenceOf(response, path);
    if (evidence === 'knows') {
      this.#withheld?.delete(path);
      this.#believe(response, path);
    } else {
      this.#withhold(response, path, evidence);
    }
  }

  #withhold(response: SipMessage, path: Path, evidence: Evidence): void {
    (this.#withheld ??= new Map()).set(path, response);
    this.#request.dismiss(path, response);
    if (this.#isOver || !this.#inUse.includes(path)) return;
    if (evidence === 'denies') this.#list.denied?.(path);
    else this.#unclear ??= { path, response };
    this.#leave(path, evidence === 'denies' ? 'denial' : 'doubt');
  }

  /**
   * What a final response says about its sender. Ringing followed by another session's SDP is a denial: some servers take a
   * re-INVITE of an unknown dialog for a new call.
   */
  #evidenceOf(response: SipMessage, path: Path): Evidence {
    const hasRung = this.#request.isInvite && this.#withheld?.has(path) === true;
    return hasRung && hasOtherSession(response, this.#list.sdp?.() ?? '') ? 'denies' : evidenceOf(response);
  }

  #believe(response: SipMessage, path: Path): void {
    if (!this.#isOver) this.#report(response, path);
    this.#accept(response, path);
  }

  #report(response: SipMessage, path: Path): void {
    this.#isUnproven = response.status < 200;
    this.#list.answered?.(path, this.#tried, evidenceOf(response));
  }

  /**
   * Credits the last path with a response that matches no path, as a server may respond from another of its addresses. The
   * earlier paths have been silent for long, so later requests should take the last one.
   */
  #reportForLastPath(response: SipMessage): void {
    const last = this.#inUse.at(-1);
    if (!this.#isOver && last && last.kind !== 'peer') this.#report(response, last);
  }

  #accept(response: SipMessage, path: Path | undefined): void {
    const other = this.#isOver || path === this.#inUse[0] ? undefined : path;
    this.#inUse = other ? [other] : this.#inUse.slice(0, 1);
    this.#stop();
    this.#request.accept(response, other);
  }

  /** The path along which a response has come. Some endpoints respond from another port or address, or over a new connection. */
  #pathOf(from: Flow | undefined, self: string): Path | undefined {
    const isAtHost = ({ address, transport }: Path): boolean =>
      address === from?.address && transport === from.transport;
    return (
      this.#tried.find((each) => from && pathKey(each, self) === pathKey(from, self)) ??
      this.#inUse.findLast(isAtHost) ??
      this.#tried.findLast(isAtHost) ??
      this.#inUse.findLast(({ guess }) => guess !== undefined || this.#inUse.length === 1)
    );
  }

  #leave(path: Path, failure: PathFailure): void {
    const [first, second] = this.#inUse;
    this.#inUse = this.#inUse.filter((each) => each !== path);
    if (path === first && second) this.#request.restart(second);
    else this.#search(failure);
  }

  #watch(path: Path, patienceMs?: number): void {
    const isQuick = path.transport === 'UDP' || this.#request.isInvite;
    const limitMs = patienceMs ?? (isQuick ? SILENCE_LIMIT_MS : CONNECTION_SILENCE_MS);
    this.#silence = new SilenceTimer(this.#runtime, limitMs, () => {
      if (!this.#request.silenceCounts(path)) {
        this.#watch(path);
        return;
      }
      this.#search('silence');
    });
  }

  #searchLater(): void {
    const { retryMs = SILENCE_LIMIT_MS } = this.#list;
    this.#silence = new SilenceTimer(this.#runtime, retryMs, this.#search.bind(this, 'error'));
  }

  #search(failure: PathFailure): void {
    if (this.#isSearching) return;
    this.#isSearching = true;
    this.#silence?.stop();
    const take = this.#take.bind(this, failure);
    if (this.#tried.length >= MAX_PATHS) take(undefined);
    else this.#list.next(this.#tried, this.#unclear ? 'doubt' : failure, take);
  }

  #take(failure: PathFailure, path: Path | undefined): void {
    const [first] = this.#inUse;
    this.#isSearching = false;
    if (this.#isOver) return;
    if (!path) {
      if (this.#unclear && (!first || failure === 'silence'))
        this.#accept(this.#unclear.response, this.#unclear.path);
      // Search again after the next silence, since the peer may yet open another flow.
      else if (first) this.#watch(first, this.#list.retryMs);
      else if (this.#list.isAwaited?.()) this.#searchLater();
      else this.#request.fail();
      return;
    }
    this.#tried.push(path);
    this.#inUse.push(path);
    this.#watch(path, this.#list.retryMs);
    if (first) this.#request.sendCopy(path);
    else this.#request.restart(path);
  }
}
