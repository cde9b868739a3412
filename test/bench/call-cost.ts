import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { CallLoad, type LoadOptions } from './call-load.ts';
import { CpuMeter, sum } from './cpu-meter.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { areWarm, untilWarm } from './warm-pods.ts';
import { makeLastAWitness } from './witness.ts';

/** Options of the measurement. */
export interface CallCostOptions extends Pick<LoadOptions, 'transports'> {
  perSecond: number;
  seconds: number;
  warmUpSeconds: number;
  /** Whether to wait until the pods have finished their own warm-up. */
  awaitsWarmUp: boolean;
  /** Whether a second pod stores a copy of each call; a witness is the third voter. */
  standby: boolean;
}

const FIRST_NETWORK = 60;
const TURN_SECONDS = 5;

/** CPU time of all pods per call, which consists of INVITE, 100, 180, 200, ACK, BYE and 200. */
export async function benchCallCost(options: CallCostOptions): Promise<Figure[]> {
  const { awaitsWarmUp, perSecond, seconds, standby, warmUpSeconds } = options;
  const network = await freeNetwork(FIRST_NETWORK);
  const load = await CallLoad.start(network, options);
  const cluster = await StaticCluster.start({
    callees: [load.callee],
    network,
    pods: standby ? 3 : 1,
    configure: (config) => {
      if (standby) makeLastAWitness(config);
    },
  });
  try {
    const [pod] = cluster.pods;
    if (pod === undefined) throw new Error('no pod');
    await load.run(pod.place.public, perSecond, warmUpSeconds);
    // A single pod simulates no takeovers.
    if (standby && awaitsWarmUp)
      await untilWarm(
        () => areWarm(cluster.pods),
        () => load.run(pod.place.public, perSecond, TURN_SECONDS),
      );
    const meter = new CpuMeter(cluster.pods.slice(0, 2).map(({ pid = 0 }) => pid));
    const run = (): ReturnType<CallLoad['run']> => load.run(pod.place.public, perSecond, seconds);
    const { result, perProcessMs } = await meter.measure(run);
    const { failed, repeats, successful } = result;
    const over = options.transports ? `, from ${options.transports.join(' to ')}` : '';
    const setting = `${standby ? 'with one standby, both pods' : 'one pod, no copies'}, ${String(perSecond)} calls/s${over}`;
    return [
      {
        name: `CPU per call, ${setting}`,
        value: sum(perProcessMs) / successful,
        unit: 'CPU-ms',
        note: `${String(successful)} calls, ${String(repeats)} messages repeated`,
      },
      mustBeZero(`calls that failed, ${setting}`, failed),
    ];
  } finally {
    await cluster.stop();
    await load.stop();
  }
}
