import { NO_BYTES } from '../../common/codec-reader.ts';
import { dropBulk, sendBulk } from './bulk.ts';
import type { CopyStore } from './copy-store.ts';
import type { MeshCore } from './core.ts';
import type {
  Changes,
  Compare,
  DropCopy,
  Fetch,
  Heartbeat,
  Inventory,
  Position,
  Records,
  Release,
  Synced,
} from './message.ts';
import { sameOwner } from './owner.ts';
import type { Ownership } from './ownership.ts';
import type { Peer } from './peer.ts';
import { readChunk } from './record-reader.ts';
import type { ShardState } from './shard-state.ts';
import type { VoterMemory } from './voter-memory.ts';

const ITEMS_PER_FRAME = 512;
/** How long an acknowledgement waits to share a frame with others, unless the change was prompt. Each frame wakes both pods. */
const ACK_DELAY_MS = 250;

/** Keeps this pod's copies of shards that others own (protocol §6). */
export class Standby {
  readonly #core: MeshCore;
  readonly #ownership: Ownership;
  readonly #memory: VoterMemory;
  /** Shards whose changes wait to be acknowledged. */
  readonly #unacknowledged = new Set<string>();
  #ackAtMs = Infinity;

  constructor(core: MeshCore, ownership: Ownership, memory: VoterMemory) {
    this.#core = core;
    this.#ownership = ownership;
    this.#memory = memory;
  }

  /** When `acknowledgeDue` has something to send, in ms; Infinity if nothing is pending. */
  get ackAtMs(): number {
    return this.#ackAtMs;
  }

  /** Takes a message that only the owner of its shard may send. */
  receive(peer: Peer, message: Changes | Compare | DropCopy | Fetch | Records | Release | Synced): void {
    const state = this.#fence(peer, message);
    if (state === undefined) return;
    switch (message.kind) {
      case 'changes':
        this.#changes(state, peer, message);
        break;
      case 'compare':
        this.#compare(state, peer, message);
        break;
      case 'fetch':
        this.#fetch(state, peer, message);
        break;
      case 'synced':
        this.#synced(state, peer, message);
        break;
      case 'dropCopy':
        this.#dropCopy(state, peer);
        break;
      case 'records':
        for (const item of message.items) state.store.merge(item, this.#core.nowMs);
        state.store.endAll([message.ended], this.#core.nowMs);
        break;
      case 'release':
        state.release = { epoch: message.epoch, to: message.to, sequence: message.sequence };
        this.#core.wakeAt(this.#core.nowMs);
    }
  }

  /** Answers a comparison with an inventory of the buckets that differ. `attach` makes this pod a standby. */
  #compare(state: ShardState, peer: Peer, message: Compare): void {
    const { store } = state;
    const isTrusted = store.isCurrent(this.#core.nowMs) || store.history.isRestored;
    if (message.mode !== 'check' && !isTrusted && !store.isEmpty) store.keepOwnChanges();
    if (message.mode === 'attach') {
      if (store.history.isRestored) store.markAllStale(false);
      store.history.isRestored = false;
      state.copy = { epoch: message.epoch, sequence: message.sequence, synced: false };
      store.currentAtMs = this.#core.nowMs;
    }
    dropBulk(peer, message.shard);
    for (const part of inventoryOf(store, message, this.#core.nowMs)) sendBulk(this.#core, peer, part);
  }

  /** Sends the requested records. */
  #fetch(state: ShardState, peer: Peer, message: Fetch): void {
    const { shard, epoch, round, keys } = message;
    do {
      const items = readChunk(this.#core, state, keys);
      const done = keys.length === 0;
      sendBulk(this.#core, peer, { kind: 'records', shard, epoch, round, items, ended: NO_BYTES, done });
    } while (keys.length > 0);
  }

  /** The owner has sent everything that this copy lacked. */
  #synced(state: ShardState, peer: Peer, message: Synced): void {
    if (state.copy.epoch !== message.epoch || state.copy.sequence < message.sequence) return;
    state.copy.synced = true;
    this.#acknowledge(peer, [position(state)]);
  }

  /** Applies the next changes of the owner's stream, or asks to be compared if some are missing. */
  #changes(state: ShardState, peer: Peer, message: Changes): void {
    const { copy, store } = state;
    if (copy.epoch !== message.epoch || message.from > copy.sequence) {
      if (copy.epoch !== 0)
        this.#core.sendFrame(peer, { kind: 'resync', shard: state.shard, epoch: message.epoch });
      copy.epoch = 0;
      copy.synced = false;
      return;
    }
    for (const item of message.items) store.merge(item, this.#core.nowMs);
    copy.sequence = Math.max(copy.sequence, message.to);
    store.currentAtMs = this.#core.nowMs;
    this.#unacknowledged.add(state.shard);
    this.#ackAtMs = Math.min(this.#ackAtMs, this.#core.nowMs + (message.prompt ? 0 : ACK_DELAY_MS));
  }

  /** Learns the owner's position and standbys. */
  heartbeat(peer: Peer, message: Heartbeat): void {
    for (const beat of message.shards) {
      const state = this.#fence(peer, beat);
      if (state === undefined) continue;
      state.standbys = beat.standbys;
      state.heartbeatAtMs = this.#core.nowMs;
      state.heartbeatSequence = beat.sequence;
      if (state.store.isEmpty) state.store.history.isRestored = false;
      const { copy } = state;
      // The owner sends no changes to a pod that it does not list.
      if (!beat.standbys.includes(this.#core.pod)) copy.synced = false;
      else if (copy.synced && copy.epoch === beat.epoch) state.store.noteCurrent(this.#core.nowMs);
    }
  }

  /** Deletes a copy that is no longer needed. */
  #dropCopy(state: ShardState, peer: Peer): void {
    state.store.clear();
    state.copy = { epoch: 0, sequence: 0, synced: false };
    this.#core.note(
      'copies-discarded',
      { shard: state.shard, pod: peer.pod },
      'deleted replicas, since this pod is no longer a standby',
    );
  }

  /** After a long pause, asks all owners to compare: old heartbeats may wait in the sockets and make copies look in sync. */
  invalidateCopies(): void {
    for (const state of this.#core.shards.values()) {
      if (state.copy.epoch === 0) continue;
      const owner = this.#core.peers.get(state.owner?.pod ?? '');
      if (owner !== undefined)
        this.#core.sendFrame(owner, { kind: 'resync', shard: state.shard, epoch: state.copy.epoch });
      state.copy = { ...state.copy, epoch: 0, synced: false };
    }
  }

  /** Once the first acknowledgement is due, sends all pending ones, in one frame per owner. */
  acknowledgeDue(): void {
    if (this.#core.nowMs < this.#ackAtMs) return;
    this.#ackAtMs = Infinity;
    const due = new Map<string, Position[]>();
    for (const shard of this.#unacknowledged) {
      const state = this.#core.shards.get(shard);
      if (state === undefined) continue;
      const positions = due.get(state.owner?.pod ?? '') ?? [];
      positions.push(position(state));
      due.set(state.owner?.pod ?? '', positions);
    }
    this.#unacknowledged.clear();
    for (const [pod, positions] of due) {
      const peer = this.#core.peers.get(pod);
      if (peer !== undefined) this.#acknowledge(peer, positions);
    }
  }

  /** The shard's state if the sender owns it. Messages of older epochs are rejected once a higher one is granted (protocol §3). */
  #fence(peer: Peer, { shard, epoch }: { shard: string; epoch: number }): ShardState | undefined {
    const state = this.#core.shard(shard);
    if (state === undefined || epoch === 0) return undefined;
    const granted = this.#memory.granted(shard)?.epoch ?? 0;
    if (epoch < Math.max(granted, state.owner?.epoch ?? 0)) {
      this.#core.sendFrame(peer, { kind: 'reject', shard, epoch, granted, owner: state.owner });
      return undefined;
    }
    const sender = { epoch, pod: peer.pod, boot: peer.boot };
    this.#ownership.learn(state, sender);
    return sameOwner(state.owner, sender) ? state : undefined;
  }

  #acknowledge(peer: Peer, positions: Position[]): void {
    for (const { shard } of positions) this.#unacknowledged.delete(shard);
    this.#core.sendFrame(peer, { kind: 'ack', positions });
  }
}

/** Lists what a copy has in the buckets that differ, in one or more parts. */
function inventoryOf(store: CopyStore, { digest, epoch, round, shard }: Compare, nowMs: number): Inventory[] {
  const buckets = store.differing(digest);
  const items = store.inventory(buckets);
  const ends = store.ended.encode(buckets, nowMs);
  const length = Math.max(1, ends.length, Math.ceil(items.length / ITEMS_PER_FRAME));
  return Array.from({ length }, (_, part) => ({
    kind: 'inventory',
    shard,
    epoch,
    round,
    items: items.slice(part * ITEMS_PER_FRAME, (part + 1) * ITEMS_PER_FRAME),
    ended: ends[part] ?? NO_BYTES,
    buckets: buckets.bytes,
    last: part === length - 1,
  }));
}

function position(state: ShardState): Position {
  return { shard: state.shard, ...state.copy };
}
