import { streamOf } from '../../random.ts';
import { pick } from '../endpoints/pick.ts';
import { PEER_HABITS, type HabitName, type PeerHabit } from '../peers/habits.ts';
import { habitsIn, type PeerPlan } from '../peers/peer-plan.ts';
import type { Scenario } from './scenario.ts';
import { SITE_OF } from './setup.ts';

/** The chance that a peer has a habit of each group. */
const CHANCES: Record<PeerHabit['group'], number> = { network: 0.8, moves: 0.35, requests: 0.45, media: 0.5 };

type Cluster = Pick<Scenario, 'pods' | 'seed' | 'traits'>;

/** Three to six peers, of which the first has calls. If the pods have accounts, that peer is mostly a device. */
export function drawPeers(cluster: Cluster): PeerPlan[] {
  const { seed, traits } = cluster;
  return Array.from({ length: pick([3, 4, 5, 6], streamOf(seed, 'peers')()) }, (_, index) => {
    const draw = (name: string): number => streamOf(seed, `peer ${index} ${name}`)();
    const isDevice = index === 0 && traits.has('accounts') && draw('device') < 0.8;
    const habits = Object.entries(CHANCES).flatMap(([group, chance]) => {
      const isOfDevice = isDevice && group === 'network';
      if (!isOfDevice && draw(group) >= chance) return [];
      return pick(habitsOfGroup(group, isOfDevice), draw(`${group} habit`));
    });
    const all = habitsIn({ habits });
    return {
      id: index + 1,
      habits,
      pods: all.some((each) => each.followsRegistration) ? undefined : knownPods(cluster, draw),
      usesTcp: isDevice || all.some((each) => each.needsTcp) || draw('TCP') < 0.4,
      isProbed: draw('probe') < 0.4,
      isIdle: index > 0 && draw('idle') < 0.35,
    };
  });
}

function habitsOfGroup(wanted: string, isOfDevice: boolean): HabitName[] {
  return Object.entries<PeerHabit>(PEER_HABITS)
    .filter(([, { group, shape }]) => group === wanted && (shape === 'device') === isOfDevice)
    .flatMap(([name, { weight = 1 }]) => Array<HabitName>(weight).fill(name as HabitName));
}

/** A peer knows one pod of each site, or all but one. */
function knownPods({ pods, traits }: Cluster, draw: (name: string) => number): string[] {
  const sites = Map.groupBy(
    Object.keys(SITE_OF).slice(0, pods),
    (pod) => traits.has('sites') && SITE_OF[pod],
  );
  return [...sites].flatMap(([site, all]) => {
    const chosen = pick(all, draw(`pod of ${site}`));
    return all.length === 1 || draw('one pod') < 0.5 ? chosen : all.filter((pod) => pod !== chosen);
  });
}
