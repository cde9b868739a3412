import type { ControlReport, ControlState, TakeoverReport } from '../../../src/schema/reports/control.ts';
import { memberId } from '../../../src/schema/base/member-id.ts';
import type { ObjectMeta } from '../../../src/schema/resources/object-type.ts';
import type { ShardStatus } from '../../../src/schema/reports/pod-report.ts';
import type { MeshReport, ShardReport, TakenOver } from '../../../src/mesh/protocol/index.ts';
import type { ObservedPod } from '../../../src/reconcile/views/observed.ts';
import type { SimNode } from '../node.ts';
import type { World } from '../world.ts';
import { EPOCH_MS, rfc3339 } from './objects.ts';

/** Interval at which a pod works on its desired state. */
const WORK_INTERVAL_MS = 100;
/** How long a deleted pod keeps relaying and voting. */
const GRACE_MS = 10_000;
/** A kubelet overwrites a condition Ready that someone else has written after this time at the latest. */
const RECONCILE_MS = 10_000;

/** A simulated pod with its API object, its mesh process and its control API. */
export class SimPod {
  metadata: ObjectMeta & { name: string; uid: string };
  readonly nodeName: string;
  readonly member: string;
  readonly process: SimNode;
  /** Whether its object was deleted. */
  isGone = false;
  readonly #world: World;
  readonly #onGone: (pod: SimPod) => void;
  #ready = false;
  #readySinceMs: number;
  #downSinceMs: number;
  /** The condition Ready while it is as the operator has written it. */
  #written: Pick<ObservedPod, 'ready' | 'readySinceMs' | 'takenOut'> | undefined;
  /** What kubelet and operator last saw of a pod whose node stands still. */
  #frozen: ObservedPod | undefined;
  /** The newest state that the operator has sent to this process. */
  #desired: { term: number; revision: number; state: ControlState } | undefined;
  #handOver: ControlState['handOver'] = [];
  readonly #takeovers: TakeoverReport[] = [];
  #boot = '';
  #deletedAtMs = Infinity;
  /** The last report of the mesh. */
  #seen: { clockMs: number; report: MeshReport } | undefined;

  constructor(world: World, metadata: SimPod['metadata'], nodeName: string, onGone: (pod: SimPod) => void) {
    this.#world = world;
    this.metadata = metadata;
    this.nodeName = nodeName;
    this.member = memberId(metadata.name, metadata.uid);
    this.#onGone = onGone;
    this.#readySinceMs = world.nowMs;
    this.#downSinceMs = world.nowMs;
    this.process = world.add(this.member, {
      roster: { number: 0, members: [] },
      shards: [],
      replicationFactor: 2,
      suspectAfterMs: 1000,
      protectTimeoutMs: 50,
    });
  }

  /** Takes over a state from the operator; false if it is outdated or the process does not run. */
  receive(state: ControlState): boolean {
    const { process } = this;
    if (!process.running || process.mesh === undefined) return false;
    this.#resetAfterRestart();
    const desired = this.#desired;
    if (
      desired !== undefined &&
      (state.term < desired.term || (state.term === desired.term && state.revision < desired.revision))
    )
      return false;
    this.#desired = { term: state.term, revision: state.revision, state };
    this.#handOver = state.handOver;
    const { number, resets, members, floor } = state.roster;
    process.call((mesh, nowMs) => {
      mesh.setPeers(state.peers.map(withSimAddress), nowMs);
      mesh.setShards(state.shards, nowMs);
      mesh.adoptRoster(
        { number, resets, members: members.map(withSimAddress), floor: new Map(Object.entries(floor)) },
        nowMs,
      );
    });
    return true;
  }

  /** Records a takeover for the report. */
  tookOver(effect: TakenOver): void {
    const { shard, epoch, reason: claim, previous, why } = effect;
    const dialogs = this.process.records.get(shard)?.size ?? 0;
    this.#takeovers.push({
      shard,
      epoch,
      claim,
      from: previous?.pod ?? '',
      why,
      startedAtMs: EPOCH_MS + this.#world.nowMs,
      dialogs,
      rehomed: dialogs,
      kept: 0,
      lost: 0,
      durationMs: 50,
    });
  }

  /** Crashes the process and restarts its container, which keeps the disk. */
  restart(afterMs: number): void {
    this.process.crash();
    this.#downSinceMs = this.#world.nowMs;
    this.start(afterMs);
  }

  start(afterMs: number): void {
    this.#world.network.after(afterMs, () => {
      if (this.process.process === 0 && !this.isGone) {
        this.process.start();
        this.#work();
      }
    });
  }

  /** Removes process and object at once. */
  vanish(): void {
    if (this.isGone) return;
    this.isGone = true;
    this.process.crash();
    this.#onGone(this);
  }

  /** Deletes the pod gracefully, as kubectl does: it hands its shards over first. */
  delete(): void {
    if (this.metadata.deletionTimestamp !== undefined) return;
    this.metadata = { ...this.metadata, deletionTimestamp: rfc3339(this.#world.nowMs) };
    this.#deletedAtMs = this.#world.nowMs;
    if (this.process.process === 0) this.vanish();
  }

  /** Stops the process together with its kubelet, so that neither Kubernetes nor the link of the operator notices it. */
  freeze(): void {
    this.#frozen = this.#current('');
    this.process.pause();
  }

  thaw(): void {
    this.#frozen = undefined;
    this.process.resume();
  }

  /** Writes the condition Ready as the operator does. */
  setReady(ready: boolean): void {
    const written = { ready, readySinceMs: EPOCH_MS + this.#world.nowMs, takenOut: !ready };
    const before = this.observed('');
    if (ready ? before.takenOut === true : before.ready) this.#written = written;
  }

  /** The pod as the operator observes it. */
  observed(sentState: string): ObservedPod {
    if (this.#frozen !== undefined) return { ...this.#frozen, ...this.#written, sentState };
    return { ...this.#current(sentState), ...(this.process.running && this.#written) };
  }

  #current(sentState: string): ObservedPod {
    const up = this.process.running;
    return {
      metadata: this.metadata,
      nodeName: this.nodeName,
      podIP: this.member,
      phase: 'Running',
      ready: up && this.#ready,
      readySinceMs: EPOCH_MS + this.#readySinceMs,
      ended: false,
      report: up ? this.#report() : undefined,
      reportedAtMs: EPOCH_MS + this.#world.nowMs,
      unreachableSinceMs: up ? undefined : EPOCH_MS + this.#downSinceMs,
      sentState: up && this.#desired !== undefined && this.#boot === this.process.boot ? sentState : '',
    };
  }

  /** A restarted process knows nothing about the desired state. */
  #resetAfterRestart(): void {
    if (this.#boot === this.process.boot) return;
    this.#boot = this.process.boot;
    this.#desired = undefined;
    this.#handOver = [];
    this.#takeovers.length = 0;
  }

  #work(): void {
    if (this.isGone || this.process.process === 0) return;
    if (this.process.running) {
      this.#resetAfterRestart();
      this.#handOverAll();
      this.#updateReadiness();
      if (this.#hasExpired()) {
        this.vanish();
        return;
      }
    }
    this.#world.network.after(WORK_INTERVAL_MS, () => {
      this.#work();
    });
  }

  #hasExpired(): boolean {
    return this.#world.nowMs - this.#deletedAtMs > GRACE_MS;
  }

  #handOverAll(): void {
    const leaving = this.#deletedAtMs < Infinity;
    for (const { shard, standbysInSync } of this.#owned()) {
      const to = leaving ? standbysInSync[0] : this.#handOver.find((each) => each.shard === shard)?.to;
      if (to !== undefined)
        this.process.call((mesh, nowMs) => {
          mesh.handOver(shard, to, nowMs);
        });
    }
  }

  #owned(): ShardReport[] {
    return this.#mesh().shards.filter(({ role }) => role === 'owner');
  }

  #updateReadiness(): void {
    const { voter, majorityAlive } = this.#mesh();
    const cordoned = this.#desired?.state.cordoned === true || this.#deletedAtMs < Infinity;
    const ready = voter && majorityAlive && !cordoned;
    const writtenForMs = EPOCH_MS + this.#world.nowMs - (this.#written?.readySinceMs ?? 0);
    if (ready !== this.#ready || writtenForMs >= RECONCILE_MS) this.#written = undefined;
    if (ready !== this.#ready) this.#readySinceMs = this.#world.nowMs;
    this.#ready = ready;
  }

  #mesh(): MeshReport {
    const { mesh, clockMs } = this.process;
    if (mesh === undefined) throw new Error(`${this.member} does not run`);
    if (this.#seen?.clockMs !== clockMs) this.#seen = { clockMs, report: mesh.report(clockMs) };
    return this.#seen.report;
  }

  #report(): ControlReport {
    const { boot, granted, members, roster, shards, voterId } = this.#mesh();
    return {
      version: '',
      term: this.#desired?.term ?? 0,
      revision: this.#desired?.revision ?? 0,
      voterId,
      status: {
        pod: this.member,
        cluster: 'edge',
        role: 'proxy',
        boot,
        ready: this.#ready,
        reason: '',
        draining: false,
        roster,
        members: members.map(({ pod, role, alive, linked, voter }) => ({ pod, role, alive, linked, voter })),
        shards: shards.map(shardStatus),
        dialogs: { early: 0, confirmed: 0 },
        legs: { home: 0, away: 0 },
        transactions: 0,
        timers: 0,
        heldMessages: 0,
      },
      granted: Object.fromEntries(granted),
      dialogs: Object.fromEntries(
        shards.filter(({ role }) => role === 'owner').map((shard) => [shard.shard, shard.records]),
      ),
      ringing: 0,
      relaying: 0,
      takeovers: [...this.#takeovers],
      refusedHandOvers: [],
    };
  }
}

/** In the simulation, the name of a pod is also its address. */
function withSimAddress<T extends { role: string; mesh: string }>(peer: T): T {
  return peer.role === 'witness' ? peer : { ...peer, mesh: '' };
}

function shardStatus(report: ShardReport): ShardStatus {
  const { shard, owner, role, phase, inSync, standbys, standbysInSync, records } = report;
  return {
    shard,
    owner: owner?.pod ?? '',
    epoch: owner?.epoch ?? 0,
    role,
    acting: phase === 'active',
    inSync,
    standbys,
    standbysInSync,
    copies: role === 'owner' ? 0 : records,
  };
}
