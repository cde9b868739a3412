import { freeNetwork } from '../../../workbench/free-network.ts';
import { StaticCluster } from '../../../workbench/static/static-cluster.ts';
import type { ConfigDocument } from '../../../workbench/static/static-config.ts';
import { pause } from '../../../workbench/until.ts';
import { sum } from '../cpu-meter.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { percentOfCore } from '../idle-pods.ts';
import { NatPhones } from '../nat-phones.ts';
import { ALLOWANCE, compareRounds, SIDES, type Pair, type Version } from './rounds.ts';
import { bundleOf } from './versions.ts';

const FIRST_NETWORK = 74;

/** `seconds` should be a multiple of the interval of keep-alives, since the phones are not spread evenly over it. */
export interface PhoneLoad {
  phones: number;
  settleSeconds: number;
  seconds: number;
}

interface Scene {
  cluster: StaticCluster;
  phones: NatPhones;
}

/** Three pods of each bundle with registered phones behind NAT and no calls, measured at the same time. */
export async function compareIdlePhones(versions: Pair<Version>, load: PhoneLoad): Promise<Figure[]> {
  const started: { stop(): unknown }[] = [];
  try {
    const scenes: Scene[] = [];
    for (const side of SIDES) {
      const network = await freeNetwork(FIRST_NETWORK + scenes.length);
      const phones = await NatPhones.start(network, load.phones);
      started.push(phones);
      const program = bundleOf(versions[side]);
      const callees = [phones.registrar];
      const cluster = await StaticCluster.start({ callees, network, program, configure });
      started.push(cluster);
      scenes.push({ cluster, phones });
    }
    await Promise.all(
      scenes.map(({ cluster, phones }) => phones.register(cluster.pods.map(({ place }) => place.public))),
    );
    await pause(load.settleSeconds * 1000);
    const [commit, tree] = await Promise.all(scenes.map((scene) => costOf(scene, load.seconds)));
    const compared = (name: string, unit: string, key: 'kilobytes' | 'percent'): Figure[] => {
      const { ratio, sides } = compareRounds({ name, unit }, versions, [
        { commit: commit[key], tree: tree[key] },
      ]);
      return [...sides, { ...ratio, ...ALLOWANCE }];
    };
    return [
      ...compared('CPU of a pod with idle phones', '% of a core', 'percent'),
      ...compared('mesh streams with idle phones', 'kB/s', 'kilobytes'),
      mustBeZero('phones whose NAT admits fewer than two pods', tree.exposed),
    ];
  } finally {
    for (const each of started.reverse()) await each.stop();
  }
}

/** Routes REGISTERs to the callees. In release 0.8, bindings would start the warm-up, which is no lasting cost of the phones. */
function configure(config: ConfigDocument): void {
  const match = { methods: ['REGISTER', 'INVITE'] };
  config['routes'] = [{ from: 'public', match, to: 'callees', via: 'internal' }];
  config['failover'] = { warmUp: false };
}

async function costOf(
  { cluster, phones }: Scene,
  seconds: number,
): Promise<{ exposed: number; kilobytes: number; percent: number }> {
  const before = await meshBytesOf(cluster);
  const pids = cluster.pods.map(({ pid }) => pid);
  const percent = await percentOfCore(pids, seconds);
  const kilobytes = ((await meshBytesOf(cluster)) - before) / seconds / 1000;
  const exposed = phones.phones.filter(
    (phone) => cluster.pods.filter(({ place }) => phone.admits(place.public)).length < 2,
  );
  return { exposed: exposed.length, kilobytes, percent };
}

async function meshBytesOf({ pods }: StaticCluster): Promise<number> {
  const pages = await Promise.all(pods.map(async ({ url }) => (await fetch(`${url}/metrics`)).text()));
  return sum(pages.map((page) => Number(/^rehome_mesh_sent_bytes_total\S* (\d+)/m.exec(page)?.[1])));
}
