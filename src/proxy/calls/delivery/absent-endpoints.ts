// Holds back requests and re-homes for endpoints that have lost their connection and that the pod cannot connect to. It
// checks at intervals whether such an endpoint has connected again, and gives up after a time limit.

import type { EditableLeg, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { EDIT, editableOf, type Dialog } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PeerFlows } from '../../cluster/flows/peer-flows.ts';
import { keyOf, type Reconnections } from '../../cluster/flows/reconnections.ts';
import { RECONNECT_CHECK_MS, ABSENT_MS } from '../../cluster/flows/shared-connections.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { Call } from '../call.ts';

/** Maximum memory for requests that wait, in bytes. */
const MAX_UNSENT_BYTES = 16 * 1024 * 1024;

/** A request that could not be sent to an endpoint. */
export interface UnsentRequest {
  /** Estimated memory. */
  readonly bytes: number;
  /** The connection of the endpoint when the request was sent; see {@link connectionOf}. */
  readonly connection: string;
  /** Until when the request may wait, in ms of the monotonic clock. */
  readonly untilMs: number;
  /** Called when the endpoint has connected again, or the request has waited long enough. */
  readonly over: (isBack: boolean) => void;
}

/** Requests that wait for the same endpoint, in order. */
interface UnsentRequests {
  readonly connection: string;
  readonly requests: UnsentRequest[];
}

/** An endpoint that has to be re-homed when it has connected again. */
interface LostEndpoint {
  /** The connection that has ended. */
  readonly connection: string;
  readonly over: (isBack: boolean) => void;
}

export interface AbsentEndpointsParts {
  readonly connections: SipConnections;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly peerFlows: PeerFlows;
  readonly reconnections: Reconnections;
}

/** Endpoints whose connection has ended, and that only they can open again: browsers, and phones behind NAT. */
export class AbsentEndpoints {
  readonly #runtime: Runtime;
  readonly #parts: AbsentEndpointsParts;
  readonly #lost = new Map<Call, Map<LegIndex, LostEndpoint>>();
  /** Ended connections to other pods that have been opened again since the last check. */
  readonly #reopened = new Set<string>();
  readonly #unsent = new Map<EditableLeg, UnsentRequests>();
  #unsentBytes = 0;
  readonly #checks: RepeatedTask;

  constructor(runtime: Runtime, parts: AbsentEndpointsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#checks = new RepeatedTask(runtime.wheel, RECONNECT_CHECK_MS, () => {
      // Waiting requests are sent before endpoints are re-homed, because their CSeq numbers are lower than the
      // re-INVITE's.
      for (const [leg, unsent] of [...this.#unsent]) this.#checkUnsent(leg, unsent);
      for (const [call, legs] of [...this.#lost])
        for (const [leg, lost] of [...legs]) this.#check(call, leg, lost);
      this.#reopened.clear();
      return this.#lost.size > 0 || this.#unsent.size > 0;
    });
  }

  /**
   * An endpoint could not be re-homed. Returns whether the call waits for it; `over` is then called when it has connected again,
   * or has stayed away for too long.
   */
  add(call: Call, leg: LegIndex, over: (isBack: boolean) => void): boolean {
    const side = call.record.legs[leg];
    if (!this.#parts.nextHops.isAwaited(side)) return false;
    const legs = this.#lost.get(call) ?? new Map<LegIndex, LostEndpoint>();
    // The first entry is kept, since a later attempt may fail just while the endpoint opens its new connection.
    if (!legs.has(leg)) legs.set(leg, { connection: connectionOf(side), over });
    this.#lost.set(call, legs);
    this.#count();
    this.#checks.wake();
    return true;
  }

  has(call: Call, leg: LegIndex): boolean {
    return this.#lost.get(call)?.has(leg) === true;
  }

  /** An endpoint has connected again to the pod that had its connection, from the same address and port. */
  connected(flow: Flow): void {
    if (this.#lost.size > 0 || this.#unsent.size > 0) this.#reopened.add(keyOf(flow));
  }

  /** Stops waiting for the endpoints of a call, because the call is no longer being re-homed. */
  forget(call: Call): void {
    if (this.#lost.delete(call)) this.#count();
  }

  /**
   * Keeps a request until its receiver has connected again. Returns false if the pods can connect to that endpoint
   * themselves, the request's time is over, or there is no room.
   */
  hold(dialog: Dialog, leg: LegIndex, request: UnsentRequest): boolean {
    const to = editableOf(dialog).legs[leg];
    if (this.#unsentBytes >= MAX_UNSENT_BYTES || !this.#parts.nextHops.isAwaited(to)) return false;
    if (request.untilMs <= this.#runtime.monotonicMs()) return false;
    const unsent = this.#unsent.get(to) ?? { connection: request.connection, requests: [] };
    unsent.requests.push(request);
    this.#unsent.set(to, unsent);
    this.#unsentBytes += request.bytes;
    this.#checks.wake();
    return true;
  }

  /**
   * Whether a request failed because the endpoint has lost its connection. A timeout on a live connection does not
   * count.
   */
  isAway(leg: Leg, cause: 'timeout' | 'transport'): boolean {
    return this.#parts.nextHops.isAwaited(leg) && !(cause === 'timeout' && this.#isConnected(leg));
  }

  /** The connection without which the pods cannot reach an endpoint; undefined if they have another way. */
  onlyConnectionOf(leg: Leg): Flow | undefined {
    const { nextHops, peerFlows } = this.#parts;
    if (leg.transport === 'UDP' || leg.connectedTo === '' || !nextHops.isOnlyAtSource(leg)) return undefined;
    return peerFlows.of(leg).length === 0 ? flowTo(leg) : undefined;
  }

  /**
   * Whether requests to this endpoint are being held. Later requests have higher CSeq numbers, and must not overtake
   * them.
   */
  isHolding(call: Call, leg: LegIndex): boolean {
    return this.#unsent.has(call[EDIT].legs[leg]);
  }

  #checkUnsent(to: EditableLeg, { connection, requests }: UnsentRequests): void {
    const isBack = this.#isBack(to, connection);
    const nowMs = this.#runtime.monotonicMs();
    const waiting = isBack ? [] : requests.filter(({ untilMs }) => untilMs > nowMs);
    if (waiting.length > 0) this.#unsent.set(to, { connection, requests: waiting });
    else this.#unsent.delete(to);
    for (const { bytes, over, untilMs } of requests) {
      if (!isBack && untilMs > nowMs) continue;
      this.#unsentBytes -= bytes;
      over(isBack);
    }
  }

  #check(call: Call, leg: LegIndex, { connection, over }: LostEndpoint): void {
    const side = call[EDIT].legs[leg];
    if (!this.#parts.mesh.mayAct(call.record.shard) || !this.has(call, leg)) return;
    const isConnected = this.#isBack(side, connection);
    const { sinceMs, state } = side.rehomeResult;
    const isUnreached = state === 'unreached';
    if (isUnreached && !isConnected && this.#runtime.wallMs() - sinceMs < ABSENT_MS) return;
    const legs = this.#lost.get(call);
    legs?.delete(leg);
    if (legs?.size === 0) this.forget(call);
    // If the leg is no longer unreached, its endpoint has sent something to this pod meanwhile, and needs no re-home.
    if (isUnreached) over(isConnected);
  }

  /** Whether an endpoint has another connection, or has opened the same one again: from the same port to the same pod. */
  #isBack(leg: EditableLeg, connection: string): boolean {
    this.#parts.reconnections.follow(leg);
    if (this.#parts.peerFlows.of(leg).length > 0) return true;
    return connectionOf(leg) !== connection || this.#reopened.has(connection) || this.#isConnected(leg);
  }

  /** Whether an endpoint has a connection to this pod from the port that the call knows. A flow over UDP lives as long as its pod. */
  #isConnected(leg: Leg): boolean {
    const { connections, mesh } = this.#parts;
    if (leg.transport === 'UDP') return mesh.isUp(leg.connectedTo);
    return leg.connectedTo === mesh.pod && connections.isConnected(flowTo(leg));
  }

  #count(): void {
    this.#runtime.metrics.absentEndpoints.set(this.#lost.size);
  }
}

/**
 * A key for the connection that an endpoint has opened. Over UDP, it is the name of the pod that the endpoint's NAT
 * lets in.
 */
export function connectionOf(leg: Leg): string {
  return leg.transport === 'UDP' ? leg.connectedTo : keyOf(flowTo(leg));
}
