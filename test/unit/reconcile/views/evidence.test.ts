import { describe, expect, it } from '@jest/globals';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { Plan } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

/** A cluster at rest in which edge-0 is ready for its kubelet, but dead for the other pods. */
function accused(readyForMs: number, witnessesReadyForMs: number): { observed: Observed; nowMs: number } {
  const cluster = settled();
  const observed = cluster.observed();
  const { nowMs } = cluster;
  const member = observed.pods.find(({ metadata }) => metadata.name === 'edge-0')?.report?.status.pod ?? '';
  expect(member).not.toBe('');
  for (const pod of observed.pods) {
    const isAccused = pod.metadata.name === 'edge-0';
    pod.readySinceMs = nowMs - (isAccused ? readyForMs : witnessesReadyForMs);
    if (isAccused || pod.report === undefined) continue;
    pod.report.status.members = [
      { pod: member, role: 'proxy', alive: false, linked: false, voter: true },
      ...pod.report.status.members.filter((each) => each.pod !== member),
    ];
  }
  return { observed, nowMs };
}

function eventsOf({ observed, nowMs }: { observed: Observed; nowMs: number }): string[] {
  return plan(observed, nowMs).steps.flatMap((step) => (step.type === 'event' ? [step.eventReason] : []));
}

/** A plan after the object of edge-1 was deleted, while the other pods still reach its process. */
function planWithGhost(cluster: SimulatedCluster): Plan {
  const observed = cluster.observed();
  return plan(
    { ...observed, pods: observed.pods.filter(({ metadata }) => metadata.name !== 'edge-1') },
    cluster.nowMs,
  );
}

function evidence({ steps }: Plan): string | undefined {
  for (const step of steps)
    if (step.type === 'clusterStatus')
      return step.status.conditions.find(({ type }) => type === 'EvidenceAgrees')?.status;
  return undefined;
}

function events({ steps }: Plan): string[] {
  return steps.flatMap((step) => (step.type === 'event' ? [step.eventReason] : []));
}

function rosterOf({ status }: SimulatedCluster): Pick<NonNullable<SimulatedCluster['status']>, 'roster'> {
  return status?.roster === undefined ? {} : { roster: status.roster };
}

describe('if a kubelet reports a pod as ready, but other pods consider it dead,', () => {
  it('the disagreement is reported, and the pod is not replaced', () => {
    const world = accused(60_000, 60_000);
    expect(eventsOf(world)).toContain('EvidenceDisagrees');
    const { steps } = plan(world.observed, world.nowMs);
    expect(steps.filter(({ type }) => type === 'deletePod' || type === 'createPod')).toEqual([]);
  });

  it.each([
    ['the pod', 1000, 60_000],
    ['who says so', 60_000, 1000],
  ])('nothing is reported while %s is new', (_who, readyForMs, witnessesReadyForMs) => {
    expect(eventsOf(accused(readyForMs, witnessesReadyForMs))).not.toContain('EvidenceDisagrees');
  });
});

/** A cluster at rest in which edge-0 reports itself as ready, but its kubelet does not. */
function doubted(unreadyForMs: number): { observed: Observed; nowMs: number } {
  const cluster = settled();
  const observed = cluster.observed();
  const pod = observed.pods.find(({ metadata }) => metadata.name === 'edge-0');
  if (pod === undefined) throw new Error('no pod');
  pod.ready = false;
  pod.readySinceMs = cluster.nowMs - unreadyForMs;
  return { observed, nowMs: cluster.nowMs };
}

function handOvers({ observed, nowMs }: { observed: Observed; nowMs: number }): number {
  const pod = observed.pods.find(({ metadata }) => metadata.name === 'edge-0');
  return plan(observed, nowMs).steps.flatMap((step) =>
    step.type === 'sendState' && step.uid === pod?.metadata.uid ? step.state.handOver : [],
  ).length;
}

describe('if a pod reports itself as ready, but its kubelet does not,', () => {
  it('nothing is done at first, and the next check is scheduled', () => {
    const world = doubted(10_000);
    expect(handOvers(world)).toBe(0);
    expect(eventsOf(world)).not.toContain('EvidenceDisagrees');
    expect(plan(world.observed, world.nowMs).againAtMs).toBeLessThanOrEqual(world.nowMs + 5000);
  });

  it('the disagreement is reported after a while', () => {
    const world = doubted(20_000);
    expect(eventsOf(world)).toContain('EvidenceDisagrees');
    expect(handOvers(world)).toBe(0);
    expect(plan(world.observed, world.nowMs).againAtMs).toBeLessThanOrEqual(world.nowMs + 10_000);
  });

  it('the pod is finally drained, because its Service sends it no new calls', () => {
    expect(handOvers(doubted(31_000))).toBeGreaterThan(0);
  });

  it('the pod is not drained while its node is not ready', () => {
    const world = doubted(31_000);
    for (const node of world.observed.nodes) node.ready = false;
    expect(handOvers(world)).toBe(0);
  });
});

describe('a pod whose containers have ended', () => {
  it.each([
    ['did not die if it was drained before', 'Draining' as const, 0, false],
    ['died if it still owned shards', 'Draining' as const, 4, true],
    ['died if it was not being drained', 'Ready' as const, 0, true],
  ])('%s', (_what, phase, shards, isDeath) => {
    const cluster = settled();
    const observed = cluster.observed();
    const pod = observed.pods.find(({ metadata }) => metadata.name === 'edge-0');
    const status = observed.cluster.status?.pods.find(({ name }) => name === 'edge-0');
    if (pod === undefined || status === undefined) throw new Error('no pod');
    Object.assign(status, { phase, shards });
    Object.assign(pod, { phase: 'Succeeded', ended: true, ready: false });
    expect(eventsOf({ observed, nowMs: cluster.nowMs }).includes('PodDied')).toBe(isDeath);
  });
});

describe('a pod whose object was deleted although its process runs', () => {
  it('is replaced, and the disagreement is reported after some seconds', () => {
    const cluster = settled();
    const first = planWithGhost(cluster);
    expect(first.steps.filter(({ type }) => type === 'createPod')).toHaveLength(1);
    expect(evidence(first)).toBe('Unknown');
    expect(events(first)).not.toContain('EvidenceDisagrees');
    expect(first.againAtMs).toBeLessThanOrEqual(cluster.nowMs + 5000);
    for (const step of first.steps)
      if (step.type === 'clusterStatus') cluster.status = { ...step.status, ...rosterOf(cluster) };
    cluster.nowMs += 5000;
    const second = planWithGhost(cluster);
    expect(evidence(second)).toBe('False');
    expect(events(second)).toContain('EvidenceDisagrees');
  });

  it('is not reported if its process has ended, too', () => {
    const cluster = settled();
    cluster.kill('edge-1');
    expect(evidence(cluster.plan())).toBe('True');
  });
});
