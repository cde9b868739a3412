import { CpuLimit } from '../sipp/cpu-limit.ts';
import type { Figure } from './figure.ts';
import { capacityOf, play } from './surge-scene.ts';

/** With this limit, all pods and sipp fit on two cores. */
const CORES = 0.25;
const WARM_UP_RATE = 150;
/** Three callers, which all use the first pod. */
const FIRST_POD = [0, 0, 0];

/** What three pods carry when all calls reach one of them. One pod's capacity is taken as a third of what they carry when the calls are spread. */
export function benchOneAddress(transport: 'UDP' | 'TCP', seconds = 25): Promise<Figure[]> {
  return play({ seconds, transport }, async (scene) => {
    await scene.offer(WARM_UP_RATE);
    const limits = scene.cluster.pods.map((pod) => new CpuLimit(pod, CORES));
    try {
      const ofOne = (await capacityOf(scene)) / 3;
      const some = await scene.offer(1.5 * ofOne, FIRST_POD);
      const all = await scene.offer(3 * ofOne, FIRST_POD);
      const name = `one address, ${transport}`;
      return [
        { name: `${name}: capacity of one pod with a quarter core`, value: ofOne, unit: 'calls/s' },
        {
          name: `${name}: calls not in time at 1.5 times that`,
          value: 100 * (1 - some.inTime / some.offered),
          unit: '%',
        },
        {
          name: `${name}: calls in time at 3 times that, over the capacity`,
          value: all.inTime / ofOne,
          unit: '',
        },
      ];
    } finally {
      for (const limit of limits) limit.lift();
    }
  });
}
