import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { BOTH_LEGS } from '../call.ts';
import type { Calls } from '../call-table.ts';
import type { RegisteredServers } from '../../cluster/registered-trunks/registered-servers.ts';
import { offersOf } from './call-offers.ts';

export interface AfterRegisterParts {
  readonly calls: Calls;
  readonly registered: RegisteredServers;
  readonly wheel: TimingWheel;
}

/**
 * Retries the failed re-homes of a target as soon as a pod has registered there, since the target may have refused them
 * because no pod was registered.
 */
export function repeatRehomesAfterRegister({ calls, registered, wheel }: AfterRegisterParts): void {
  // After a failover, many registrations arrive together, and share one pass over the calls.
  const targets = new Set<string>();
  const repeat = (): void => {
    for (const call of calls.values())
      for (const leg of BOTH_LEGS)
        if (targets.has(call.record.legs[leg].target)) offersOf(call)?.repeatNow(leg);
    targets.clear();
  };
  registered.onNewHolder((target) => {
    if (targets.size === 0) wheel.set(0, repeat);
    targets.add(target);
  });
}
