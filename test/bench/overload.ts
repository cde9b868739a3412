import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { CallLoad } from './call-load.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { makeLastAWitness } from './witness.ts';

const FIRST_NETWORK = 60;
const FIRST_RATE = 400;
const GROWTH = 1.2;
const STEP_SECONDS = 8;
const OVERLOAD_SECONDS = 30;
const ESTABLISHED = { perSecond: 100, seconds: 2 };

/** The highest of rising rates at which no call fails, and the pod keeps up. The steps also warm it up. */
export async function capacityOf(
  load: CallLoad,
  { pods: [pod] }: StaticCluster,
  firstRate = FIRST_RATE,
): Promise<number> {
  let capacity = 0;
  for (let rate = firstRate; ; rate = Math.round(rate * GROWTH)) {
    const startMs = performance.now();
    const result = await load.run(pod.place.public, rate, STEP_SECONDS);
    const seconds = (performance.now() - startMs) / 1000;
    if (result.failed === 0 && seconds <= STEP_SECONDS + 1) capacity = rate;
    else if (capacity > 0) return capacity;
    else throw new Error(`the first ${rate} calls/s took ${seconds.toFixed(1)} s: ${JSON.stringify(result)}`);
  }
}

/** Offers a pod with one standby twice its capacity. Calls that were established before hang up in the middle of that. */
export async function benchOverload(): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network);
  const talkers = await CallLoad.start(await freeNetwork(network + 1));
  const cluster = await StaticCluster.start({ callees: [load.callee], network, configure: makeLastAWitness });
  try {
    const [pod, standby] = cluster.pods;
    const ownedByStandby = async (): Promise<number> =>
      (await standby.status()).shards.filter(({ role }) => role === 'owner').length;
    const ownedBefore = await ownedByStandby();
    const capacity = await capacityOf(load, cluster);
    const talks = talkers.run(
      pod.place.public,
      ESTABLISHED.perSecond,
      ESTABLISHED.seconds,
      OVERLOAD_SECONDS / 2,
    );
    await load.run(pod.place.public, FIRST_RATE, ESTABLISHED.seconds + 1);
    const { failed, refused, repeats, successful } = await load.run(
      pod.place.public,
      2 * capacity,
      OVERLOAD_SECONDS,
    );
    const completed = successful / OVERLOAD_SECONDS;
    return [
      { name: 'capacity of a pod with one standby', value: capacity, unit: 'calls/s' },
      {
        name: 'at twice that: capacity over completed calls',
        value: capacity / completed,
        unit: '',
        bar: { atMost: 1.45, aim: 1.25 },
        note: `${Math.round(completed)} calls/s completed, ${refused} calls refused`,
      },
      { name: 'at twice that: retransmissions per call', value: repeats / (failed + successful), unit: '' },
      mustBeZero('at twice that: calls without a response', failed - refused),
      mustBeZero('at twice that: established calls lost', (await talks).failed),
      mustBeZero('at twice that: shards lost', (await ownedByStandby()) - ownedBefore),
    ];
  } finally {
    for (const each of [cluster, talkers, load]) await each.stop();
  }
}
