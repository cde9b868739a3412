// Gets final responses to endpoints whose request came through, or was handled by, a pod that has died since. Such a
// response has no transaction or connection any more, so it is sent along whatever path the endpoint has now.

import { BoundedMap } from '../../../common/bounded-map.ts';
import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type {
  EditableRecord,
  Leg,
  LegIndex,
  PassedRequest,
  PeerAddress,
} from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { parseMessage, serverKey, SipMessage } from '../../../sip/index.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo, type Flow, type Send } from '../../transport/flow.ts';
import { pathKey } from '../../transport/path.ts';
import type { Call } from '../call.ts';
import type { Calls } from '../call-table.ts';
import type { CallWriter } from '../call-writer.ts';

const ROUND_MS = 1_000;
/** How long a response waits for a new connection, or over UDP for a repeat of its request, in ms. Its receiver waits for 32 s. */
const PATIENCE_MS = 12_000;
/** The response to a request of this age may be lost with a pod that has just fallen silent, in ms. */
const RECENT_MS = 4_000;
/** The limit on the number of remembered requests, and on the number of responses that wait. */
const MAX_RECENT = 10_000;

export interface OwedResponsesParts {
  readonly calls: Calls;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly runtime: Runtime;
  readonly send: Send;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** A request that has come over the connection of another pod. */
interface ForwardedRequest extends Pick<ServerHandle, 'flow' | 'tx'> {
  readonly id: string;
  readonly from: LegIndex;
}

/** A response whose receiver may still connect again. */
interface OwedResponse {
  readonly record: EditableRecord;
  readonly to: LegIndex;
  /** The Call-ID of the receiver's leg, which shows whether the leg has got another endpoint meanwhile. */
  readonly callId: string;
  readonly text: string;
  /** The keys of the paths along which the response has been sent. */
  readonly tried: Set<string>;
  readonly untilMs: number;
}

/**
 * Sends the final responses that were lost with a dead pod. Otherwise their receivers would time out and end the call
 * (RFC 3261 §12.2.1.2).
 */
export class OwedResponses {
  readonly #parts: OwedResponsesParts;
  readonly #recent: BoundedMap<string, ForwardedRequest>;
  readonly #owed = new Set<OwedResponse>();
  readonly #rounds: RepeatedTask;

  constructor(parts: OwedResponsesParts) {
    const { monotonicMs, wheel } = parts.runtime;
    this.#parts = parts;
    const ms = RECENT_MS + parts.mesh.suspectAfterMs;
    this.#recent = new BoundedMap({ count: MAX_RECENT, age: { ms, nowMs: monotonicMs } });
    this.#rounds = new RepeatedTask(wheel, ROUND_MS, () => {
      for (const owed of this.#owed) this.#tryPath(owed);
      return this.#owed.size > 0;
    });
    parts.mesh.onDeath((pod) => {
      // Deferred until the pod has been marked as stalled, which it is if it may come back.
      wheel.set(0, this.#podDied.bind(this, pod));
    });
  }

  /**
   * Remembers a request that another pod has forwarded from its connection, in case that pod dies with the response.
   * INVITEs are left out, since transactions and re-homes retransmit their responses.
   */
  watch(call: Call, from: LegIndex, { flow, key, request, tx }: ServerHandle): void {
    if (flow.transport !== 'UDP' && request.method !== 'INVITE')
      this.#recent.set(key, { id: call.record.id, from, flow, tx });
  }

  /**
   * Answers the requests that a former owner has passed on, unless that process is still alive to answer them itself.
   */
  inherit(call: Call, former: { readonly pod: string; readonly boot: string } | undefined): void {
    const { stalled, writer } = this.#parts;
    const { passed = [] } = call.record;
    const done = (isBack: boolean): void => {
      if (!isBack) for (const request of passed) this.#substitute(call, request);
    };
    writer.edit(call, (record) => (record.passed = undefined));
    if (former) stalled.wait(former.pod, done, former.boot);
  }

  /**
   * Sends a response without a transaction to `peer`. If the endpoint depends on its connection, the response takes the
   * best path to its leg instead, and again any better path that appears soon. With `isRepeated`, later paths are not
   * tried, since the caller of this method retransmits the response itself.
   */
  deliver(
    dialog: Dialog,
    to: LegIndex,
    text: string,
    how: { peer?: PeerAddress; isRepeated?: boolean } = {},
  ): void {
    const { runtime, send } = this.#parts;
    const record = editableOf(dialog);
    const leg = record.legs[to];
    if (!this.needsPath(leg)) {
      send(this.#alive({ ...flowTo(leg), ...how.peer }), text);
      this.copyToOtherPaths(dialog, to, text);
      return;
    }
    const untilMs = runtime.monotonicMs() + PATIENCE_MS;
    const owed = { record, to, callId: leg.callId, text, tried: new Set<string>(), untilMs };
    if (how.isRepeated !== true && this.#owed.size < MAX_RECENT) this.#owed.add(owed);
    this.#tryPath(owed);
    this.#rounds.wake();
  }

  /**
   * Also sends a response along the other UDP paths of a leg with a lasting Contact, since a balancer or firewall may
   * let only the dead pod reach the source of the request.
   */
  copyToOtherPaths(dialog: Dialog, to: LegIndex, text: string): void {
    const { mesh, nextHops, send } = this.#parts;
    const record = editableOf(dialog);
    const leg = record.legs[to];
    if (leg.transport !== 'UDP' || !hasStableContact(leg)) return;
    const usual = pathKey(flowTo(leg), mesh.pod);
    nextHops.allOf(record, to, (paths) => {
      for (const path of paths)
        if (path.transport === 'UDP' && pathKey(path, mesh.pod) !== usual) send(path, text);
    });
  }

  /** Whether a new connection to the source of a request may miss its sender, because of a NAT or load balancer. */
  needsPath(leg: Leg): boolean {
    return leg.transport !== 'UDP' && this.#parts.nextHops.isAwaited(leg);
  }

  #podDied(pod: string): void {
    const requests = [...this.#recent].map(([, request]) => request).filter(({ flow }) => flow.via === pod);
    if (requests.length === 0) return;
    this.#parts.stalled.wait(pod, (isBack) => {
      if (!isBack) for (const request of requests) this.#repeat(request);
    });
  }

  #repeat({ flow, from, id, tx: { response } }: ForwardedRequest): void {
    const call = this.#parts.calls.get(id);
    if (response === '') return;
    if (call) this.#answer(call, from, response, false);
    else this.#parts.send(this.#alive(flow), response);
  }

  /**
   * Sends the stored substitute response to a request that a former owner has passed on. Over UDP it waits first, since
   * the request may be retransmitted to a restarted pod, and then gets its true response.
   */
  #substitute(call: Call, { from, response }: PassedRequest): void {
    const waitMs = call.record.legs[from].transport === 'UDP' ? PATIENCE_MS : 0;
    this.#parts.runtime.wheel.set(waitMs, this.#answer.bind(this, call, from, response, true));
  }

  #answer(call: Call, to: LegIndex, text: string, isSubstitute: boolean): void {
    const { runtime, transactions } = this.#parts;
    const response = parseMessage(text);
    if (!(response instanceof SipMessage) || response.callId !== call.record.legs[to].callId) return;
    if (isSubstitute && transactions.hasServer(serverKey(response) ?? '')) return;
    const note = `answers ${response.method} with ${String(response.status)}: the response may be lost with a pod`;
    runtime.decisions.aboutCall(call.record, 'takeover', note);
    this.deliver(call, to, text);
  }

  #tryPath(owed: OwedResponse): void {
    const { callId, record, text, to, tried, untilMs } = owed;
    const { mesh, nextHops, runtime, send } = this.#parts;
    const leg = record.legs[to];
    if (runtime.monotonicMs() >= untilMs) this.#owed.delete(owed);
    if (leg.callId !== callId) return;
    nextHops.allOf(record, to, ([path]) => {
      const flow = path?.transport === leg.transport ? path : this.#alive(flowTo(leg));
      const key = pathKey(flow, mesh.pod);
      if (!tried.has(key)) send(flow, text);
      tried.add(key);
    });
  }

  /** The flow itself, or, if its pod is dead, a flow for a new connection to the response's Via (RFC 3261 §18.2.2). */
  #alive(flow: Flow): Flow {
    return this.#parts.mesh.isUp(flow.via) ? flow : this.#parts.gateways.withoutPod(flow);
  }
}
