import { freeNetwork } from '../../workbench/free-network.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { SurgeLoad, type SurgeResult } from './surge-load.ts';

const FIRST_NETWORK = 60;
const FIRST_RATE = 120;
const GROWTH = 1.5;
const IN_TIME_SHARE = 0.95;
/** All pods share one core, so that sipp has the time to overload them. */
const LAUNCHER = ['taskset', '-c', '0'];
const HELD = { calls: 50, perSecond: 50 };

/** Three pods with default settings, and their callers. */
interface Scene {
  readonly cluster: StaticCluster;
  readonly holders: HolderProcess;
  /** Offers calls at this rate to the pods from the index `first` on. */
  readonly offer: (perSecond: number, first?: number) => Promise<SurgeResult>;
}

/** Overloads pods after a slow rise to their capacity, and then new pods suddenly. Each rate lasts for `seconds`. */
export async function benchSurge(transport: 'UDP' | 'TCP', seconds = 25): Promise<Figure[]> {
  let capacity = 0;
  const slow = await play(transport, seconds, async (scene) => {
    capacity = await capacityOf(scene);
    return overload(scene, capacity, 'slow rise');
  });
  const sudden = await play(transport, seconds, async (scene) => {
    await scene.offer(capacity / 2);
    return [...(await overload(scene, capacity, 'sudden surge')), await kill(scene, capacity, seconds)];
  });
  return [
    { name: `capacity of three pods on one core, ${transport}`, value: capacity, unit: 'calls/s' },
    ...slow,
    ...sudden,
  ];
}

async function play(
  transport: 'UDP' | 'TCP',
  seconds: number,
  measure: (scene: Scene) => Promise<Figure[]>,
): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network);
  const load = new SurgeLoad(network, transport, seconds);
  const places = [0, 1, 2].map((index) => ({ ...placeOf(network, index), launcher: LAUNCHER }));
  const offer: Scene['offer'] = (perSecond, first = 0) =>
    load.offer(
      perSecond,
      places.slice(first).map((place) => place.public),
    );
  let cluster: StaticCluster | undefined;
  try {
    cluster = await StaticCluster.start({
      callees: [holders.callee],
      network,
      places,
      configure: load.configure,
    });
    return await measure({ cluster, holders, offer });
  } finally {
    await cluster?.stop();
    load.stop();
    holders.stop();
  }
}

/** The highest of rising rates at which nearly all calls are answered in time. */
async function capacityOf({ offer }: Scene): Promise<number> {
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

async function overload({ offer }: Scene, capacity: number, name: string): Promise<Figure[]> {
  const [twice, fourfold, after] = [
    await offer(2 * capacity),
    await offer(4 * capacity),
    await offer(capacity / 2),
  ];
  const lost = (when: string, share: number, atMost: number, aim: number): Figure => ({
    name: `${name}: ${when}`,
    value: Math.max(0, 100 * (1 - share)),
    unit: '%',
    bar: { atMost, aim },
    note: `ratio ${share.toFixed(2)}`,
  });
  return [
    lost('capacity lost at twice the capacity', twice.inTime / capacity, 30, 10),
    lost('capacity lost at four times', fourfold.inTime / capacity, 50, 30),
    lost('calls not in time afterwards', after.inTime / after.offered, 5, 0),
    mustBeZero(`${name}: established calls that failed`, twice.failed + fourfold.failed + after.failed),
    {
      name: `${name}: 95th percentile of their INFOs`,
      value: Math.max(percentile95(twice), percentile95(fourfold)),
      unit: 'ms',
      bar: { atMost: 2_000, aim: 500 },
    },
  ];
}

function percentile95({ infosMs }: SurgeResult): number {
  return infosMs.toSorted((one, other) => one - other)[Math.floor(0.95 * infosMs.length)] ?? Infinity;
}

/** The survivors have all new calls from the start, as they would once a Service has left the dead pod. */
async function kill({ cluster, holders, offer }: Scene, capacity: number, seconds: number): Promise<Figure> {
  const [victim] = cluster.pods;
  const held = await holders.ask({ do: 'hold', ...HELD, pod: victim.place.public });
  if (held.calls < HELD.calls) throw new Error(`only ${held.calls} of ${HELD.calls} calls were established`);
  setTimeout(() => victim.signal('SIGKILL'), (1_000 * seconds) / 2);
  await offer(0.8 * capacity, 1);
  const ended = await holders.ask({ do: 'hangUp', perSecond: HELD.perSecond });
  return mustBeZero('established calls lost to a kill at 80 % of the capacity', held.calls - ended.calls);
}
