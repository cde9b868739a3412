import { expect } from '@jest/globals';
import { memberId } from '../../../src/schema/base/member-id.ts';
import type { Plan } from '../../../src/reconcile/step.ts';
import type { SimulatedCluster } from './world.ts';

/** Rules that hold for every plan. */
export function checkPlan(cluster: SimulatedCluster, planned: Plan): void {
  oneVoterAtATime(cluster, planned);
  onlyIdlePodsAreDeleted(cluster, planned);
  receiversHoldEverything(cluster, planned);
  expect(JSON.stringify(cluster.plan())).toBe(JSON.stringify(planned));
}

function oneVoterAtATime({ status }: SimulatedCluster, { steps }: Plan): void {
  const present = status?.roster;
  for (const step of steps) {
    if (step.type !== 'storeRoster' || present === undefined || step.status.number === present.number)
      continue;
    expect(step.status.number).toBeGreaterThan(present.number);
    expect(step.status.resets).toBeGreaterThanOrEqual(present.resets);
    if (step.status.resets !== present.resets) continue;
    for (const [shard, epoch] of Object.entries(present.floor))
      expect(step.status.floor[shard]).toBeGreaterThanOrEqual(epoch);
    const [was, is] = [present, step.status].map((roster) => roster.members.map((member) => member.pod));
    const added = is?.filter((pod) => was?.includes(pod) === false) ?? [];
    const removed = was?.filter((pod) => is?.includes(pod) === false) ?? [];
    expect(added.length + removed.length).toBe(1);
    expect(present.adoptedAt).toBeDefined();
  }
}

function onlyIdlePodsAreDeleted(cluster: SimulatedCluster, { steps }: Plan): void {
  const deleted = steps.flatMap((step) => (step.type === 'deletePod' ? [step.name] : []));
  if (deleted.length === 0) return;
  // A pod without calls has nothing to hand over while no other pod is ready.
  const hasReceiver = cluster.pods.some(({ metadata, ready }) => ready && !deleted.includes(metadata.name));
  if (hasReceiver) for (const name of deleted) expect(cluster.owned()[name]).toEqual([]);
  const gone = deleted.map((name) => memberId(name, cluster.pod(name).metadata.uid));
  for (const { inSync, owner } of cluster.ownership.values()) {
    const hadCopies = inSync.length > 0 && owner !== '';
    // Without surge, one of two pods has all calls while the other one is replaced.
    if (hadCopies && cluster.written['replicas'] !== 1 && cluster.pods.length - gone.length > 1)
      expect(inSync.filter((member) => !gone.includes(member))).not.toEqual([]);
  }
}

function receiversHoldEverything(cluster: SimulatedCluster, { steps }: Plan): void {
  const asked = steps.flatMap((step) => (step.type === 'sendState' ? step.state.handOver : []));
  if (asked.length === 0) return;
  for (const { shard, to } of asked) expect(cluster.ownership.get(shard)?.inSync).toContain(to);
  expect(new Set(asked.map((each) => each.shard)).size).toBe(asked.length);
}
