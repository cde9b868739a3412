import type { Conditions } from './network.ts';
import type { SimNode } from './node.ts';
import { drawSuspectAfterMs } from './random.ts';
import { World } from './world.ts';

const FAULTS_MS = 12_000;
/** How long the cluster may take to settle after the last fault. */
const HEAL_MS = 20_000;

interface Outcome {
  takenOver: number;
  protectedRecords: number;
  healedMs: number;
}

/** A cluster of a given size. Without records, its pods rest. */
export interface ChaosSize {
  pods: string[];
  shards: string[];
  hasRecords: boolean;
  /** The site of each pod. Then sites are cut off, too. */
  sites?: Record<string, string>;
}

/** Runs a random cluster with random faults, then lets it recover. Throws at the first violation of a guarantee. */
export function runChaos(seed: number, size?: ChaosSize): Outcome {
  return new Chaos(seed, size).run();
}

/** Like `runChaos`, with a `suspectAfter` from its whole range. */
export function runChaosWithAnyTimeout(seed: number): Outcome {
  return new Chaos(seed, undefined, drawSuspectAfterMs(seed)).run();
}

function hasWitness(seed: number): boolean {
  return seed % 7 === 3 && seed % 5 !== 0;
}

function sizeOf(seed: number): ChaosSize {
  const pods =
    seed % 5 === 0 ? ['A', 'B', 'C', 'D', 'E'] : ['A', 'B', 'C'].slice(0, hasWitness(seed) ? 2 : 3);
  return { pods, shards: seed % 2 === 0 ? ['T', 'U'] : ['T'], hasRecords: true };
}

class Chaos {
  readonly #world: World;
  readonly #pods: string[];
  /** A voter file may be lost, but only one: the protocol cannot survive more. */
  readonly #mayLoseFile: boolean;
  #hasLostFile = false;
  readonly #hasRecords: boolean;
  /** Faults and limits last so many times as long as with the default of `suspectAfter`. */
  readonly #slowness: number;
  #serial = 0;

  constructor(seed: number, size: ChaosSize | undefined, suspectAfterMs = 1000) {
    const { hasRecords, pods, shards, sites } = size ?? sizeOf(seed);
    const witnesses = hasWitness(seed) && sites === undefined ? ['W'] : [];
    this.#pods = [...pods, ...witnesses];
    this.#hasRecords = hasRecords;
    this.#mayLoseFile = seed % 3 === 0;
    this.#slowness = Math.max(1, suspectAfterMs / 1000);
    const conditions = conditionsOf(seed);
    // A lease must be longer than a round trip.
    const delayMs = conditions.delayMs.map((ms) => ms * Math.min(1, suspectAfterMs / 1000));
    this.#world = new World(seed, {
      pods,
      witnesses,
      shards,
      suspectAfterMs,
      conditions: { ...conditions, delayMs },
      ...(sites && { sites, takeoverAfterMs: seed % 2 === 0 ? 0 : 2000 }),
    });
  }

  run(): Outcome {
    const world = this.#world;
    world.startAll();
    world.run(this.#between(1500, 4000));
    const endMs = world.nowMs + FAULTS_MS * this.#slowness;
    while (world.nowMs < endMs) {
      if (this.#hasRecords) this.#changeRecords();
      if (world.random() < 0.04) this.#fault();
      if (world.network.sites.size > 0 && world.random() < 0.01) this.#cutSites();
      world.run(this.#between(5, 60));
    }
    this.#heal();
    const limitMs = HEAL_MS + 2_000 * (this.#slowness - 1);
    const healedMs = world.runUntil(() => this.#settled(), limitMs);
    if (healedMs === Infinity)
      throw new Error(`not settled after ${String(limitMs)} ms: ${this.#world.problems().join('; ')}`);
    return {
      takenOver: world.log.filter(({ effect }) => effect.kind === 'takenOver').length,
      protectedRecords: world.ledger.protected.size,
      healedMs,
    };
  }

  /** Checks only every 250 ms, since that is expensive. */
  #settled(): boolean {
    if (this.#world.nowMs < this.#checkAtMs) return false;
    this.#checkAtMs = this.#world.nowMs + 250;
    return this.#world.problems().length === 0;
  }

  #checkAtMs = 0;

  /** Changes records on every owner, sometimes even without a lease, as when it relays. */
  #changeRecords(): void {
    const world = this.#world;
    for (const shard of world.shards)
      for (const node of world.nodes.values())
        if (
          node.running &&
          node.mesh?.ownerOf(shard)?.pod === node.name &&
          (node.mayAct(shard) || world.random() < 0.5)
        )
          this.#change(node, shard);
  }

  #change(node: SimNode, shard: string): void {
    const world = this.#world;
    const keys = [...(node.records.get(shard)?.keys() ?? [])];
    const key = keys[Math.floor(world.random() * keys.length)];
    const choice = world.random();
    if (key === undefined || choice < 0.3) world.put(node.name, `k${String(++this.#serial)}`, shard);
    else if (choice < 0.8) world.put(node.name, key, shard);
    else world.end(node.name, key, shard);
  }

  #fault(): void {
    const faults = [
      () => {
        this.#crash(false);
      },
      () => {
        this.#crash(true);
      },
      () => {
        this.#pause();
      },
      () => {
        this.#partition(false);
      },
      () => {
        this.#partition(true);
      },
      () => {
        this.#world.network.breakStream(this.#pick(), this.#pick());
      },
      () => {
        this.#move();
      },
    ];
    faults[Math.floor(this.#world.random() * faults.length)]?.();
  }

  #crash(silent: boolean): void {
    const node = this.#world.node(this.#pick());
    if (!node.running) return;
    node.crash(silent);
    this.#world.network.after(this.#between(50, 5000), () => {
      if (node.process !== 0) return;
      if (this.#mayLoseFile && !this.#hasLostFile && this.#world.random() < 0.3) {
        this.#hasLostFile = true;
        node.disk = undefined;
      }
      node.start();
    });
  }

  #pause(): void {
    const node = this.#world.node(this.#pick());
    node.pause();
    this.#world.network.after(this.#between(100, 4000), () => {
      node.resume();
    });
  }

  #partition(oneWay: boolean): void {
    const { network } = this.#world;
    const isolated = this.#pick();
    const others = this.#pods.filter((pod) => pod !== isolated && this.#world.random() < 0.8);
    for (const other of others) {
      network.cut(isolated, other);
      if (!oneWay) network.cut(other, isolated);
    }
    network.after(this.#between(300, 4000), () => {
      for (const other of others) {
        network.heal(isolated, other);
        network.heal(other, isolated);
      }
    });
  }

  #cutSites(): void {
    const world = this.#world;
    const [a, b] = [world.node(this.#pick()).site, world.node(this.#pick()).site];
    if (a === b) return;
    world.network.cutSites(a, b);
    world.network.after(this.#between(300, 5000), () => {
      world.network.healSites(a, b);
    });
  }

  #move(): void {
    const { shards } = this.#world;
    const shard = shards[Math.floor(this.#world.random() * shards.length)] ?? 'T';
    const from = this.#world.actor(shard);
    const to = this.#pick();
    if (from === undefined || from === to) return;
    this.#world.node(from).call((mesh, nowMs) => {
      mesh.handOver(shard, to, nowMs);
    });
  }

  #heal(): void {
    const { network, nodes } = this.#world;
    network.conditions = { ...network.conditions, loss: 0, reorder: 0, duplicate: 0 };
    network.healAll();
    for (const node of nodes.values()) {
      node.resume();
      if (node.process === 0) node.start();
    }
    this.#world.run(6000 * this.#slowness);
    network.healAll();
  }

  #pick(): string {
    return this.#pods[Math.floor(this.#world.random() * this.#pods.length)] ?? 'A';
  }

  #between(low: number, high: number): number {
    return (low + (high - low) * this.#world.random()) * this.#slowness;
  }
}

/** Seeds take turns with reliable, lossy, very lossy and slow networks. */
export function conditionsOf(seed: number): Conditions {
  const kind = seed % 4;
  return {
    delayMs: kind === 3 ? [20, 40] : [0.2, 2],
    loss: [0, 0.02, 0.1, 0.05][kind] ?? 0,
    duplicate: kind > 0 ? 0.05 : 0,
    reorder: kind > 1 ? 0.1 : 0,
    diskMs: kind === 2 ? [1, 60] : [0.5, 5],
  };
}
