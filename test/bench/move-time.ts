import { freeNetwork } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import { Steering, withControl } from '../sipp/steering.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import type { HolderReport } from './holders.ts';
import { cpuMsOf } from './process-cost.ts';

const FIRST_NETWORK = 62;
const CALLS_PER_SECOND = 300;
const PROTECTED_AFTER_MS = 2000;
/** Duration of the talk before and after the move. */
const TALKS_MS = 4000;
/** Interval of the requests of each end: 500 requests per second with 1,000 calls. */
const TALK_EVERY_MS = 4000;
const MOVED_WITHIN_MS = 30_000;
const FAULTS_SHOWN = 5;
const PACING = 'pacing in force: 4,000 legs/s a pod, 1,000 legs/s and 200 in flight a peer address';
const NO_TALK: NonNullable<HolderReport['talk']> = {
  sent: 0,
  lost: Number.POSITIVE_INFINITY,
  faults: ['no talk'],
};
const SHARDS = Array.from({ length: 12 }, (_, index) => `edge-${String(index).padStart(2, '0')}`);

/** Hands over all shards of a pod through the control API, while its calls keep sending requests. */
export async function benchMove(calls: number): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network, true);
  const cluster = await StaticCluster.start({
    callees: [holders.callee],
    network,
    configure: (config, place) => {
      withControl(config, place);
      config['placement'] = Object.fromEntries(SHARDS.map((shard) => [shard, 'edge-0']));
    },
  });
  const placement = cluster.pods.map(({ name }) => name);
  const steering = new Steering(
    cluster.pods,
    SHARDS.map((shard) => ({ shard, group: '', placement })),
    holders.callee,
  );
  try {
    return await moveAll({ holders, cluster, steering, calls });
  } finally {
    steering.close();
    await cluster.stop();
    holders.stop();
  }
}

interface Stage {
  holders: HolderProcess;
  cluster: StaticCluster;
  steering: Steering;
  calls: number;
}

async function moveAll({ holders, cluster, steering, calls }: Stage): Promise<Figure[]> {
  const [from, to] = cluster.pods;
  if (from === undefined || to === undefined) throw new Error('no pods');
  for (const pod of cluster.pods) await steering.tell(pod);
  const { public: pod } = from.place;
  await holders.hold(calls, CALLS_PER_SECOND, pod);
  await pause(PROTECTED_AFTER_MS);
  await holders.ask({ do: 'talk', everyMs: TALK_EVERY_MS });
  const talkingMs = await costOver(cluster.pods, () => pause(TALKS_MS));
  let move = { lastAtMs: 0 };
  const sinceMs = wallClockMs();
  let tookMs = 0;
  const movingMs = await costOver(cluster.pods, async () => {
    await steering.move(from, to);
    move = await untilMoved(holders, to, { sinceMs, legs: 2 * calls });
    tookMs = wallClockMs() - sinceMs;
  });
  await pause(TALKS_MS);
  const { calls: alive, talk = NO_TALK } = await holders.ask({ do: 'talked' });
  const ended = await holders.ask({ do: 'hangUp', perSecond: CALLS_PER_SECOND });
  for (const fault of talk.faults.slice(0, FAULTS_SHOWN)) process.stderr.write(`  ${fault}\n`);
  return figures({
    held: calls,
    alive: Math.min(alive, ended.calls),
    tookSeconds: (move.lastAtMs - sinceMs) / 1000,
    cpuMs: movingMs - (talkingMs * tookMs) / TALKS_MS,
    talk,
  });
}

interface MoveCounts {
  held: number;
  /** Calls that were up after the move and could be hung up. */
  alive: number;
  tookSeconds: number;
  cpuMs: number;
  talk: NonNullable<HolderReport['talk']>;
}

function figures({ held, alive, tookSeconds, cpuMs, talk }: MoveCounts): Figure[] {
  const what = `planned move of ${held} talking calls`;
  return [
    { name: `${what}: until the last leg's 200`, value: tookSeconds, unit: 's', note: PACING },
    {
      name: `${what}: CPU per moved dialog, all pods`,
      value: cpuMs / Math.max(1, held),
      unit: 'CPU-ms',
      note: 'less what the same talk costs without a move',
    },
    mustBeZero(`${what}: messages lost, of ${talk.sent}`, talk.lost),
    mustBeZero(`${what}: faults in the ledgers of both ends`, talk.faults.length),
    mustBeZero(`${what}: calls lost`, held - alive),
  ];
}

/** CPU time in ms that pods use during an action. */
async function costOver(pods: readonly StaticPod[], act: () => Promise<void>): Promise<number> {
  const used = (): number => pods.reduce((sum, { pid }) => sum + cpuMsOf(pid ?? 0), 0);
  const before = used();
  await act();
  return used() - before;
}

async function untilMoved(
  holders: HolderProcess,
  to: StaticPod,
  goal: { sinceMs: number; legs: number },
): Promise<HolderReport> {
  const living = [to.place.public, to.place.internal].map(hostPort);
  const order = { do: 'report', sinceMs: goal.sinceMs, living } as const;
  let report = await holders.ask(order);
  await until(
    async () => {
      await pause(500);
      report = await holders.ask(order);
      return report.moved >= goal.legs && report.wrong === 0;
    },
    MOVED_WITHIN_MS,
    'all legs to move',
  );
  return report;
}
