import type { MeshEffect, Owner, TakenOver } from '../../../src/mesh/protocol/index.ts';
import { siteOf, type SiteWorld } from './site-world.ts';

/** How long after the end of an outage a claim may still win that was granted during it. */
const ELECTION_MS = 1000;
/** A pod is sure to notice that it is cut off for this long. */
const NOTICED_MS = 1500;

/** The processes that reached a majority of the voters, from one fault to the next. */
interface Period {
  fromMs: number;
  untilMs: number;
  connected: ReadonlySet<string>;
}

/** Judges each change of an owner by what has really happened, and throws if it breaks a rule of protocol §11. Knows no pauses. */
export class SiteJudge {
  readonly #world: SiteWorld;
  readonly #takeoverAfterMs: number;
  readonly #periods: Period[] = [];
  /** The newest owner that each process knows, by boot id and shard. */
  readonly #known = new Map<string, Owner>();

  /** The cluster must not have started yet. */
  constructor(world: SiteWorld, takeoverAfterMs: number) {
    this.#world = world;
    this.#takeoverAfterMs = takeoverAfterMs;
    world.listener = (pod, effect) => {
      this.#judge(pod, effect);
    };
  }

  /** To be called after each fault and each healing. */
  observe(): void {
    const { nodes, nowMs } = this.#world;
    const last = this.#periods.at(-1);
    if (last !== undefined) last.untilMs = nowMs;
    const connected = [...nodes.values()].filter(({ name }) => this.#hasMajority(name));
    this.#periods.push({
      fromMs: nowMs,
      untilMs: Infinity,
      connected: new Set(connected.map(({ boot }) => boot)),
    });
  }

  /** After a long time without changes, each shard must have an acting owner if a proxy can get the votes for it. */
  expectOwners(): void {
    const world = this.#world;
    for (const shard of world.shards.filter((each) => world.actor(each) === undefined)) {
      const owner = world.ledger.ownerOf(shard, world.epoch(shard));
      const isAlive = owner !== undefined && world.node(owner.pod).boot === owner.boot;
      // A site does not vote against its own living owner.
      const loyal = isAlive && !this.#hasMajority(owner.pod) ? siteOf(owner.pod) : '';
      const able = [...world.nodes.values()].find(
        ({ name, role }) => role === 'proxy' && this.#hasMajority(name, loyal),
      );
      if (able !== undefined)
        throw new Error(`nobody acts for ${shard}, although ${able.name} reaches a majority`);
    }
  }

  #hasMajority(pod: string, exceptSite = ''): boolean {
    const world = this.#world;
    const reached = world.voters.filter(
      (voter) =>
        siteOf(voter) !== exceptSite && world.node(voter).running && world.network.reaches(pod, voter),
    );
    return world.node(pod).running && reached.length > world.voters.length / 2;
  }

  #judge(pod: string, effect: MeshEffect): void {
    if (effect.kind === 'takenOver') judgeCopies(pod, effect);
    if (effect.kind !== 'owner') return;
    const { boot } = this.#world.node(pod);
    const previous = this.#known.get(`${boot} ${effect.shard}`);
    this.#known.set(`${boot} ${effect.shard}`, effect.owner);
    if (effect.owner.boot !== boot || previous === undefined || previous.boot === boot) return;
    const fault = this.#faultOf(effect.owner, previous);
    if (fault === undefined) return;
    throw new Error(
      `at ${this.#world.nowMs.toFixed(0)} ms ${pod} took ${effect.shard} from ${previous.pod}, ${fault}`,
    );
  }

  #faultOf(owner: Owner, previous: Owner): string | undefined {
    const { nodes, nowMs } = this.#world;
    if (siteOf(owner.pod) === siteOf(previous.pod))
      return this.#world.node(previous.pod).boot === previous.boot
        ? 'which is alive in the same site'
        : undefined;
    const waitMs = this.#takeoverAfterMs;
    if (this.#longestOutageMs(previous.boot, nowMs - ELECTION_MS) < waitMs) return 'after a short outage';
    if (this.#longestOutageMs(owner.boot, nowMs - waitMs) >= NOTICED_MS) return 'right after its own outage';
    const sinceMs = nowMs - Math.max(waitMs, ELECTION_MS);
    const local = [...nodes.values()].find(
      ({ boot, role, site }) =>
        role === 'proxy' && site === siteOf(previous.pod) && this.#longestOutageMs(boot, sinceMs) === 0,
    );
    return local && `before ${local.name} had its turn`;
  }

  /** The longest time in one piece for which a process had no majority, among those that lasted until `sinceMs` or later. */
  #longestOutageMs(boot: string, sinceMs: number): number {
    let [longestMs, lengthMs] = [0, 0];
    for (const { connected, fromMs, untilMs } of this.#periods) {
      // Nobody notices a connection that is back only for an instant.
      if (connected.has(boot) && Math.min(untilMs, this.#world.nowMs) - fromMs >= ELECTION_MS) lengthMs = 0;
      if (connected.has(boot)) continue;
      lengthMs += Math.min(untilMs, this.#world.nowMs) - fromMs;
      if (untilMs >= sinceMs) longestMs = Math.max(longestMs, lengthMs);
    }
    return longestMs;
  }
}

function judgeCopies(pod: string, { inSync, previous, reason, records, shard }: TakenOver): void {
  if (previous === undefined || siteOf(previous.pod) === siteOf(pod) || reason === 'handover') return;
  if (inSync) throw new Error(`${pod} took ${shard} from another site without a jump of the CSeq`);
  if (records.some(({ isStale }) => isStale)) throw new Error(`${pod} doubts records of ${shard}`);
}
