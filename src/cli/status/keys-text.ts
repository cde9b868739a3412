import { groupBy } from '../../common/group-by.ts';
import { printable } from '../../common/printable.ts';
import type { KeyReport, PodDetails } from '../../schema/reports/pod-report.ts';

/** During a rotation, a line for each key that no pod has in the first place. `pods` are those that have answered. */
export function keysText(pods: readonly PodDetails[]): string {
  const reporting = pods.filter(({ keys }) => keys !== undefined);
  const isComplete = pods.every(({ members }) =>
    members.every(({ pod }) => reporting.some((each) => each.pod === pod)),
  );
  const keys = groupBy(
    pods.flatMap((pod) => pod.keys ?? []),
    ({ id, section }) => `Key ${id} of ${section}.keys`,
  );
  const others = [...keys].filter(([, reports]) => reports.every(({ use }) => use !== 'first'));
  return others.map(([name, reports]) => `${printable(name)} ${stateOf(reports, isComplete)}\n`).join('');
}

function stateOf(reports: readonly KeyReport[], isComplete: boolean): string {
  if (reports.some(({ use }) => use === 'calls')) return 'is still in use by calls. Keep it.';
  return isComplete
    ? 'is not in use. If it is the old key, remove it.'
    : 'may be in use, since not all pods have reported their keys. Keep it.';
}
