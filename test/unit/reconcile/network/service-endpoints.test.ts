import { describe, expect, it } from '@jest/globals';
import { ANNOTATIONS } from '../../../../src/schema/resources/annotations.ts';
import type { Observed, ObservedPod } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { planAsFollower } from '../../../../src/reconcile/network/service-endpoints.ts';
import type { Plan } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';

/** A cluster at rest, whose pods are known by their ordinals. */
class Scene {
  readonly observed: Observed;
  readonly nowMs: number;

  constructor(replicas = 3) {
    const cluster = settled({ replicas });
    this.observed = cluster.observed();
    this.nowMs = cluster.nowMs;
    for (const pod of this.observed.pods) {
      pod.readySinceMs = this.nowMs - 60_000;
      if (pod.report === undefined) continue;
      const { status } = pod.report;
      status.members = status.members.filter((member) => member.pod !== status.pod);
      if (replicas === 2)
        status.members.push({ pod: 'operator', role: 'witness', alive: true, linked: true, voter: true });
      status.roster.majority = Math.floor((status.members.length + 1) / 2) + 1;
    }
  }

  pod(ordinal: number): ObservedPod {
    const found = this.observed.pods.find(({ metadata }) => metadata.name === `edge-${ordinal}`);
    if (found === undefined) throw new Error('no such pod');
    return found;
  }

  /** Each of the first pods considers each of the second ones dead. */
  accuse(accusers: number[], accused: number[]): this {
    const ids = accused.map((ordinal) => this.pod(ordinal).report?.status.pod);
    for (const member of accusers.flatMap((ordinal) => this.pod(ordinal).report?.status.members ?? []))
      if (ids.includes(member.pod)) member.alive = false;
    return this;
  }

  change(ordinal: number, fields: Partial<ObservedPod>): this {
    Object.assign(this.pod(ordinal), fields);
    return this;
  }

  takeOut(ordinal: number, agoMs = 2000): this {
    return this.change(ordinal, { ready: false, takenOut: true, readySinceMs: this.nowMs - agoMs });
  }

  get plan(): Plan {
    return plan(this.observed, this.nowMs);
  }
}

/** The changes of endpoints, on which leader and follower must agree. */
function changes({ observed, nowMs }: Scene): string[] {
  const steps = plan(observed, nowMs).steps.filter((step) => step.type === 'setPodReady');
  expect(planAsFollower(observed, nowMs).steps).toEqual(steps);
  return steps.map(({ name, ready }) => `${name} ${ready ? 'in' : 'out'}`);
}

describe('a pod is taken out of its Services', () => {
  it('in the first step of the plan, when the other pods consider it dead', () => {
    const scene = new Scene().accuse([1, 2], [0]);
    expect(changes(scene)).toEqual(['edge-0 out']);
    expect(scene.plan.steps[0]?.type).toBe('setPodReady');
  });

  it('on the word of the other one of two pods, if that hears the operator', () => {
    expect(changes(new Scene(2).accuse([1], [0]))).toEqual(['edge-0 out']);
  });

  it('together with a second pod of its node, whose last report has it as alive', () => {
    expect(changes(new Scene(5).accuse([2, 3, 4], [0, 1]))).toEqual(['edge-0 out', 'edge-1 out']);
  });

  it('only after it has been ready for three seconds, which limits flapping', () => {
    const scene = new Scene().accuse([1, 2], [0]);
    scene.change(0, { readySinceMs: scene.nowMs - 1000 });
    expect(changes(scene)).toEqual([]);
    expect(scene.plan.againAtMs).toBe(scene.nowMs + 2000);
  });

  it('and the status says so for as long as it lasts', () => {
    const { steps } = new Scene().accuse([1, 2], [0]).takeOut(0, 20_000).plan;
    const status = steps.find((step) => step.type === 'clusterStatus')?.status;
    expect(status).toMatchObject({ phase: 'Degraded', readyReplicas: 2 });
    expect(status?.pods[0]).toMatchObject({ phase: 'Unready', reason: expect.stringContaining('taken out') });
    expect(steps.filter(({ type }) => ['createPod', 'deletePod', 'setPodReady'].includes(type))).toEqual([]);
  });
});

describe('no pod is taken out', () => {
  it('while as many pods hear it as consider it dead', () => {
    expect(changes(new Scene().accuse([1], [0]))).toEqual([]);
  });

  it('on the word of a minority, even if the operator reaches nobody else', () => {
    const scene = new Scene(5).accuse([0, 1], [2, 3, 4]);
    for (const ordinal of [2, 3, 4]) scene.change(ordinal, { unreachableSinceMs: scene.nowMs });
    expect(changes(scene)).toEqual([]);
  });

  it('if two pods consider each other dead', () => {
    expect(changes(new Scene(2).accuse([0], [1]).accuse([1], [0]))).toEqual([]);
  });

  it('if it is the last ready one', () => {
    expect(changes(new Scene(2).accuse([1], [0]).change(1, { ready: false }))).toEqual([]);
  });

  it('while the operator is paused, but the phase shows the death', () => {
    const scene = new Scene().accuse([1, 2], [0]);
    scene.observed.cluster.metadata.annotations = { [ANNOTATIONS.paused.key]: '' };
    expect(changes(scene)).toEqual([]);
    expect(scene.plan.steps.find((step) => step.type === 'clusterStatus')?.status.phase).toBe('Degraded');
  });
});

describe('a pod that was taken out', () => {
  it('is put back when the other pods hear it again', () => {
    expect(changes(new Scene().takeOut(0))).toEqual(['edge-0 in']);
  });

  it('stays out for a moment, because another operator may have newer reports', () => {
    const scene = new Scene().takeOut(0, 500);
    expect(changes(scene)).toEqual([]);
    expect(scene.plan.againAtMs).toBe(scene.nowMs + 1500);
  });

  it('is not put back because of reports from before', () => {
    const scene = new Scene().takeOut(0);
    for (const ordinal of [1, 2]) scene.change(ordinal, { reportedAtMs: scene.nowMs - 5000 });
    expect(changes(scene)).toEqual([]);
  });

  it('is not put back while its node is not ready', () => {
    const scene = new Scene().takeOut(0);
    for (const node of scene.observed.nodes) node.ready = false;
    expect(changes(scene)).toEqual([]);
  });

  it('is left to its kubelet once that has written the condition', () => {
    expect(changes(new Scene().takeOut(0).change(0, { takenOut: false }))).toEqual([]);
  });
});
