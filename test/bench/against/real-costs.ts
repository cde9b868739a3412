import { freeNetwork } from '../../../workbench/free-network.ts';
import { StaticCluster } from '../../../workbench/static/static-cluster.ts';
import { pause } from '../../../workbench/until.ts';
import { sum } from '../cpu-meter.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { percentOfCore } from '../idle-pods.ts';
import { podsOf, realCallsThrough, type RealCost, type RealLoad } from '../real-calls.ts';
import { ALLOWANCE, CALL_ALLOWANCE, compareRounds, SIDES, type Pair, type Version } from './rounds.ts';
import { bundleOf } from './versions.ts';

const FIRST_NETWORK = 70;

/** Calls that ring and last, through the bundles of both versions at the same time. */
export async function compareRealCalls(
  versions: Pair<Version>,
  load: RealLoad,
  heapMib?: number,
): Promise<Figure[]> {
  const starts = SIDES.map((side) => podsOf({ program: bundleOf(versions[side]), heapMib }));
  const [commit, tree] = await realCallsThrough(starts, load);
  const both = (of: (cost: RealCost) => number): Pair<number> => ({ commit: of(commit), tree: of(tree) });
  const cpuMs = both(({ cpuMsPerCall }) => sum(cpuMsPerCall));
  return [
    ...compared({ name: 'CPU per call, all pods', unit: 'CPU-ms' }, versions, cpuMs, CALL_ALLOWANCE),
    ...['owner', 'standby'].flatMap((role, index) =>
      compared(
        { name: `memory of the ${role}`, unit: 'MB' },
        versions,
        both(({ megabytes }) => megabytes[index]),
      ),
    ),
    mustBeZero('calls that failed', commit.failed + tree.failed),
  ];
}

/** Three pods of each bundle without calls, measured at the same time. */
export async function compareRest(
  versions: Pair<Version>,
  { settleSeconds, seconds }: { settleSeconds: number; seconds: number },
): Promise<Figure[]> {
  const clusters: StaticCluster[] = [];
  try {
    for (const side of SIDES) {
      const network = await freeNetwork(FIRST_NETWORK + clusters.length);
      const callees = [`127.0.${network}.2:5060`];
      clusters.push(await StaticCluster.start({ callees, network, program: bundleOf(versions[side]) }));
    }
    await pause(settleSeconds * 1000);
    const pids = clusters.map(({ pods }) => pods.map(({ pid }) => pid));
    const [commit, tree] = await Promise.all(pids.map((each) => percentOfCore(each, seconds)));
    return compared({ name: 'CPU of an idle pod', unit: '% of a core' }, versions, { commit, tree });
  } finally {
    for (const cluster of clusters) await cluster.stop();
  }
}

function compared(
  figure: Pick<Figure, 'name' | 'unit'>,
  versions: Pair<Version>,
  values: Pair<number>,
  allowance = ALLOWANCE,
): Figure[] {
  const { sides, ratio } = compareRounds(figure, versions, [values]);
  return [...sides, { ...ratio, ...allowance }];
}
