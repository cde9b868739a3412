import { unchanged } from '../../kube/patches.ts';
import type { RosterStatus, SipCluster } from '../../schema/resources/sip-cluster.ts';
import type { JsonPatchOperation } from '../../kube/api.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import type { StepOf } from '../../reconcile/step.ts';
import type { StepContext } from './step-context.ts';

/**
 * Stores a roster by compare-and-swap before it is sent to any pod (protocol §7). Rejects with KubeError if another roster was stored in the
 * meantime, or if the result is unknown.
 */
export async function storeRoster(
  { api, namespace, cluster, writes }: StepContext,
  { status, previousNumber }: StepOf<'storeRoster'>,
): Promise<void> {
  const ref = { namespace, name: cluster.name };
  const operations =
    previousNumber === 0
      ? firstRoster(await api.get(SIP_CLUSTERS, ref), status)
      : nextRoster(status, previousNumber);
  // A new cluster with the same name has other pods.
  const same = { op: 'test', path: '/metadata/uid', value: cluster.uid } as const;
  writes.record(
    SIP_CLUSTERS,
    await api.patch(SIP_CLUSTERS, ref, [same, ...operations], { subresource: 'status' }),
  );
}

/**
 * The patch that stores the first roster. There is no previous number to compare, so it requires the whole object to be
 * unchanged.
 */
function firstRoster(cluster: SipCluster, roster: RosterStatus): JsonPatchOperation[] {
  const { status } = cluster;
  if (isWhole(status?.roster)) return nextRoster(roster, 0);
  if (status !== undefined) return [unchanged(cluster), { op: 'add', path: '/status/roster', value: roster }];
  return [unchanged(cluster), { op: 'add', path: '/status', value: { roster } }];
}

/** Whether a stored roster has a number and members. Any other counts as absent, here and in the plan. */
function isWhole({ number, members }: Partial<RosterStatus> = {}): boolean {
  return (number ?? 0) > 0 && (members ?? []).length > 0;
}

function nextRoster(roster: RosterStatus, previousNumber: number): JsonPatchOperation[] {
  return [
    { op: 'test', path: '/status/roster/number', value: previousNumber },
    { op: 'replace', path: '/status/roster', value: roster },
  ];
}
