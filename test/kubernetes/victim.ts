import type { KubeLease, Pod } from '../../src/kube/objects.ts';
import { until } from '../../workbench/until.ts';
import type { E2eCluster } from './e2e-cluster.ts';
import { kubectl, listObjects } from './kubectl.ts';
import { installOperator, OPERATOR_NAMESPACE } from './operator-release.ts';

const START_MS = 300_000;

/** A pod on a node that may be lost, and that has the leading operator or not. */
export async function victimIn(cluster: E2eCluster, hasLeader: boolean): Promise<Pod> {
  let found: Pod | undefined;
  const isFound = async (): Promise<boolean> => {
    await installOperator();
    const leader = await leaderPod();
    if (leader === undefined) return false;
    const nodes = cluster.spareNodes(2).filter((node) => (node === leader.spec.nodeName) === hasLeader);
    found = (await cluster.pods()).find(({ spec }) => nodes.includes(spec.nodeName ?? ''));
    if (found === undefined) await kubectl('delete', 'pod', '-n', OPERATOR_NAMESPACE, leader.metadata.name);
    return found !== undefined;
  };
  await until(isFound, START_MS, 'the leader to be on a suitable node');
  if (found === undefined) throw new Error('there is no such pod');
  return found;
}

async function leaderPod(): Promise<Pod | undefined> {
  const [lease] = await listObjects<KubeLease>('leases', OPERATOR_NAMESPACE);
  const operators = await listObjects<Pod>('pods', OPERATOR_NAMESPACE);
  return operators.find(({ metadata }) => lease?.spec.holderIdentity === `${metadata.name}_${metadata.uid}`);
}
