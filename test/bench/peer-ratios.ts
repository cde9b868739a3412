import { at, freeNetwork } from '../../workbench/free-network.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { pause } from '../../workbench/until.ts';
import { CallLoad } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { ratioOf, type Figure } from './figure.ts';
import { Kamailio } from './kamailio.ts';

/** Options of the comparison. */
export interface PeerOptions {
  perSecond: number;
  /** Duration of one measurement. */
  seconds: number;
  warmUpSeconds: number;
}

const FIRST_NETWORK = 70;
const KAMAILIO_HOST = 21;
const SIP_PORT = 5060;
const ROUNDS = 3;
const SETTLES_MS = 2000;
const REST_MS = 2000;

/** The contestants, in the order of their turns. */
const NAMES = ['packaged', 'tuned', 'alone', 'copied'] as const;
type Name = (typeof NAMES)[number];

/** Processes under load. */
interface Contestant {
  meter: CpuMeter;
  address: SocketAddress;
  warmUpSeconds: number;
}

/** The result of one turn. */
interface CallCost {
  /** CPU time of all processes per completed call, in ms. Overload makes it higher. */
  cpuMs: number;
  /** Share of the calls that were completed. */
  completed: number;
}

/**
 * Compares CPU times on one machine: of a call in Rehome and in Kamailio, and of a call with and without a standby. The ratios depend much
 * less on the machine than the times.
 */
export async function benchPeer(options: PeerOptions): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const kamailios: Kamailio[] = [];
  const clusters: StaticCluster[] = [];
  const startKamailio = async (allocator?: 'tlsf'): Promise<Contestant> => {
    const address = at(network, KAMAILIO_HOST + kamailios.length, SIP_PORT);
    const kamailio = await Kamailio.start(address, load.callee, allocator);
    kamailios.push(kamailio);
    // It has nothing to compile.
    return { meter: new CpuMeter(kamailio.pids), address, warmUpSeconds: options.seconds };
  };
  const startPods = async (pods: number): Promise<Contestant> => {
    const cluster = await StaticCluster.start({
      ...{ callees: [load.callee], network: await freeNetwork(network + 1), pods },
      configure: (config) => {
        config['replication'] = { factor: 1 };
      },
    });
    clusters.push(cluster);
    const meter = new CpuMeter(cluster.pods.map(({ pid = 0 }) => pid));
    return { meter, address: cluster.pod('edge-0').place.public, warmUpSeconds: options.warmUpSeconds };
  };
  try {
    const contestants = {
      ...{ packaged: await startKamailio(), tuned: await startKamailio('tlsf') },
      ...{ alone: await startPods(1), copied: await startPods(3) },
    };
    await pause(SETTLES_MS);
    const costs = await measure(contestants, load, options);
    for (const kamailio of kamailios) kamailio.assertHealthy();
    return figures(costs);
  } finally {
    for (const each of [...clusters, ...kamailios, load]) await each.stop();
  }
}

/** Loads the contestants in turns, so that what else the machine does meets all of them. */
async function measure(
  contestants: Record<Name, Contestant>,
  load: CallLoad,
  { perSecond, seconds }: PeerOptions,
): Promise<Record<Name, CallCost[]>> {
  const all = NAMES.map((name) => contestants[name]);
  await Promise.all(all.map(({ meter }) => meter.rest(REST_MS)));
  for (const { address, warmUpSeconds } of all) await load.run(address, perSecond, warmUpSeconds);
  const costs: Record<Name, CallCost[]> = { packaged: [], tuned: [], alone: [], copied: [] };
  for (let round = 0; round < ROUNDS; round += 1)
    for (const name of NAMES) {
      const { address, meter } = contestants[name];
      const { result, perProcessMs } = await meter.measure(() => load.run(address, perSecond, seconds));
      const { successful } = result;
      costs[name].push({
        cpuMs: sum(perProcessMs) / successful,
        completed: successful / (perSecond * seconds),
      });
    }
  return costs;
}

function figures(costs: Record<Name, readonly CallCost[]>): Figure[] {
  const cpuMsOf = (name: Name): number => median(costs[name].map(({ cpuMs }) => cpuMs));
  const alone = cpuMsOf('alone');
  return [
    {
      ...ratioOf('CPU per call over that of Kamailio, default allocator', alone, cpuMsOf('packaged')),
      bar: { atMost: 0.3 },
      shortRunBar: 0.6,
    },
    {
      name: 'calls that this Kamailio completed',
      value: 100 * median(costs.packaged.map(({ completed }) => completed)),
      unit: '%',
      note: 'below 100, it was overloaded, and the ratio above favours Rehome',
    },
    {
      ...ratioOf('CPU per call over that of Kamailio, allocator tlsf', alone, cpuMsOf('tuned')),
      shortRunBar: 4,
    },
    {
      ...ratioOf('CPU per call with one standby over that without', cpuMsOf('copied'), alone),
      bar: { atMost: 1.25 },
      shortRunBar: 2.5,
    },
  ];
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
