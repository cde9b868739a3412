import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import type { Figure } from './figure.ts';
import { HolderProcess } from './holder-process.ts';
import { collectGarbage } from './inspector.ts';
import { residentBytesOf } from './process-cost.ts';
import { areWarm, untilWarm } from './warm-pods.ts';

const FIRST_NETWORK = 64;
const CALLS_PER_SECOND = 250;
const WARM_UP_CALLS = 1000;
const FIRST_INSPECTOR_PORT = 19_440;
/** Longer than 64*T1, so that all transactions of the set-up have ended. */
const SETTLES_MS = 8_000;
const TIMERS = { t1: '100ms', t2: '400ms', t4: '500ms' };

/** Resident memory per held dialog in its owner and in a standby. */
export async function benchHeldMemory(calls: number, awaitsWarmUp: boolean): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const holders = await HolderProcess.start(network);
  const cluster = await StaticCluster.start({
    callees: [holders.callee],
    network,
    inspectorPort: FIRST_INSPECTOR_PORT,
    configure: (config) => {
      config['sip'] = TIMERS;
    },
  });
  try {
    const [owner, ...standbys] = cluster.pods;
    if (owner === undefined) throw new Error('no pod');
    const pod = owner.place.public;
    await holders.hold(WARM_UP_CALLS, CALLS_PER_SECOND, pod);
    await holders.ask({ do: 'hangUp', perSecond: CALLS_PER_SECOND });
    if (awaitsWarmUp) await untilWarm(() => areWarm(cluster.pods));
    const before = await settledBytes(cluster.pods);
    await holders.hold(calls, CALLS_PER_SECOND, pod);
    const after = await settledBytes(cluster.pods);
    const grown = after.map((bytes, index) => (bytes - (before[index] ?? 0)) / 1000 / calls);
    const copies = grown.slice(1).reduce((sum, kilobytes) => sum + kilobytes, 0) / standbys.length;
    const note = `${String(calls)} calls, resident memory after a forced collection`;
    return [
      {
        name: 'memory per held dialog, owner',
        value: grown[0] ?? 0,
        unit: 'kB',
        bar: { atMost: 5.5, aim: 4 },
        note,
      },
      { name: 'memory per held dialog, standby', value: copies, unit: 'kB', bar: { atMost: 1.7 }, note },
    ];
  } finally {
    await cluster.stop();
    holders.stop();
  }
}

/** Resident memory of each pod in bytes, after garbage collection and without pending work. */
async function settledBytes(pods: readonly StaticPod[]): Promise<number[]> {
  await pause(SETTLES_MS);
  const sizes: number[] = [];
  for (const [index, pod] of pods.entries()) {
    const pid = pod.pid ?? 0;
    await collectGarbage(pid, FIRST_INSPECTOR_PORT + index);
    sizes.push(residentBytesOf(pid));
  }
  return sizes;
}
