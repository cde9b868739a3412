import { freeNetwork } from '../../../workbench/free-network.ts';
import { StaticCluster } from '../../../workbench/static/static-cluster.ts';
import { CallLoad } from '../call-load.ts';
import type { Figure } from '../figure.ts';
import { capacityOf } from '../overload.ts';
import { cpuMsOf, residentBytesOf } from '../process-cost.ts';
import { compareRounds, inTurns, type Pair, type Version } from './rounds.ts';

const FIRST_NETWORK = 70;
const PER_SECOND = 1000;
const TALK_SECONDS = 0.2;
/** Longer than transactions last. */
const WARM_UP_SECONDS = 35;
const SECONDS = 20;

const FIGURES = [
  { name: `one pod at ${PER_SECOND} calls/s: CPU per call`, unit: 'CPU-ms' },
  { name: `one pod at ${PER_SECOND} calls/s: peak memory`, unit: 'MB' },
  { name: 'one pod: highest rate without a failed call', unit: 'calls/s' },
];

/** One pod without copies, in one version after the other. A single round is too noisy for a bar. */
export async function compareSinglePod(versions: Pair<Version>): Promise<Figure[]> {
  const { commit, tree } = await inTurns(0, (side) => measure(versions[side]));
  return FIGURES.flatMap((figure, index) => {
    const { sides, ratio } = compareRounds(figure, versions, [{ commit: commit[index], tree: tree[index] }]);
    return [...sides, ratio];
  });
}

async function measure({ program }: Version): Promise<number[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const cluster = await StaticCluster.start({ callees: [load.callee], network, pods: 1, program });
  try {
    const [{ pid, place }] = cluster.pods;
    await load.run(place.public, PER_SECOND / 4, 5, TALK_SECONDS);
    await load.run(place.public, PER_SECOND, WARM_UP_SECONDS, TALK_SECONDS);
    const beforeMs = cpuMsOf(pid);
    const { successful } = await load.run(place.public, PER_SECOND, SECONDS, TALK_SECONDS);
    return [
      (cpuMsOf(pid) - beforeMs) / successful,
      residentBytesOf(pid, 'VmHWM') / 1e6,
      await capacityOf(load, cluster, PER_SECOND),
    ];
  } finally {
    await cluster.stop();
    await load.stop();
  }
}
