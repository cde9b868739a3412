import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { until } from '../../workbench/until.ts';
import { E2eCluster } from './e2e-cluster.ts';
import { kubectl } from './kubectl.ts';
import { CALLS, CPU, startMetricsAdapter } from './metrics-adapter.ts';
import { removeTools, signalPod } from './node-tools.ts';
import { faultsWhile } from './scene.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 900_000;
const SCALES_WITHIN_MS = 150_000;
/** The autoscaler reads its metric every 15 s, so this many reads outlast both windows below. */
const READS_OF_A_WINDOW = 3;

/** The windows are far shorter than the defaults, which makes a swing more likely. */
const AUTOSCALING = {
  enabled: true,
  targetCallsPerPod: 40,
  targetCPUUtilizationPercentage: 0,
  behavior: {
    scaleUp: { stabilizationWindowSeconds: 20 },
    scaleDown: { stabilizationWindowSeconds: 20, policies: [{ type: 'Pods', value: 1, periodSeconds: 15 }] },
  },
};

let cluster: E2eCluster;
let stopAdapter;
/** `spec.replicas` at each read of the metric. */
let sizes = [];

async function start(metric, autoscaling) {
  sizes = [];
  cluster = await E2eCluster.start('autoscaling', { shards: 12, autoscaling });
  stopAdapter = await startMetricsAdapter(cluster, metric, async () => {
    sizes.push((await cluster.sipCluster()).spec.replicas);
  });
}

async function stop() {
  await stopAdapter?.();
  await removeTools();
  await cluster.stop();
}

/** The sizes that the cluster has had since a read, without repetitions. */
const changesSince = (read) => sizes.slice(read).filter((size, index, all) => size !== all[index - 1]);

async function untilSize(replicas) {
  await until(() => sizes.at(-1) === replicas, SCALES_WITHIN_MS, `${replicas} replicas`).catch(
    async (error) => {
      const autoscaler = await kubectl('describe', 'hpa', '-n', cluster.namespace);
      throw new Error(`${String(error)}\n${sizes.join()}\n${autoscaler}`, { cause: error });
    },
  );
  await cluster.settled(replicas);
}

async function untilWindowsPassed() {
  const reads = sizes.length + READS_OF_A_WINDOW;
  await until(() => sizes.length >= reads, SCALES_WITHIN_MS, 'further reads of the metric');
}

describe('a cluster with a HorizontalPodAutoscaler on calls', () => {
  beforeAll(() => start(CALLS, AUTOSCALING), START_MS);
  afterAll(stop, START_MS);

  test(
    'grows from three to five pods in a wave of calls and shrinks again, and loses no call or request',
    async () => {
      const faults = await faultsWhile(cluster, { calls: 30, freshPerSecond: 2 }, async () => {
        const wave = { calls: 140, freshPerSecond: 0, talkEveryMs: 5000 };
        expect(await faultsWhile(cluster, wave, () => untilSize(5))).toEqual([]);
        await untilSize(3);
      });
      expect(faults).toEqual([]);
      // The autoscaler may take a step while the wave is still rising.
      expect(changesSince(0).join()).toMatch(/^3,(4,)?5,4,3$/);
    },
    TIMEOUT_MS,
  );

  test(
    'keeps its size through a kill -9, and through a rollout by Helm',
    async () => {
      const calls = { calls: 140, freshPerSecond: 0, talkEveryMs: 5000 };
      const faults = await faultsWhile(cluster, calls, async (scene) => {
        await untilSize(4);
        const firstRead = sizes.length;
        const [pod] = await cluster.pods();
        await scene.noteDeath(pod);
        await signalPod({ uid: pod.metadata.uid, node: pod.spec.nodeName }, 'SIGKILL');
        await scene.untilTakenOver([pod]);
        await cluster.settled(4);
        const former = await cluster.pods();
        await cluster.upgrade({ podTemplate: { env: [{ name: 'ROLLOUT', value: 'one' }] } });
        await scene.untilAway(former);
        await cluster.settled(4);
        await untilWindowsPassed();
        expect(changesSince(firstRead)).toEqual([4]);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );
});

describe('a cluster with a HorizontalPodAutoscaler on CPU', () => {
  /** The target is low, so that a small machine can make the load. */
  const onCpu = { ...AUTOSCALING, targetCallsPerPod: 0, targetCPUUtilizationPercentage: 20, maxReplicas: 4 };

  beforeAll(() => start(CPU, onCpu), START_MS);
  afterAll(stop, START_MS);

  test(
    'grows in a wave of requests and shrinks again, and loses no call or request',
    async () => {
      const faults = await faultsWhile(
        cluster,
        { calls: 12, freshPerSecond: 0, talkEveryMs: 5000 },
        async () => {
          const wave = { calls: 100, freshPerSecond: 0, talkEveryMs: 400 };
          expect(await faultsWhile(cluster, wave, () => untilSize(4))).toEqual([]);
          await untilSize(3);
        },
      );
      expect(faults).toEqual([]);
      expect(changesSince(0)).toEqual([3, 4, 3]);
    },
    TIMEOUT_MS,
  );
});
