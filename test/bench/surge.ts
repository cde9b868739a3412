import { mustBeZero, type Figure } from './figure.ts';
import type { SurgeResult } from './surge-load.ts';
import { capacityOf, play, type Scene } from './surge-scene.ts';

/** All pods share one core, so that sipp has the time to overload them. */
const LAUNCHER = ['taskset', '-c', '0'];
const HELD = { calls: 50, perSecond: 50 };

/** Overloads pods after a slow rise to their capacity, and then new pods suddenly. Each rate lasts for `seconds`. */
export async function benchSurge(transport: 'UDP' | 'TCP', seconds = 25): Promise<Figure[]> {
  let capacity = 0;
  const slow = await play({ launcher: LAUNCHER, seconds, transport }, async (scene) => {
    capacity = await capacityOf(scene);
    return overload(scene, capacity, 'slow rise');
  });
  const sudden = await play({ launcher: LAUNCHER, seconds, transport }, async (scene) => {
    await scene.offer(capacity / 2);
    return [...(await overload(scene, capacity, 'sudden surge')), await kill(scene, capacity, seconds)];
  });
  return [
    { name: `capacity of three pods on one core, ${transport}`, value: capacity, unit: 'calls/s' },
    ...slow,
    ...sudden,
  ];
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
  await offer(0.8 * capacity, [1, 2]);
  const ended = await holders.ask({ do: 'hangUp', perSecond: HELD.perSecond });
  return mustBeZero('established calls lost to a kill at 80 % of the capacity', held.calls - ended.calls);
}
