import { BoundedMap } from '../../common/bounded-map.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { Flow } from '../transport/flow.ts';
import type { SipConnections } from '../transport/sockets.ts';

/** How long requests wait for a connection, in ms. It is short because re-homing waits, too; a slower connection serves later requests. */
const PATIENCE_MS = 100;
/** How long a peer that has refused a connection or was silent gets datagrams at once, in ms. */
const REMEMBERED_MS = 60_000;
/** Endpoints choose their next hops, so the number of remembered peers is bounded. */
const MAX_PEERS = 10_000;

type Use = (hasTcp: boolean) => void;

/** A peer that is not known to have TCP. */
interface Probe {
  /** The requests that wait for the connection; undefined once it is late or has failed. */
  waiting: Use[] | undefined;
  readonly untilMs: number;
}

/** Finds out which peers that are reached over UDP take TCP at the same port. */
export class TcpProbes {
  readonly #runtime: Runtime;
  readonly #connections: SipConnections;
  readonly #tcpProbes = new BoundedMap<string, Probe>({ count: MAX_PEERS });

  constructor(runtime: Runtime, connections: SipConnections) {
    this.#runtime = runtime;
    this.#connections = connections;
  }

  /**
   * Tells `use` whether a request can take this flow over TCP: at once, unless a connection has to be tried first. A flow
   * through a gateway is not probed, since the gateway tries TCP with the request itself.
   */
  ask(flow: Flow, use: Use): void {
    const probe = this.#tcpProbes.get(keyOf(flow));
    if (probe?.waiting) probe.waiting.push(use);
    else if (probe && probe.untilMs > this.#runtime.monotonicMs()) use(false);
    else if (flow.via !== undefined || this.#connections.hasConnection(flow)) use(true);
    else this.#try(flow, use);
  }

  /** A request over the connection has got no response in time. */
  noteSilence(flow: Flow): void {
    this.#note(flow, undefined);
  }

  /** A request over the connection has got a response, however late. */
  noteAnswer(flow: Flow): void {
    this.#tcpProbes.delete(keyOf(flow));
  }

  #try(flow: Flow, use: Use): void {
    const probe = this.#note(flow, [use]);
    const settle = (hasTcp: boolean): void => {
      const { waiting = [] } = probe;
      patience.stop();
      probe.waiting = undefined;
      if (hasTcp) this.#tcpProbes.delete(keyOf(flow));
      for (const each of waiting) each(hasTcp);
    };
    const patience = new SilenceTimer(this.#runtime, PATIENCE_MS, settle.bind(undefined, false));
    this.#connections.open(flow, settle);
  }

  #note(flow: Flow, waiting: Use[] | undefined): Probe {
    const probe = { waiting, untilMs: this.#runtime.monotonicMs() + REMEMBERED_MS };
    this.#tcpProbes.set(keyOf(flow), probe);
    return probe;
  }
}

function keyOf({ address, listener, port }: Flow): string {
  return `${listener} ${address} ${String(port)}`;
}
