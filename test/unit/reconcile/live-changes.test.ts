import { describe, expect, it } from '@jest/globals';
import { ANNOTATIONS, LABELS } from '../../../src/schema/resources/annotations.ts';
import { conditionIn } from '../../../src/reconcile/status/status.ts';
import { EARLIER_IMAGE } from './sim-pod.ts';
import { SimulatedCluster } from './world.ts';

const TARGETS = [{ name: 'pbx', addresses: ['192.0.2.1:5060'] }];
const TO_PBX = { from: 'public', to: 'pbx', via: 'public' };
const REJECTING = { from: 'public', match: { requestUri: '+900*' }, reject: { status: 403 } };
const BLOCKING = { listeners: [{ name: 'public', port: 5060, sources: ['192.0.2.0/24'] }] };

function running(written: Record<string, unknown> = {}): SimulatedCluster {
  const cluster = new SimulatedCluster({ targets: TARGETS, routes: [TO_PBX], ...written });
  cluster.settle();
  return cluster;
}

const uidsOf = ({ pods }: SimulatedCluster): string[] => pods.map(({ metadata }) => metadata.uid);
const applied = ({ status }: SimulatedCluster): unknown => conditionIn(status?.conditions, 'Applied');
const sourcesOf = ({ pods }: SimulatedCluster): unknown[] =>
  pods.flatMap(({ state }) => state?.settings?.listeners[0]?.sources ?? []);

describe('a change of settings', () => {
  it('goes to the running pods, and is applied when all have confirmed it', () => {
    const cluster = running();
    const uids = uidsOf(cluster);
    cluster.change({ ...BLOCKING, log: { level: 'debug' }, limits: { callsPerSource: 5 } });
    cluster.run(1);
    expect(applied(cluster)).toMatchObject({ status: 'False', reason: 'Applying', observedGeneration: 2 });
    cluster.run(1);
    expect(applied(cluster)).toMatchObject({ status: 'True', observedGeneration: 2 });
    cluster.settle();
    expect(uidsOf(cluster)).toEqual(uids);
    expect(sourcesOf(cluster)).toHaveLength(3);
    expect(cluster.pod('edge-0').state?.settings).toMatchObject({
      log: { level: 'debug' },
      limits: { callsPerSource: 5 },
    });
  });

  it('returns to the default when it is removed', () => {
    const cluster = running({ log: { level: 'debug' } });
    cluster.change({ log: undefined });
    cluster.settle();
    expect(cluster.pod('edge-0').state?.settings?.log).toEqual({ level: 'info' });
  });

  it('reaches the old pods while a rollout is stuck', () => {
    const cluster = running();
    cluster.breaks = { trouble: 'ImagePullBackOff', failed: false };
    cluster.change({ image: 'rehome:missing', rollout: { progressDeadline: '1m' } });
    cluster.run(70);
    expect(conditionIn(cluster.status?.conditions, 'UpToDate')?.reason).toBe('RolloutStuck');
    cluster.change(BLOCKING);
    cluster.run(2);
    expect(sourcesOf(cluster)).toHaveLength(3);
    expect(applied(cluster)).toMatchObject({ status: 'True', observedGeneration: 3 });
  });

  it('reaches the pods while the operator is paused', () => {
    const cluster = running();
    cluster.annotations[ANNOTATIONS.paused.key] = 'incident';
    cluster.change(BLOCKING);
    cluster.run(2);
    expect(cluster.pods.map(({ state }) => state?.paused)).toEqual([true, true, true]);
    expect(sourcesOf(cluster)).toHaveLength(3);
  });

  it('lets a later pod spread among the earlier ones', () => {
    const cluster = running();
    cluster.change({ ...BLOCKING, replicas: 4 });
    cluster.settle();
    const labels = cluster.pods.map(({ metadata }) => metadata.labels?.[LABELS.templateHash.key]);
    expect(labels).toEqual(Array(4).fill(labels[0]));
  });
});

describe('pods of an earlier release', () => {
  it('stay while they have the settings that they started with', () => {
    const cluster = running({ image: EARLIER_IMAGE, ...BLOCKING, log: { level: 'debug' } });
    const uids = uidsOf(cluster);
    cluster.settle();
    expect(uidsOf(cluster)).toEqual(uids);
    expect(applied(cluster)).toMatchObject({ status: 'True' });
  });

  it('are replaced once for a setting that they cannot take while they run', () => {
    const cluster = running({ image: EARLIER_IMAGE });
    const uids = uidsOf(cluster);
    cluster.change(BLOCKING);
    cluster.run(2);
    expect(applied(cluster)).toMatchObject({ status: 'False', reason: 'RollingOut' });
    expect(cluster.status?.pods[0]?.fixedSettings).toBe(true);
    cluster.settle();
    expect(uidsOf(cluster).filter((uid) => uids.includes(uid))).toEqual([]);
    expect(applied(cluster)).toMatchObject({ status: 'True' });
  });

  it.each([
    ['routes[].reject', REJECTING],
    ['routes[].match.methods[]=NOTIFY', { ...TO_PBX, match: { methods: ['NOTIFY'] } }],
  ])('keep the former routes, also in their config, instead of getting %s', (name, route) => {
    const cluster = running({ image: EARLIER_IMAGE });
    const { configMap } = cluster.observed().cluster;
    cluster.change({ routes: [route, TO_PBX] });
    cluster.settle();
    expect(cluster.pods.map(({ state }) => state?.routes)).toEqual(Array(3).fill([TO_PBX]));
    expect(cluster.observed().cluster.configMap).toEqual(configMap);
    expect(applied(cluster)).toMatchObject({ reason: 'PodsTooOld', message: expect.stringContaining(name) });
  });

  it('give way to a new image, after which new routes come into force', () => {
    const cluster = running({ image: EARLIER_IMAGE });
    cluster.change({ image: 'rehome:new', routes: [REJECTING, TO_PBX] });
    cluster.settle(300, ({ pods }) => {
      if (!pods.some((pod) => pod.isOfEarlierRelease)) return;
      for (const { state } of pods) expect(state?.routes ?? [TO_PBX]).toEqual([TO_PBX]);
    });
    expect(cluster.pods.map(({ state }) => state?.routes.length)).toEqual([2, 2, 2]);
    expect(applied(cluster)).toMatchObject({ status: 'True' });
  });

  it('get no route if they do not understand those in force', () => {
    const cluster = running({ routes: [REJECTING, TO_PBX] });
    cluster.pod('edge-1').isOfEarlierRelease = true;
    cluster.run(2);
    expect(cluster.pods.map(({ state }) => state?.routes.length)).toEqual([2, 0, 2]);
    expect(applied(cluster)).toMatchObject({ reason: 'PodsTooOld' });
  });

  it('are named for a capture that they ignore', () => {
    const cluster = running({ image: EARLIER_IMAGE, capture: { recent: '8Mi' } });
    expect(applied(cluster)).toMatchObject({ message: expect.stringContaining('cannot take capture') });
  });
});
