// The owner's side of replication (protocol §6): it keeps the list of each shard's standbys, sends them changes in
// batches, takes their acknowledgements, and sends heartbeats. A standby that is new or has fallen behind is brought up
// to date by a comparison, in `repair.ts`.

import type { MeshCore } from './core.ts';
import type { DesiredStandbys } from './desired-standbys.ts';
import type { Evidence } from './evidence.ts';
import type { Position, ShardHeartbeat } from './message.ts';
import type { Peer } from './peer.ts';
import { reportProgress } from './replication-progress.ts';
import { readChunk } from './record-reader.ts';
import type { Repairs } from './repair.ts';
import type { ShardState, StandbyStream, Tenure } from './shard-state.ts';

/**
 * How long changes wait to leave together. A prompt one waits only if others have left just before it. A longer wait would save CPU time
 * in the standbys, but a crash would lose more changes.
 */
const BATCH_MS = 5;
/** A batch costs more CPU time than the changes in it. So after a large one, the next waits this long per change, up to `maxBatchPauseMs`. */
const PAUSE_PER_CHANGE_MS = 2;
/** Interval of the heartbeats to standbys. */
export const HEARTBEAT_MS = 500;
/** The interval for a shard without records, so that pods at rest wake up less often. */
const EMPTY_HEARTBEAT_MS = 1500;
/** Other pods only have to know the standbys, so they get a heartbeat when these change, and at this interval. */
const ANNOUNCE_MS = 30_000;
/** Interval at which copies in sync are compared by digest. */
const CHECK_MS = 30_000;
/** A standby with more unacknowledged bytes gets no changes until it has caught up and has been compared. */
const MAX_UNACKNOWLEDGED_BYTES = 8_388_608;
/** With more unacknowledged bytes, changes are prompt, so that delayed acknowledgements do not make a standby seem slow. */
const PROMPT_ABOVE_BYTES = 524_288;
/** How many missed records a standby gets at once when it reconnects, in equal shares for all shards. More might overflow its stream. */
const MAX_RESUMED_KEYS = 500;

/** The owner's ordered streams to its standbys (protocol §6). */
export class ReplicationStreams {
  readonly #core: MeshCore;
  readonly #evidence: Evidence;
  readonly #repairs: Repairs;
  readonly #desired: DesiredStandbys;
  #nextBatchAtMs = -Infinity;

  constructor(core: MeshCore, evidence: Evidence, repairs: Repairs, desired: DesiredStandbys) {
    this.#core = core;
    this.#evidence = evidence;
    this.#repairs = repairs;
    this.#desired = desired;
  }

  /** The earliest time for the next batch, in ms. */
  get nextBatchAtMs(): number {
    return this.#nextBatchAtMs;
  }

  /**
   * Once the first pending changes are due, sends those of all these shards: what leaves together costs this pod and its standbys one
   * turn of their event loops. Takes shards without pending changes off the set, and returns when the others are due.
   */
  flushDue(dirty: Set<ShardState>): number {
    if (dirty.size === 0) return Infinity;
    let dueAtMs = Infinity;
    for (const state of dirty) {
      const { tenure } = state;
      // Without a standby there is nothing to batch.
      if (tenure?.streams.size === 0) this.flush(state, tenure);
      if (tenure === undefined || tenure.flushed === tenure.log.sequence) dirty.delete(state);
      else dueAtMs = Math.min(dueAtMs, tenure.prompt ? -Infinity : tenure.dirtySinceMs + BATCH_MS);
    }
    dueAtMs = Math.max(dueAtMs, this.#nextBatchAtMs);
    if (dueAtMs > this.#core.nowMs) return dueAtMs;
    this.#sendBatch(dirty);
    dirty.clear();
    return Infinity;
  }

  #sendBatch(states: ReadonlySet<ShardState>): void {
    let changes = 0;
    for (const state of states) {
      const { tenure } = state;
      if (tenure === undefined) continue;
      changes += tenure.log.sequence - tenure.flushed;
      this.flush(state, tenure);
    }
    const { maxBatchPauseMs } = this.#core.settings;
    const pauseMs = Math.min(Math.max(BATCH_MS, changes * PAUSE_PER_CHANGE_MS), maxBatchPauseMs);
    this.#nextBatchAtMs = this.#core.nowMs + pauseMs;
  }

  /** Sends all pending changes. */
  flush(state: ShardState, tenure: Tenure): void {
    if (tenure.flushed === tenure.log.sequence) return;
    const { flushed: from, prompt } = tenure;
    tenure.flushed = tenure.log.sequence;
    tenure.prompt = false;
    if (tenure.streams.size === 0) return;
    const receivers = [...tenure.streams.values()].filter((stream) => stream.state !== 'overrun');
    if (receivers.length === 0) return;
    const keys = tenure.log.since(from);
    if (keys !== undefined) {
      this.#sendChanges(state, tenure, { keys, from, prompt }, receivers);
      return;
    }
    for (const stream of receivers) stream.state = 'overrun';
    reportProgress(this.#core, state, tenure);
  }

  /** A standby has connected. It continues from its position if it has missed little; otherwise it is compared. */
  resume(state: ShardState, peer: Peer, position: Position | undefined): void {
    const { tenure } = state;
    // Any pod may have missed a change of the standbys.
    if (tenure !== undefined) tenure.announcedAtMs = -Infinity;
    if (tenure?.phase !== 'active' || !tenure.standbys.includes(peer.pod)) return;
    if (tenure.streams.has(peer.pod) || tenure.repairs.has(peer.pod)) return;
    this.flush(state, tenure);
    const keys = position && changesSince(tenure, position);
    const maxKeys = MAX_RESUMED_KEYS / this.#core.shards.size;
    if (position === undefined || keys === undefined || keys.length > maxKeys) {
      this.#attach(state, tenure, peer);
      return;
    }
    const stream = newStream(peer.pod, 'synced', position.sequence, this.#core.nowMs);
    tenure.streams.set(peer.pod, stream);
    if (keys.length > 0)
      this.#sendChanges(state, tenure, { keys, from: position.sequence, prompt: true }, [stream]);
    reportProgress(this.#core, state, tenure);
  }

  /** Forgets the streams to a pod that is no longer connected. */
  disconnected(pod: string): void {
    for (const state of this.#core.shards.values()) {
      if (state.tenure === undefined) continue;
      state.tenure.repairs.delete(pod);
      if (state.tenure.streams.delete(pod)) reportProgress(this.#core, state, state.tenure);
    }
  }

  /** A standby has acknowledged its position. */
  receiveAck(state: ShardState, peer: Peer, position: Position): void {
    const { tenure } = state;
    const stream = tenure?.streams.get(peer.pod);
    if (tenure?.epoch !== position.epoch || stream === undefined) return;
    acknowledgeFrames(stream, position.sequence);
    if (hasCaughtUp(stream)) this.#attach(state, tenure, peer);
    if (stream.state === 'repairing' && position.synced) stream.state = 'synced';
    reportProgress(this.#core, state, tenure);
  }

  /** A standby has missed changes and asks to be compared. */
  receiveResync(state: ShardState, peer: Peer): void {
    if (state.tenure?.streams.has(peer.pod) !== true) return;
    this.#core.note(
      'standby-resync',
      { shard: state.shard, pod: peer.pod },
      'standby missed changes and is compared again',
    );
    this.#attach(state, state.tenure, peer);
  }

  /** Keeps enough standbys, and compares their copies from time to time. */
  maintain(state: ShardState): void {
    const { tenure } = state;
    if (tenure?.phase !== 'active') return;
    if (tenure.leaseReported) this.#updateStandbys(state, tenure);
    for (const pod of tenure.standbys) {
      const peer = this.#core.peers.get(pod);
      if (peer?.link?.greeted === true && !tenure.repairs.has(pod)) this.#compareWhenDue(state, tenure, peer);
    }
    this.#retireCopies(state, tenure);
  }

  #compareWhenDue(state: ShardState, tenure: Tenure, peer: Peer): void {
    const stream = tenure.streams.get(peer.pod);
    if (stream === undefined || hasCaughtUp(stream)) {
      this.#attach(state, tenure, peer);
    } else if (stream.state === 'synced' && this.#core.nowMs - stream.checkedAtMs >= CHECK_MS) {
      stream.checkedAtMs = this.#core.nowMs;
      this.flush(state, tenure);
      this.#repairs.start(state, peer, 'check');
    }
  }

  /**
   * Once enough standbys are in sync, has other pods delete their copies. The owner first fetches what it lacks from them, which is why
   * this is a comparison. Guests do not stay, so it fetches from them at once.
   */
  #retireCopies(state: ShardState, tenure: Tenure): void {
    const { settings, site } = this.#core;
    const hasSites = site !== '';
    // With sites, the replication factor does not tell whether a remote copy is spare. So all listed standbys must be in
    // sync, and the holder must be alive, which means that it could have been listed.
    if (tenure.inSyncReported >= (hasSites ? tenure.standbys.length : settings.replicationFactor))
      for (const peer of this.#core.peers.values())
        if (peer.link?.greeted === true && (!hasSites || this.#evidence.alive(peer.pod)))
          this.#retireCopy(state, tenure, peer);
    for (const guest of this.#core.guests.values()) this.#retireCopy(state, tenure, guest);
  }

  #retireCopy(state: ShardState, { repairs, standbys }: Tenure, peer: Peer): void {
    if (peer.heldShards.has(state.shard) && !standbys.includes(peer.pod) && !repairs.has(peer.pod))
      this.#repairs.start(state, peer, 'gather');
  }

  /** Announces positions and standbys of the owned shards, when due. `isRound`: peers are probed now, and wake up for it. */
  heartbeats(isRound: boolean): void {
    const due: ShardHeartbeat[] = [];
    let isForAll = false;
    for (const state of this.#core.shards.values()) {
      const { tenure } = state;
      // During a handover the copies stay in sync, in case the owner dies.
      if (tenure === undefined || tenure.phase === 'gathering') continue;
      const intervalMs = state.store.size > 0 ? HEARTBEAT_MS : EMPTY_HEARTBEAT_MS;
      const earlyMs = isRound ? Math.min(intervalMs / 2, HEARTBEAT_MS) : 0;
      if (this.#core.nowMs - tenure.heartbeatAtMs >= intervalMs - earlyMs) {
        tenure.heartbeatAtMs = this.#core.nowMs;
        if (this.#beginsAnnouncement(tenure)) isForAll = true;
        due.push({
          shard: state.shard,
          epoch: tenure.epoch,
          sequence: tenure.flushed,
          standbys: tenure.standbys,
        });
      }
      this.#core.wakeAt(tenure.heartbeatAtMs + intervalMs);
    }
    if (due.length === 0) return;
    const standbys = new Set(due.flatMap((beat) => beat.standbys));
    const peers = this.#core.greetedPeers().filter(({ pod }) => isForAll || standbys.has(pod));
    this.#core.broadcast(peers, { kind: 'heartbeat', shards: due });
  }

  /** Whether the heartbeat that is sent now goes to all pods. */
  #beginsAnnouncement(tenure: Tenure): boolean {
    if (this.#core.nowMs - tenure.announcedAtMs < ANNOUNCE_MS) return false;
    tenure.announcedAtMs = this.#core.nowMs;
    return true;
  }

  #sendChanges(
    state: ShardState,
    tenure: Tenure,
    part: { keys: string[]; from: number; prompt: boolean },
    receivers: readonly StandbyStream[],
  ): void {
    const peers = receivers.map(({ pod }) => this.#core.peers.get(pod)).filter((peer) => peer !== undefined);
    let from = part.from;
    do {
      const items = readChunk(this.#core, state, part.keys);
      const to = part.keys.length === 0 ? tenure.flushed : from;
      const { shard } = state;
      const prompt =
        part.prompt || receivers.some((stream) => stream.unacknowledgedBytes > PROMPT_ABOVE_BYTES);
      const length = this.#core.broadcast(peers, {
        kind: 'changes',
        shard,
        epoch: tenure.epoch,
        from,
        to,
        prompt,
        items,
      });
      for (const stream of receivers) this.#recordSent(state, stream, { sequence: to, length });
      from = to;
    } while (part.keys.length > 0);
    if (receivers.some((stream) => stream.state === 'overrun')) reportProgress(this.#core, state, tenure);
  }

  #recordSent(state: ShardState, stream: StandbyStream, frame: { sequence: number; length: number }): void {
    stream.sent = frame.sequence;
    stream.unacknowledged.push(frame);
    stream.unacknowledgedBytes += frame.length;
    if (stream.unacknowledgedBytes <= MAX_UNACKNOWLEDGED_BYTES || stream.state === 'overrun') return;
    stream.state = 'overrun';
    this.#core.note(
      'standby-overrun',
      { shard: state.shard, pod: stream.pod },
      'standby is too slow and gets no changes until it has caught up',
    );
  }

  /** Starts to replicate to a standby: compares its copy while new changes already flow. */
  #attach(state: ShardState, tenure: Tenure, peer: Peer): void {
    this.flush(state, tenure);
    tenure.streams.set(peer.pod, newStream(peer.pod, 'comparing', tenure.flushed, this.#core.nowMs));
    this.#repairs.start(state, peer, 'attach');
    reportProgress(this.#core, state, tenure);
  }

  /** Lists the desired standbys. Former ones in sync stay on the list until all new ones are in sync (protocol §6). */
  #updateStandbys(state: ShardState, tenure: Tenure): void {
    const before = tenure.standbys;
    const desired = this.#desired.of(state, tenure);
    if (isSameList(desired, before)) return;
    const areSynced = desired.every((pod) => isSynced(tenure, pod));
    const kept = before.filter(
      (pod) => !areSynced && !desired.includes(pod) && this.#evidence.alive(pod) && isSynced(tenure, pod),
    );
    const isRemote = (pod: string): number => Number(this.#core.isRemote(pod));
    const list = [...desired, ...kept].sort((a, b) => isRemote(a) - isRemote(b));
    if (isSameList(list, before)) return;
    for (const pod of before.filter((pod) => !list.includes(pod))) {
      tenure.streams.delete(pod);
      tenure.repairs.delete(pod);
      this.#core.peers.get(pod)?.heldShards.add(state.shard);
    }
    tenure.standbys = list;
    this.#desired.changed();
    tenure.announcedAtMs = -Infinity;
    tenure.heartbeatAtMs = -Infinity;
    reportProgress(this.#core, state, tenure);
  }
}

function isSameList(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((pod, index) => pod === others[index]);
}

function isSynced(tenure: Tenure, pod: string): boolean {
  return tenure.streams.get(pod)?.state === 'synced';
}

/** Keys changed since that position; undefined if the copy cannot resume from the log. */
function changesSince(tenure: Tenure, position: Position): string[] | undefined {
  if (!position.synced || position.epoch !== tenure.epoch || position.sequence < tenure.resumeFrom)
    return undefined;
  return tenure.log.since(position.sequence);
}

/** Whether an overrun standby has acknowledged everything it was sent, so that it can be compared. */
function hasCaughtUp(stream: StandbyStream): boolean {
  return stream.state === 'overrun' && stream.unacknowledgedBytes <= 0;
}

/** Removes acknowledged frames from the stream's account. */
function acknowledgeFrames(stream: StandbyStream, sequence: number): void {
  if (sequence > stream.acknowledged) stream.acknowledged = Math.min(sequence, stream.sent);
  while ((stream.unacknowledged[0]?.sequence ?? Infinity) <= stream.acknowledged)
    stream.unacknowledgedBytes -= stream.unacknowledged.shift()?.length ?? 0;
}

function newStream(
  pod: string,
  state: StandbyStream['state'],
  sequence: number,
  nowMs: number,
): StandbyStream {
  return {
    pod,
    state,
    sent: sequence,
    acknowledged: state === 'synced' ? sequence : 0,
    unacknowledged: [],
    unacknowledgedBytes: 0,
    checkedAtMs: nowMs,
  };
}
