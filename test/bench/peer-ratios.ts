import { at, freeNetwork } from '../../workbench/free-network.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import { CallLoad } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { failOver, paceOf } from './failover-time.ts';
import type { Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { Kamailio } from './kamailio.ts';

/** Options of the comparison. */
export interface PeerOptions {
  perSecond: number;
  /** Duration of one measurement. */
  seconds: number;
  warmUpSeconds: number;
  /** Number of calls that are re-homed. */
  held: number;
}

const FIRST_NETWORK = 70;
const KAMAILIO_HOST = 21;
const SIP_PORT = 5060;
const ROUNDS = 3;
const SETTLES_MS = 2000;
const REST_MS = 2000;
const LEGS_PER_SECOND = 10_000;

/**
 * Compares CPU times on one machine: of a call in Rehome and in Kamailio, of a call with and without a standby, and of a re-homed
 * dialog and a call. The ratios depend much less on the machine than the times.
 */
export async function benchPeer(options: PeerOptions): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const running: { stop(): Promise<void> }[] = [load];
  const add = async <Started extends { stop(): Promise<void> }>(
    start: Promise<Started>,
  ): Promise<Started> => {
    const started = await start;
    running.push(started);
    return started;
  };
  try {
    const kamailio = await add(Kamailio.start(at(network, KAMAILIO_HOST, SIP_PORT), load.callee));
    const callees = [load.callee];
    const single = await add(
      StaticCluster.start({ callees, network: await freeNetwork(network + 1), pods: 1 }),
    );
    const { pods } = await add(StaticCluster.start({ callees, network, configure: withOneCopy }));
    const contestants: Contestants = {
      kamailio: new Contestant(kamailio.pids, [kamailio.address]),
      alone: contestantOf(single.pods),
      // The first pod is the one that fails later. It gets no calls, but may be a standby.
      copied: contestantOf([...pods.slice(1), ...pods.slice(0, 1)], pods.length - 1),
    };
    await pause(SETTLES_MS);
    const rounds = await measure(contestants, load, options);
    kamailio.assertHealthy();
    await load.stop();
    return figures(rounds, await rehome(pods, network, options.held));
  } finally {
    for (const each of running.reverse()) await each.stop();
  }
}

function withOneCopy(config: Record<string, unknown>): void {
  config['replication'] = { factor: 1 };
  config['rehoming'] = paceOf(LEGS_PER_SECOND);
}

/** CPU time per call in ms: of all processes of a contestant, and of the one that the calls went through. */
interface CallCost {
  all: number;
  carrier: number;
  /** Share of the calls that succeeded. The costs are per such call, so overload makes them look higher. */
  completed: number;
}

/** Processes under load. */
class Contestant {
  readonly #meter: CpuMeter;
  readonly #addresses: readonly SocketAddress[];

  /** The calls go through the first processes in turns: those that have an address here. */
  constructor(pids: readonly number[], addresses: readonly SocketAddress[]) {
    this.#meter = new CpuMeter(pids);
    this.#addresses = addresses;
  }

  rest(): Promise<void> {
    return this.#meter.rest(REST_MS);
  }

  async warmUp(load: CallLoad, { perSecond, warmUpSeconds }: PeerOptions): Promise<void> {
    for (const address of this.#addresses) await load.run(address, perSecond, warmUpSeconds);
  }

  async costOf(round: number, load: CallLoad, { perSecond, seconds }: PeerOptions): Promise<CallCost> {
    const carrier = round % this.#addresses.length;
    const address = this.#addresses[carrier];
    if (address === undefined) throw new Error('no address for calls');
    const { result, perProcessMs } = await this.#meter.measure(() => load.run(address, perSecond, seconds));
    return {
      all: sum(perProcessMs) / result.successful,
      carrier: (perProcessMs[carrier] ?? 0) / result.successful,
      completed: result.successful / (perSecond * seconds),
    };
  }
}

function contestantOf(pods: readonly StaticPod[], carriers: number = pods.length): Contestant {
  const addresses = pods.slice(0, carriers).map(({ place }) => place.public);
  return new Contestant(
    pods.map(({ pid = 0 }) => pid),
    addresses,
  );
}

interface Contestants {
  kamailio: Contestant;
  alone: Contestant;
  copied: Contestant;
}

type Round = Record<keyof Contestants, CallCost>;

/** Loads the contestants in turns, so that what else the machine does meets all of them. */
async function measure(
  { kamailio, alone, copied }: Contestants,
  load: CallLoad,
  options: PeerOptions,
): Promise<Round[]> {
  const contestants = [kamailio, alone, copied];
  await Promise.all(contestants.map((contestant) => contestant.rest()));
  // Kamailio has nothing to compile.
  await kamailio.warmUp(load, { ...options, warmUpSeconds: options.seconds });
  for (const contestant of [alone, copied]) await contestant.warmUp(load, options);
  const rounds: Round[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    rounds.push({
      kamailio: await kamailio.costOf(round, load, options),
      alone: await alone.costOf(round, load, options),
      copied: await copied.costOf(round, load, options),
    });
  }
  return rounds;
}

/** CPU time per re-homed dialog in ms. */
async function rehome(pods: readonly StaticPod[], network: number, calls: number): Promise<number> {
  const holders = await HolderProcess.start(network);
  try {
    const { held, moved, perDialogMs } = await failOver(pods, holders, { calls, signal: 'SIGKILL' });
    if (moved.moved < 2 * held)
      throw new Error(`only ${String(moved.moved)} of ${String(2 * held)} legs moved`);
    return perDialogMs;
  } finally {
    holders.stop();
  }
}

function figures(rounds: readonly Round[], perDialogMs: number): Figure[] {
  const costOf = (name: keyof Contestants, part: keyof CallCost): number =>
    median(rounds.map((round) => round[name][part]));
  const alone = costOf('alone', 'all');
  return [
    {
      ...ratio('CPU per call over that of Kamailio', alone, costOf('kamailio', 'all')),
      bar: { atMost: 0.3 },
      shortRunBar: 0.6,
    },
    {
      name: 'calls that Kamailio completed',
      value: 100 * costOf('kamailio', 'completed'),
      unit: '%',
      note: 'below 100, it was overloaded, and the ratio above favours Rehome',
    },
    {
      ...ratio('CPU per call with one standby over that without', costOf('copied', 'all'), alone),
      bar: { atMost: 1.25 },
      shortRunBar: 2.5,
    },
    {
      ...ratio('CPU per re-homed dialog over that per call', perDialogMs, costOf('copied', 'carrier')),
      bar: { atMost: 0.5 },
      shortRunBar: 1,
    },
  ];
}

function ratio(name: string, one: number, other: number): Figure {
  return { name, value: one / other, unit: '', note: `${one.toFixed(2)} ms over ${other.toFixed(2)} ms` };
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
