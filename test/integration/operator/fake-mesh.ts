import type {
  ControlReport,
  ControlRoster,
  ControlState,
  TakeoverReport,
} from '../../../src/schema/reports/control.ts';
import type { ShardStatus } from '../../../src/schema/reports/pod-report.ts';
import { UNDERSTOOD_FIELDS } from '../../../src/schema/reports/understanding.ts';

const SYNC_MS = 40;
const SETTLE_MS = 60;

/** A process in the fake mesh. */
export interface FakeMember {
  readonly member: string;
  readonly boot: string;
  state: ControlState | undefined;
  roster: ControlRoster;
  draining: boolean;
  takeovers: TakeoverReport[];
}

interface FakeShard {
  owner: string;
  boot: string;
  epoch: number;
  /** When each member became a standby. */
  standbys: Map<string, number>;
  dialogs: number;
}

/**
 * The results of the mesh without its protocol: one owner per shard, majorities, standbys that synchronise, and handovers that take time.
 * The tests of the running operator need rules that `SimMesh` of the unit tests lacks. A restarted process loses its shards, a handover needs
 * a majority, a takeover is reported before it ends, and the claim is `dead` even if the lost owner had no standby.
 */
export class FakeMesh {
  readonly shards: Map<string, FakeShard> = new Map<string, FakeShard>();
  readonly members: Map<string, FakeMember> = new Map<string, FakeMember>();
  /** All takeovers in order. */
  readonly history: TakeoverReport[] = [];
  /** Number of dialogs in a new shard. */
  readonly load: Record<string, number> = {};

  /** Advances everything by one step; returns whether anything changed. */
  step(nowMs: number): boolean {
    const before = JSON.stringify([...this.members.values()].map((each) => this.report(each, nowMs)));
    this.#spreadRosters();
    for (const shard of this.#shardNames()) this.#stepShard(shard, nowMs);
    for (const each of this.members.values()) for (const takeover of each.takeovers) settle(takeover, nowMs);
    return before !== JSON.stringify([...this.members.values()].map((each) => this.report(each, nowMs)));
  }

  isReady(each: FakeMember): boolean {
    const { state, roster } = each;
    const isVoter = roster.members.some(({ pod }) => pod === each.member);
    return state !== undefined && isVoter && !state.cordoned && !each.draining;
  }

  report(each: FakeMember, nowMs: number): Omit<ControlReport, 'version'> {
    const shards = (each.state?.shards ?? []).map(({ shard }) => this.#shardStatus(each, shard, nowMs));
    const own = [...this.shards].filter(([, { owner, boot }]) => owner === each.member && boot === each.boot);
    const isReady = this.isReady(each);
    return {
      term: each.state?.term ?? 0,
      revision: each.state?.revision ?? 0,
      understands: UNDERSTOOD_FIELDS,
      voterId: `voter-${each.member}`,
      status: {
        pod: each.member,
        cluster: 'edge',
        role: 'proxy',
        boot: each.boot,
        ready: isReady,
        reason: isReady ? '' : 'not ready in the test',
        readiness: isReady ? 'Ready' : 'Unready',
        unsettledReason: isReady ? '' : 'not ready in the test',
        draining: each.draining,
        roster: {
          number: each.roster.number,
          majority: Math.floor(each.roster.members.length / 2) + 1,
          conflict: false,
        },
        members: each.roster.members.map(({ pod, role }) => {
          const alive = role === 'witness' || this.members.has(pod);
          return { pod, role, alive, linked: alive, voter: alive };
        }),
        shards,
        dialogs: { early: 0, confirmed: own.reduce((sum, [, { dialogs }]) => sum + dialogs, 0) },
        legs: { home: 0, away: 0 },
        transactions: 0,
        timers: 0,
        heldMessages: 0,
      },
      granted: Object.fromEntries([...this.shards].map(([shard, { epoch }]) => [shard, epoch])),
      dialogs: Object.fromEntries(own.map(([shard, { dialogs }]) => [shard, dialogs])),
      ringing: 0,
      relaying: 0,
      takeovers: each.takeovers.map((takeover) => ({ ...takeover })),
      refusedHandOvers: [],
    };
  }

  /** A voter adopts a newer roster from any peer. */
  #spreadRosters(): void {
    const rosters = [...this.members.values()].flatMap(({ roster, state }) => [
      roster,
      ...(state ? [state.roster] : []),
    ]);
    const newest = rosters.sort((left, right) => right.number - left.number)[0];
    if (newest === undefined) return;
    for (const each of this.members.values()) each.roster = newest;
  }

  #shardNames(): string[] {
    return [
      ...new Set(
        [...this.members.values()].flatMap(({ state }) => (state?.shards ?? []).map(({ shard }) => shard)),
      ),
    ];
  }

  #voters(): FakeMember[] {
    return [...this.members.values()].filter(
      (each) => each.state !== undefined && each.roster.members.some(({ pod }) => pod === each.member),
    );
  }

  #hasMajority(): boolean {
    const roster = this.#voters()[0]?.roster.members ?? [];
    const alive = roster.filter(({ pod, role }) => role === 'witness' || this.members.has(pod));
    return roster.length > 0 && alive.length > roster.length / 2;
  }

  #stepShard(shard: string, nowMs: number): void {
    if (!this.#hasMajority()) return;
    const known = this.shards.get(shard);
    const owner = known && this.#owner(known);
    if (known === undefined) this.#claimVacant(shard, nowMs);
    else if (owner === undefined) this.#claimDead(shard, known, nowMs);
    else this.#stepOwned(shard, known, owner, nowMs);
  }

  #owner({ owner, boot }: FakeShard): FakeMember | undefined {
    const each = this.members.get(owner);
    return each?.boot === boot ? each : undefined;
  }

  #claimVacant(shard: string, nowMs: number): void {
    const voters = this.#voters().filter(({ draining }) => !draining);
    const wished = voters[0]?.state?.shards.find((each) => each.shard === shard)?.placement[0];
    const to = voters.find(({ member }) => member === wished) ?? voters[0];
    const epoch = (voters[0]?.roster.floor[shard] ?? 0) + 1;
    if (to !== undefined) this.#take(shard, to, { claim: 'vacant', from: '', epoch, why: 'no owner', nowMs });
  }

  #claimDead(shard: string, known: FakeShard, nowMs: number): void {
    const voters = this.#voters().filter(({ draining }) => !draining);
    const to = voters.find(({ member }) => known.standbys.has(member)) ?? voters[0];
    const floor = voters[0]?.roster.floor[shard] ?? 0;
    const epoch = Math.max(known.epoch, floor) + 1;
    const why = `${known.owner} is dead`;
    if (to === undefined) return;
    if (!known.standbys.has(to.member)) known.dialogs = 0;
    this.#take(shard, to, { claim: 'dead', from: known.owner, epoch, why, nowMs });
  }

  #stepOwned(shard: string, known: FakeShard, owner: FakeMember, nowMs: number): void {
    this.#followWish(shard, known, owner, nowMs);
    const order = owner.state?.handOver.find((each) => each.shard === shard);
    const inSync = this.#inSync(known, nowMs).filter(
      (member) => this.members.get(member)?.draining === false,
    );
    const target = owner.draining ? inSync[0] : inSync.find((member) => member === order?.to);
    const to = this.members.get(target ?? '');
    if (to === undefined) return;
    const why = order?.reason ?? 'the owner drains';
    this.#take(shard, to, { claim: 'handover', from: owner.member, epoch: known.epoch + 1, why, nowMs });
  }

  #followWish(shard: string, { standbys }: FakeShard, owner: FakeMember, nowMs: number): void {
    const placement = owner.state?.shards.find((each) => each.shard === shard)?.placement ?? [];
    const others = placement.filter((member) => member !== owner.member && this.members.has(member));
    for (const member of standbys.keys()) if (!others.includes(member)) standbys.delete(member);
    for (const member of others) if (!standbys.has(member)) standbys.set(member, nowMs);
  }

  #inSync({ standbys }: FakeShard, nowMs: number): string[] {
    return [...standbys].filter(([, sinceMs]) => nowMs - sinceMs >= SYNC_MS).map(([member]) => member);
  }

  #take(
    shard: string,
    to: FakeMember,
    how: Pick<TakeoverReport, 'claim' | 'from' | 'epoch' | 'why'> & { nowMs: number },
  ): void {
    const known = this.shards.get(shard);
    const dialogs = known?.dialogs ?? this.load[shard] ?? 0;
    const { nowMs, ...rest } = how;
    const standbys = new Map(known?.standbys);
    const former = known && this.#owner(known);
    standbys.delete(to.member);
    if (former !== undefined && former !== to) standbys.set(former.member, nowMs - SYNC_MS);
    this.shards.set(shard, { owner: to.member, boot: to.boot, epoch: how.epoch, standbys, dialogs });
    const takeover = { shard, ...rest, startedAtMs: nowMs, dialogs, rehomed: 0, kept: 0, lost: 0 };
    to.takeovers.push(takeover);
    this.history.push(takeover);
  }

  #shardStatus(each: FakeMember, shard: string, nowMs: number): ShardStatus {
    const known = this.shards.get(shard);
    const nobody = { owner: '', epoch: 0, role: 'none', acting: false, inSync: false, copies: 0 } as const;
    if (known === undefined) return { shard, ...nobody, standbys: [], standbysInSync: [] };
    const isOwner = known.owner === each.member && known.boot === each.boot;
    const isStandby = known.standbys.has(each.member);
    const inSync = this.#inSync(known, nowMs);
    return {
      shard,
      owner: known.owner,
      epoch: known.epoch,
      acting: isOwner,
      role: roleOf(isOwner, isStandby),
      inSync: inSync.includes(each.member),
      standbys: isOwner ? [...known.standbys.keys()] : [],
      standbysInSync: isOwner ? inSync : [],
      copies: isOwner || isStandby ? known.dialogs : 0,
    };
  }
}

function roleOf(isOwner: boolean, isStandby: boolean): ShardStatus['role'] {
  if (isOwner) return 'owner';
  return isStandby ? 'standby' : 'none';
}

function settle(takeover: TakeoverReport, nowMs: number): void {
  if (takeover.durationMs !== undefined || nowMs - takeover.startedAtMs < SETTLE_MS) return;
  takeover.rehomed = takeover.dialogs;
  takeover.durationMs = SETTLE_MS;
}
