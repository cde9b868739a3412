import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Pod } from '../../src/kube/objects.ts';
import type { CallSummary } from '../../workbench/phones/program/run-type.ts';
import { pause, until } from '../../workbench/until.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { CLUSTER, E2eCluster } from './e2e-cluster.ts';
import { kubectl } from './kubectl.ts';
import { doToNode, nodeReady, nodesCan } from './nodes.ts';
import { isAt } from './verdict.ts';
import { victimIn } from './victim.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 600_000;
const WAIT_MS = 120_000;
const REPLICAS = 3;
const CALLS_PER_SECOND = 10;
const HOLD_MS = 1000;
const CALLS_GO_ON_MS = 6000;
const TCP_CALLS = 12;
/** The Service chooses one of three pods for each new socket. */
const MAX_SOCKETS = 30;

const withPower = IS_NIGHTLY && nodesCan('kill', 'start', 'cut', 'heal') ? describe : describe.skip;

/** The longest time in which no call was answered. */
function longestGapMs(calls: readonly CallSummary[]): number {
  const times = calls.map(({ answeredAtMs }) => answeredAtMs).filter((atMs) => atMs > 0);
  times.sort((left, right) => left - right);
  return Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)));
}

function unanswered(calls: readonly CallSummary[]): string[] {
  return calls.filter(({ answeredAtMs }) => answeredAtMs === 0).map(({ call }) => call);
}

/** The link goes first. Otherwise the kernel, which the nodes may share, would close the connections of the dying processes. */
async function powerOff(node: string): Promise<void> {
  await doToNode('cut', node);
  await doToNode('kill', node);
}

async function powerOn(node: string): Promise<void> {
  await doToNode('start', node);
  // Starting the node may have restored its link.
  await doToNode('heal', node).catch(() => undefined);
}

/** The operator that holds the Lease; undefined while none does. */
withPower('new calls through the Service', () => {
  let cluster: E2eCluster;
  let runs = 0;

  beforeAll(async () => {
    cluster = await E2eCluster.start('new-calls');
  }, START_MS);

  afterAll(async () => {
    for (const node of cluster.spareNodes(0)) await powerOn(node).catch(() => undefined);
    await cluster.stop();
  }, START_MS);

  /** Starts calls from one UDP socket that the Service has tied to this pod; resolves to the name of their run. */
  async function trunkTo({ status }: Pod): Promise<string> {
    const calls = { through: [await cluster.entrance()], perSecond: CALLS_PER_SECOND, holdMs: HOLD_MS };
    for (let attempt = 0; attempt < MAX_SOCKETS; attempt++) {
      const name = `trunk${++runs}`;
      await cluster.phones.place({ ...calls, name, count: 0, sockets: 1 });
      await pause(2 * HOLD_MS);
      const places = Object.keys((await cluster.phones.contacts(name)).contacts);
      if (places.length > 0 && places.every((place) => isAt(place, status?.podIP ?? ''))) return name;
      await cluster.phones.hangUp(name);
    }
    throw new Error('the calls of no socket went to that pod alone');
  }

  /** Places calls that each open a TCP connection; resolves to them when all have ended. */
  async function callsOverTcp(): Promise<CallSummary[]> {
    const name = `tcp${++runs}`;
    const calls = { count: TCP_CALLS, sockets: TCP_CALLS, perSecond: CALLS_PER_SECOND, holdMs: HOLD_MS };
    await cluster.phones.place({ ...calls, name, through: [await cluster.entrance()], transport: 'TCP' });
    await pause(CALLS_GO_ON_MS);
    return (await cluster.phones.hangUp(name)).calls;
  }

  async function wasTakenOut({ metadata }: Pod): Promise<boolean> {
    const selector = `--field-selector=reason=PodTakenOut,involvedObject.uid=${metadata.uid}`;
    return (await kubectl('get', 'events', '-n', cluster.namespace, selector, '-o', 'name')) !== '';
  }

  test.each([
    ['the leading operator lives on', false],
    ['the leading operator dies with it', true],
  ])(
    'avoid the pod of a node that is powered off, if %s',
    async (what, hasLeader) => {
      await cluster.settled(REPLICAS);
      await cluster.spread(REPLICAS);
      const pod = await victimIn(cluster, hasLeader);
      const node = pod.spec.nodeName ?? '';
      const trunk = await trunkTo(pod);
      await powerOff(node);
      const offAtMs = (await cluster.phones.contacts(trunk)).nowMs;
      // The operator writes this Event only if it was faster than the node controller.
      await until(() => wasTakenOut(pod), WAIT_MS, 'the pod to be taken out');
      await pause(HOLD_MS);
      const overTcp = await callsOverTcp();
      const { calls } = await cluster.phones.hangUp(trunk);
      const later = calls.filter(({ placedAtMs }) => placedAtMs >= offAtMs);
      const failed = `${unanswered(calls).length} of ${calls.length} calls failed`;
      process.stdout.write(
        `${what}: no call was answered for ${Math.round(longestGapMs(calls))} ms; ${failed}\n`,
      );
      await nodeReady(node, false);
      await powerOn(node);
      await nodeReady(node, true);
      expect(later.length).toBeGreaterThan(0);
      expect(unanswered(later)).toEqual([]);
      expect(overTcp).toHaveLength(TCP_CALLS);
      expect(unanswered(overTcp)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'reach a living pod again that was taken out, without the operator',
    async () => {
      await cluster.settled(REPLICAS);
      const [pod] = await cluster.pods();
      const inNamespace = ['-n', cluster.namespace];
      const object = `pod/${pod?.metadata.name}`;
      await kubectl('annotate', ...inNamespace, 'sipcluster', CLUSTER, 'sip.rehome.dev/paused=a test');
      const conditions = ['Ready', 'ContainersReady'].map((type) => ({
        type,
        status: 'False',
        reason: 'DeadForMesh',
      }));
      const patch = ['--subresource=status', '-p', JSON.stringify({ status: { conditions } })];
      const marked = ['-o', 'jsonpath={.status.conditions[?(@.reason=="DeadForMesh")].status}'];
      expect(await kubectl('patch', ...inNamespace, object, ...patch, ...marked)).toBe('False False');
      for (const { type } of conditions)
        await kubectl('wait', ...inNamespace, object, `--for=condition=${type}`, '--timeout=50s');
      expect(await kubectl('get', ...inNamespace, object, ...marked)).toBe('');
    },
    TIMEOUT_MS,
  );
});
