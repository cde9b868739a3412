import { at, freeNetwork } from '../../workbench/free-network.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { pause } from '../../workbench/until.ts';
import { CpuLimit } from '../sipp/cpu-limit.ts';
import { CallLoad } from './call-load.ts';
import { Kamailio } from './kamailio.ts';
import { median } from './median.ts';
import { cpuMsOf, proportionalBytesOf, residentBytesOf, wakeUpsOf } from './process-cost.ts';
import { makeLastAWitness } from './witness.ts';

const FIRST_NETWORK = 60;
const KAMAILIO = { host: 21, port: 5060 };
export const RING_SECONDS = 4;

/** The rate of a run, and its times in s. */
export interface RealLoad {
  perSecond: number;
  talkSeconds: number;
  /** How long calls are made before the measurement. */
  leadSeconds: number;
  seconds: number;
  /** Whether the run ends with the measurement, and does not wait for the calls that are up. */
  isCutOff?: boolean;
}

/** By the end of the lead, calls end as fast as they begin, buffers are full, and the pods have finished their warm-up. */
export const REAL_LOAD: RealLoad = { perSecond: 50, talkSeconds: 30, leadSeconds: 120, seconds: 60 };
export const SHORT_REAL_LOAD: RealLoad = { perSecond: 50, talkSeconds: 1, leadSeconds: 6, seconds: 3 };

/** A proxy that runs. */
export interface Proxy {
  address: SocketAddress;
  pids: readonly number[];
  /** The file with the output of the pod that gets the calls. */
  log?: string;
  stop(): Promise<void>;
}

/** Starts a proxy in a loopback network, which sends its calls to `callee`. */
export type StartProxy = (network: number, callee: string) => Promise<Proxy>;

/** What the calls have cost a proxy. Each list has one value for each of its processes. */
export interface RealCost {
  cpuMsPerCall: number[];
  wakeUpsPerCall: number[];
  /** The median of the resident memory. */
  megabytes: number[];
  /** The median of the proportional memory. */
  proportionalMegabytes: number[];
  failed: number;
}

/** How the pods run. By default, they may use the whole machine. */
export interface PodOptions {
  /** Gives each pod the heap of a container with twice as much memory. */
  heapMib?: number;
  /** The owner's CPU limit, from the moment at which the cluster is ready. */
  ownerCores?: number;
  nodeOptions?: string;
}

/** Owner, standby and witness. */
export function podsOf({
  program,
  heapMib,
  ownerCores,
  nodeOptions = '',
}: PodOptions & { program?: string } = {}): StartProxy {
  const heap = heapMib === undefined ? '' : `--max-old-space-size=${heapMib}`;
  const launcher = ['env', `NODE_OPTIONS=${heap} ${nodeOptions}`];
  return async (network, callee) => {
    const places = [0, 1, 2].map((index) => ({ ...placeOf(network, index), launcher }));
    const configure = makeLastAWitness;
    const cluster = await StaticCluster.start({ callees: [callee], network, places, program, configure });
    const limit = ownerCores === undefined ? undefined : new CpuLimit(cluster.pods[0], ownerCores);
    return {
      address: places[0].public,
      pids: cluster.pods.map(({ pid }) => pid),
      log: cluster.pods[0].files.log,
      stop: () => {
        limit?.lift();
        return cluster.stop();
      },
    };
  };
}

/** One Kamailio, which keeps no copy. */
export const oneKamailio: StartProxy = async (network, callee) => {
  const address = at(network, KAMAILIO.host, KAMAILIO.port);
  const kamailio = await Kamailio.start(address, callee);
  const stop = async (): Promise<void> => {
    await kamailio.stop();
    kamailio.assertHealthy();
  };
  return { address, pids: kamailio.pids, stop };
};

/** Gives all proxies calls that ring and last, at the same time, so that changes in the speed of the machine hit them alike. */
export function realCallsThrough(starts: readonly StartProxy[], load: RealLoad): Promise<RealCost[]> {
  return withCalls(starts, (calls, proxy) => costOf(calls, proxy, load));
}

/** Starts each proxy with phones of its own, and then uses all at the same time. */
export async function withCalls<Result>(
  starts: readonly StartProxy[],
  use: (calls: CallLoad, proxy: Proxy) => Promise<Result>,
): Promise<Result[]> {
  const started: { stop(): Promise<void> }[] = [];
  try {
    const scenes: [CallLoad, Proxy][] = [];
    for (const start of starts) {
      const network = await freeNetwork(FIRST_NETWORK + scenes.length);
      const calls = await CallLoad.start(network, { ringSeconds: RING_SECONDS });
      started.push(calls);
      const proxy = await start(network, calls.callee);
      started.push(proxy);
      scenes.push([calls, proxy]);
    }
    return await Promise.all(scenes.map(([calls, proxy]) => use(calls, proxy)));
  } finally {
    for (const each of started) await each.stop();
  }
}

async function costOf(calls: CallLoad, { address, pids }: Proxy, load: RealLoad): Promise<RealCost> {
  const { isCutOff, leadSeconds, perSecond, seconds, talkSeconds } = load;
  const [{ failed }, cost] = await Promise.all([
    calls.run(address, perSecond, leadSeconds + seconds, talkSeconds),
    pause(leadSeconds * 1000).then(async () => {
      const measured = await measure(pids, load);
      if (isCutOff) calls.cutOff();
      return measured;
    }),
  ]);
  return { ...cost, failed };
}

async function measure(
  pids: readonly number[],
  { perSecond, seconds }: RealLoad,
): Promise<Omit<RealCost, 'failed'>> {
  const [cpuMs, wakeUps] = [pids.map(cpuMsOf), pids.map(wakeUpsOf)];
  const startMs = performance.now();
  const samples: { resident: number; proportional: number }[][] = [];
  while (samples.length < seconds) {
    await pause(1000);
    samples.push(
      pids.map((pid) => ({ resident: residentBytesOf(pid), proportional: proportionalBytesOf(pid) })),
    );
  }
  const calls = (perSecond * (performance.now() - startMs)) / 1000;
  const megabytesOf = (kind: 'resident' | 'proportional'): number[] =>
    pids.map((_, index) => median(samples.map((sample) => sample[index][kind])) / 1e6);
  return {
    cpuMsPerCall: pids.map((pid, index) => (cpuMsOf(pid) - cpuMs[index]) / calls),
    wakeUpsPerCall: pids.map((pid, index) => (wakeUpsOf(pid) - wakeUps[index]) / calls),
    megabytes: megabytesOf('resident'),
    proportionalMegabytes: megabytesOf('proportional'),
  };
}
