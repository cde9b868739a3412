import { Tally } from '../../common/tally.ts';
import type { MeshCore } from './core.ts';
import type { Directory } from './directory.ts';
import type { Evidence } from './evidence.ts';
import { ringOrder } from './placement.ts';
import type { ShardState, Tenure } from './shard-state.ts';
import { chooseAcrossSites, type StandbyCandidate } from './standby-choice.ts';

/** The standbys that each shard of this pod should have (protocol §6). They are chosen again only after the cluster has changed. */
export class DesiredStandbys {
  readonly #core: MeshCore;
  readonly #evidence: Evidence;
  readonly #directory: Directory;
  readonly #chosen = new Map<Tenure, readonly string[]>();
  /** The state of the cluster on which the choices in `#chosen` are based. */
  #inputs: readonly unknown[] = [];
  #successors: Successors;
  /** Number of shards that this pod owns. */
  #owned = 0;

  constructor(core: MeshCore, evidence: Evidence, directory: Directory) {
    this.#core = core;
    this.#evidence = evidence;
    this.#directory = directory;
    this.#successors = new Successors(core);
  }

  /**
   * Forgets the choices if peers, placement or standbys have changed; to be called before each run over the shards. Which pods have
   * copies does not count, because that never displaces a current standby.
   */
  refresh(): void {
    this.#successors = new Successors(this.#core);
    const inputs: unknown[] = [this.#core.placementVersion, this.#directory.version];
    for (const { link, pod } of this.#core.peers.values())
      inputs.push(link?.greeted, this.#evidence.alive(pod));
    this.#owned = 0;
    for (const { tenure } of this.#core.shards.values()) {
      if (tenure === undefined) continue;
      this.#owned++;
      inputs.push(tenure, tenure.standbys);
    }
    if (inputs.length === this.#inputs.length && inputs.every((input, at) => input === this.#inputs[at]))
      return;
    this.#inputs = inputs;
    this.#chosen.clear();
  }

  /** The standbys of a shard have changed, which may change the choice for the others. */
  changed(): void {
    this.#chosen.clear();
  }

  /** The standbys of a shard, in the order of succession. A run asks for the shards in their order. */
  of(state: ShardState, tenure: Tenure): readonly string[] {
    const chosen = this.#chosen.get(tenure) ?? this.#choose(state, tenure);
    this.#chosen.set(tenure, chosen);
    return chosen;
  }

  /**
   * Chooses standbys, preferring those of the placement, then current ones, then pods that have copies. Among equals, the pod that would
   * take over the fewest shards from this pod comes first, so that all survivors share the work of a takeover.
   */
  #choose(state: ShardState, tenure: Tenure): string[] {
    const before = tenure.standbys.filter((pod) => this.#evidence.alive(pod));
    const { nextOwner } = tenure;
    const placement = nextOwner === undefined ? (state.placement ?? []) : [...before, nextOwner];
    const connected = this.#core
      .greetedPeers()
      .filter((peer) => peer.role === 'proxy' && this.#evidence.alive(peer.pod))
      .map((peer) => peer.pod);
    const available = new Set([...before, ...connected]);
    const ring = ringOrder(state.shard, [...available]);
    const holders = ring.filter((pod) => this.#holds(pod, state.shard));
    const shares = this.#successors.before(state);
    const byShare = (a: string, b: string): number => shares.countOf(a) - shares.countOf(b);
    const order = new Set([
      ...placement,
      ...[before, holders, ring].flatMap((pods) => pods.toSorted(byShare)),
    ]);
    const candidates = [...order]
      .filter((pod) => available.has(pod))
      .map((pod): StandbyCandidate => ({
        ...this.#directory.locate(pod),
        pod,
        preferred: placement.includes(pod),
      }));
    const own = this.#directory.locate(this.#core.pod);
    const local = candidates.filter(({ pod }) => !this.#core.isRemote(pod));
    const remote = this.#spread(
      candidates.filter(({ pod }) => this.#core.isRemote(pod)),
      shares,
    );
    return chooseAcrossSites(own, { local, remote }, this.#core.settings).map(({ pod }) => pod);
  }

  /**
   * Sorts remote pods last if they would already take over their share of this pod's shards. With a single remote copy,
   * reordering the chosen standbys could not even out the load.
   */
  #spread(remote: readonly StandbyCandidate[], shares: Tally): StandbyCandidate[] {
    const isFull = ({ pod }: StandbyCandidate): number =>
      Number(shares.countOf(pod) >= this.#owned / remote.length);
    return remote.toSorted((a, b) => isFull(a) - isFull(b));
  }

  #holds(pod: string, shard: string): boolean {
    return this.#core.peers.get(pod)?.heldShards.has(shard) ?? false;
  }
}

/** Counts the first standbys of this pod's shards, in its own site and in others, as a run passes them. */
class Successors {
  readonly #core: MeshCore;
  readonly #shards: Iterator<ShardState, undefined>;
  readonly #shares = new Tally();
  #next: ShardState | undefined;

  constructor(core: MeshCore) {
    this.#core = core;
    this.#shards = core.shards.values();
    this.#next = this.#shards.next().value;
  }

  /** How many of the shards that precede this one each pod would take over from this pod. */
  before(state: ShardState): Tally {
    while (this.#next !== undefined && this.#next !== state) {
      const standbys = this.#next.tenure?.standbys ?? [];
      const remote = standbys.find((pod) => this.#core.isRemote(pod));
      this.#count(standbys[0]);
      if (remote !== standbys[0]) this.#count(remote);
      this.#next = this.#shards.next().value;
    }
    return this.#shares;
  }

  #count(pod: string | undefined): void {
    if (pod !== undefined) this.#shares.add(pod, 1);
  }
}
