import type { Flow } from './flow.ts';

/** Why a flow leads to the endpoint of a leg (design §5). */
export type PathKind =
  /** The flow of the leg's last request or of its registration. */
  | 'own'
  /** Another flow that the same trunk or device has opened. */
  | 'peer'
  /** The first Route, or the Contact of a server. */
  | 'server'
  /** The Contact of an endpoint that may be a phone. */
  | 'contact'
  /** The host from which the endpoint sends. */
  | 'source'
  /** The address of the server in its target. */
  | 'listed'
  /** UDP to an address that has refused a connection. */
  | 'datagram';

/**
 * Why a request gives up a path. `error`: the request could not be sent, or its connection has ended. `denial`: a guessed
 * path has led to a host without the dialog. `doubt`: the response on a guessed path does not show who has sent it.
 */
export type PathFailure = 'error' | 'silence' | 'denial' | 'doubt';

/** What a response says about its sender. `unclear`: a stranger may send it as well as the endpoint, like a challenge. */
export type Evidence = 'knows' | 'denies' | 'unclear';

/** The flow of a request, and its place among the paths to the same receiver. */
export interface Path extends Flow {
  kind?: PathKind;
  /**
   * Set if the endpoint may share this address with others. A guess is `confirmed` once the endpoint has responded there, for as long as
   * that connection lasts. Left out for a path that is proven by itself, such as the Contact that the endpoint has named.
   */
  guess?: 'open' | 'confirmed' | undefined;
  /** Left out if this is the only path. */
  list?: PathList;
}

/** The paths to one receiver, best first. */
export interface PathList {
  /** How long the first path may stay silent, in ms, if that is shorter than usual. */
  readonly patienceMs?: number | undefined;
  /** After how long the list is asked again if it has no further path, in ms, if that is sooner than usual. */
  readonly retryMs?: number | undefined;
  /** Whether a request whose paths have all failed waits for another one. */
  isAwaited?(): boolean;
  /** Gives `use` the best path that a request has not tried, at once unless a name has to be resolved. */
  next(tried: readonly Path[], failure: PathFailure, use: (path: Path | undefined) => void): void;
  /** A request could not be sent along a path. */
  failed?(path: Path): void;
  /** Whether a response along a guessed path may now come from another host than the endpoint. */
  isInDoubt?(path: Path): boolean;
  /** The endpoint's own session description. */
  sdp?(): string;
  /** A path has led to a stranger. */
  denied?(path: Path): void;
  /** The request has accepted a response along `path`, one of those tried. `evidence` is what it says about its sender. */
  answered?(path: Path, tried: readonly Path[], evidence: Evidence): void;
}

/** Whether a path exists only at the pod that has its connection, or that a NAT admits. */
export function isBound({ kind }: Path): boolean {
  return kind === 'own' || kind === 'peer';
}

/** A key that is equal for all flows from one pod to one remote socket. `self` is the pod of a flow without `via`. */
export function pathKey({ address, listener, port, transport, via }: Flow, self: string): string {
  return `${via ?? self} ${listener} ${transport} ${address} ${String(port)}`;
}

/** Returns `first` with a fixed list of the paths to try after it. */
export function inOrder(first: Path, ...rest: readonly Path[]): Path {
  const list: PathList = {
    next: (tried, _failure, use) => {
      use(rest[tried.length - 1]);
    },
  };
  return { ...first, list };
}
