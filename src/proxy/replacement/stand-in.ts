import { takeOwedAcks } from '../../replacement/steps.ts';
import type { Call } from '../calls/call.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';

/**
 * Finishes the exchanges that the lost server of a call has left open, so that its caller can take another offer. To be called repeatedly
 * while the call has no server.
 */
export function standIn({ mesh, owedAnswers, requests }: RehomingLayer, call: Call): void {
  const { outbox, phase, record } = call;
  if (outbox.isWaiting || (phase.name !== 'up' && phase.name !== 'ending')) return;
  if (mesh.mayAct(record.shard)) for (const ack of takeOwedAcks(record)) requests.acknowledge(record, 0, ack);
  owedAnswers.repeat(call);
  offersOf(call)?.notify({ type: 'calleeGone' });
  for (const request of [...(call.waitingRequests ?? [])]) request.interrupt();
}
