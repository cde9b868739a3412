import type { Applied } from '../../dialog/apply.ts';
import type { Call } from '../calls/call.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { ServerHandle } from '../transactions/handles.ts';

/** Replicates what a message changed and delivers it: after the acknowledgement, if it completes an offer and answer. */
export function saveChanges(writer: CallWriter, call: Call, applied: Applied, deliver: () => void): void {
  if (applied.completesOfferAnswer) {
    writer.save(call, 'answer', deliver);
    return;
  }
  if (applied.changed) writer.save(call);
  deliver();
}

/** Requests that would do harm twice, such as digits or the result of a transfer. */
const CARRIED_OUT_ONCE: ReadonlySet<string> = new Set(['INFO', 'MESSAGE', 'NOTIFY', 'REFER']);

/** Whether a request waits until a standby has its CSeq: the next owner would take its retransmission for a new request. */
export function mustNotRepeat({ phase, record }: Call, { flow, request }: ServerHandle): boolean {
  if (phase.name !== 'up' || record.subscription) return false;
  return flow.transport === 'UDP' && CARRIED_OUT_ONCE.has(request.method);
}
