import { freeNetwork } from '../../../workbench/free-network.ts';
import { StaticCluster } from '../../../workbench/static/static-cluster.ts';
import { pause } from '../../../workbench/until.ts';
import { CallLoad, type LoadResult } from '../call-load.ts';
import { sum } from '../cpu-meter.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { cpuMsOf } from '../process-cost.ts';
import { areWarm, untilWarm } from '../warm-pods.ts';
import {
  CALL_ALLOWANCE,
  compareRounds,
  inTurns,
  roundLine,
  SIDES,
  type Pair,
  type Version,
} from './rounds.ts';

/** The load on each version. */
export interface CallPlan {
  perSecond: number;
  turnSeconds: number;
  /** How long each version carries calls before the first round. */
  warmUpSeconds: number;
  /** Whether to wait until the pods have finished their own warm-up. */
  awaitsWarmUp: boolean;
}

const FIRST_NETWORK = 70;
const QUIET_MS = 4000;
/** A cluster is at rest if it uses less than this share of a core. */
const QUIET_SHARE = 0.03;

/** CPU time per call of three pods with default settings, in both versions. Both run all the time, and get calls in turns. */
export async function compareCallCost(
  versions: Pair<Version>,
  rounds: number,
  plan: CallPlan,
): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const started: StaticCluster[] = [];
  try {
    const clusters = await inTurns(0, async (side) => {
      const { program } = versions[side];
      const cluster = await StaticCluster.start({
        callees: [load.callee],
        network: await freeNetwork(network + 1),
        program,
      });
      started.push(cluster);
      return cluster;
    });
    const callBoth = (round: number): Promise<Pair<LoadResult>> =>
      inTurns(round, (side) =>
        load.run(clusters[side].pod('edge-0').place.public, plan.perSecond, plan.turnSeconds),
      );
    for (let round = 0; round * plan.turnSeconds < plan.warmUpSeconds; round++) await callBoth(round);
    if (plan.awaitsWarmUp) {
      await untilBothAreWarm(clusters);
      // Pods shrink their heaps while they wait.
      for (const round of [0, 1]) await callBoth(round);
    }
    const costs: Pair<number>[] = [];
    const failed = { commit: 0, tree: 0 };
    for (let round = 0; round < rounds; round++) {
      // The other version's turn counts, too, because timers and garbage collection follow the calls.
      const { result, usedMs } = await measure(clusters, () => callBoth(round));
      const cost = {
        commit: usedMs.commit / result.commit.successful,
        tree: usedMs.tree / result.tree.successful,
      };
      process.stdout.write(roundLine(round, versions, cost, 'CPU-ms'));
      costs.push(cost);
      for (const side of SIDES) failed[side] += result[side].failed;
    }
    const { sides, ratio } = compareRounds({ name: 'CPU per call', unit: 'CPU-ms' }, versions, costs);
    return [
      ...sides,
      { ...ratio, ...CALL_ALLOWANCE },
      ...SIDES.map((side) => mustBeZero(`calls that failed, ${versions[side].name}`, failed[side])),
    ];
  } finally {
    for (const each of [...started, load]) await each.stop();
  }
}

/** A version that has no warm-up, or logs its end in other words, counts as warm when it has been at rest. */
async function untilBothAreWarm(clusters: Pair<StaticCluster>): Promise<void> {
  const hasRested = { commit: false, tree: false };
  await untilWarm(
    () => SIDES.every((side) => hasRested[side] || areWarm(clusters[side].pods)),
    async () => {
      const { usedMs } = await measure(clusters, () => pause(QUIET_MS));
      for (const side of SIDES) hasRested[side] = usedMs[side] < QUIET_SHARE * QUIET_MS;
    },
  );
}

/** The result of the work, and the CPU time that each cluster used meanwhile. */
async function measure<Result>(
  clusters: Pair<StaticCluster>,
  work: () => Promise<Result>,
): Promise<{ result: Result; usedMs: Pair<number> }> {
  const before = { commit: cpuMsOfCluster(clusters.commit), tree: cpuMsOfCluster(clusters.tree) };
  const result = await work();
  const usedMs = {
    commit: cpuMsOfCluster(clusters.commit) - before.commit,
    tree: cpuMsOfCluster(clusters.tree) - before.tree,
  };
  return { result, usedMs };
}

function cpuMsOfCluster({ pods }: StaticCluster): number {
  return sum(
    pods.map((pod) => {
      if (pod.pid === undefined) throw new Error(`${pod.name} has exited:\n${pod.logTail()}`);
      return cpuMsOf(pod.pid);
    }),
  );
}
