import { afterEach, expect } from '@jest/globals';
import { isReady } from '../../workbench/demo/demo-view.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { CarrierPod } from './carrier-pod.ts';
import { CLUSTER, E2eCluster, PUBLIC_PORT } from './e2e-cluster.ts';
import { kubectl, kubectlWith, tryKubectl } from './kubectl.ts';
import { installOperator, OPERATOR_NAMESPACE, OPERATOR_SELECTOR } from './operator-release.ts';
import { faultsWhile } from './scene.ts';
import { readSettings } from './settings.ts';

const TIMEOUT_MS = 1_500_000;
const WITHIN_MS = 240_000;
/** The timeouts of a drain that has to succeed, and of one that has to be refused. */
const DRAIN_SECONDS = { long: 240, short: 30 };
const LOAD = { calls: 24, freshPerSecond: 2 };
/** The calls that the canary of one pod risks. */
const CANARY_CALLS = 3;

let cluster;

afterEach(async () => {
  await kubectl('uncordon', ...cluster.nodes);
  await cluster.stop();
}, TIMEOUT_MS);

/** Resolves to whether the pods of the cluster have left the node. The phones stay. */
function drain(node, seconds = DRAIN_SECONDS.long) {
  const options = ['--delete-emptydir-data', `--pod-selector=sip.rehome.dev/cluster=${CLUSTER}`];
  return kubectlWith({ timeoutMs: TIMEOUT_MS }, 'drain', node, ...options, `--timeout=${seconds}s`).then(
    () => true,
    () => false,
  );
}

async function untilStatus(what, holds) {
  const look = async () => holds((await cluster.sipCluster()).status) || (await pause(1000), false);
  await until(look, WITHIN_MS, what).catch(async (error) => {
    const { pods, problems } = (await cluster.sipCluster()).status;
    throw new Error(`${error}\n${JSON.stringify({ pods, problems })}\n${await cluster.describe()}`);
  });
}

const waitsFor = (name, reason) => (status) =>
  status.pods.some((pod) => pod.name === name && pod.waitsFor === reason);

const readyAddresses = async () => (await cluster.pods()).filter(isReady).map(({ status }) => status.podIP);

async function withCarrier(suite, spec = {}) {
  cluster = await E2eCluster.start(suite, { spec });
  const carrier = await CarrierPod.start(cluster);
  await cluster.upgrade({ targets: [{ name: 'phones', addresses: [`${carrier.address}:5060`] }] });
  await cluster.spread(3);
  await cluster.settled(3);
  return carrier;
}

const sources = ['0.0.0.0/0'];
const PRIVATE = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16'];
const PUBLIC = { name: 'public', transports: ['UDP', 'TCP'], port: PUBLIC_PORT, sources };
const INTERNAL = { name: 'internal', transports: ['UDP', 'TCP'], port: 5070, sources };
const BAD_CHANGES = {
  secret: () =>
    cluster.upgrade({
      listeners: [{ ...PUBLIC, sources: PRIVATE, accounts: { secretName: 'accounts-2' } }, INTERNAL],
    }),
  image: () => cluster.upgrade({}, `${readSettings().image}-missing`),
};

for (const [missing, change] of Object.entries(BAD_CHANGES))
  nightlyTest(
    `while a missing ${missing} halts a rollout, drains of all nodes affect no call, and leave three good pods`,
    async () => {
      cluster = await E2eCluster.start(`no-${missing}`);
      const goodPods = async () => {
        const isGood = ({ cause, outdated, ready }) => ready && outdated && cause === undefined;
        await untilStatus('three good pods', ({ pods }) => pods.filter(isGood).length === 3);
        return (await cluster.sipCluster()).status.pods.filter(isGood);
      };
      const faults = await faultsWhile(cluster, LOAD, async () => {
        await change();
        await untilStatus('the halt', ({ rollout }) => rollout?.halted === true);
        await kubectl('delete', 'pods', '-n', OPERATOR_NAMESPACE, '-l', OPERATOR_SELECTOR);
        await installOperator();
        for (const node of cluster.nodes) {
          expect([node, await drain(node)]).toEqual([node, true]);
          await kubectl('uncordon', node);
        }
        const good = (await goodPods()).map((pod) => pod.uid);
        await cluster.upgrade({ listeners: [PUBLIC, INTERNAL] }, readSettings().image);
        await untilStatus('the rollback', ({ pods, rollout }) => rollout === undefined && pods.length === 3);
        // The operator may move one pod, if the drains have left two pods on one node.
        const kept = (await cluster.pods()).filter(({ metadata }) => good.includes(metadata.uid));
        expect(kept.length).toBeGreaterThanOrEqual(2);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

nightlyTest(
  'the last pod that a carrier admits outlasts drains and evictions, and leaves when the carrier admits the new pods',
  async () => {
    const carrier = await withCarrier('admitted');
    const pods = await cluster.pods();
    const { metadata, spec } = pods[2];
    await carrier.setHabits({ admits: pods.map(({ status }) => status.podIP) });
    expect(await carrier.call(24, await readyAddresses())).toBe(24);
    for (const { nodeName } of pods.slice(0, 2).map((pod) => pod.spec)) {
      expect([nodeName, await drain(nodeName)]).toEqual([nodeName, true]);
      await kubectl('uncordon', nodeName);
    }
    await untilStatus('the closed budget', waitsFor(metadata.name, 'OnlyPath'));
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: metadata.name } };
    const path = `/api/v1/namespaces/${cluster.namespace}/pods/${metadata.name}/eviction`;
    await expect(
      kubectlWith({ input: JSON.stringify(eviction) }, 'create', '--raw', path, '-f', '-'),
    ).rejects.toThrow('disruption budget');
    expect(await drain(spec.nodeName, DRAIN_SECONDS.short)).toBe(false);
    expect((await cluster.sipCluster()).status.problems).toContainEqual(
      expect.objectContaining({ kind: 'DrainWaiting', what: expect.stringContaining('(OnlyPath)') }),
    );
    expect(await carrier.call(12, await readyAddresses())).toBe(36);
    await carrier.setHabits({});
    expect(await drain(spec.nodeName)).toBe(true);
    expect(await carrier.call(6, await readyAddresses())).toBe(42);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a carrier that trusts only the registered pod holds up no node drain or rollout, and loses no call in them',
  async () => {
    const carrier = await withCarrier('registered');
    await carrier.setHabits({ needsRegistration: true });
    const register = { address: 'office@carrier.example', via: 'internal' };
    await cluster.upgrade({
      targets: [{ name: 'phones', addresses: [`${carrier.address}:5060`], register }],
    });
    const holder = async () => {
      await untilStatus('a registration', ({ targetRegistrations }) => targetRegistrations?.[0]?.registered);
      const [{ pod }] = (await cluster.sipCluster()).status.targetRegistrations;
      return (await cluster.pods()).find(({ metadata }) => metadata.name === pod);
    };
    const { metadata, spec } = await holder();
    expect(await carrier.call(12, await readyAddresses())).toBe(12);
    const { pods, problems = [] } = (await cluster.sipCluster()).status;
    expect([pods.flatMap(({ waitsFor: reason }) => reason ?? []), problems]).toEqual([[], []]);
    expect(await drain(spec.nodeName)).toBe(true);
    await kubectl('uncordon', spec.nodeName);
    expect((await holder()).metadata.uid).not.toBe(metadata.uid);
    expect(await carrier.call(6, await readyAddresses())).toBe(18);
    const former = (await cluster.pods()).map((pod) => pod.metadata.uid);
    await cluster.upgrade({ podTemplate: { labels: { generation: 'next' } } });
    await untilStatus(
      'new pods',
      (status) =>
        status.pods.length === 3 && status.pods.every(({ ready, uid }) => ready && !former.includes(uid)),
    );
    expect(await carrier.call(6, await readyAddresses())).toBe(24);
    expect(await carrier.hangUp()).toBe(24);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a peer that drops moved calls loses only those of the trial: a drain waits until drain.callWait is over, and a deleted pod keeps its calls',
  async () => {
    const carrier = await withCarrier('dropping', { drain: { callWait: '1h' } });
    await carrier.call(48, await readyAddresses());
    const busiest = async () =>
      (await cluster.sipCluster()).status.pods.toSorted((a, b) => b.dialogs - a.dialogs)[0];
    await untilStatus('the counts', ({ dialogs }) => dialogs === 48);
    await carrier.setHabits({ dropsMovedCalls: true });
    const first = await busiest();
    await kubectl('cordon', first.node);
    await untilStatus('the brake', waitsFor(first.name, 'CallsHeld'));
    expect(await drain(first.node, DRAIN_SECONDS.short)).toBe(false);
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toContain(first.uid);
    expect(await carrier.callsUp()).toBeGreaterThanOrEqual(48 - CANARY_CALLS);

    await cluster.upgrade({ drain: { callWait: '20s' } });
    expect(await drain(first.node)).toBe(true);
    await kubectl('uncordon', first.node);

    const [second, left] = [await busiest(), await carrier.callsUp()];
    await tryKubectl('delete', 'pod', second.name, '-n', cluster.namespace, '--wait=false');
    await pause(45_000);
    expect(second.dialogs).toBeGreaterThan(CANARY_CALLS);
    expect(await carrier.callsUp()).toBeGreaterThanOrEqual(left - CANARY_CALLS);
  },
  TIMEOUT_MS,
);
