import { BoundedMap } from '../../common/bounded-map.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Flow } from '../transport/flow.ts';
import type { SipConnections } from '../transport/sockets.ts';

/** How long requests wait for a connection, in ms. It is short because re-homing waits, too; a slower connection serves later requests. */
const PATIENCE_MS = 100;
/** How long a peer that has refused a connection or was silent gets datagrams at once, in ms. */
const REMEMBERED_MS = 60_000;
/** Endpoints choose their next hops, so the number of those that are remembered is bounded. */
const MAX_PEERS = 10_000;

type Use = (hasTcp: boolean) => void;

/** A peer that is not known to have TCP. */
interface Doubt {
  /** The requests that wait for the connection; undefined once it is late or has failed. */
  waiting: Use[] | undefined;
  readonly untilMs: number;
}

/** Finds out which peers that are reached over UDP take TCP at the same port. */
export class TcpTrials {
  readonly #runtime: Runtime;
  readonly #connections: SipConnections;
  readonly #doubts = new BoundedMap<string, Doubt>({ count: MAX_PEERS });

  constructor(runtime: Runtime, connections: SipConnections) {
    this.#runtime = runtime;
    this.#connections = connections;
  }

  /** Tells `use` whether a request can take this flow over TCP: at once, unless a connection has to be tried first. */
  ask(flow: Flow, use: Use): void {
    const doubt = this.#doubts.get(keyOf(flow));
    if (doubt?.waiting) doubt.waiting.push(use);
    else if (doubt && doubt.untilMs > this.#runtime.monotonicMs()) use(false);
    else if (this.#connections.hasConnection(flow)) use(true);
    else this.#try(flow, use);
  }

  /** A request over the connection has got no response in time. */
  noteSilence(flow: Flow): void {
    this.#doubt(flow, undefined);
  }

  /** A request over the connection has got a response, however late. */
  noteAnswer(flow: Flow): void {
    this.#doubts.delete(keyOf(flow));
  }

  #try(flow: Flow, use: Use): void {
    const doubt = this.#doubt(flow, [use]);
    const settle = (hasTcp: boolean): void => {
      const { waiting = [] } = doubt;
      patience.stop();
      doubt.waiting = undefined;
      if (hasTcp) this.#doubts.delete(keyOf(flow));
      for (const each of waiting) each(hasTcp);
    };
    const patience = new SilenceTimer(this.#runtime, PATIENCE_MS, settle.bind(undefined, false));
    this.#connections.open(flow, settle);
  }

  #doubt(flow: Flow, waiting: Use[] | undefined): Doubt {
    const doubt = { waiting, untilMs: this.#runtime.monotonicMs() + REMEMBERED_MS };
    this.#doubts.set(keyOf(flow), doubt);
    return doubt;
  }
}

function keyOf({ address, listener, port }: Flow): string {
  return `${listener} ${address} ${String(port)}`;
}
