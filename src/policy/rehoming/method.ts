import type { LegIndex } from '../../dialog/record/record.ts';
import { unansweredOffer } from './finish-inherited.ts';
import type { LegProgress, RehomeJob } from './job.ts';
import type { RehomeMethod } from './policy.ts';
import { followsUpdate, prefersUpdate } from './user-agents.ts';

/**
 * How a leg is re-homed: as its target says, or else as the cluster does. `UpdateFirst` is for a user agent that prefers an UPDATE, unless
 * the settings ask for a new exchange of descriptions. It gets a re-INVITE if it rejects the UPDATE.
 */
export function ruleFor({ policy, record }: RehomeJob, index: LegIndex): RehomeMethod | 'UpdateFirst' {
  const leg = record.legs[index];
  const ofTarget = policy.methodOf?.(leg.target);
  if (ofTarget !== undefined) return ofTarget;
  const asksForExchange = policy.method === 'Challenge' || policy.body !== 'Outbound';
  return !asksForExchange && prefersUpdate(leg) ? 'UpdateFirst' : policy.method;
}

/** The method of the request that re-homes a leg. */
export function methodFor(job: RehomeJob, leg: LegIndex): LegProgress['method'] {
  if (job.record.subscription) return 'SUBSCRIBE';
  const rule = ruleFor(job, leg);
  const mayUpdate = rule !== 'Reinvite' && rule !== 'Challenge' && followsUpdate(job.record.legs[leg]);
  return mayUpdate && !needsOffer(job, leg) ? 'UPDATE' : 'INVITE';
}

/** Whether the endpoint may lack its description. A copy that is behind may have missed a move to another media relay. */
function needsOffer(job: RehomeJob, index: LegIndex): boolean {
  const { owner, record } = job;
  if (record.legs[index].isOfferDue || unansweredOffer(job, index) !== undefined) return true;
  return record.media !== undefined && (!owner.inSync || owner.isStale);
}
