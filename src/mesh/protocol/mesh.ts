import { HEARTBEAT_VALID_MS } from './candidates.ts';
import { MeshCore } from './core.ts';
import { Dispatch } from './dispatch.ts';
import type { MeshEffect, ReplicatedRecord } from './effects.ts';
import { keepNewEndMs } from './ended-keys.ts';
import { beginHandover, watchHandover } from './handover.ts';
import { Journal, withJournal } from './journal.ts';
import type { VoterAddress } from './lists-file.ts';
import { newMeshParts, type MeshParts } from './mesh-parts.ts';
import {
  compileOptions,
  type MeshOptions,
  type MeshTuning,
  type PeerConfig,
  type RosterConfig,
  type ShardConfig,
} from './options.ts';
import type { Owner } from './owner.ts';
import { PeerLink, type Peer } from './peer.ts';
import { logChange } from './repair.ts';
import { reportMesh, type MeshReport } from './report.ts';
import { Restore } from './restore.ts';
import { sendForgotten } from './restored-copies.ts';
import type { ShardState, Tenure } from './shard-state.ts';
import type { SiteList } from './site-list.ts';

/** How long after a pause a process may not know yet what others have decided meanwhile. */
const SETTLE_MS = 1000;
/** A new version of a record that the program holds. */
export interface RecordChange {
  shard: string;
  key: string;
  /** Grows with every change of the record. */
  version: number;
  /** Whether to replicate it at once because a message waits for the acknowledgement; others are batched for some milliseconds. */
  prompt: boolean;
}

/** A record that another pod sent along with a forwarded message. */
export type ForwardedRecord = Omit<ReplicatedRecord, 'isStale'> & { shard: string };

/** Maximum length of a payload for `send`. */
export const MAX_PAYLOAD_LENGTH = 1_048_576;

/**
 * One member of the mesh, without I/O (docs/internals/protocol.md). The caller passes inputs with a monotonic time, and performs the effects from
 * `takeEffects` after each of them. Changes from `put` that are not prompt can wait until the end of its event loop turn.
 */
export class Mesh {
  /** What the caller saves to disk, so that records outlive all processes. */
  readonly journal: Journal;
  readonly #core: MeshCore;
  readonly #parts: MeshParts;
  readonly #dispatch: Dispatch;
  /** Shards with changes that have not been sent yet. */
  readonly #dirty = new Set<ShardState>();
  /** When the first unsent changes are due. */
  #flushAtMs = Infinity;
  #rosterNumber: number;

  /** `voterFile`: bytes of the last `save` effect, undefined at the very first start. `random` returns unpredictable numbers in [0, 1). */
  constructor(options: MeshOptions, voterFile: Uint8Array | undefined, nowMs: number, random: () => number) {
    const source = withJournal(options.source, () => this.journal);
    const core = new MeshCore(compileOptions({ ...options, source }), nowMs, random);
    this.#core = core;
    this.journal = new Journal(core);
    this.#parts = newMeshParts(core, voterFile, options.siteLists);
    this.#dispatch = new Dispatch(this.#parts);
    this.#rosterNumber = this.#parts.roster.number;
  }

  /** Whether changes wait for `takeEffects`. They do not if they join a batch that is already due at the earliest possible time. */
  get needsTurn(): boolean {
    return this.#dirty.size > 0 && this.#flushAtMs > this.#parts.streams.nextBatchAtMs;
  }

  /** Id of this process as a voter. It lasts as long as the voter file. */
  get voterId(): string {
    return this.#parts.memory.voterId;
  }

  /** Begins to load what a former process has saved; only before any other input. */
  restore(): Restore {
    return new Restore(this.#core);
  }

  /** When `tick` must be called at the latest. */
  get nextTickAt(): number {
    return Math.min(
      this.#core.runAtMs,
      this.#parts.prober.dueAtMs,
      this.#flushAtMs,
      this.#parts.standby.ackAtMs,
    );
  }

  /** Takes a datagram from a member. The caller has authenticated the sender. */
  receiveProbe(from: string, bytes: Uint8Array, nowMs: number): void {
    this.#advance(nowMs);
    this.#dispatch.receiveDatagram(from, bytes);
  }

  /** Takes bytes from the stream with a peer. */
  receiveFrames(from: string, bytes: Uint8Array, nowMs: number): void {
    this.#advance(nowMs);
    const peer = this.#find(from);
    const link = peer?.link;
    if (peer === undefined || link === undefined) return;
    const broken = link.decoder.feed(bytes, (frame) => this.#dispatch.receiveFrame(peer, frame));
    if (broken === undefined) return;
    this.#core.note('frame-broken', { pod: from }, broken);
    this.#core.emit({ kind: 'closeStream', to: from, code: broken });
    this.streamClosed(from, 'error', nowMs);
  }

  /** A stream with a peer is open, or one from a process that becomes a guest. An older one must have been reported as closed. */
  streamOpened(pod: string, nowMs: number): void {
    this.#advance(nowMs);
    const peer = this.#core.admit(pod);
    if (peer === undefined) {
      this.#core.emit({ kind: 'closeStream', to: pod, code: 'stranger' });
      return;
    }
    this.#parts.streams.disconnected(pod);
    peer.closedAtMs = -Infinity;
    peer.link = new PeerLink();
    peer.streamsOpened++;
    this.#core.sendHello(peer, this.#parts.memory.voterId);
    sendForgotten(this.#core, peer, this.#core.shards.values());
    this.#core.sendFrame(peer, this.#parts.roster.frame());
    this.#parts.membership.sendTable(peer);
  }

  /** The stream with a peer has ended. `remote`: the peer closed or reset it. `error`: this end closed it, or the path failed. */
  streamClosed(pod: string, how: 'remote' | 'error', nowMs: number): void {
    this.#advance(nowMs);
    const peer = this.#find(pod);
    if (peer?.link === undefined) return;
    this.#parts.membership.streamClosed(peer, how);
    this.#parts.streams.disconnected(pod);
    this.#core.guests.delete(pod);
  }

  /** A connection attempt was refused (ECONNREFUSED). */
  connectRefused(pod: string, nowMs: number): void {
    this.#advance(nowMs);
    const peer = this.#core.peers.get(pod);
    if (peer !== undefined) this.#parts.membership.connectRefused(peer);
  }

  /** The file from the `save` effect with that token is on disk. */
  saved(token: number, nowMs: number): void {
    this.#advance(nowMs);
    this.#parts.memory.saved(token);
  }

  /** Sets the time; the next `takeEffects` does what is due. */
  tick(nowMs: number): void {
    this.#advance(nowMs);
  }

  /** Replicates a change. Returns its sequence, which an `acknowledged` effect will cover; 0 if this pod does not own the shard. */
  put(change: RecordChange, nowMs: number): number {
    this.#advance(nowMs);
    const state = this.#core.shards.get(change.shard);
    if (state?.tenure === undefined) return 0;
    if (!state.store.put(change.key, state.tenure.epoch, change.version, nowMs)) return 0;
    return this.#log(state, state.tenure, change);
  }

  /** Ends a record for good; returns the same as `put`. `longerMs` extends the time for which the end is remembered. */
  end(shard: string, key: string, nowMs: number, longerMs = 0): number {
    this.#advance(nowMs);
    const state = this.#core.shards.get(shard);
    if (state?.tenure === undefined) return 0;
    state.store.end(key, nowMs, keepNewEndMs(nowMs, longerMs));
    return this.#log(state, state.tenure, { key, prompt: false });
  }

  /** Merges a forwarded record. True if it is newer than the known version; then the program must use it, too. */
  merge(record: ForwardedRecord, nowMs: number): boolean {
    this.#advance(nowMs);
    const state = this.#core.shard(record.shard);
    if (state === undefined) return false;
    const item = { ...record, ended: false, keepMs: 0, isStale: false };
    if (state.store.size === 0 && state.tenure === undefined) this.#parts.ownership.announceCopy(state);
    if (state.store.merge(item, nowMs) !== 'newer') return false;
    if (state.tenure !== undefined) logChange(this.#core, state.tenure, record.key, false);
    this.#dirty.add(state);
    return true;
  }

  /** Begins a planned move of a shard to `pod`; returns the reason if that is not possible. */
  handOver(shard: string, pod: string, nowMs: number): string | undefined {
    this.#advance(nowMs);
    const state = this.#core.shards.get(shard);
    return state === undefined ? 'there is no such shard' : beginHandover(this.#parts, state, pod);
  }

  /** Makes `pod` a further standby of a shard, as a placement would, until this pod's epoch ends or `pod` is undefined. */
  setNextOwner(shard: string, pod: string | undefined, nowMs: number): void {
    this.#advance(nowMs);
    const tenure = this.#core.shards.get(shard)?.tenure;
    if (tenure === undefined) return;
    tenure.nextOwner = pod;
    this.#parts.desired.changed();
    this.#core.wakeAt(nowMs);
  }

  /** Sends bytes to the program of `pod`; false if there is no stream. They are not retransmitted. */
  send(pod: string, payload: Uint8Array): boolean {
    const peer = this.#find(pod);
    if (peer?.link?.greeted !== true || payload.length > MAX_PAYLOAD_LENGTH) return false;
    return this.#core.sendFrame(peer, { kind: 'payload', bytes: payload });
  }

  /** Whether this pod owns the shard and holds its lease: to be asked before each act (protocol §4). */
  mayAct(shard: string, nowMs: number): boolean {
    this.#advance(nowMs);
    const state = this.#core.shards.get(shard);
    return state !== undefined && this.#parts.ownership.mayAct(state);
  }

  /** Whether the lease of an own shard rests on probes of the last `withinMs`, so that a majority has heard this pod in that time. */
  isRenewed(shard: string, withinMs: number, nowMs: number): boolean {
    this.#advance(nowMs);
    const state = this.#core.shards.get(shard);
    const untilMs = state?.tenure ? this.#parts.ownership.leaseUntil(state, state.tenure) : -Infinity;
    return untilMs - this.#core.settings.isolationAfterMs > nowMs - withinMs;
  }

  /** Whether this process was paused until less than a second ago, so that it may not know yet what others have decided meanwhile. */
  hasJustWoken(nowMs: number): boolean {
    this.#advance(nowMs);
    return nowMs - this.#core.wokeAtMs < SETTLE_MS;
  }

  /** The newest known owner, dead or alive. */
  ownerOf(shard: string): Owner | undefined {
    return this.#core.shards.get(shard)?.owner;
  }

  /**
   * Pods that are silent without proof that their process has ended, so they may still carry calls: members, and all others that have
   * been heard once.
   */
  silentMembers(nowMs: number): string[] {
    this.#advance(nowMs);
    return this.#parts.evidence.silentProxies((pod) => this.#parts.roster.isMember(pod));
  }

  /** Whether a majority may have gone on without this process for seconds. */
  isCutOff(nowMs: number, forMs?: number): boolean {
    this.#advance(nowMs);
    return this.#parts.evidence.isCutOff(this.#parts.roster, forMs);
  }

  /** The boot id of a peer's current process; '' if none is known, or it has provably ended. */
  bootOf(pod: string): string {
    return this.#parts.evidence.bootOf(pod);
  }

  /** The sequence of the last frame that was sent to a pod on the latest stream. */
  framesTo(pod: string): number {
    return this.#find(pod)?.link?.sequence ?? 0;
  }

  /** Whether the stream with a pod is stuck in the direction towards that pod. */
  isStuckTowards(pod: string): boolean {
    return this.#find(pod)?.streamWatch.isOutgoingStuck === true;
  }

  /** The number of the latest stream to a pod. What is sent on one stream arrives in order. */
  streamTo(pod: string): number {
    return this.#find(pod)?.streamsOpened ?? 0;
  }

  /** Whether this pod remembers that a record has ended. */
  hasEnded(shard: string, key: string): boolean {
    return this.#core.shards.get(shard)?.store.isEnded(key) === true;
  }

  /** A pod that is about to leave lets other standbys claim the shards of a dead owner first (protocol §3). */
  setLeaving(isLeaving: boolean): void {
    this.#core.isLeaving = isLeaving;
  }

  /** A pod that has resigned claims nothing, and its shards go to other pods without a handover (protocol §2). */
  setResigned(hasResigned: boolean): void {
    this.#core.hasResigned = hasResigned;
  }

  /** Adopts a roster with a higher number once it is on disk, and passes it on. */
  adoptRoster(roster: RosterConfig, nowMs: number): void {
    this.#advance(nowMs);
    this.#parts.roster.adopt(roster);
  }

  /** Adopts the members of the roster in force under the next number. */
  renewRoster(nowMs: number): void {
    const { members, number, resets } = this.#parts.roster;
    this.adoptRoster({ number: number + 1, resets, members }, nowMs);
  }

  /** Sets the peers besides the members of the roster. All others are forgotten. */
  setPeers(peers: readonly PeerConfig[], nowMs: number): void {
    this.#advance(nowMs);
    this.#parts.directory.setPeers(peers);
    this.#core.wakeAt(nowMs);
  }

  /** Replaces the configured shards. A shard that is left out is dropped once it has no records. */
  setShards(shards: readonly ShardConfig[], nowMs: number): void {
    this.#advance(nowMs);
    this.#core.setShards(shards);
    this.#core.wakeAt(nowMs);
  }

  /** Takes the list of this pod's site from its operator, and the addresses of the voters (protocol §11). */
  publishList(list: SiteList, voters: readonly VoterAddress[], nowMs: number): void {
    this.#advance(nowMs);
    this.#parts.lists?.publish(list, voters);
  }

  /** Changes the options on which no lease depends. */
  tune(tuning: MeshTuning, nowMs: number): void {
    this.#advance(nowMs);
    this.#core.tune(tuning);
  }

  /** Describes the current state, with all shards or only with this one. */
  report(nowMs: number, shard?: string): MeshReport {
    this.#advance(nowMs);
    return reportMesh(this.#core, this.#parts, shard);
  }

  /** Returns what the caller must do now, in this order. */
  takeEffects(): MeshEffect[] {
    // A new roster clears the leases here, and not in the next run, because leases must not outlive their roster.
    if (this.#parts.roster.number !== this.#rosterNumber) {
      this.#rosterNumber = this.#parts.roster.number;
      this.#parts.ownership.rosterChanged();
    }
    const { nowMs, restsUntilMs, wakeAtMs } = this.#core;
    const isProbeDue = this.#parts.prober.dueAtMs <= nowMs;
    if (restsUntilMs <= nowMs && (isProbeDue || wakeAtMs <= nowMs)) this.#run();
    else if (isProbeDue) this.#parts.prober.tick();
    this.#flushAtMs = this.#parts.streams.flushDue(this.#dirty);
    this.#parts.standby.acknowledgeDue();
    this.#parts.claims.sendDue();
    this.#parts.memory.flush(this.#parts.roster.latest);
    return this.#core.takeEffects();
  }

  /** Logs a change for the standbys; returns its sequence. */
  #log(state: ShardState, tenure: Tenure, { key, prompt }: Pick<RecordChange, 'key' | 'prompt'>): number {
    const sequence = logChange(this.#core, tenure, key, prompt);
    if (tenure.streams.size === 0) this.#parts.streams.flush(state, tenure);
    else this.#dirty.add(state);
    return sequence;
  }

  #find(pod: string): Peer | undefined {
    return this.#core.peers.get(pod) ?? this.#core.guests.get(pod);
  }

  #advance(nowMs: number): void {
    if (this.#core.advance(nowMs) >= HEARTBEAT_VALID_MS) this.#parts.standby.invalidateCopies();
  }

  #run(): void {
    this.#parts.lists?.tick();
    this.#core.beginRun();
    this.#parts.desired.refresh();
    for (const state of this.#core.shards.values()) {
      if (this.#parts.ownership.dropIfIdle(state)) {
        this.#parts.claims.dropped(state);
        continue;
      }
      this.journal.watch(state);
      this.#parts.ownership.tick(state);
      watchHandover(this.#parts, state);
      this.#parts.claims.tick(state);
      this.#parts.streams.maintain(state);
      if (state.tenure?.flushed !== state.tenure?.log.sequence) this.#dirty.add(state);
    }
    this.#parts.ownership.greetNewOwners();
    const isRound = this.#parts.prober.tick();
    this.#parts.membership.tick();
    this.#parts.roster.reportConflict();
    this.#parts.streams.heartbeats(isRound);
  }
}
