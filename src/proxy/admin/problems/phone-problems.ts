import { sumOf } from '../../../common/sum.ts';
import { MINUTE_MS } from '../../../common/time-units.ts';
import type { KnownFacts } from '../../routing/paths/shared-path-facts.ts';
import type { Finding } from './problem-list.ts';

/** Single phones are switched off all the time. So many, and this share of all, within a minute have a common cause. */
const TOGETHER = { phones: 5, share: 0.1 };
const CRITICAL_SHARE = 0.5;

/** The phones of all pods that have become unreachable together, and still are. */
export function phoneProblems(
  all: readonly Pick<KnownFacts, 'aheadMs' | 'phones' | 'unreachablePhones'>[],
): Finding[] {
  const registered = sumOf(all, ({ phones }) => phones);
  const groups = all.flatMap(({ aheadMs, unreachablePhones }) =>
    unreachablePhones.map(({ phones, sinceMs }) => ({ phones, sinceMs: sinceMs - aheadMs })),
  );
  const lostFrom = (startMs: number): number =>
    sumOf(groups, ({ phones, sinceMs }) =>
      sinceMs >= startMs && sinceMs - startMs <= MINUTE_MS ? phones : 0,
    );
  const lost = Math.max(0, ...groups.map(({ sinceMs }) => lostFrom(sinceMs)));
  if (lost < Math.max(TOGETHER.phones, TOGETHER.share * registered)) return [];
  const what = `${lost} of ${registered} registered phones have become unreachable within one minute`;
  return [
    {
      kind: 'PhonesUnreachable',
      what,
      severity: lost >= CRITICAL_SHARE * registered ? 'critical' : 'warning',
    },
  ];
}
