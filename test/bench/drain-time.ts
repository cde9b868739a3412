import { DemoCluster } from '../../workbench/demo/demo-cluster.ts';
import { ownedBy, look, podAt, stayingPods, untilSettled } from '../../workbench/demo/demo-view.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { pause, until } from '../../workbench/until.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import type { Pod } from '../../src/kube/objects.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import type { HolderReport } from './holders.ts';
import { edgeDocument, INTERNAL_PORT, PUBLIC_PORT } from './local-cluster.ts';

const FIRST_NETWORK = 62;
const REPLICAS = 3;
const SHARDS = 12;
const CALLS_PER_SECOND = 200;
const SETTLES_WITHIN_MS = 120_000;
const COUNTED_WITHIN_MS = 60_000;
const MOVED_WITHIN_MS = 60_000;
const ENDED_WITHIN_MS = 120_000;
/** Interval of the requests of each end: 100 requests per second with 1,000 calls. */
const TALK_EVERY_MS = 20_000;
const FAULTS_SHOWN = 5;
/** The old owner relays for this long after a dialog has moved. */
const RELAYS_SECONDS = 32;

/** Time from the drain of a node until the calls of its pod have moved, and until the pod's process has ended. */
export async function benchDrain(calls: number): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network, true);
  try {
    const manifest = edgeDocument({ replicas: REPLICAS, shards: SHARDS, callee: holders.callee });
    const local = await DemoCluster.start({ manifest, network, nodes: REPLICAS + 1 });
    try {
      return await drainOne(local, holders, calls);
    } finally {
      await local.stop();
    }
  } finally {
    holders.stop();
  }
}

async function drainOne(local: DemoCluster, holders: HolderProcess, calls: number): Promise<Figure[]> {
  const [victim] = stayingPods(await untilSettled(local, REPLICAS, SETTLES_WITHIN_MS));
  if (victim === undefined) throw new Error('there are no pods');
  const pod = podAt(victim, PUBLIC_PORT);
  await holders.hold(calls, CALLS_PER_SECOND, pod);
  await until(
    async () => (await dialogsOf(local, victim)) === calls,
    COUNTED_WITHIN_MS,
    'the calls to be counted at the pod',
  );
  await holders.ask({ do: 'talk', everyMs: TALK_EVERY_MS });
  const pid = await local.processOf({ namespace: 'default', ...victim.metadata });
  const orderedAtMs = wallClockMs();
  const drained = local.steps.drainNode(victim.spec.nodeName ?? '');
  const endedAtMs = hasEnded(pid);
  const moved = await untilMoved(local, holders, { victim, sinceMs: orderedAtMs, legs: 2 * calls });
  await drained;
  const totalMs = (await endedAtMs) - orderedAtMs;
  const { calls: alive, talk } = await holders.ask({ do: 'talked' });
  for (const fault of talk?.faults.slice(0, FAULTS_SHOWN) ?? []) process.stderr.write(`  ${fault}\n`);
  const ended = await holders.ask({ do: 'hangUp', perSecond: CALLS_PER_SECOND });
  return figures({
    held: calls,
    homeSeconds: (moved.lastAtMs - orderedAtMs) / 1000,
    totalSeconds: totalMs / 1000,
    talk,
    lost: calls - Math.min(alive, ended.calls),
  });
}

interface DrainCounts {
  held: number;
  homeSeconds: number;
  totalSeconds: number;
  talk: HolderReport['talk'];
  lost: number;
}

function figures({ held, homeSeconds, totalSeconds, talk, lost }: DrainCounts): Figure[] {
  const what = `drain of a pod with ${held} calls`;
  const unknown = Number.POSITIVE_INFINITY;
  return [
    {
      name: `${what}: until the last leg's 200`,
      value: homeSeconds,
      unit: 's',
      note: 'from the start of the command',
    },
    {
      name: `${what}: until its process has ended`,
      value: totalSeconds,
      unit: 's',
      note: `it relays for ${RELAYS_SECONDS} s`,
    },
    mustBeZero(`${what}: messages lost, of ${talk?.sent ?? 0}`, talk?.lost ?? unknown),
    mustBeZero(`${what}: faults in both ledgers`, talk?.faults.length ?? unknown),
    mustBeZero(`${what}: calls lost`, lost),
  ];
}

async function dialogsOf(local: DemoCluster, pod: Pod): Promise<number> {
  const owned = ownedBy(await look(local), pod.metadata.name);
  return owned.reduce((sum, { status }) => sum + (status?.dialogs ?? 0), 0);
}

/** Wall-clock time in ms at which a process had ended. */
async function hasEnded(pid: number): Promise<number> {
  const isGone = (): boolean => {
    try {
      process.kill(pid, 0);
      return false;
    } catch {
      return true;
    }
  };
  await until(isGone, ENDED_WITHIN_MS, 'the process of the pod to end');
  return wallClockMs();
}

async function untilMoved(
  local: DemoCluster,
  holders: HolderProcess,
  goal: { victim: Pod; sinceMs: number; legs: number },
): Promise<HolderReport> {
  let report: HolderReport | undefined;
  await until(
    async () => {
      await pause(500);
      const others = (await local.pods()).filter(
        ({ metadata, status }) => metadata.uid !== goal.victim.metadata.uid && status?.podIP !== undefined,
      );
      const living = others.flatMap((pod) =>
        [PUBLIC_PORT, INTERNAL_PORT].map((port) => hostPort(podAt(pod, port))),
      );
      report = await holders.ask({ do: 'report', sinceMs: goal.sinceMs, living });
      return report.moved >= goal.legs && report.wrong === 0;
    },
    MOVED_WITHIN_MS,
    'all legs to move',
  ).catch((error: unknown) => {
    throw new Error(`${String(error)}: ${goal.legs} legs, ${JSON.stringify(report)}`, { cause: error });
  });
  if (report === undefined) throw new Error('nothing was reported');
  return report;
}
