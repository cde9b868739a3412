import type { Core } from '../../calls/core.ts';
import { CallLimits } from './call-limits.ts';
import { CallRoom } from './call-room.ts';
import { CallSharing } from './call-sharing.ts';
import { CallSources } from './call-sources.ts';
import { FloodGuard } from './flood-guard.ts';
import { LimitedCalls } from './limited-calls.ts';
import { OverloadRefusals } from './overload-refusals.ts';
import { SharedRates } from './shared-rates.ts';
import { TransactionLimits } from './transaction-limits.ts';
import { TrustBoundary } from './trust-boundary.ts';

/** Who may send to the pod, and how much. */
export interface AdmissionServices {
  readonly callLimits: CallLimits;
  readonly floodGuard: FloodGuard;
  readonly limitedCalls: LimitedCalls;
  readonly overloadRefusals: OverloadRefusals;
  readonly room: CallRoom;
  readonly sharing: CallSharing;
  readonly sources: CallSources;
  readonly subscriptionLimits: CallLimits;
  readonly transactionLimits: TransactionLimits;
  readonly trustBoundary: TrustBoundary;
}

export function buildAdmission(given: Core): AdmissionServices {
  const { calls, config, live, memory, named, transactions } = given;
  const sources = new CallSources(named);
  const parts = {
    ...given,
    limitedCalls: new LimitedCalls(given),
    overloadRefusals: new OverloadRefusals(given.limitReports, given.monotonicMs),
    room: new CallRoom(config, calls, memory),
    sharedRates: new SharedRates(given),
    sources,
  };
  const callLimits = new CallLimits(parts);
  return {
    ...parts,
    callLimits,
    floodGuard: new FloodGuard(given, sources),
    sharing: new CallSharing({ ...parts, callLimits }),
    subscriptionLimits: new CallLimits(parts),
    transactionLimits: new TransactionLimits(config, transactions, memory),
    trustBoundary: new TrustBoundary(live),
  };
}
