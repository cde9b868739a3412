import { checkPlan } from '../invariants.ts';
import { SimulatedCluster } from '../world.ts';

/** The listener of the README: a carrier sends to the addresses of the nodes. */
export const ON_NODES = {
  hostNetwork: true,
  shards: 6,
  listeners: [{ name: 'public', port: 5060, advertise: { from: 'HostIP' } }],
};

/** The steps that `checkPlan` has rules for. */
const CHECKED = ['deletePod', 'storeRoster'];

/** More pods than this in one `pass` are a loop. */
const MAX_CREATED = 80;

/** The nodes that the carrier knows. */
export const KNOWN = ['n1', 'n2', 'n3'];

/** A cluster at rest on the first three of six nodes. From now on, the scheduler prefers the spare nodes. */
export function withSpareNodes(written: Record<string, unknown> = {}): SimulatedCluster {
  const cluster = new SimulatedCluster({ ...ON_NODES, ...written }, [...KNOWN, 'n4', 'n5', 'n6']);
  cluster.settle();
  cluster.scheduler.reversed = true;
  cluster.events.length = 0;
  return cluster;
}

/** The nodes with a ready pod. */
export function servingNodes({ pods }: SimulatedCluster): string[] {
  return pods.flatMap(({ node, ready }) => (ready ? [node] : [])).sort();
}

export function remembered({ status }: SimulatedCluster): string[] {
  return (status?.nodes ?? []).map(({ name }) => name);
}

export function podOn({ pods }: SimulatedCluster, node: string): string {
  return pods.find((pod) => pod.node === node)?.metadata.name ?? `no pod on ${node}`;
}

/** Runs for a time, and returns how many pods were created and deleted. Quiet times are skipped up to the next deadline. */
export function pass(cluster: SimulatedCluster, seconds: number): { created: number; deleted: number } {
  const counts = { created: 0, deleted: 0 };
  const endMs = cluster.nowMs + seconds * 1000;
  for (let quiet = 0; cluster.nowMs < endMs;) {
    const planned = cluster.plan();
    if (planned.steps.some(({ type }) => CHECKED.includes(type))) checkPlan(cluster, planned);
    counts.created += planned.steps.filter(({ type }) => type === 'createPod').length;
    counts.deleted += planned.steps.filter(({ type }) => type === 'deletePod').length;
    if (counts.created > MAX_CREATED)
      throw new Error(`a loop: ${planned.steps.map(({ reason }) => reason).join('; ')}`);
    cluster.perform(planned);
    quiet = planned.steps.length === 0 ? quiet + 1 : 0;
    if (quiet > 5)
      [cluster.nowMs, quiet] = [Math.max(cluster.nowMs, Math.min(planned.againAtMs, endMs) - 1000), 0];
    cluster.tick();
  }
  return counts;
}
