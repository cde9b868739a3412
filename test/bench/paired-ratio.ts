import { freeNetwork } from '../../workbench/free-network.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { CallLoad } from './call-load.ts';
import { sum } from './cpu-meter.ts';
import { medianRound, ratioOf, type Figure } from './figure.ts';
import { cpuMsOf } from './process-cost.ts';

/** The load on both clusters. */
export interface PairedLoad {
  perSecond: number;
  /** The length of a round; the first one is a warm-up. */
  seconds: number;
  rounds: number;
  /** The user that is called. */
  dialled?: string;
}

/** Sections of a config; a function makes them from the usual config. */
type Sections = ConfigDocument | ((config: ConfigDocument) => ConfigDocument);

/** What is measured, and the sections of the config that turn it on and off. */
export interface Feature {
  name: string;
  on: Sections;
  off: Sections;
  atMost: number;
  aim?: number;
}

const FIRST_NETWORK = 70;
/** Longer than the interval of the call file's writes, so that each record reaches the disk. */
const TALK_SECONDS = 2;

/** Three pods and their callers. */
interface Side {
  cluster: StaticCluster;
  load: CallLoad;
}

/** CPU time per call of three pods with a feature, over that of three without. Both get their calls at the same time. */
export async function benchPairedRatio(feature: Feature, plan: PairedLoad): Promise<Figure> {
  const started: (CallLoad | StaticCluster)[] = [];
  try {
    const sides: Side[] = [];
    for (const sections of [feature.on, feature.off]) {
      const network = await freeNetwork(FIRST_NETWORK);
      const load = await CallLoad.start(network, { dialled: plan.dialled });
      started.push(load);
      const cluster = await StaticCluster.start({
        callees: [load.callee],
        network,
        configure: (config) => {
          const changes = typeof sections === 'function' ? sections(config) : sections;
          Object.assign(config, changes, { failover: { warmUp: false } });
        },
      });
      started.push(cluster);
      sides.push({ cluster, load });
    }
    const name = `CPU per call with ${feature.name} over that without, ${String(plan.perSecond)} calls/s`;
    const rounds: Figure[] = [];
    for (let round = 0; round <= plan.rounds; round++) {
      const [withIt = 0, plain = 0] = await Promise.all(sides.map((side) => cpuMsPerCall(side, plan)));
      if (round > 0) rounds.push(ratioOf(name, withIt, plain));
    }
    return { ...medianRound(rounds), bar: { atMost: feature.atMost, aim: feature.aim } };
  } finally {
    for (const each of started) await each.stop();
  }
}

async function cpuMsPerCall({ cluster, load }: Side, { perSecond, seconds }: PairedLoad): Promise<number> {
  const usedMs = (): number => sum(cluster.pods.map(({ pid }) => cpuMsOf(pid ?? 0)));
  const { place } = await ownerIn(cluster);
  const beforeMs = usedMs();
  const { successful } = await load.run(place.public, perSecond, seconds, TALK_SECONDS);
  return (usedMs() - beforeMs) / successful;
}

/** A pod with shards. One that has started late may have none, and would forward its calls. */
async function ownerIn({ pods }: StaticCluster): Promise<StaticPod> {
  for (const pod of pods)
    if ((await pod.status())?.shards.some(({ role }) => role === 'owner') === true) return pod;
  throw new Error('no pod owns a shard');
}
