import type { TakeoverReport } from '../../../src/schema/reports/control.ts';
import type { SipClusterStatus } from '../../../src/schema/resources/sip-cluster.ts';
import { EPOCHS_PER_RESET } from '../../../src/common/epoch.ts';
import { isStaying, memberOf, type SimPod, type SimShard } from './sim-pod.ts';

/** What the mesh sees of its cluster. */
interface Surroundings {
  readonly pods: readonly SimPod[];
  readonly status: SipClusterStatus | undefined;
  readonly nowMs: number;
  readonly isFrozen: ((owner: string) => boolean) | undefined;
}

/** The mesh of a simulated cluster: it spreads rosters, hands shards over and fails over within one tick. */
export class SimMesh {
  readonly ownership: Map<string, SimShard> = new Map();
  /** Completed handovers. */
  readonly moves: { shard: string; from: string; to: string }[] = [];
  readonly #cluster: Surroundings;

  constructor(cluster: Surroundings) {
    this.#cluster = cluster;
  }

  tick(): void {
    this.#spreadRosters();
    for (const [shard, state] of this.ownership) this.#moveShard(shard, state);
  }

  #spreadRosters(): void {
    const newest = Math.max(0, ...this.running().map((pod) => pod.state?.roster.number ?? 0));
    for (const pod of this.running()) {
      pod.isLeaseless = newest > pod.rosterNumber;
      pod.rosterNumber = Math.max(pod.rosterNumber, newest);
    }
  }

  /** A living owner follows its desired state. The shard of a dead one goes to a standby, or to the first pod in its placement. */
  #moveShard(shard: string, state: SimShard): void {
    const { isFrozen } = this.#cluster;
    if (isFrozen?.(state.owner) === true) return;
    const owner = this.#byMember(state.owner);
    if (owner === undefined) {
      if (isFrozen !== undefined || this.#hasMajority()) this.#inherit(shard, state);
      return;
    }
    this.#handOver(shard, state, owner);
  }

  #handOver(shard: string, state: SimShard, owner: SimPod): void {
    const asked = owner.state?.handOver.find((each) => each.shard === shard)?.to ?? '';
    const isDrained = !isStaying(owner);
    const drained = state.inSync.find((member) => isDrained && isStaying(this.#byMember(member))) ?? '';
    const receiver = this.#byMember(state.inSync.includes(asked) ? asked : drained);
    if (receiver !== undefined && owner.brake === undefined)
      this.#takeOver(shard, state, receiver, 'handover');
    else this.#sync(shard, state, owner);
  }

  #inherit(shard: string, state: SimShard): void {
    const heir = state.inSync.flatMap((member) => this.#byMember(member) ?? [])[0];
    const named = this.running()
      .flatMap((pod) => pod.state?.shards.find((each) => each.shard === shard)?.placement[0] ?? [])
      .flatMap((member) => this.#byMember(member) ?? []);
    const to = heir ?? named[0];
    if (to !== undefined) this.#takeOver(shard, state, to, heir === undefined ? 'vacant' : 'dead');
  }

  #takeOver(shard: string, state: SimShard, to: SimPod, claim: TakeoverReport['claim']): void {
    const from = state.owner;
    if (claim === 'handover') this.moves.push({ shard, from: this.nameOf(from), to: to.metadata.name });
    if (claim === 'vacant') state.dialogs = 0;
    const { floor = {}, resets = 0 } = this.#cluster.status?.roster ?? {};
    state.epoch = Math.max(state.epoch, floor[shard] ?? 0, resets * EPOCHS_PER_RESET) + 1;
    to.takeovers = [
      ...to.takeovers.filter((each) => each.shard !== shard),
      {
        shard,
        epoch: state.epoch,
        claim,
        from,
        why: `the mesh says ${claim}`,
        startedAtMs: this.#cluster.nowMs,
        dialogs: state.dialogs,
        rehomed: state.dialogs,
        kept: 0,
        lost: 0,
        durationMs: 100,
      },
    ];
    for (const pod of this.running()) pod.granted = { ...pod.granted, [shard]: state.epoch };
    const others = [from, ...state.standbys].filter(
      (member) => member !== memberOf(to) && this.#byMember(member),
    );
    state.owner = memberOf(to);
    state.standbys = others.filter((member) => state.inSync.includes(member) || member === from);
    state.inSync = [...state.standbys];
  }

  /** New standbys are in sync after one tick, and only then old ones are dropped. */
  #sync(shard: string, state: SimShard, owner: SimPod): void {
    const wished = owner.state?.shards.find((each) => each.shard === shard)?.placement ?? [];
    const alive = wished.filter((member) => member !== state.owner && this.#byMember(member) !== undefined);
    const arrived = alive.every((member) => state.standbys.includes(member));
    if (arrived) {
      state.standbys = alive;
      state.inSync = [...alive];
    } else {
      state.standbys = [...new Set([...alive, ...state.standbys])].filter((member) => this.#byMember(member));
      state.inSync = state.inSync.filter((member) => this.#byMember(member) !== undefined);
    }
  }

  #hasMajority(): boolean {
    const members = this.#cluster.status?.roster?.members ?? [];
    const alive = members.filter(({ pod, role }) => role === 'witness' || this.#byMember(pod) !== undefined);
    return members.length > 0 && alive.length > members.length / 2;
  }

  running(): SimPod[] {
    return this.#cluster.pods.filter((pod) => pod.startsIn <= 0 && pod.cutOff === undefined);
  }

  #byMember(member: string): SimPod | undefined {
    return this.running().find((pod) => memberOf(pod) === member);
  }

  nameOf(member: string): string {
    return this.#byMember(member)?.metadata.name ?? member.slice(0, Math.max(0, member.lastIndexOf('.')));
  }
}
