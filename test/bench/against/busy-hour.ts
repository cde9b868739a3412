import { sum } from '../cpu-meter.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { podsOf, realCallsThrough, type PodOptions, type RealCost, type RealLoad } from '../real-calls.ts';
import { ALLOWANCE, CALL_ALLOWANCE, compareRounds, roundLine, type Pair, type Version } from './rounds.ts';
import { bundleOf } from './versions.ts';

/** The lead lasts until the transactions of the first hang-ups have ended. */
export const BUSY_LOAD: RealLoad = { perSecond: 300, talkSeconds: 30, leadSeconds: 70, seconds: 30 };
export const LONG_LOAD: RealLoad = {
  perSecond: 100,
  talkSeconds: 180,
  leadSeconds: 215,
  seconds: 30,
  isCutOff: true,
};
const FIRST_MINUTES: RealLoad = { ...BUSY_LOAD, leadSeconds: 0, seconds: 120 };

const CPU = { name: 'CPU per call, all pods', unit: 'CPU-ms' };
const MEMORY = { name: 'proportional memory of the owner', unit: 'MB' };
const FAILED = { name: 'calls that failed', unit: '' };

/** CPU time and memory under a steady load. */
export async function compareBusyHour(
  versions: Pair<Version>,
  rounds: number,
  load: RealLoad,
): Promise<Figure[]> {
  const costs = await runRounds(versions, rounds, load);
  const cpu = compareRounds(CPU, versions, costs.map(cpuMsOf));
  const memory = compareRounds(MEMORY, versions, costs.map(megabytesOf));
  const failed = costs.map(failedOf);
  return [
    ...cpu.sides,
    { ...cpu.ratio, ...CALL_ALLOWANCE },
    ...memory.sides,
    { ...memory.ratio, ...ALLOWANCE },
    {
      ...FAILED,
      name: `${FAILED.name}, ${versions.commit.name}`,
      value: sum(failed.map(({ commit }) => commit)),
    },
    mustBeZero(`${FAILED.name}, ${versions.tree.name}`, sum(failed.map(({ tree }) => tree))),
  ];
}

/** The calls that fail in the first two minutes of a cluster whose owner gets half a core. */
export async function compareStarvedOwner(versions: Pair<Version>, rounds: number): Promise<Figure[]> {
  const costs = await runRounds(versions, rounds, FIRST_MINUTES, { ownerCores: 0.5 });
  return compareRounds(FAILED, versions, costs.map(failedOf)).sides;
}

/** In each round, new clusters of both versions get the load at the same time. They take turns in starting first. */
async function runRounds(
  versions: Pair<Version>,
  rounds: number,
  load: RealLoad,
  limits: PodOptions = {},
): Promise<Pair<RealCost>[]> {
  const starts = [versions.commit, versions.tree].map((each) =>
    podsOf({ ...limits, program: bundleOf(each) }),
  );
  const costs: Pair<RealCost>[] = [];
  for (let round = 0; round < rounds; round++) {
    const inOrder = <Item>(items: Item[]): Item[] => (round % 2 === 0 ? items : items.toReversed());
    const [commit, tree] = inOrder(await realCallsThrough(inOrder(starts), load));
    costs.push({ commit, tree });
    process.stdout.write(roundLine(round, versions, cpuMsOf({ commit, tree }), CPU.unit));
  }
  return costs;
}

const ofBoth =
  (of: (cost: RealCost) => number) =>
  ({ commit, tree }: Pair<RealCost>): Pair<number> => ({ commit: of(commit), tree: of(tree) });
const cpuMsOf = ofBoth(({ cpuMsPerCall }) => sum(cpuMsPerCall));
const megabytesOf = ofBoth(({ proportionalMegabytes }) => proportionalMegabytes[0]);
const failedOf = ofBoth(({ failed }) => failed);
