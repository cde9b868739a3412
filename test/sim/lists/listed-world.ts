import { siteOfVoter, voterOf } from '../../../src/common/voter-names.ts';
import type { ListsReport, RosterConfig, SiteList } from '../../../src/mesh/protocol/index.ts';
import type { NodeOptions, SimNode } from '../node.ts';
import { World, type WorldOptions } from '../world.ts';

/** The sites with voters. Only a and b have pods, unless a test adds some. */
export const SITES: readonly string[] = ['a', 'b', 'c'];

/** A roster of the voters of these sites. */
export function rosterOf(sites: readonly string[], number = 1, resets = 0): RosterConfig {
  const members = sites.map((site) => ({
    pod: voterOf(site),
    role: 'witness' as const,
    mesh: voterOf(site),
  }));
  return { number, resets, members };
}

/** What an operator does for the mesh: it numbers the list of its site, and sends it to its pods. */
export class SiteOperator {
  readonly site: string;
  origin: string;
  term = 1;
  revision = 0;
  roster: RosterConfig = rosterOf(SITES);
  pods: string[] = [];
  shards: string[];
  readonly #world: ListedWorld;

  constructor(world: ListedWorld, site: string, origin = site) {
    this.#world = world;
    this.site = site;
    this.origin = origin;
    this.shards = [`${site}-0`, `${site}-1`];
  }

  /** Starts new pods, which know nothing until they get a list. */
  add(...pods: string[]): void {
    for (const pod of pods) this.#world.addProcess(pod, this.site, { number: 0, members: [] }).start();
    this.pods.push(...pods);
  }

  /** Takes pods out of the next list. */
  drop(...pods: string[]): void {
    this.pods = this.pods.filter((pod) => !pods.includes(pod));
  }

  /** The list of the current pods and shards, under the next number. */
  next(): SiteList {
    const { origin, pods, site, term } = this;
    return {
      site,
      origin,
      term,
      revision: ++this.revision,
      pods: pods.map((pod) => ({ pod, mesh: pod, node: '', zone: '' })),
      shards: this.shards.map((shard, index) => ({
        shard,
        group: '',
        placement: pods.slice(index % pods.length, (index % pods.length) + 1),
      })),
    };
  }

  /** Sends a list to pods. */
  send(list: SiteList = this.next(), pods: readonly string[] = this.pods): void {
    const { roster } = this;
    const voters = roster.members.map(({ pod }) => ({ pod, mesh: pod }));
    for (const pod of pods)
      this.#world.node(pod).call((mesh, nowMs) => {
        mesh.adoptRoster(roster, nowMs);
        mesh.publishList(list, voters, nowMs);
      });
  }
}

/** A simulated cluster with fixed voters, whose pods come from the lists of their sites. */
export class ListedWorld extends World {
  readonly a: SiteOperator = new SiteOperator(this, 'a');
  readonly b: SiteOperator = new SiteOperator(this, 'b');

  constructor(seed = 1, options: Partial<WorldOptions> = {}) {
    super(seed, { pods: [], shards: ['a-0', 'a-1', 'b-0', 'b-1'], ...options });
    this.listener = (pod, effect) => {
      if (effect.kind === 'saveLists') this.configure(pod, { siteLists: { file: effect.bytes } });
    };
    for (const site of SITES) this.addProcess(voterOf(site), site, rosterOf(SITES));
  }

  /** Adds a voter or a pod, which is not started yet. */
  addProcess(pod: string, site: string, roster: RosterConfig): SimNode {
    const options = { roster, shards: [], protectTimeoutMs: 50, siteLists: { file: undefined } };
    return this.add(pod, options, { site, role: siteOfVoter(pod) === undefined ? 'proxy' : 'witness' });
  }

  /** Changes the options of a node's next process. */
  configure(pod: string, changes: Partial<NodeOptions>): void {
    const node = this.node(pod);
    node.options = { ...node.options, ...changes };
  }

  /** Restarts a process with other options. */
  restart(pod: string, changes: Partial<NodeOptions> = {}): void {
    this.node(pod).crash();
    this.configure(pod, changes);
    this.node(pod).start();
  }

  /** The lists as a running process sees them. */
  lists(pod: string): ListsReport {
    const node = this.node(pod);
    const lists = node.mesh?.report(node.clockMs).lists;
    if (lists === undefined) throw new Error(`${pod} does not run`);
    return lists;
  }

  /** The pods that a process has in the list of a site. */
  podsOf(site: string, at: string): string[] | undefined {
    return this.lists(at)
      .held.find((list) => list.site === site)
      ?.pods.map(({ pod }) => pod);
  }

  /** The kinds of a process's problems. */
  listProblems(pod: string): string[] {
    return this.lists(pod).problems.map(({ site, kind }) => `${site}: ${kind}`);
  }

  /** The site that acts for each shard, '-' for none, such as 'aabb'. */
  actingSites(): string {
    return this.shards.map((shard) => this.nodes.get(this.actor(shard) ?? '')?.site ?? '-').join('');
  }

  /** Creates a record on the acting owner, and lets it reach the standbys. */
  putOnOwner(shard: string, key: string): void {
    this.put(this.actor(shard) ?? '', key, shard);
    this.run(500);
  }

  /** The records of the acting owner. */
  keysOf(shard: string): string[] {
    return [
      ...(this.nodes
        .get(this.actor(shard) ?? '')
        ?.records.get(shard)
        ?.keys() ?? []),
    ];
  }
}

/** Starts three voters, and two pods in each of a and b, and waits until the shards have owners and standbys. */
export function twoSites(seed = 1, options: Partial<WorldOptions> = {}): ListedWorld {
  const world = new ListedWorld(seed, options);
  world.startAll();
  world.a.add('A1', 'A2');
  world.b.add('B1', 'B2');
  world.a.send();
  world.b.send();
  world.run(8000);
  return world;
}
