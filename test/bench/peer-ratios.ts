import { at, freeNetwork } from '../../workbench/free-network.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import { metricOf } from '../sipp/pod-metrics.ts';
import { CallLoad } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { medianRound, ratioOf, type Figure } from './figure.ts';
import { Kamailio } from './kamailio.ts';
import { median } from './median.ts';
import { areWarm, untilWarm } from './warm-pods.ts';
import { makeLastAWitness } from './witness.ts';

/** Options of the comparison. */
export interface PeerOptions {
  perSecond: number;
  /** Duration of one measurement. */
  seconds: number;
  warmUpSeconds: number;
  /** Whether to wait until the pods have finished their own warm-up. */
  awaitsWarmUp: boolean;
}

const FIRST_NETWORK = 70;
const KAMAILIO_HOST = 21;
const SIP_PORT = 5060;
const ROUNDS = 3;
const REST_MS = 5000;
/** The speed of a shared machine drifts. Short turns keep that drift from hiding the small cost of a standby. */
const SHORT_TURN_SECONDS = 3;

/** Other clusters with one standby, which a full run also measures. */
const VARIANTS: Readonly<Record<string, (config: ConfigDocument) => void>> = {
  // The shortest timeout that allows the longest pause between batches of changes.
  'protectTimeout 100ms': (config) => {
    config['replication'] = { factor: 1, protectTimeout: '100ms' };
  },
  'two pods and a witness': makeLastAWitness,
};

/** Processes under load. */
interface Contestant {
  meter: CpuMeter;
  address: SocketAddress;
}

/** A cluster under load. */
interface Pods extends Contestant {
  /** The pod that gets the calls. */
  owner: StaticPod;
  pods: readonly StaticPod[];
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
export async function benchPeer(options: PeerOptions, short: boolean): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  let kamailio: Kamailio | undefined;
  const clusters: StaticCluster[] = [];
  const startPods = async (pods: number, change?: (config: ConfigDocument) => void): Promise<Pods> => {
    const cluster = await StaticCluster.start({
      callees: [load.callee],
      network: await freeNetwork(network + 1),
      pods,
      configure: (config) => {
        config['replication'] = { factor: 1 };
        change?.(config);
      },
    });
    clusters.push(cluster);
    const meter = new CpuMeter(cluster.pods.map(({ pid = 0 }) => pid));
    const owner = cluster.pod('edge-0');
    return { meter, owner, pods: cluster.pods, address: owner.place.public };
  };
  try {
    const address = at(network, KAMAILIO_HOST, SIP_PORT);
    kamailio = await Kamailio.start(address, load.callee);
    const peer = { meter: new CpuMeter(kamailio.pids), address };
    const [alone, copied] = [await startPods(1), await startPods(3)];
    const variants = new Map<string, Pods>();
    for (const [name, change] of short ? [] : Object.entries(VARIANTS))
      variants.set(name, await startPods(3, change));
    // In its first minute, an idle pod uses up to four times as much CPU time as later. Subtracting that would favour Rehome.
    await pause(options.warmUpSeconds * 1000);
    await Promise.all([peer, alone, copied, ...variants.values()].map(({ meter }) => meter.rest(REST_MS)));
    const { ratio, timeouts } = await compareStandby({ alone, copied }, load, options);
    const standby: Figure[] = [{ ...ratio, bar: { atMost: 1.4 }, shortRunBar: 2.5 }, timeouts];
    for (const [name, pods] of variants)
      for (const figure of Object.values(await compareStandby({ alone, copied: pods }, load, options)))
        standby.push({ ...figure, name: `${figure.name}, ${name}` });
    const compared = await compareKamailio({ alone, kamailio: peer }, load, options);
    kamailio.assertHealthy();
    return [...compared, ...standby];
  } finally {
    for (const each of [...clusters, kamailio, load]) await each?.stop();
  }
}

async function takeTurn(
  { address, meter }: Contestant,
  load: CallLoad,
  { perSecond, seconds }: Pick<PeerOptions, 'perSecond' | 'seconds'>,
): Promise<CallCost> {
  const { result, perProcessMs } = await meter.measure(() => load.run(address, perSecond, seconds));
  const { successful } = result;
  return { cpuMs: sum(perProcessMs) / successful, completed: successful / (perSecond * seconds) };
}

async function compareStandby(
  contestants: Record<'alone' | 'copied', Pods>,
  load: CallLoad,
  options: PeerOptions,
): Promise<Record<'ratio' | 'timeouts', Figure>> {
  await warmUp(contestants, load, options);
  const timeouts = (): Promise<number> =>
    metricOf(contestants.copied.owner, 'rehome_unprotected_answers_total', 'timeout');
  const timeoutsBefore = await timeouts();
  const rounds: Figure[] = [];
  while (rounds.length < ROUNDS) rounds.push(await standbyRound(contestants, load, options));
  return {
    ratio: medianRound(rounds),
    timeouts: {
      name: 'answers that the standby did not acknowledge in time',
      value: (100 * ((await timeouts()) - timeoutsBefore)) / (ROUNDS * options.perSecond * options.seconds),
      unit: '%',
    },
  };
}

/**
 * Warms up both in turns, as they are measured: a pod that had been idle meanwhile would shrink its heap during the measurement. Goes on
 * until the pods have simulated their first takeovers, which they do once, and a single pod never does.
 */
async function warmUp(
  contestants: Record<'alone' | 'copied', Pods>,
  load: CallLoad,
  options: PeerOptions,
): Promise<void> {
  await standbyRound(contestants, load, { ...options, seconds: options.warmUpSeconds });
  if (!options.awaitsWarmUp) return;
  await untilWarm(
    () => areWarm(contestants.copied.pods),
    () => standbyRound(contestants, load, { ...options, seconds: SHORT_TURN_SECONDS }),
  );
}

async function standbyRound(
  { alone, copied }: Record<'alone' | 'copied', Contestant>,
  load: CallLoad,
  { perSecond, seconds }: PeerOptions,
): Promise<Figure> {
  const turns = Math.ceil(seconds / SHORT_TURN_SECONDS);
  const turn = { perSecond, seconds: seconds / turns };
  let [aloneMs, copiedMs] = [0, 0];
  for (let taken = 0; taken < turns; taken++) {
    aloneMs += (await takeTurn(alone, load, turn)).cpuMs / turns;
    copiedMs += (await takeTurn(copied, load, turn)).cpuMs / turns;
  }
  return ratioOf('CPU per call with one standby over that without', copiedMs, aloneMs);
}

async function compareKamailio(
  { alone, kamailio }: Record<'alone' | 'kamailio', Contestant>,
  load: CallLoad,
  options: PeerOptions,
): Promise<Figure[]> {
  // Kamailio has nothing to compile, so one turn warms it up.
  await takeTurn(kamailio, load, options);
  const rounds: Figure[] = [];
  const completed: number[] = [];
  while (rounds.length < ROUNDS) {
    const theirs = await takeTurn(kamailio, load, options);
    const ours = await takeTurn(alone, load, options);
    rounds.push(ratioOf('CPU per call over that of Kamailio, allocator tlsf', ours.cpuMs, theirs.cpuMs));
    completed.push(theirs.completed);
  }
  return [
    { ...medianRound(rounds), bar: { atMost: 2.2, aim: 1.6 }, shortRunBar: 4 },
    {
      name: 'calls that Kamailio completed',
      value: 100 * median(completed),
      unit: '%',
      note: 'below 100, it was overloaded, and the ratio above favours Rehome',
    },
  ];
}
