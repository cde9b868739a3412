import type { ControlReport, ControlState, TakeoverReport } from '../../../src/schema/reports/control.ts';
import { memberId } from '../../../src/schema/base/member-id.ts';
import type { ObjectMeta } from '../../../src/schema/resources/object-type.ts';
import type { ShardStatus } from '../../../src/schema/reports/pod-report.ts';
import { PROBLEM_KINDS } from '../../../src/schema/reports/problem-kinds.ts';
import { UNDERSTOOD_FIELDS } from '../../../src/schema/reports/understanding.ts';
import type { MeshReport, ShardReport, TakenOver } from '../../../src/mesh/protocol/index.ts';
import type { ObservedPod } from '../../../src/reconcile/views/observed.ts';
import type { SimNode } from '../node.ts';
import type { World } from '../world.ts';
import { EPOCH_MS, rfc3339 } from './wall-time.ts';

/** Interval at which a pod works on its desired state. */
const WORK_INTERVAL_MS = 100;
/** How long a deleted pod keeps relaying and voting. */
const GRACE_MS = 10_000;
/** A kubelet overwrites a condition Ready that someone else has written after this time at the latest. */
const RECONCILE_MS = 10_000;

const READINESS = { '': 'Ready', cordoned: 'Cordoned', draining: 'Draining' };

/** The pods of the first image never start. Those of the second join the mesh, but lack a Secret. */
export const BAD_IMAGES = ['rehome:absent', 'rehome:secret'] as const;
const NO_SECRET = {
  kind: 'FileUnusable',
  severity: 'critical',
  subject: 'accounts',
  what: 'no file',
  since: '',
};

const NO_FAILOVER = {
  kind: 'NoFailover',
  severity: 'critical',
  subject: '',
  what: 'no spare voter',
  since: '',
};
const UNSCHEDULED = { phase: 'Pending', podIP: '', unschedulable: 'NoRoom', trouble: 'it has no node' };

/** What a pod sees of its cluster. */
interface Surroundings {
  readonly world: World;
  readonly pods: SimPod[];
  readonly admittedNodes: readonly string[] | undefined;
  readonly probeFailsForMs: number;
}

/** A simulated pod with its API object, its mesh process and its control API. */
export class SimPod {
  metadata: ObjectMeta & { name: string; uid: string };
  readonly image: string;
  /** Empty while it waits for a node. */
  nodeName = '';
  /** Whether it fails its readiness probe for good. */
  isSick = false;
  readonly member: string;
  readonly process: SimNode;
  /** Whether its object was deleted. */
  isGone = false;
  readonly #world: World;
  readonly #cluster: Surroundings;
  #ready = false;
  #hasBeenReady = false;
  #reason = 'starting';
  #probePassedMs = -Infinity;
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
  #scheduledAtMs: number | undefined;
  /** When the pod last saw a voter to spare. */
  #hadFailoverMs = 0;
  #deletedAtMs = Infinity;
  /** The last report of the mesh. */
  #seen: { clockMs: number; report: MeshReport } | undefined;

  constructor(cluster: Surroundings, metadata: SimPod['metadata'], image: string) {
    const { world } = cluster;
    this.image = image;
    this.#world = world;
    this.metadata = metadata;
    this.member = memberId(metadata.name, metadata.uid);
    this.#cluster = cluster;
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

  /** Whether it has been ready, has not been told to leave, and reaches the carrier. */
  get canCarryCall(): boolean {
    return this.#hasBeenReady && this.#cordon === '' && this.#isAdmitted;
  }

  get isStandIn(): boolean {
    return this.metadata.annotations?.['sip.rehome.dev/restart-hash']?.startsWith('last-good') === true;
  }

  /** The pod as the eviction API sees it. */
  get evictable(): { metadata: SimPod['metadata']; ready: boolean; startsIn: number } {
    return { metadata: this.metadata, ready: this.#ready, startsIn: this.process.running ? 0 : 1 };
  }

  get #isAdmitted(): boolean {
    return this.#cluster.admittedNodes?.includes(this.nodeName) !== false;
  }

  /** Why it has been told to accept no calls; '' if it has not. */
  get #cordon(): string {
    if (this.#deletedAtMs < Infinity) return 'draining';
    return this.#desired?.state.cordoned === true ? 'cordoned' : '';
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

  /** Gives the pod a node, on which its process starts after this time. */
  bind(node: string, startsAfterMs: number): void {
    this.nodeName = node;
    this.#scheduledAtMs = EPOCH_MS + this.#world.nowMs;
    this.start(startsAfterMs);
  }

  start(afterMs: number): void {
    this.#world.network.after(afterMs, () => {
      if (this.process.process === 0 && !this.isGone && this.image !== BAD_IMAGES[0]) {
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
    this.#cluster.pods.splice(this.#cluster.pods.indexOf(this), 1);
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
      ...(this.image === BAD_IMAGES[0] && { trouble: 'its image cannot be pulled' }),
      ...(this.nodeName === '' ? UNSCHEDULED : { scheduledAtMs: this.#scheduledAtMs }),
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
      this.#countVoters();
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

  #passesProbe(): boolean {
    const { voter, majorityAlive } = this.#mesh();
    return voter && majorityAlive && this.#cordon === '' && this.image !== BAD_IMAGES[1] && !this.isSick;
  }

  #countVoters(): void {
    const { members, roster, voter } = this.#mesh();
    const voting = members.filter((member) => member.alive && member.voter).length + Number(voter);
    if (voting > roster.majority || roster.members <= 1) this.#hadFailoverMs = this.#world.nowMs;
  }

  #updateReadiness(): void {
    const passes = this.#passesProbe();
    if (passes) this.#probePassedMs = this.#world.nowMs;
    const ready = passes || this.#world.nowMs < this.#probePassedMs + this.#cluster.probeFailsForMs;
    const writtenForMs = EPOCH_MS + this.#world.nowMs - (this.#written?.readySinceMs ?? 0);
    if (ready !== this.#ready || writtenForMs >= RECONCILE_MS) this.#written = undefined;
    if (ready !== this.#ready) this.#readySinceMs = this.#world.nowMs;
    this.#reason = passes ? '' : this.#cordon || 'not ready';
    this.#ready = ready;
    this.#hasBeenReady ||= ready;
  }

  #mesh(): MeshReport {
    const { mesh, clockMs } = this.process;
    if (mesh === undefined) throw new Error(`${this.member} does not run`);
    if (this.#seen?.clockMs !== clockMs) this.#seen = { clockMs, report: mesh.report(clockMs) };
    return this.#seen.report;
  }

  #report(): ControlReport {
    const { boot, granted, members, roster, shards, voterId } = this.#mesh();
    const missedBy = this.#cluster.pods.filter((pod) => !pod.#isAdmitted).map(({ member }) => member);
    return {
      version: '',
      term: this.#desired?.term ?? 0,
      revision: this.#desired?.revision ?? 0,
      understands: UNDERSTOOD_FIELDS,
      voterId,
      status: {
        pod: this.member,
        cluster: 'edge',
        role: 'proxy',
        boot,
        ready: this.#reason === '',
        reason: this.#reason,
        unsettledReason: this.#reason,
        readiness: READINESS[this.#reason] ?? 'Unready',
        advertised: [],
        problems: [
          ...(this.image === BAD_IMAGES[1] ? [NO_SECRET] : []),
          ...(this.#world.nowMs - this.#hadFailoverMs > PROBLEM_KINDS.NoFailover.afterMs
            ? [NO_FAILOVER]
            : []),
        ],
        scarceTargets: this.#isAdmitted && missedBy.length > 0 ? [{ target: 'carrier', missedBy }] : [],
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
