import { NO_BYTES } from '../../common/codec-reader.ts';
import { resetsOf } from '../../common/epoch.ts';
import { hasRoomForBulk, sendBulk, sendBulkNow } from './bulk.ts';
import type { MeshCore } from './core.ts';
import type { Peer } from './peer.ts';
import { Repair, type ShardState, type Tenure } from './shard-state.ts';
import { isNewer } from './copy-store.ts';
import { Bits } from './digest.ts';
import type { CompareMode, Inventory, RecordItem, Records } from './message.ts';
import { endItem, readChunk } from './record-reader.ts';
import { sendForgotten } from './restored-copies.ts';

const KEYS_PER_FETCH = 256;

/** The owner's side of a comparison: fetches what a peer has in a newer version, and sends what it lacks (protocol §3, §6). */
export class Repairs {
  readonly #core: MeshCore;
  /** For each peer, the shards whose comparison waits for room on the stream. */
  readonly #waiting = new WeakMap<Peer, Set<ShardState>>();

  constructor(core: MeshCore) {
    this.#core = core;
  }

  /** Starts a comparison; all changes so far must have been flushed. */
  start(state: ShardState, peer: Peer, mode: CompareMode): void {
    const { tenure } = state;
    if (tenure === undefined) return;
    const round = this.#core.nextNonce();
    tenure.repairs.set(peer.pod, new Repair(mode, round));
    if (mode !== 'check' && state.store.history.forgotten.epoch > 0) sendForgotten(this.#core, peer, [state]);
    this.#core.sendFrame(peer, {
      kind: 'compare',
      shard: state.shard,
      epoch: tenure.epoch,
      sequence: tenure.flushed,
      mode,
      round,
      digest: state.store.digest(),
    });
  }

  /** Takes the peer's list of records, then starts to exchange the difference. */
  receiveInventory(state: ShardState, peer: Peer, message: Inventory): void {
    const repair = this.#find(state, peer, message);
    if (repair === undefined || repair.listed) return;
    for (const item of message.items) repair.theirs.set(item.key, item);
    repair.theirEnds.addEncoded(message.ended, this.#core.nowMs);
    if (!message.last) return;
    repair.listed = true;
    this.#compare(state, peer, repair, new Bits(message.buckets));
    if (repair.mode === 'check' && repair.sendKeys.length + repair.fetchKeys.length > 0)
      this.#core.note(
        'drift-repaired',
        { shard: state.shard, pod: peer.pod },
        `replicas had diverged: ${String(repair.sendKeys.length)} records to send, ${String(repair.fetchKeys.length)} to fetch`,
      );
    this.#continue(state, peer, repair);
  }

  /** Takes records that were fetched, or that a peer sends unasked. */
  receiveRecords(state: ShardState, peer: Peer, message: Records): void {
    for (const item of message.items) this.#merge(state, item);
    const repair = this.#find(state, peer, message);
    if (repair === undefined || !message.done) return;
    repair.fetching = false;
    this.#continue(state, peer, repair);
  }

  /** Goes on with the comparisons that wait for room on the stream to this peer. */
  resume(peer: Peer): void {
    const waiting = this.#waiting.get(peer);
    for (const state of waiting ?? []) {
      if (!hasRoomForBulk(peer)) return;
      waiting?.delete(state);
      const repair = state.tenure?.repairs.get(peer.pod);
      if (repair !== undefined) this.#continue(state, peer, repair);
    }
  }

  /** Merges a record. If it is new, the program and the standbys receive it, too. */
  #merge(state: ShardState, item: RecordItem): void {
    const result = state.store.merge(item, this.#core.nowMs);
    if (result !== 'older') this.#forward(state, item, result === 'ended');
  }

  #forward(state: ShardState, item: RecordItem, ended: boolean): void {
    const { tenure } = state;
    if (tenure === undefined) return;
    if (tenure.phase === 'gathering') {
      // `takenOver` will contain live records, but not ends, and the program of an owner that renews still has the live record.
      if (ended && tenure.takeover.reason === 'renew') this.#emitMerged(state, item, true);
      return;
    }
    logChange(this.#core, tenure, item.key, false);
    this.#emitMerged(state, item, ended);
  }

  #emitMerged(state: ShardState, item: RecordItem, ended: boolean): void {
    const { key, epoch, version, isStale } = item;
    const bytes = state.store.bytes(key) ?? item.bytes;
    const record = ended ? undefined : { key, epoch, version, bytes, isStale };
    this.#core.emit({ kind: 'merged', shard: state.shard, key, ended, record });
  }

  #find(state: ShardState, peer: Peer, message: { epoch: number; round: number }): Repair | undefined {
    const repair = state.tenure?.epoch === message.epoch ? state.tenure.repairs.get(peer.pod) : undefined;
    return repair?.round === message.round ? repair : undefined;
  }

  #compare(state: ShardState, peer: Peer, repair: Repair, buckets: Bits): void {
    const { store } = state;
    if (this.#core.guests.has(peer.pod)) this.#markStale(state, doubtfulKeys(state, repair));
    else this.#takeEnds(state, peer, repair.theirEnds.encode(buckets, this.#core.nowMs, store.ended));
    for (const [key, theirs] of repair.theirs) {
      const mine = store.version(key);
      if (mine === undefined && store.isEnded(key)) repair.sendKeys.push(key);
      else if (mine === undefined || isNewer(theirs, mine)) repair.fetchKeys.push(key);
    }
    if (repair.mode === 'gather') {
      repair.sendKeys = [];
      return;
    }
    for (const mine of store.inventory(buckets)) {
      const theirs = repair.theirs.get(mine.key);
      if (theirs === undefined || isNewer(mine, theirs)) repair.sendKeys.push(mine.key);
    }
    repair.sendEnds = store.ended.encode(buckets, this.#core.nowMs, repair.theirEnds);
  }

  #takeEnds(state: ShardState, peer: Peer, newEnds: readonly Uint8Array[]): void {
    for (const key of state.store.endAll(newEnds, this.#core.nowMs))
      this.#forward(state, endItem(key, 0), true);
    this.#forwardEnds(state, peer, newEnds);
  }

  /** Makes the program check these calls by re-INVITE. */
  #markStale(state: ShardState, keys: readonly string[]): void {
    for (const key of keys) {
      const version = state.store.version(key);
      const bytes = state.store.bytes(key) ?? this.#core.settings.source.read(state.shard, key);
      if (version === undefined || bytes === undefined) continue;
      const record = { ...version, bytes, isStale: true };
      this.#core.emit({ kind: 'merged', shard: state.shard, key, ended: false, record });
    }
  }

  /** Sends ends that came from one standby to the others. If one frame cannot hold them, the others are compared instead. */
  #forwardEnds(state: ShardState, from: Peer, [ended, ...more]: readonly Uint8Array[]): void {
    const { tenure } = state;
    if (tenure === undefined || ended === undefined) return;
    // The log cannot hold ends, since their keys are unknown. So a standby that missed them must not resume from the log.
    tenure.resumeFrom = logChange(this.#core, tenure, '', false);
    if (more.length > 0) {
      for (const [pod, stream] of tenure.streams) if (pod !== from.pod) stream.checkedAtMs = -Infinity;
      return;
    }
    const others = this.#core.greetedPeers().filter((peer) => peer !== from && tenure.streams.has(peer.pod));
    for (const peer of others)
      sendBulkNow(this.#core, peer, {
        kind: 'records',
        shard: state.shard,
        epoch: tenure.epoch,
        round: 0,
        items: [],
        ended,
        done: false,
      });
  }

  /** Sends and fetches as much as flow control allows, and finishes when nothing is left. */
  #continue(state: ShardState, peer: Peer, repair: Repair): void {
    const { tenure } = state;
    if (tenure === undefined || !repair.listed) return;
    const base = { shard: state.shard, epoch: tenure.epoch, round: repair.round };
    if (repair.fetchKeys.length > 0 && !repair.fetching) {
      repair.fetching = true;
      this.#core.sendFrame(peer, {
        kind: 'fetch',
        ...base,
        keys: repair.fetchKeys.splice(0, KEYS_PER_FETCH),
      });
    }
    while (repair.sendKeys.length + repair.sendEnds.length > 0 && hasRoomForBulk(peer)) {
      const items = readChunk(this.#core, state, repair.sendKeys);
      const ended = repair.sendEnds.pop() ?? NO_BYTES;
      sendBulk(this.#core, peer, { kind: 'records', ...base, items, ended, done: false });
    }
    if (repair.sendKeys.length + repair.sendEnds.length > 0)
      this.#waiting.set(peer, (this.#waiting.get(peer) ?? new Set<ShardState>()).add(state));
    else if (!repair.fetching) this.#finish(state, tenure, peer, repair);
  }

  #finish(state: ShardState, tenure: Tenure, peer: Peer, repair: Repair): void {
    tenure.repairs.delete(peer.pod);
    tenure.gather.delete(peer.pod);
    const base = { shard: state.shard, epoch: tenure.epoch };
    const stream = tenure.streams.get(peer.pod);
    if (repair.mode === 'attach' && stream?.state === 'comparing') {
      stream.state = 'repairing';
      this.#core.sendFrame(peer, { kind: 'synced', ...base, sequence: stream.sent });
    }
    if (repair.mode === 'gather' && tenure.phase === 'active' && !tenure.standbys.includes(peer.pod)) {
      peer.heldShards.delete(state.shard);
      this.#core.sendFrame(peer, { kind: 'dropCopy', ...base });
    }
    this.#core.wakeAt(this.#core.nowMs);
  }
}

/**
 * The calls that a guest has ended, perhaps only because it was partitioned from their endpoints, and those that a majority from before a
 * reset may have re-homed once more: some endpoints accept any CSeq.
 */
function doubtfulKeys({ store }: ShardState, { theirEnds, theirs }: Repair): string[] {
  const mayBeRehomed = ([key, { epoch }]: [string, { epoch: number }]): boolean =>
    resetsOf(epoch) < resetsOf(store.version(key)?.epoch ?? 0);
  return [...store.liveAmong(theirEnds), ...[...theirs].filter(mayBeRehomed).map(([key]) => key)];
}

/** Adds a change to the owner's log; returns its sequence. */
export function logChange(core: MeshCore, tenure: Tenure, key: string, prompt: boolean): number {
  if (tenure.flushed === tenure.log.sequence) tenure.dirtySinceMs = core.nowMs;
  if (prompt) tenure.prompt = true;
  return tenure.log.append(key);
}
