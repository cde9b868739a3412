import { hostPort } from '../../workbench/phones/phone-address.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { cpuMsOf, residentBytesOf } from './process-cost.ts';
import { HolderProcess } from './holder-process.ts';
import type { HolderReport } from './holders.ts';

/** Options of the measurement. */
export interface FailoverTimeOptions {
  calls: number;
  signal: 'SIGKILL' | 'SIGSTOP';
  /** Re-INVITEs per second of a pod, all to one address; the defaults if left out. */
  legsPerSecond?: number;
  /** What the pods run; the working tree if left out. */
  program?: string;
  /** Saves time: the idle load is not measured, and so not subtracted, and the calls end faster. */
  isBrief?: boolean;
  /** The calls are up already. */
  isHeld?: boolean;
}

const FIRST_NETWORK = 62;
export const CALLS_PER_SECOND = 300;
/** A limit of legs per second that is far above what a pod can send, so that CPU time decides. */
export const RAISED_LIMIT = 100_000;
const BRIEF_BYES_PER_SECOND = 2000;
const PROTECTED_AFTER_MS = 2000;
const REST_MS = 2000;
const MOVED_WITHIN_MS = 30_000;
const DEFAULT_PACING = '4,000 legs/s a pod, 1,000 legs/s and 200 in flight a peer address';

/** Time from the failure of a pod until the phones of its calls have moved to another pod. */
export async function benchFailover(options: FailoverTimeOptions): Promise<Figure[]> {
  return figures(options, await failOverNewCluster(options));
}

/** Starts three pods and the phones for a single failover. */
export async function failOverNewCluster(options: FailoverTimeOptions): Promise<Failover> {
  const { holders, pods, stop } = await startScene(options);
  try {
    return await failOver(pods, holders, options);
  } finally {
    await stop();
  }
}

/** Three pods, and phones that have no calls yet. */
export interface Scene {
  pods: readonly StaticPod[];
  holders: HolderProcess;
  stop: () => Promise<void>;
}

export async function startScene({
  legsPerSecond,
  program,
}: Pick<FailoverTimeOptions, 'legsPerSecond' | 'program'>): Promise<Scene> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network);
  try {
    const cluster = await StaticCluster.start({
      callees: [holders.callee],
      network,
      program,
      configure: (config) => {
        if (legsPerSecond !== undefined) config['rehoming'] = paceOf(legsPerSecond);
      },
    });
    const stop = async (): Promise<void> => {
      await cluster.stop();
      holders.stop();
    };
    return { pods: cluster.pods, holders, stop };
  } catch (error) {
    holders.stop();
    throw error;
  }
}

/** Settings that let a pod re-home so many legs per second, all to one address. */
export function paceOf(legsPerSecond: number): object {
  return { legsPerSecond, perPeer: { legsPerSecond, maxInFlight: legsPerSecond } };
}

/** What happened to the calls of a pod that failed. */
export interface Failover {
  held: number;
  /** From the signal until the first re-INVITE and until the last 200; infinite if no leg moved. */
  firstSeconds: number;
  lastSeconds: number;
  moved: HolderReport;
  /** Calls whose BYE was answered in the end. */
  ended: number;
  /** CPU time of the survivors per dialog. */
  perDialogMs: number;
  /** CPU time of the phones per dialog. */
  phonesPerDialogMs: number;
  /** The highest peak of resident memory among them. */
  readonly peakBytes: number;
}

/** Makes calls through the first pod, ends the pod with a signal, and waits until the others have re-homed the calls. */
export async function failOver(
  [victim, ...survivors]: readonly StaticPod[],
  holders: HolderProcess,
  { calls, isBrief = false, isHeld = false, signal }: FailoverTimeOptions,
): Promise<Failover> {
  if (victim === undefined) throw new Error('no pod');
  const pod = victim.place.public;
  const meter = new CpuMeter(survivors.map(({ pid = 0 }) => pid));
  // Also before the calls, because they may start the warm-up of the survivors.
  if (!isBrief) await meter.rest(REST_MS);
  if (!isHeld) await holders.hold(calls, CALLS_PER_SECOND, pod);
  await pause(PROTECTED_AFTER_MS);
  if (!isBrief) await meter.rest(REST_MS);
  const phonesBeforeMs = cpuMsOf(holders.pid);
  const failedAtMs = wallClockMs();
  const { result: moved, perProcessMs } = await meter.measure(() => {
    victim.signal(signal);
    return waitUntilMoved(holders, survivors, { sinceMs: failedAtMs, legs: 2 * calls });
  });
  const phonesMs = cpuMsOf(holders.pid) - phonesBeforeMs;
  const ended = await holders.ask({
    do: 'hangUp',
    perSecond: isBrief ? BRIEF_BYES_PER_SECOND : CALLS_PER_SECOND,
  });
  const dialogs = Math.max(1, moved.moved / 2);
  const since = (atMs: number): number =>
    atMs === 0 ? Number.POSITIVE_INFINITY : (atMs - failedAtMs) / 1000;
  return {
    held: calls,
    firstSeconds: since(moved.firstAtMs),
    lastSeconds: since(moved.lastAtMs),
    moved,
    ended: ended.calls,
    perDialogMs: sum(perProcessMs) / dialogs,
    phonesPerDialogMs: phonesMs / dialogs,
    peakBytes: Math.max(...survivors.map(({ pid = 0 }) => residentBytesOf(pid, 'VmHWM'))),
  };
}

async function waitUntilMoved(
  holders: HolderProcess,
  survivors: readonly StaticPod[],
  goal: { sinceMs: number; legs: number },
): Promise<HolderReport> {
  const living = survivors.flatMap((pod) => [hostPort(pod.place.public), hostPort(pod.place.internal)]);
  const order = { do: 'report', sinceMs: goal.sinceMs, living } as const;
  let report = await holders.ask(order);
  await until(
    async () => {
      await pause(500);
      report = await holders.ask(order);
      return report.moved >= goal.legs;
    },
    MOVED_WITHIN_MS,
    'all legs to move',
  ).catch(() => undefined);
  return report;
}

function figures({ signal, legsPerSecond }: FailoverTimeOptions, failover: Failover): Figure[] {
  const { ended, firstSeconds, held, lastSeconds, moved, perDialogMs } = failover;
  const what = signal === 'SIGKILL' ? 'kill -9' : 'SIGSTOP';
  const calls = `${String(held)} held calls${legsPerSecond === undefined ? '' : ' with raised limits'}`;
  const pacing = legsPerSecond === undefined ? DEFAULT_PACING : `${String(legsPerSecond)} legs/s a pod`;
  return [
    {
      name: `${what} until the first re-INVITE, ${calls}`,
      value: firstSeconds,
      unit: 's',
      note: `pacing in force: ${pacing}`,
    },
    {
      name: `${what} until the last leg's 200, ${calls}`,
      value: lastSeconds,
      unit: 's',
      note: `${String(moved.moved)} legs moved, ${String(moved.repeats ?? 0)} re-INVITEs repeated`,
    },
    { name: `${what}, ${calls}: peak memory of a survivor`, value: failover.peakBytes / 1e6, unit: 'MB' },
    mustBeZero(`${what}, ${calls}: calls lost`, held - ended),
    mustBeZero(`${what}, ${calls}: legs with a wrong Contact`, moved.wrong),
    {
      name: `${what}, ${calls}: CPU per re-homed dialog, both legs`,
      value: perDialogMs,
      unit: 'CPU-ms',
      note: 'both survivors, less what they use when idle',
    },
  ];
}
