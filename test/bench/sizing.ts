import { freeNetwork } from '../../workbench/free-network.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { CallLoad } from './call-load.ts';
import type { Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { residentBytesOf } from './process-cost.ts';

const FIRST_NETWORK = 64;
const LIMIT_MIB = 512;
/** The heap that Node chooses under that limit. A pod derives its shares of memory from it. */
const LAUNCHER = ['env', `NODE_OPTIONS=--max-old-space-size=${LIMIT_MIB / 2}`];
const FILL = { calls: 1000, perSecond: 900 };
/** More calls than there is memory for, for as long as transactions last. */
const FLOOD = { perSecond: 1100, seconds: 32 };

/** What each of three pods with the chart's default memory holds, besides the copies of the others. */
export async function benchSizing(): Promise<Figure[]> {
  return [...(await liveCalls()), ...(await shortCalls())];
}

async function liveCalls(): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network);
  const cluster = await startPods(network, holders.callee);
  try {
    for (let turn = 0; ; turn++) {
      const { calls } = await holders.ask({ do: 'hold', ...FILL, pod: cluster.pods[turn % 3].place.public });
      if (calls < FILL.calls / 2) break;
    }
    const held = await Promise.all(cluster.pods.map(async (pod) => (await pod.status()).dialogs.confirmed));
    return [
      { name: `live calls of a pod with ${LIMIT_MIB} MiB`, value: Math.min(...held), unit: '' },
      peakOf(cluster),
    ];
  } finally {
    await cluster.stop();
    holders.stop();
  }
}

async function shortCalls(): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  // A busy pod passes no emergency call on.
  const load = await CallLoad.start(network, { dialled: '112' });
  const cluster = await startPods(network, load.callee);
  try {
    const flood = () => load.run(cluster.pods[0].place.public, FLOOD.perSecond, FLOOD.seconds);
    await flood();
    const value = (await flood()).successful / FLOOD.seconds;
    return [{ name: `short calls of a pod with ${LIMIT_MIB} MiB`, value, unit: 'calls/s' }, peakOf(cluster)];
  } finally {
    await cluster.stop();
    await load.stop();
  }
}

function startPods(network: number, callee: string): Promise<StaticCluster> {
  const places = [0, 1, 2].map((index) => ({ ...placeOf(network, index), launcher: LAUNCHER }));
  return StaticCluster.start({ callees: [callee], network, places });
}

function peakOf({ pods }: StaticCluster): Figure {
  const value = Math.max(...pods.map(({ pid }) => residentBytesOf(pid, 'VmHWM'))) / 2 ** 20;
  return { name: 'peak memory with these', value, unit: 'MiB', bar: { atMost: LIMIT_MIB } };
}
