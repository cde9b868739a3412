/**
 * Takes one request along the paths to its receiver, until its first response.
 *
 * - A path that fails is left, and the next one takes its place.
 * - A path that is only silent stays in use, and the next one gets a copy of the request. The copy has the same branch, so a receiver that
 *   was only slow sees a retransmission. Silence therefore never fails a request before its transaction times out.
 * - The request fails when no path is in use and none is left.
 */
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Flow } from '../transport/flow.ts';
import { pathKey, type Path, type PathFailure, type PathList } from '../transport/path.ts';

/** How long a server may stay silent before the next one is tried, in ms. */
export const SILENCE_LIMIT_MS = 4_000;
/**
 * The same for a request other than INVITE over a connection. No 100 is due for it, and its receiver recognises no retransmission once it
 * has responded (RFC 3261 §17.2.2).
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
  noteSilence(path: Path): void;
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
  #isSearching = false;
  #isOver = false;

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

  /** The transaction retransmits its request. */
  repeat(): void {
    for (const path of this.#inUse.slice(1)) if (path.transport === 'UDP') this.#request.sendCopy(path);
  }

  /** The request could not be sent along a path. */
  failed(path: Path): void {
    if (this.#isOver || !this.#inUse.includes(path)) return;
    const [first, second] = this.#inUse;
    this.#inUse = this.#inUse.filter((each) => each !== path);
    this.#list.failed?.(path);
    if (path === first && second) this.#request.restart(second);
    else this.#search('error');
  }

  /** Ends the walk with a response that has come over `from`. Returns its path, unless that is the path of the transaction. */
  answered(from: Flow | undefined, self: string): Path | undefined {
    const [first, second] = this.#inUse;
    const path = second ? from && pathOf(from, this.#inUse, self) : first;
    this.stop();
    if (path) this.#list.answered?.(path, this.#tried);
    return path === first ? undefined : path;
  }

  stop(): void {
    this.#isOver = true;
    this.#silence?.stop();
  }

  #watch(path: Path, patienceMs?: number): void {
    const isQuick = path.transport === 'UDP' || this.#request.isInvite;
    const limitMs = patienceMs ?? (isQuick ? SILENCE_LIMIT_MS : CONNECTION_SILENCE_MS);
    this.#silence = new SilenceTimer(this.#runtime, limitMs, () => {
      if (!this.#request.silenceCounts(path)) {
        this.#watch(path);
        return;
      }
      this.#request.noteSilence(path);
      this.#search('silence');
    });
  }

  #search(failure: PathFailure): void {
    if (this.#isSearching) return;
    this.#isSearching = true;
    this.#silence?.stop();
    if (this.#tried.length >= MAX_PATHS) this.#take(undefined);
    else this.#list.next(this.#tried, failure, this.#take.bind(this));
  }

  #take(path: Path | undefined): void {
    const [first] = this.#inUse;
    this.#isSearching = false;
    if (this.#isOver) return;
    if (!path) {
      // The peer may yet open another flow.
      if (first) this.#watch(first);
      else this.#request.fail();
      return;
    }
    this.#tried.push(path);
    this.#inUse.push(path);
    this.#watch(path);
    if (first) this.#request.sendCopy(path);
    else this.#request.restart(path);
  }
}

/** The path along which a response has come. Some endpoints respond from another port, or over a new connection. */
function pathOf(from: Flow, paths: readonly Path[], self: string): Path | undefined {
  return (
    paths.find((each) => pathKey(each, self) === pathKey(from, self)) ??
    paths.findLast(({ address, transport }) => address === from.address && transport === from.transport)
  );
}
