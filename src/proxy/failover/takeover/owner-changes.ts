import type { Merged, TakenOver } from '../../../mesh/protocol/index.ts';
import { TimeSlices } from '../../../runtime/time-slices.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { AnsweredCdr, CdrWriter } from '../../cdr/cdr-writer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RecordCopy } from '../../cluster/pod-message.ts';
import type { RecordKinds } from '../../cluster/record-kinds.ts';
import type { CallRelease } from './call-release.ts';
import type { CallTakeover } from './call-takeover.ts';
import type { OwnedShards, OwnedShard } from './owned-shard.ts';
import type { RingingTakeover } from './ringing-takeover.ts';
import { TakeoverProgress, type TakeoverHistory } from './takeover-progress.ts';
import { UnmergedRecords } from './unmerged-records.ts';

export interface OwnerChangeParts {
  readonly callRelease: CallRelease;
  readonly calls: Calls;
  readonly callTakeover: CallTakeover;
  readonly cdrs: CdrWriter;
  readonly closer: CallCloser;
  readonly history: TakeoverHistory;
  readonly mesh: MeshView;
  readonly owned: OwnedShards;
  readonly records: RecordKinds;
  readonly ringingTakeover: RingingTakeover;
}

/** Follows the shards that this pod gets and loses, and gives each of their records to its kind, in the order that the protocol needs. */
export class OwnerChanges {
  readonly #runtime: Runtime;
  readonly #parts: OwnerChangeParts;
  readonly #owned: OwnedShards;
  /** Records that arrive between election and takeover, by shard. */
  readonly #unmerged = new Map<string, UnmergedRecords>();
  readonly #slices: TimeSlices;

  constructor(runtime: Runtime, parts: OwnerChangeParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#owned = parts.owned;
    this.#slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
  }

  /**
   * Starts the takeover of a shard that this pod owns, has all copies of, and may act for. Calls `ready` when it has
   * taken over all calls.
   */
  takenOver(event: TakenOver, ready: () => void): void {
    const { shard, epoch, reason, previous, restarted, restored, why } = event;
    const from = previous?.pod ?? '';
    const progress = new TakeoverProgress(this.#runtime, {
      shard,
      epoch,
      claim: reason,
      from,
      restarted,
      restored,
      why,
    });
    this.#parts.history.add(progress);
    const before = reason === 'renew' ? this.#owned.get(shard) : undefined;
    const owned: OwnedShard = {
      homeSince: before?.homeSince ?? event.firstEpoch,
      inSync: event.inSync,
      unattendedSinceMs:
        reason === 'handover'
          ? undefined
          : Math.max(0, Math.floor(this.#runtime.wallMs() - event.unattendedMs)),
      progress,
      previous: from,
      // A pod without a copy claims the shard of a dead owner as vacant, and may fetch its calls from others.
      deadOwner: reason === 'dead' || reason === 'vacant' ? previous : undefined,
      formerOwner: reason === 'handover' ? from : undefined,
      waiting: new Map(event.records.map((copy) => [copy.key, copy])),
    };
    this.#owned.set(shard, owned);
    this.#unmerged.get(shard)?.mergeInto(owned.waiting);
    this.#unmerged.delete(shard);
    this.#parts.callTakeover.takeBack(shard, owned.waiting);
    if (restored === true) this.#parts.ringingTakeover.endRestored(event);
    this.#slices.add(this.#takeOverAll(shard, owned, ready));
  }

  /** Tells each kind of record that a handover of the shard begins. */
  paused(shard: string): void {
    for (const kind of this.#parts.records.all) kind.paused?.(shard);
  }

  /** Gives up the records of a shard that another pod now owns. */
  lost(shard: string): void {
    this.#owned.delete(shard);
    this.#unmerged.delete(shard);
    for (const kind of this.#parts.records.all) kind.lost(shard);
  }

  /** Called when a new owner is known. If it is this pod, records that arrive are collected until the takeover. */
  ownerChanged(shard: string): void {
    if (this.#parts.mesh.owns(shard)) this.#unmerged.set(shard, new UnmergedRecords());
    else this.#unmerged.delete(shard);
    this.#parts.callRelease.ownerChanged(shard);
  }

  /** Whether this pod still handles the calls of the shard: until `lost`, even if the mesh knows another owner already. */
  actsFor(shard: string): boolean {
    return this.#owned.has(shard);
  }

  /** Stops waiting for the exchanges that a dead pod was finishing. Returns the shards of their calls. */
  podDied(pod: string): Set<string> {
    return this.#parts.callTakeover.podDied(pod);
  }

  /** Applies a copy from another pod that is newer than this pod's, or that says that the record has ended. */
  merged({ shard, key, record, ended }: Merged): void {
    const kind = this.#parts.records.of(key);
    if (ended) {
      this.#owned.get(shard)?.waiting.delete(key);
      kind.ended?.(shard, key);
      return;
    }
    this.#takeOverWaiting(shard, key);
    if (record) kind.takeOver(shard, record);
  }

  /** Takes a record that another pod has sent along with a message. */
  received(copy: RecordCopy): void {
    if (!this.#parts.mesh.merge(copy)) return;
    const { shard, id: key, epoch, version, bytes } = copy;
    if (!this.#owned.has(shard)) {
      this.#unmerged.get(shard)?.add(copy);
      return;
    }
    this.#takeOverWaiting(shard, key);
    this.#parts.records.of(key).takeOver(shard, { key, epoch, version, bytes, isStale: false });
  }

  /** A former owner gives this pod a record, such as a call in which it still finishes an exchange, or has finished it. */
  adopt(formerOwner: string, copy: RecordCopy): void {
    const owned = this.#owned.get(copy.shard);
    if (!owned) {
      // The record is taken over later with the rest of the shard, or the mesh gives it to the owner.
      this.received(copy);
      return;
    }
    this.#takeOverWaiting(copy.shard, copy.id);
    const kind = this.#parts.records.of(copy.id);
    if (kind.adopt) kind.adopt(copy.bytes);
    else this.#parts.callTakeover.adopt(formerOwner, copy, owned);
  }

  /** A call of a shard of this pod has ended on the pod `from`. */
  endedElsewhere(from: string, cdr: AnsweredCdr): void {
    const { id, shard } = cdr;
    const { calls, closer } = this.#parts;
    const call = calls.get(id);
    if (call) closer.endCopies(shard, call.record);
    else closer.discard(cdr);
    this.#unmerged.get(shard)?.end(id);
    this.#owned.get(shard)?.waiting.delete(id);
    this.#parts.callTakeover.ended(shard, id);
    this.#parts.cdrs.received(from, cdr);
  }

  /** Takes over what waits, one record a step. Ends early if this pod loses the shard, or takes it over again. */
  *#takeOverAll(shard: string, owned: OwnedShard, ready: () => void): Generator<undefined> {
    for (const key of owned.waiting.keys()) {
      if (this.#owned.get(shard) !== owned) break;
      try {
        this.#takeOverWaiting(shard, key);
      } catch (error) {
        reportFailure(this.#runtime, 'UNCAUGHT', error);
      }
      yield undefined;
    }
    owned.progress.begun();
    if (this.#owned.get(shard) === owned) ready();
  }

  /** Takes over the call or copy with this key, if it still waits. */
  #takeOverWaiting(shard: string, key: string): void {
    const owned = this.#owned.get(shard);
    if (!owned?.waiting.has(key)) return;
    const copy = owned.waiting.get(key);
    owned.waiting.delete(key);
    const { calls, callTakeover, records } = this.#parts;
    const returned = calls.inShard(shard, key);
    if (returned) callTakeover.takeOverReturned(returned, copy, owned);
    else if (copy) records.of(key).takeOver(shard, copy, owned.deadOwner);
  }
}
