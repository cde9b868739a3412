import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DemoCluster } from '../../workbench/demo/demo-cluster.ts';
import { stayingPods, untilSettled } from '../../workbench/demo/demo-view.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import type { Figure } from './figure.ts';
import { edgeDocument } from './local-cluster.ts';
import { residentBytesOf, wakeUpsOf } from './process-cost.ts';

const BUNDLE = fileURLToPath(new URL('../../scripts/bundle.mjs', import.meta.url));
const FIRST_NETWORK = 62;
/** Until then, the other pods have taken over the shards of a killed one. */
const TAKEOVER_MS = 3_000;
const POLL_MS = 10;
const MANAGED_PODS = 3;
const SETTLES_WITHIN_MS = 120_000;

/** What a pod of the image costs without calls, and how long one that joins the others takes to be ready. */
export function benchIdlePods(settleSeconds: number, seconds: number): Promise<Figure[]> {
  return withBundle((program) => measureIdlePods(program, settleSeconds, seconds));
}

/** Builds the program of the image for the time of a measurement. */
export async function withBundle<Result>(measure: (program: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-bundle-'));
  try {
    execFileSync(process.execPath, [BUNDLE, folder]);
    return await measure(join(folder, 'bin/rehome'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureIdlePods(program: string, settleSeconds: number, seconds: number): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const cluster = await StaticCluster.start({
    callees: [`127.0.${String(network)}.2:5060`],
    network,
    program,
  });
  try {
    await pause(settleSeconds * 1000);
    const pids = cluster.pods.map(({ pid = 0 }) => pid);
    const wakeUpsBefore = sum(pids.map(wakeUpsOf));
    const share = await percentOfCore(pids, seconds);
    const wakeUps = (sum(pids.map(wakeUpsOf)) - wakeUpsBefore) / pids.length / seconds;
    const note = `mean of ${String(pids.length)} pods with 12 shards, ${String(settleSeconds)} s after their start`;
    const megabytes = sum(pids.map((pid) => residentBytesOf(pid))) / pids.length / 1e6;
    const [pod] = cluster.pods;
    if (pod === undefined) throw new Error('no pod');
    return [
      { name: 'idle pod: CPU', value: share, unit: '% of a core', note },
      { name: 'idle pod: wake-ups', value: wakeUps, unit: '/s', shortRunBar: 120, note },
      {
        name: 'idle pod: resident memory',
        value: megabytes,
        unit: 'MB',
        bar: { atMost: 110 },
        shortRunBar: 150,
        note,
      },
      { name: 'start of a pod until it is ready', value: await startSeconds(pod), unit: 's' },
    ];
  } finally {
    await cluster.stop();
  }
}

/** CPU time of an idle pod under an operator, which also answers probes of the kubelet, polls its key files and reports its state. */
export async function benchManagedIdlePods(settleSeconds: number, seconds: number): Promise<Figure> {
  const network = await freeNetwork(FIRST_NETWORK);
  const manifest = edgeDocument({
    replicas: MANAGED_PODS,
    shards: 12,
    callee: `127.0.${String(network)}.2:5060`,
  });
  const local = await DemoCluster.start({ manifest, network });
  try {
    const pods = stayingPods(await untilSettled(local, MANAGED_PODS, SETTLES_WITHIN_MS));
    const pids = await Promise.all(
      pods.map(({ metadata }) => local.processOf({ namespace: 'default', ...metadata })),
    );
    await pause(settleSeconds * 1000);
    return {
      name: 'idle pod under an operator: CPU',
      value: await percentOfCore(pids, seconds),
      unit: '% of a core',
    };
  } finally {
    await local.stop();
  }
}

/** The mean load of these processes during the next seconds. */
export async function percentOfCore(pids: readonly number[], seconds: number): Promise<number> {
  const { perProcessMs } = await new CpuMeter(pids).measure(() => pause(seconds * 1000));
  return sum(perProcessMs) / pids.length / (seconds * 10);
}

async function startSeconds(pod: StaticPod): Promise<number> {
  await pod.kill();
  await pause(TAKEOVER_MS);
  const startedAtMs = performance.now();
  pod.start();
  while (!(await pod.ready())) await pause(POLL_MS);
  return (performance.now() - startedAtMs) / 1000;
}
