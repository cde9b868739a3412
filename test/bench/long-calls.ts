import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { CallLoad } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { areWarm, untilWarm } from './warm-pods.ts';

const FIRST_NETWORK = 60;
const RING_SECONDS = 4;
const PER_SECOND = 50;
const WARM_UP_PER_SECOND = 300;

/**
 * CPU time per call if calls ring, last for `seconds`, and arrive too slowly for batches. It includes what the pods use at rest.
 * The warm-up and the measurement each place new calls for `seconds`.
 */
export async function benchLongCalls(seconds: number, awaitsWarmUp: boolean): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network, { ringSeconds: RING_SECONDS });
  const cluster = await StaticCluster.start({ callees: [load.callee], network });
  try {
    const [pod] = cluster.pods;
    if (pod === undefined) throw new Error('no pod');
    await load.run(pod.place.public, WARM_UP_PER_SECOND, seconds);
    if (awaitsWarmUp) await untilWarm(() => areWarm(cluster.pods));
    const meter = new CpuMeter(cluster.pods.map(({ pid = 0 }) => pid));
    const { result, perProcessMs } = await meter.measure(() =>
      load.run(pod.place.public, PER_SECOND, seconds, seconds),
    );
    const [owner = 0, ...standbys] = perProcessMs.map((ms) => ms / result.successful);
    const calls = `calls of ${String(seconds)} s, ${String(PER_SECOND)} calls/s`;
    return [
      { name: `${calls}: CPU per call, owner`, value: owner, unit: 'CPU-ms' },
      { name: `${calls}: CPU per call, both standbys`, value: sum(standbys), unit: 'CPU-ms' },
      mustBeZero(`${calls}: calls that failed`, result.failed),
    ];
  } finally {
    await cluster.stop();
    await load.stop();
  }
}
