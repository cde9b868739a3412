import type { Applied } from '../../dialog/apply.ts';
import type { Call } from '../calls/call.ts';
import type { Replicator } from '../calls/replicator.ts';

/** Replicates what a message changed and delivers it: after the acknowledgement, if it completes an offer and answer. */
export function saveChanges(replicator: Replicator, call: Call, applied: Applied, deliver: () => void): void {
  if (applied.completesOfferAnswer) {
    replicator.protect(call, deliver);
    return;
  }
  if (applied.changed && call.phase.name !== 'ringing') replicator.replicate(call, false);
  deliver();
}
