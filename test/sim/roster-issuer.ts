import type { Member, RosterConfig } from '../../src/mesh/protocol/index.ts';
import type { World } from './world.ts';

const SUSPECT_AFTER_MS = 1000;

/** Issues rosters as the operator does (protocol §7). */
export class RosterIssuer {
  readonly #world: World;
  #previous: RosterConfig;
  #current: RosterConfig;

  constructor(world: World, first: RosterConfig) {
    this.#world = world;
    this.#previous = first;
    this.#current = first;
  }

  get members(): readonly Member[] {
    return this.#current.members;
  }

  /**
   * Issues the next roster once a majority of the previous one has adopted the current one, and `suspectAfter` has passed. Sends it to one
   * member, from which the others receive it. False if that majority does not form within `withinMs`.
   */
  issue(members: readonly Member[], withinMs = 10_000): boolean {
    const endMs = this.#world.nowMs + withinMs;
    let grants = this.#grantsOfAdopters();
    while (grants.length < majority(this.#previous)) {
      if (this.#world.nowMs >= endMs) return false;
      this.#world.run(20);
      grants = this.#grantsOfAdopters();
    }
    this.#world.run(SUSPECT_AFTER_MS);
    const floor = new Map<string, number>();
    for (const granted of grants)
      for (const [shard, epoch] of granted) floor.set(shard, Math.max(epoch, floor.get(shard) ?? 0));
    this.#previous = this.#current;
    this.#current = { number: this.#current.number + 1, members, floor };
    this.send(...members.map((member) => member.pod));
    return true;
  }

  /** Sends the current roster to the first of these pods that is running. */
  send(...pods: string[]): void {
    const node = pods
      .map((pod) => this.#world.nodes.get(pod))
      .find((candidate) => candidate?.running === true);
    node?.call((mesh, nowMs) => {
      mesh.adoptRoster(this.#current, nowMs);
    });
  }

  /** The highest grants of those members of the previous roster that have adopted the current one. */
  #grantsOfAdopters(): ReadonlyMap<string, number>[] {
    return this.#previous.members.flatMap(({ pod }) => {
      const node = this.#world.nodes.get(pod);
      const report = node?.running === true ? node.mesh?.report(node.clockMs) : undefined;
      return report !== undefined && report.roster.number >= this.#current.number ? [report.granted] : [];
    });
  }
}

function majority(roster: RosterConfig): number {
  return Math.floor(roster.members.length / 2) + 1;
}
