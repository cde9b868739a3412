import { BoundedMap } from '../../common/bounded-map.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { parseMessage, serverKey, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { NextHops } from '../routes/next-hop.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { Transactions } from '../transactions/transactions.ts';
import { flowTo, type Flow, type Send } from '../transport/flow.ts';
import type { Call } from './call.ts';
import type { Calls } from './call-table.ts';
import type { CallWriter } from './call-writer.ts';

const ROUND_MS = 500;
/** How long a response waits for a new connection, or over UDP for a repeat of its request, in ms. Its receiver waits for 32 s. */
const PATIENCE_MS = 12_000;
/** The response to a request of this age may be lost with a pod that has just been found dead, in ms. */
const RECENT_MS = 5_000;
const MAX_RECENT = 10_000;

export interface OwedResponsesParts {
  readonly calls: Calls;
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

interface OwedResponse {
  readonly call: Call;
  readonly to: LegIndex;
  readonly response: SipMessage;
  /** It stands for a response that no living pod knows. */
  readonly isSubstitute: boolean;
  readonly untilMs: number;
}

/** Sends the final responses that a dead pod has taken along. After a timeout, their receivers would end the call (RFC 3261 §12.2.1.2). */
export class OwedResponses {
  readonly #parts: OwedResponsesParts;
  readonly #recent: BoundedMap<string, ForwardedRequest>;
  readonly #owed = new Set<OwedResponse>();
  readonly #rounds: RepeatedTask;

  constructor(parts: OwedResponsesParts) {
    const { monotonicMs, wheel } = parts.runtime;
    this.#parts = parts;
    this.#recent = new BoundedMap({ count: MAX_RECENT, age: { ms: RECENT_MS, nowMs: monotonicMs } });
    this.#rounds = new RepeatedTask(wheel, ROUND_MS, () => {
      for (const owed of this.#owed) if (this.#isDue(owed)) this.#send(owed);
      return this.#owed.size > 0;
    });
    parts.mesh.onDeath((pod) => {
      // By then, the pod counts as stalled if it may come back.
      wheel.set(0, this.#podDied.bind(this, pod));
    });
  }

  /** Notes a request that another pod has forwarded. Transactions and re-homes repeat the responses to an INVITE. */
  watch(call: Call, from: LegIndex, { flow, key, request, tx }: ServerHandle): void {
    if (flow.transport !== 'UDP' && request.method !== 'INVITE')
      this.#recent.set(key, { id: call.record.id, from, flow, tx });
  }

  /** Answers the requests that a former owner has passed on, unless that process lives to do so. */
  inherit(call: Call, former: { readonly pod: string; readonly boot: string } | undefined): void {
    const { stalled, writer } = this.#parts;
    const { passed = [] } = call.record;
    const done = (isBack: boolean): void => {
      if (!isBack) for (const { from, response } of passed) this.#add(call, from, response, true);
    };
    writer.edit(call, (record) => (record.passed = undefined));
    if (former) stalled.wait(former.pod, done, former.boot);
  }

  #podDied(pod: string): void {
    const requests = [...this.#recent].map(([, request]) => request).filter(({ flow }) => flow.via === pod);
    if (requests.length === 0) return;
    this.#parts.stalled.wait(pod, (isBack) => {
      if (!isBack) for (const request of requests) this.#repeat(request);
    });
  }

  #repeat({ flow, from, id, tx: { response } }: ForwardedRequest): void {
    const known = this.#parts.calls.get(id);
    if (response === '') return;
    if (known) this.#add(known, from, response, false);
    else this.#parts.send(this.#alive(flow), response);
  }

  #add(call: Call, to: LegIndex, text: string, isSubstitute: boolean): void {
    const response = parseMessage(text);
    if (!(response instanceof SipMessage)) return;
    const untilMs = this.#parts.runtime.monotonicMs() + PATIENCE_MS;
    this.#owed.add({ call, to, response, isSubstitute, untilMs });
    this.#rounds.wake();
  }

  /** The re-home of a leg finds the way to its endpoint. A datagram may be repeated to a restarted pod, and then gets its true response. */
  #isDue({ call, to, untilMs }: OwedResponse): boolean {
    if (this.#parts.runtime.monotonicMs() >= untilMs) return true;
    return call.record.legs[to].transport !== 'UDP' && call.slot.offers?.isDue(to) !== true;
  }

  #send(owed: OwedResponse): void {
    const { call, isSubstitute, response, to } = owed;
    const { nextHops, runtime, send, transactions } = this.#parts;
    const leg = call.record.legs[to];
    const key = serverKey(response) ?? '';
    this.#owed.delete(owed);
    if (leg.callId !== response.callId || (isSubstitute && transactions.hasServer(key))) return;
    const text = `answers ${response.method} with ${String(response.status)}: the response may be lost with a pod`;
    runtime.decisions.aboutCall(call.record, 'takeover', text);
    nextHops.ofCall(call, to, (path) => {
      const isConnection = leg.transport !== 'UDP' && path.transport === leg.transport;
      send(isConnection ? path : this.#alive(flowTo(leg)), response.text);
    });
  }

  /** Without the pod of a flow, a response takes a new connection to its Via (RFC 3261 §18.2.2). */
  #alive(flow: Flow): Flow {
    const { via, ...own } = flow;
    return this.#parts.mesh.isUp(via) ? flow : own;
  }
}
