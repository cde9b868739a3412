import { pause } from '../../../workbench/until.ts';
import { sum } from '../cpu-meter.ts';
import {
  CALLS_PER_SECOND,
  failOver,
  failOverNewCluster,
  startScene,
  type Failover,
  type Scene,
} from '../failover-time.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { areWarm, untilWarm } from '../warm-pods.ts';
import {
  ALLOWANCE,
  compareRounds,
  inTurns,
  roundLine,
  SIDES,
  type Pair,
  type Side,
  type Version,
} from './rounds.ts';

/** The clusters of this many rounds warm up at the same time. More would leave no CPU time for it. */
const MAX_WARM_ROUNDS = 5;
/** These calls start the warm-up of a cluster. The others come when all clusters have theirs, and at a higher rate. */
const FIRST_CALLS = 1000;
const LATER_CALLS_PER_SECOND = 600;
/** A takeover repeats the ACKs of calls that are younger than 64*T1, which would burden only the last cluster. */
const YOUNG_CALLS_MS = 32_000;

/** Time from `kill -9` of one of three pods with default settings until its calls have moved, after the pods have finished their warm-up. */
export async function compareWarmFailover(
  versions: Pair<Version>,
  rounds: number,
  { calls, legsPerSecond }: { calls: number; legsPerSecond?: number },
): Promise<Figure[]> {
  const started: Scene[] = [];
  const startWithCalls = async (side: Side): Promise<Scene> => {
    const scene = await startScene({ program: versions[side].program, legsPerSecond });
    started.push(scene);
    await scene.holders.hold(Math.min(calls, FIRST_CALLS), CALLS_PER_SECOND, scene.pods[0].place.public);
    return scene;
  };
  try {
    const scenes: Pair<Scene>[] = [];
    while (scenes.length < Math.min(rounds, MAX_WARM_ROUNDS))
      scenes.push(await inTurns(scenes.length, startWithCalls));
    if (calls > FIRST_CALLS)
      for (const { holders, pods } of started)
        await holders.hold(calls - FIRST_CALLS, LATER_CALLS_PER_SECOND, pods[0].place.public);
    await Promise.all([pause(YOUNG_CALLS_MS), untilWarm(() => started.every(({ pods }) => areWarm(pods)))]);
    const failovers = await inRounds(versions, scenes.length, async (side, round) => {
      const { holders, pods, stop } = scenes[round][side];
      const failover = await failOver(pods, holders, {
        calls,
        signal: 'SIGKILL',
        isBrief: true,
        isHeld: true,
      });
      await stop();
      return failover;
    });
    return figuresOf(`kill -9, ${calls} held calls`, versions, failovers, ALLOWANCE);
  } finally {
    for (const { stop } of started) await stop();
  }
}

/** The same, two seconds after a new cluster has got its calls. */
export async function compareColdFailover(
  versions: Pair<Version>,
  rounds: number,
  calls: number,
): Promise<Figure[]> {
  const failovers = await inRounds(versions, rounds, (side) =>
    failOverNewCluster({ calls, signal: 'SIGKILL', program: versions[side].program, isBrief: true }),
  );
  return figuresOf(`kill -9 during the warm-up, ${calls} held calls`, versions, failovers, ALLOWANCE);
}

async function inRounds(
  versions: Pair<Version>,
  rounds: number,
  turn: (side: Side, round: number) => Promise<Failover>,
): Promise<Pair<Failover>[]> {
  const failovers: Pair<Failover>[] = [];
  for (let round = 0; round < rounds; round++) {
    const both = await inTurns(round, (side) => turn(side, round));
    process.stdout.write(roundLine(round, versions, timesOf(both), 's'));
    failovers.push(both);
  }
  return failovers;
}

function timesOf({ commit, tree }: Pair<Failover>): Pair<number> {
  return { commit: commit.lastSeconds, tree: tree.lastSeconds };
}

function figuresOf(
  what: string,
  versions: Pair<Version>,
  failovers: readonly Pair<Failover>[],
  allowance: typeof ALLOWANCE,
): Figure[] {
  const times = failovers.map(timesOf);
  const { sides, ratio } = compareRounds({ name: `${what}: last leg's 200`, unit: 's' }, versions, times);
  const cpuOf = (who: string, field: 'perDialogMs' | 'phonesPerDialogMs'): Figure[] =>
    compareRounds(
      { name: `${what}: CPU of ${who} per call`, unit: 'CPU-ms' },
      versions,
      failovers.map(({ commit, tree }) => ({ commit: commit[field], tree: tree[field] })),
    ).sides;
  const total = (name: string, count: (failover: Failover) => number): Figure[] =>
    SIDES.map((side) =>
      mustBeZero(`${what}: ${name}, ${versions[side].name}`, sum(failovers.map((both) => count(both[side])))),
    );
  return [
    ...sides,
    { ...ratio, ...allowance },
    ...cpuOf('both survivors', 'perDialogMs'),
    ...cpuOf('the phones', 'phonesPerDialogMs'),
    ...total('calls lost', ({ ended, held }) => held - ended),
    ...total('legs with a wrong Contact', ({ moved }) => moved.wrong),
  ];
}
