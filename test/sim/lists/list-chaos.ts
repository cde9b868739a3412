import { siteOfVoter } from '../../../src/common/voter-names.ts';
import { SITES, twoSites, type ListedWorld, type SiteOperator } from './listed-world.ts';

const STEPS = 30;
const MAX_PODS = 4;

/** What happened in a run. */
export interface ListChaosOutcome {
  lists: number;
  takenOver: number;
}

/** Rolls both sites out at once, with late and repeated lists, cuts and deaths. Throws if a guarantee breaks, or the end is not calm. */
export function runListChaos(seed: number): ListChaosOutcome {
  const world = twoSites(seed, { siteDelayMs: 15 + (seed % 4) * 20 });
  const chaos = new ListChaos(world);
  for (let step = 0; step < STEPS; step++) {
    chaos.step(step);
    world.run(world.random() * 1500);
  }
  chaos.heal();
  world.run(25_000);
  const problems = chaos.problems();
  if (problems.length > 0) throw new Error(problems.join('; '));
  return {
    lists: world.a.revision + world.b.revision,
    takenOver: world.log.filter(({ effect }) => effect.kind === 'takenOver').length,
  };
}

class ListChaos {
  readonly #world: ListedWorld;

  constructor(world: ListedWorld) {
    this.#world = world;
  }

  step(number: number): void {
    const world = this.#world;
    const operator = this.#pick([world.a, world.b]);
    const [one = '', other = ''] = SITES.toSpliced(Math.floor(world.random() * SITES.length), 1);
    for (const shard of world.shards) {
      const actor = world.actor(shard);
      if (actor !== undefined) world.put(actor, `call ${String(number)}`, shard);
    }
    const steps = {
      roll: () => this.#roll(world.a, number),
      rollOther: () => this.#roll(world.b, number),
      rollBoth: () => [world.a, world.b].map((each) => this.#roll(each, number)),
      newLeader: () => operator.term++,
      cut: world.network.cutSites.bind(world.network, one, other),
      heal: world.network.healSites.bind(world.network, one, other),
      kill: world.killSite.bind(world, this.#pick(SITES)),
      restart: world.restart.bind(world, this.#pick(this.#listed())),
      start: this.#startAll.bind(this),
    };
    this.#pick(Object.values(steps))();
  }

  heal(): void {
    this.#world.network.healAll();
    this.#startAll();
    for (const operator of [this.#world.a, this.#world.b]) operator.send();
  }

  /** Everybody must have the newest lists, every shard an acting owner, and no pod of these lists may have been given up. */
  problems(): string[] {
    const world = this.#world;
    const problems = world.actingSites().includes('-') ? [`owners: ${world.actingSites()}`] : [];
    for (const pod of this.#listed()) {
      for (const { site, pods } of [world.a, world.b])
        if (String(world.podsOf(site, pod)) !== String(pods))
          problems.push(`${pod} has an old list of ${site}`);
      if (world.effects(pod, 'removed').length > 0) problems.push(`${pod} was given up`);
      if (siteOfVoter(pod) === undefined && !world.lists(pod).hasJoined)
        problems.push(`${pod} has not joined`);
      problems.push(...world.listProblems(pod));
    }
    return problems;
  }

  /** Adds a pod, or drops the oldest, which may run on. Each pod gets the list after its own delay, and again much later. */
  #roll(operator: SiteOperator, number: number): number {
    const world = this.#world;
    const [oldest = ''] = operator.pods;
    if (operator.pods.length < MAX_PODS && (operator.pods.length === 1 || world.random() < 0.5))
      operator.add(`${operator.site.toUpperCase()}n${String(number)}`);
    else operator.drop(oldest);
    if (!operator.pods.includes(oldest) && world.random() < 0.7)
      world.node(oldest).crash(world.random() < 0.5);
    const list = operator.next();
    for (const pod of operator.pods)
      for (const mostMs of [300, 8000])
        world.network.after(world.random() * mostMs, () => {
          operator.send(list, [pod]);
        });
    return list.revision;
  }

  #startAll(): void {
    for (const pod of this.#listed()) if (this.#world.node(pod).process === 0) this.#world.node(pod).start();
  }

  #listed(): string[] {
    const { a, b } = this.#world;
    return [...a.roster.members.map(({ pod }) => pod), ...a.pods, ...b.pods];
  }

  #pick<T>(among: readonly T[]): T {
    return among[Math.floor(this.#world.random() * among.length)] as T;
  }
}
