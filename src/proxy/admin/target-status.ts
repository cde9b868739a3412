import { defined, unlessEmpty } from '../../common/defined.ts';
import type { PodStatus } from '../../schema/reports/pod-report.ts';
import type { TargetRegistrations } from '../routing/trunk-registration/target-registrations.ts';
import type { ScarceTargets } from '../failover/handover/scarce-targets.ts';
import type { TargetTls } from '../transport/target-tls.ts';

/** What the status of a pod says about its targets. */
export type TargetStatus = Pick<PodStatus, 'scarceTargets' | 'targetRegistrations' | 'tlsFailures'>;

export interface TargetStatusParts {
  readonly scarceTargets: ScarceTargets;
  readonly targetRegistrations: TargetRegistrations;
  readonly targetTls: TargetTls;
}

export function targetStatus({
  scarceTargets,
  targetRegistrations,
  targetTls,
}: TargetStatusParts): TargetStatus {
  return defined({
    targetRegistrations: unlessEmpty(targetRegistrations.reports),
    scarceTargets: unlessEmpty(scarceTargets.list),
    tlsFailures: unlessEmpty(targetTls.failures.reports),
  });
}
