import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { takeOwedAcks } from '../../../policy/replacement/steps.ts';
import type { Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { LegService } from '../leg-service.ts';
import { offersOf } from '../rehoming/call-offers.ts';

export interface StandInParts {
  readonly legService: LegService;
  readonly writer: CallWriter;
}

/**
 * Finishes the exchanges that the lost server of a call has left open, so that the other endpoint can take another
 * offer. An operation calls it in each step while the call has no server.
 */
export function standIn({ legService, writer }: StandInParts, call: Call, leg: LegIndex): void {
  if (call.outbox.isWaiting) return;
  for (const ack of writer.edit(call, (open) => takeOwedAcks(open, leg)))
    legService.acknowledge(call, otherLeg(leg), ack);
  legService.answers.repeat(call);
  offersOf(call)?.notify({ type: 'gone', leg });
  for (const request of [...(call.waitingRequests ?? [])]) request.interrupt();
}
