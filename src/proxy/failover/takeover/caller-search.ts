import { isWebSocket } from '../../../common/transport.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { Liveness } from '../../calls/liveness/liveness.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';

/**
 * In ms: how long a caller has to respond, how long it has to reconnect, and the pause between two attempts to ask it.
 */
const LIMIT_MS = 3_000;
const RECONNECT_MS = 6_000;
const RETRY_MS = 700;

export interface CallerSearchParts {
  readonly connections: SipConnections;
  readonly liveness: Liveness;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
}

/** The caller of a call that rang at a dead pod. */
export interface SoughtCaller {
  readonly record: EditableRecord;
  /** The flow on which the caller's INVITE arrived, and the port in its Via. */
  readonly flow: Flow;
  readonly viaPort: number;
  /** Gets the flow for responses; undefined if the caller has given up or cannot be reached. */
  readonly found: (flow: Flow | undefined) => void;
}

/**
 * Finds out whether a caller still waits. Some stacks give up an INVITE with its connection, and others take the responses over a new one
 * (RFC 3261 §18.2.2). An OPTIONS in the early dialog tells them apart.
 */
export class CallerSearch {
  readonly #parts: CallerSearchParts;
  readonly #caller: SoughtCaller;
  #isOver = false;

  constructor(parts: CallerSearchParts, caller: SoughtCaller) {
    this.#parts = parts;
    this.#caller = caller;
  }

  start(): void {
    const { mesh, runtime, stalled } = this.#parts;
    const { flow } = this.#caller;
    if (flow.transport === 'UDP' || mesh.isUp(flow.via) || stalled.has(flow.via ?? '')) {
      this.#finish(flow);
    } else if (isWebSocket(flow.transport)) {
      this.#finish(undefined);
    } else {
      new SilenceTimer(runtime, this.#mayReconnect ? RECONNECT_MS : LIMIT_MS, this.#tryVia.bind(this));
      this.#ask();
    }
  }

  get #mayReconnect(): boolean {
    return this.#parts.nextHops.isAwaited(this.#caller.record.legs[0]);
  }

  #ask(): void {
    const { liveness, nextHops, runtime } = this.#parts;
    const { record } = this.#caller;
    const [{ localTag }] = record.legs;
    if (this.#isOver) return;
    liveness.crossCheck(record, 0, {
      first: 'OPTIONS',
      // CSeq 0, since some callers carry the number over into the call's next dialog, which begins with 1. A 500 for
      // this number also proves that the dialog exists.
      cseq: 0,
      localTag: localTag || runtime.random.hex(8),
      done: (answer) => {
        if (answer === 'silent') runtime.wheel.set(RETRY_MS, this.#ask.bind(this));
        // Without an early dialog, a 481 only shows that the caller can be reached.
        else if (answer === 'gone' && localTag !== '') this.#finish(undefined);
        else nextHops.ofLeg(record, 0, this.#reachedOver.bind(this));
      },
    });
  }

  /**
   * Sends the responses over the connection on which the check has worked, unless that has another transport or leads
   * to another proxy.
   */
  #reachedOver({ address, port, transport, via }: Flow): void {
    const flow = { ...this.#caller.flow, address, port };
    if (via === undefined) delete flow.via;
    else flow.via = via;
    const isSender = address === this.#caller.flow.address || this.#mayReconnect;
    if (!isSender || transport !== flow.transport) this.#tryVia();
    else this.#finish(flow);
  }

  /** Connects to the caller at the port in its Via. A caller that ignores OPTIONS counts as waiting if it accepts. */
  #tryVia(): void {
    const { connections, gateways, runtime } = this.#parts;
    const { flow, viaPort } = this.#caller;
    if (gateways.isBeyondReach(flow)) this.#finish(undefined);
    if (this.#isOver) return;
    new SilenceTimer(runtime, LIMIT_MS, this.#finish.bind(this, undefined));
    connections.open({ ...flow, port: viaPort }, (isOpen) => {
      this.#finish(isOpen ? flow : undefined);
    });
  }

  #finish(flow: Flow | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#caller.found(flow);
  }
}
