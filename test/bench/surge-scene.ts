import { freeNetwork } from '../../workbench/free-network.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { SurgeLoad, type SurgeResult } from './surge-load.ts';

const FIRST_NETWORK = 60;
const FIRST_RATE = 120;
const GROWTH = 1.5;
const IN_TIME_SHARE = 0.95;

/** Three pods with default settings, and their callers. */
export interface Scene {
  readonly cluster: StaticCluster;
  readonly load: SurgeLoad;
  readonly holders: HolderProcess;
  /** Offers calls at this rate to the pods with these indexes, by default to all. */
  readonly offer: (perSecond: number, to?: readonly number[]) => Promise<SurgeResult>;
}

/** Starts a scene for one measurement. Each rate lasts for `seconds`. */
export async function play(
  { launcher, seconds, transport }: { launcher?: string[]; seconds: number; transport: 'UDP' | 'TCP' },
  measure: (scene: Scene) => Promise<Figure[]>,
): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network);
  const load = new SurgeLoad(network, transport, seconds);
  const places = [0, 1, 2].map((index) => ({ ...placeOf(network, index), launcher }));
  const offer: Scene['offer'] = (perSecond, to = [0, 1, 2]) =>
    load.offer(
      perSecond,
      to.map((index) => places[index].public),
    );
  let cluster: StaticCluster | undefined;
  try {
    cluster = await StaticCluster.start({
      callees: [holders.callee],
      network,
      places,
      configure: load.configure,
    });
    return await measure({ cluster, holders, load, offer });
  } finally {
    await cluster?.stop();
    load.stop();
    holders.stop();
  }
}

/** The highest of rising rates at which nearly all calls are answered in time. */
export async function capacityOf({ offer }: Scene): Promise<number> {
  // New pods spend most of their core on compiling.
  await offer(FIRST_RATE);
  let capacity = 0;
  for (let rate = FIRST_RATE; ; rate *= GROWTH) {
    const { inTime, offered } = await offer(rate);
    if (inTime >= IN_TIME_SHARE * offered) capacity = offered;
    else if (capacity > 0) return capacity;
    else throw new Error(`of the first ${offered} calls/s, only ${inTime} were answered in time`);
  }
}
