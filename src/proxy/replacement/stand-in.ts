import { takeOwedAcks, type OwedAck } from '../../replacement/steps.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';

/** How often an ACK is sent over UDP. The caller may repeat its 2xx to a pod that no longer has the call. */
const ACKS = 4;

/** Finishes the exchanges that the lost server of a call has left open, so that its caller can take another offer. */
export class StandIn {
  readonly #runtime: Runtime;
  readonly #parts: RehomingLayer;

  constructor(runtime: Runtime, parts: RehomingLayer) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** To be called repeatedly while a call has no server. */
  finish(call: Call): void {
    const { outbox, phase } = call;
    if (outbox.isWaiting || (phase.name !== 'up' && phase.name !== 'ending')) return;
    const times = call.record.legs[0].transport === 'UDP' ? ACKS : 1;
    for (const ack of takeOwedAcks(call.record)) this.#acknowledge(call, ack, times);
    this.#parts.owedAnswers.repeat(call);
    offersOf(call)?.notify({ type: 'calleeGone' });
    for (const request of [...(call.waitingRequests ?? [])]) request.interrupt();
  }

  #acknowledge(call: Call, ack: OwedAck, times: number): void {
    const { mesh, requests, transactions } = this.#parts;
    if (call.phase.name !== 'up' || !mesh.mayAct(call.record.shard)) return;
    requests.acknowledge(call.record, 0, ack);
    if (times > 1)
      this.#runtime.wheel.set(transactions.timers.t1, this.#acknowledge.bind(this, call, ack, times - 1));
  }
}
