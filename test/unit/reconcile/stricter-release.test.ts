import { describe, expect, test } from '@jest/globals';
import { conditionIn } from '../../../src/reconcile/status/status.ts';
import { parseProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { expandEnvironment } from '../../../src/schema/config/proxy-config-environment.ts';
import { controlStateText, parseControlState } from '../../../src/schema/reports/control.ts';
import { checkPlan } from './invariants.ts';
import { drainInTurn } from './node-drains.ts';
import { eventCounts, settled } from './settled.ts';
import { EARLIER_IMAGE } from './sim-pod.ts';

const [OLD, NEW] = ['rehome:1', 'rehome:2'];
const ROUTE = { from: 'public', to: 'pbx', via: 'public' };
const GOOD = { image: OLD, routes: [ROUTE], targets: [{ name: 'pbx', addresses: ['192.0.2.1:5060'] }] };
const HEADER = { routes: [{ ...ROUTE, rewrite: { setHeaders: [{ name: 'X-Rehome-Foo', value: 'bar' }] } }] };
const POD = {
  POD_NAME: 'edge-0',
  POD_UID: '1234abcd-0000-4000-8000-000000000000',
  POD_IP: '192.0.2.9',
  NODE_NAME: 'n1',
  PORT_OFFSET: '0',
};

/** Each kind of refusal: the fields with the mistake, its path, and how it appears in a config and in a state. */
const MISTAKES = [
  ['a check across fields', HEADER, 'spec.routes[0].rewrite', '"X-Rehome-Foo"'],
  [
    'the format of a text',
    { routes: [{ ...ROUTE, match: { source: ['everybody'] } }] },
    'spec.routes[0].match.source[0]',
    '"source":["everybody"]',
  ],
  [
    'the length of a list',
    { routes: [{ ...ROUTE, match: { source: [] } }] },
    'spec.routes[0].match.source',
    '"source":[]',
  ],
  ['the range of a number', { limits: { callsPerSource: -1 } }, 'spec.limits', '"callsPerSource":-1'],
  ['the range of a duration', { sip: { t1: '1h' } }, 'spec.sip.t1', '"t1":"1h"'],
  ['an empty section', { listeners: [{ name: 'public', accounts: null }] }, 'accounts', '"name":"public"'],
];

/** Gives the spec, and the one in force, a mistake that the former operator had accepted. */
function upgradeOperator(cluster, mistake) {
  const { specInForce } = cluster.status;
  const json = JSON.stringify({ ...JSON.parse(specInForce.json), ...mistake });
  cluster.written = { ...cluster.written, ...mistake };
  cluster.status = { ...cluster.status, specInForce: { ...specInForce, json } };
  eventCounts(cluster);
  return cluster;
}

const imagesOf = ({ pods }) => pods.map(({ manifest }) => manifest.spec.containers[0].image).sort();
const uidsOf = ({ pods }) => pods.map(({ metadata }) => metadata.uid);
const condition = ({ status }, type) => conditionIn(status.conditions, type);

describe.each(MISTAKES)('a spec in force that is refused for %s', (_, mistake, path, text) => {
  test('keeps its pods, and its status says what to correct', () => {
    const cluster = upgradeOperator(settled(GOOD), mistake);
    const uids = uidsOf(cluster);
    cluster.settle(300, checkPlan);
    expect([uidsOf(cluster), eventCounts(cluster)]).toEqual([uids, { SpecRejected: 1 }]);
    expect(cluster.status).toMatchObject({ phase: 'Ready', message: expect.stringContaining(path) });
    expect(condition(cluster, 'Accepted').reason).toBe('SpecInvalid');
  });

  test('gets new pods after all are lost, with a config and a state that are unchanged and let them start', () => {
    const cluster = upgradeOperator(settled(GOOD), mistake);
    for (const name of cluster.podNames) cluster.kill(name);
    cluster.configMap = undefined;
    cluster.settle();
    expect([imagesOf(cluster), cluster.status.readyReplicas]).toEqual([[OLD, OLD, OLD], 3]);
    const config = JSON.parse(cluster.configMap.data['config.yaml']);
    const state = controlStateText({ term: 1, revision: 1, ...cluster.pods[0].state });
    expect(JSON.stringify(config)).toContain(text);
    expect(parseProxyConfig(expandEnvironment(config, POD).document)).toMatchObject({ ok: true });
    expect(controlStateText(parseControlState(JSON.parse(state)).value)).toContain(text);
  });
});

describe.each([1, 0])('with maxSurge %i, a cluster whose spec in force is refused', (maxSurge) => {
  const running = () => settled({ ...GOOD, rollout: { maxSurge } });

  function expectRolloutAfterCorrection(cluster) {
    cluster.onCreate = undefined;
    cluster.change({ routes: GOOD.routes });
    cluster.settle();
    expect([imagesOf(cluster), cluster.status.rollout]).toEqual([[NEW, NEW, NEW], undefined]);
    expect([condition(cluster, 'Applied').status, cluster.pods[0].state.routes]).toEqual(['True', [ROUTE]]);
  }

  test('takes no change until the mistake is corrected', () => {
    const cluster = upgradeOperator(running(), HEADER);
    cluster.change({ image: NEW, log: { level: 'debug' } });
    cluster.kill('edge-0');
    cluster.settle(300, checkPlan);
    expect(imagesOf(cluster)).toEqual([OLD, OLD, OLD]);
    expect(cluster.pods.map(({ state }) => state.settings.log.level)).toEqual(['info', 'info', 'info']);
    expectRolloutAfterCorrection(cluster);
  });

  test('outlasts the drain of all nodes', () => {
    const { drained, fewestReady } = drainInTurn(upgradeOperator(running(), HEADER));
    expect([drained, fewestReady >= 2]).toEqual([[true, true, true], true]);
  });

  describe.each([
    ['start', {}],
    ['cannot start', { broken: { trouble: 'CrashLoopBackOff', failed: false } }],
  ])('during a rollout whose new pods %s', (_, fault) => {
    function interrupted() {
      const cluster = running();
      cluster.onCreate = (pod) => pod.manifest.spec.containers[0].image === NEW && Object.assign(pod, fault);
      cluster.change({ image: NEW });
      while (!imagesOf(cluster).includes(NEW)) cluster.run(1);
      cluster.run(5);
      return upgradeOperator(cluster, HEADER);
    }

    test('replaces no further pod, and has all its replicas', () => {
      const cluster = interrupted();
      const old = cluster.pods.filter(({ manifest }) => manifest.spec.containers[0].image === OLD);
      cluster.settle();
      expect(cluster.pods).toEqual(expect.arrayContaining(old));
      expect([cluster.pods.length, cluster.status.readyReplicas]).toEqual([3, 3]);
      expect(condition(cluster, 'UpToDate')).toMatchObject({
        reason: 'RolloutHalted',
        message: expect.stringContaining('until the spec is corrected'),
      });
      expectRolloutAfterCorrection(cluster);
    });

    test('gets pods with the former image after all are lost', () => {
      const cluster = interrupted();
      for (const name of cluster.podNames) cluster.kill(name);
      cluster.settle();
      expect([imagesOf(cluster), cluster.status.readyReplicas]).toEqual([[OLD, OLD, OLD], 3]);
      expectRolloutAfterCorrection(cluster);
    });
  });
});

test('a correction that the running pods do not understand comes into force with the new image', () => {
  const cluster = upgradeOperator(settled({ ...GOOD, image: EARLIER_IMAGE }), HEADER);
  cluster.settle();
  cluster.change({ image: NEW, routes: [{ from: 'public', reject: { status: 403 } }] });
  cluster.settle();
  expect([imagesOf(cluster), condition(cluster, 'Applied').status]).toEqual([[NEW, NEW, NEW], 'True']);
});

test('a rollout goes on in spite of an invalid spec, if the spec in force is valid', () => {
  const cluster = settled(GOOD);
  cluster.change({ image: NEW });
  cluster.run(2);
  cluster.change(HEADER);
  cluster.settle();
  expect(imagesOf(cluster)).toEqual([NEW, NEW, NEW]);
});

test('no rollout begins while a table in force is refused, and lost pods get the former image', () => {
  const cluster = settled(GOOD);
  const observe = cluster.observed.bind(cluster);
  cluster.observed = () => ({ ...observe(), refusedTables: ['ConfigMap dids'] });
  cluster.change({ image: NEW });
  cluster.kill('edge-0');
  cluster.settle();
  expect(imagesOf(cluster)).toEqual([OLD, OLD, OLD]);
  expect(condition(cluster, 'UpToDate').message).toContain('the number table in ConfigMap dids is corrected');
  delete cluster.observed;
  cluster.settle();
  expect(imagesOf(cluster)).toEqual([NEW, NEW, NEW]);
});

test('a spec in force with an unknown condition is not sent without it, and stays in the status', () => {
  const cluster = upgradeOperator(settled(GOOD), { routes: [{ ...ROUTE, match: { weekday: 'Monday' } }] });
  const { specInForce } = cluster.status;
  expect(cluster.plan().steps.filter(({ type }) => type !== 'event')).toMatchObject([
    { type: 'clusterStatus' },
  ]);
  cluster.settle();
  expect(cluster.status.specInForce).toEqual(specInForce);
});
