import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { CallLoad } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { failOver, paceOf } from './failover-time.ts';
import { medianRound, ratioOf, type Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { areWarm, untilWarm } from './warm-pods.ts';

/** Options of the measurement. */
export interface RehomeRatioOptions {
  perSecond: number;
  /** How long the cost of a call is measured. */
  seconds: number;
  /** How long each survivor carries calls before that. */
  warmUpSeconds: number;
  /** Whether to wait until the pods have finished their own warm-up. */
  awaitsWarmUp: boolean;
  /** Number of calls that are re-homed. */
  held: number;
  /** Number of failovers, each in a new cluster, so that it is the first one of its survivors. */
  rounds: number;
  /** The highest ratio that a full run accepts. */
  bar: Figure['bar'];
}

const FIRST_NETWORK = 70;
const REST_MS = 2000;
const TURN_SECONDS = 3;
const LEGS_PER_SECOND = 10_000;

/** CPU time of both survivors of a `kill -9` for a re-homed dialog, over that of one of them for a call: the median round. */
export async function benchRehomeRatio(options: RehomeRatioOptions): Promise<Figure> {
  const rounds: Figure[] = [];
  while (rounds.length < options.rounds) rounds.push(await measureRound(options));
  return medianRound(rounds);
}

async function measureRound(options: RehomeRatioOptions): Promise<Figure> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const cluster = await StaticCluster.start({
    callees: [load.callee],
    network,
    configure: (config) => {
      config['replication'] = { factor: 1 };
      config['rehoming'] = paceOf(LEGS_PER_SECOND);
    },
  });
  try {
    // The phones of the held calls need the address of sipp.
    const perCallMs = await callCost(cluster.pods, load, options).finally(() => load.stop());
    const perDialogMs = await dialogCost(cluster.pods, network, options.held);
    const name = `CPU per re-homed dialog over that per call, ${String(options.held)} held calls`;
    return { ...ratioOf(name, perDialogMs, perCallMs), bar: options.bar, shortRunBar: 1 };
  } finally {
    await cluster.stop();
  }
}

/** Warms up all pods but the first, and returns the CPU time per call of the last one in ms. */
async function callCost(
  all: readonly StaticPod[],
  load: CallLoad,
  { awaitsWarmUp, perSecond, seconds, warmUpSeconds }: RehomeRatioOptions,
): Promise<number> {
  const pods = all.slice(1);
  const last = pods.at(-1);
  if (last?.pid === undefined) throw new Error('no pod');
  const meter = new CpuMeter([last.pid]);
  for (const { place } of pods) {
    // Repeatedly, because a pod that has just started is not at rest yet.
    await meter.rest(REST_MS);
    await load.run(place.public, perSecond, warmUpSeconds);
  }
  // Calls go on meanwhile, because an idle pod would shrink its heap.
  const callAll = async (): Promise<void> => {
    for (const { place } of pods) await load.run(place.public, perSecond, TURN_SECONDS);
  };
  if (awaitsWarmUp) await untilWarm(() => areWarm(all), callAll);
  const { result, perProcessMs } = await meter.measure(() => load.run(last.place.public, perSecond, seconds));
  return sum(perProcessMs) / result.successful;
}

/** CPU time per re-homed dialog in ms. */
async function dialogCost(pods: readonly StaticPod[], network: number, calls: number): Promise<number> {
  const holders = await HolderProcess.start(network);
  try {
    const { ended, held, moved, perDialogMs } = await failOver(pods, holders, { calls, signal: 'SIGKILL' });
    if (moved.moved < 2 * held)
      throw new Error(`only ${String(moved.moved)} of ${String(2 * held)} legs moved`);
    if (ended < held) throw new Error(`${String(held - ended)} of ${String(held)} calls were lost`);
    return perDialogMs;
  } finally {
    holders.stop();
  }
}
