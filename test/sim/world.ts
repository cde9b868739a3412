import type { MeshEffect, NoteCode, ShardReport } from '../../src/mesh/protocol/index.ts';
import { Ledger } from './ledger.ts';
import { RELIABLE, Network, type Conditions } from './network.ts';
import { SimNode, type DiskFilter, type NodeOptions, type NodeParts, type SimRecord } from './node.ts';
import { seededRandom } from './random.ts';

/** So many shards are checked after each input; more take turns. */
const CHECKED_SHARDS = 16;

/** Options of a simulated cluster. */
export interface WorldOptions {
  pods: string[];
  witnesses?: string[];
  shards?: string[];
  preferred?: ReadonlyMap<string, string>;
  replicationFactor?: number;
  suspectAfterMs?: number;
  protectTimeoutMs?: number;
  /** The site of each pod and witness. */
  sites?: Readonly<Record<string, string>>;
  /** The delay between two sites, each way; 40 ms by default. */
  siteDelayMs?: number | ((from: string, to: string) => number);
  remoteCopies?: number;
  takeoverAfterMs?: number;
  conditions?: Conditions;
  diskFilter?: DiskFilter;
  newProgram?: NodeParts['newProgram'];
  /** With false, the leases are not checked after every input, which takes time. */
  isChecked?: boolean;
}

/** An effect of a node. */
export interface LogEntry {
  atMs: number;
  pod: string;
  effect: MeshEffect;
}

/** A simulated cluster with a virtual clock. Checks the guarantees of the protocol after every input, and throws if one is violated. */
export class World {
  readonly random: () => number;
  readonly network: Network;
  readonly nodes: Map<string, SimNode> = new Map<string, SimNode>();
  readonly shards: string[];
  readonly ledger: Ledger = new Ledger();
  /** All effects except datagrams, frames and saves. */
  readonly log: LogEntry[] = [];
  /** Pods that a reset of the roster left out. Those that are cut off cannot know, so they may act beside the new owner. */
  readonly givenUp: Set<string> = new Set<string>();
  /** Is called for each entry of the log. */
  listener: (pod: string, effect: MeshEffect) => void = () => undefined;
  #checks = 0;
  readonly #isChecked: boolean;

  constructor(seed: number, options: WorldOptions) {
    this.#isChecked = options.isChecked ?? true;
    this.random = seededRandom(seed);
    this.network = new Network(this.random);
    this.network.conditions = options.conditions ?? RELIABLE;
    this.shards = options.shards ?? ['T'];
    const { siteDelayMs = 40, sites } = options;
    this.network.siteDelayMs = typeof siteDelayMs === 'number' ? () => siteDelayMs : siteDelayMs;
    const members = [
      ...options.pods.map((pod) => ({ pod, role: 'proxy' as const })),
      ...(options.witnesses ?? []).map((pod) => ({ pod, role: 'witness' as const })),
    ].map((member) => ({ ...member, site: sites?.[member.pod] }));
    const common: NodeOptions = {
      roster: { number: 1, members },
      shards: this.shards,
      ...settingsOf(options),
    };
    const { diskFilter, newProgram } = options;
    for (const { pod, role, site } of members)
      this.add(pod, common, {
        role,
        site,
        ...(diskFilter && { diskFilter }),
        ...(newProgram && { newProgram }),
      });
  }

  get nowMs(): number {
    return this.network.nowMs;
  }

  /** Adds a node, which is not started yet. */
  add(
    pod: string,
    options: NodeOptions,
    rest: Pick<NodeParts, 'diskFilter' | 'newProgram' | 'pod' | 'role' | 'site' | 'store'> = {},
  ): SimNode {
    const observer = {
      effect: (node: SimNode, effect: MeshEffect): void => {
        this.#effect(node, effect);
      },
      stepped: (): void => {
        if (this.#isChecked) this.#check();
      },
    };
    const parts = { network: this.network, observer, options, ...rest };
    const node = new SimNode(pod, parts);
    this.nodes.set(pod, node);
    return node;
  }

  node(pod: string): SimNode {
    const node = this.nodes.get(pod);
    if (node === undefined) throw new Error(`no node ${pod}`);
    return node;
  }

  startAll(): void {
    for (const node of this.nodes.values()) node.start();
  }

  /** Kills all processes of a site with their hosts, so that peers see no closed streams. */
  killSite(site: string): void {
    for (const pod of this.network.nodesIn(site)) this.node(pod).crash(true);
  }

  /** Starts the processes of a site that do not run. */
  startSite(site: string): void {
    for (const pod of this.network.nodesIn(site)) if (this.node(pod).process === 0) this.node(pod).start();
  }

  /** Advances the virtual clock. */
  run(forMs: number): void {
    this.runUntil(() => false, forMs);
  }

  /** Advances the clock until `done`, at most by `withinMs`. Returns the time that took, Infinity if it was not done. */
  runUntil(done: () => boolean, withinMs: number): number {
    const startMs = this.nowMs;
    const { events } = this.network;
    while (!done()) {
      if (events.nextAtMs > startMs + withinMs) {
        this.network.nowMs = startMs + withinMs;
        return done() ? withinMs : Infinity;
      }
      const event = events.take();
      if (event === undefined) break;
      this.network.nowMs = event.atMs;
      event.run();
    }
    return this.nowMs - startMs;
  }

  /** The pod that may act for a shard. */
  actor(shard = 'T'): string | undefined {
    const nodes = [...this.nodes.values()].filter((node) => !this.givenUp.has(node.name));
    return nodes.find((node) => node.mayAct(shard))?.name;
  }

  /** Advances the clock until a pod, or the given one, may act for the shard; returns as `runUntil`. */
  actsWithin(withinMs: number, pod?: string, shard = 'T'): number {
    return this.runUntil(() => {
      const actor = this.actor(shard);
      return actor !== undefined && (pod === undefined || actor === pod);
    }, withinMs);
  }

  /** The highest epoch that a node knows. */
  epoch(shard = 'T'): number {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.mesh?.ownerOf(shard)?.epoch ?? 0));
  }

  /** All notes with this code. */
  notes(code: NoteCode): LogEntry[] {
    return this.log.filter(({ effect }) => effect.kind === 'note' && effect.code === code);
  }

  /** All effects of one kind on a pod. */
  effects(pod: string, kind: MeshEffect['kind']): MeshEffect[] {
    return this.log
      .filter((entry) => entry.pod === pod && entry.effect.kind === kind)
      .map(({ effect }) => effect);
  }

  /** Lets a pod create a record, or change it to the next version. */
  put(pod: string, key: string, shard = 'T'): void {
    const node = this.node(pod);
    node.call((mesh, nowMs) => {
      const epoch = mesh.ownerOf(shard)?.epoch ?? 0;
      const table = node.records.get(shard) ?? new Map<string, SimRecord>();
      node.records.set(shard, table);
      const version = (table.get(key)?.version ?? 0) + 1;
      table.set(key, { key, epoch, version, isStale: false });
      const sequence = mesh.put({ shard, key, version, prompt: true }, nowMs);
      if (sequence > 0) this.ledger.put(node, { shard, key, epoch, version, sequence, end: false });
      else table.delete(key);
    });
  }

  /** Lets a pod end a record. */
  end(pod: string, key: string, shard = 'T'): void {
    const node = this.node(pod);
    node.call((mesh, nowMs) => {
      node.records.get(shard)?.delete(key);
      const sequence = mesh.end(shard, key, nowMs);
      if (sequence > 0) this.ledger.put(node, { shard, key, epoch: 0, version: 0, sequence, end: true });
    });
  }

  /** Lists what keeps the cluster from being settled: each shard has an acting owner, whose standbys are in sync with equal copies. */
  unsettled(): string[] {
    const problems: string[] = [];
    const nodes = [...this.nodes.values()].filter((node) => node.running);
    for (const shard of this.shards) {
      const actor = nodes.find((node) => node.mayAct(shard));
      if (actor === undefined) problems.push(`nobody acts for ${shard}`);
      else problems.push(...this.#copyProblems(shard, actor, nodes));
    }
    return problems;
  }

  /** What `unsettled` lists, and the protected records and ends that an owner has lost. */
  problems(): string[] {
    const problems = this.unsettled();
    const alive = (pod: string, process: number): boolean => this.node(pod).process === process;
    for (const shard of this.shards) {
      const node = this.nodes.get(this.actor(shard) ?? '');
      if (node === undefined) continue;
      problems.push(
        ...this.ledger.missing(shard, node, alive).map(({ key }) => `${key} of ${shard} is lost`),
      );
      problems.push(...this.ledger.revived(shard, node, alive).map((key) => `${key} of ${shard} came back`));
    }
    return problems;
  }

  #copyProblems(shard: string, actor: SimNode, nodes: SimNode[]): string[] {
    const own = reportOf(actor, shard);
    if (own === undefined) return [];
    const proxies = nodes.filter((node) => node.role === 'proxy');
    const { local, remote } = expectedCopies(actor, proxies);
    const problems = ownerProblems(own, local + remote, actor.records.get(shard)?.size ?? 0);
    if (own.remoteCopiesInSync < remote) problems.push(`${shard} lacks a copy in another site`);
    for (const node of nodes) {
      if (node.mesh?.ownerOf(shard)?.pod !== actor.name)
        problems.push(`${node.name} knows another owner of ${shard}`);
      if (node !== actor && proxies.includes(node)) problems.push(...copyProblem(shard, node, own));
    }
    return problems;
  }

  #effect(node: SimNode, effect: MeshEffect): void {
    if (effect.kind === 'probe' || effect.kind === 'frame' || effect.kind === 'save') return;
    this.log.push({ atMs: this.nowMs, pod: node.name, effect });
    this.listener(node.name, effect);
    if (effect.kind === 'owner') this.ledger.owner(effect.shard, effect.owner);
    if (effect.kind === 'note' && effect.code === 'copies-discarded') this.#copiesDropped(node, effect.shard);
    if (effect.kind === 'takenOver') this.#takenOver(node, effect.shard);
    if (effect.kind === 'acknowledged') this.ledger.acknowledged(node, effect, this.node(effect.pod));
  }

  /** A new owner must have every protected record that a pod within reach has. */
  #takenOver(node: SimNode, shard: string): void {
    const members = node.mesh?.report(node.clockMs, shard).members ?? [];
    const isReachable = (pod: string, process: number): boolean =>
      this.nodes.get(pod)?.running === true &&
      this.nodes.get(pod)?.process === process &&
      members.some((member) => member.pod === pod && member.alive && member.linked) &&
      this.network.reaches(pod, node.name) &&
      this.network.reaches(node.name, pod);
    const missing = this.ledger.missing(
      shard,
      node,
      (pod, process) => pod !== node.name && isReachable(pod, process),
    );
    if (missing.length > 0)
      throw new Error(
        `${node.name} took ${shard} over without ${missing.map((record) => record.key).join(', ')}`,
      );
  }

  /** Records that a pod was told to delete must be on the owner and its standbys. */
  #copiesDropped(node: SimNode, shard: string): void {
    const owner = this.nodes.get(node.mesh?.ownerOf(shard)?.pod ?? '');
    const entry = owner && reportOf(owner, shard);
    const successors = [owner, ...(entry?.standbysInSync ?? []).map((pod) => this.nodes.get(pod))];
    this.ledger.copiesDropped(
      shard,
      node,
      successors.filter((successor) => successor !== undefined),
    );
  }

  /** At most one pod may act for a shard. */
  #check(): void {
    for (let left = Math.min(this.shards.length, CHECKED_SHARDS); left > 0; left--) {
      const shard = this.shards[this.#checks++ % this.shards.length] ?? '';
      let actor: SimNode | undefined;
      for (const node of this.nodes.values()) {
        if (!node.mayAct(shard) || this.givenUp.has(node.name)) continue;
        if (actor !== undefined)
          throw new Error(
            `at ${this.nowMs.toFixed(1)} ms both ${actor.name} and ${node.name} may act for ${shard}`,
          );
        actor = node;
      }
    }
  }
}

function settingsOf(options: WorldOptions): Omit<NodeOptions, 'roster' | 'shards'> {
  return {
    preferred: options.preferred ?? new Map(),
    replicationFactor: options.replicationFactor ?? 2,
    suspectAfterMs: options.suspectAfterMs ?? 1000,
    protectTimeoutMs: options.protectTimeoutMs ?? 50,
    remoteCopies: options.remoteCopies,
    takeoverAfterMs: options.takeoverAfterMs,
  };
}

function reportOf(node: SimNode, shard: string): ShardReport | undefined {
  return node.mesh?.report(node.clockMs, shard).shards[0];
}

/** How many standbys an owner should have in its own site and in others. */
function expectedCopies({ options, site }: SimNode, proxies: SimNode[]): { local: number; remote: number } {
  const { remoteCopies = 1, replicationFactor = 2 } = options;
  const neighbours = proxies.filter((node) => node.site === site).length;
  const local = Math.min(replicationFactor, neighbours - 1);
  const wanted = remoteCopies === 0 ? 0 : Math.max(remoteCopies, replicationFactor - local);
  return { local, remote: Math.min(wanted, proxies.length - neighbours) };
}

/** Checks that enough standbys have acknowledged everything, and that mesh and program have the same number of records. */
function ownerProblems(own: ShardReport, expected: number, held: number): string[] {
  const { shard, sequence, acknowledged, records } = own;
  const inSync = own.standbysInSync.length;
  const problems: string[] = [];
  if (inSync < expected) problems.push(`${shard}: ${String(inSync)} of ${String(expected)} standbys in sync`);
  if (expected > 0 && acknowledged < sequence)
    problems.push(`${shard}: ${String(sequence)} not acknowledged`);
  if (held !== records)
    problems.push(`${shard}: the program has ${String(held)} records, the mesh ${String(records)}`);
  return problems;
}

/** A standby must have the same copy as the owner, and other pods none. */
function copyProblem(shard: string, node: SimNode, own: ShardReport): string[] {
  const copy = reportOf(node, shard);
  if (own.standbys.includes(node.name))
    return copy?.digest === own.digest ? [] : [`${node.name}'s copy of ${shard} differs`];
  return (copy?.records ?? 0) > 0 ? [`${node.name} still has copies of ${shard}`] : [];
}
