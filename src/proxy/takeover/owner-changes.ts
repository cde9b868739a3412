import { takeOverRecord } from '../../dialog/epoch-cseq.ts';
import { noteFormerPods } from '../../dialog/former-pods.ts';
import { isBusy } from '../../dialog/open-request.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import { decodeRecord } from '../../dialog/snapshot.ts';
import { publicPartOf } from '../../dialog/token.ts';
import {
  isNewer,
  type Merged,
  type ReplicatedRecord as MeshCopy,
  type TakenOver,
} from '../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { TimeSlices } from '../../runtime/time-slices.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { AnsweredCdr, CdrWriter } from '../calls/cdr/cdr-writer.ts';
import { FORMER_OWNER_MS, type FormerCalls } from '../calls/former-calls.ts';
import type { Replicator } from '../calls/replicator.ts';
import type { RingingCopies } from '../calls/ringing-copies.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { RecordCopy } from '../cluster/pod-message.ts';
import type { Registrations } from '../phones/registrations.ts';
import type { MediaMoves } from '../rehoming/media-moves.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { RouteTable } from '../routes/routes.ts';
import type { MovedCalls } from './moved-calls.ts';
import type { RingingTakeover } from './ringing-takeover.ts';
import { TakeoverProgress, type TakeoverHistory } from './takeover-progress.ts';
import { UnmergedRecords } from './unmerged-records.ts';

/** How often this pod checks whether it has waited or relayed long enough, in ms. */
const EXPIRY_MS = 100;

/** What a change of owner affects. */
export interface OwnerChangeParts {
  readonly addresses: ClusterAddresses;
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly history: TakeoverHistory;
  readonly mediaMoves: MediaMoves;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly rehoming: Rehoming;
  readonly formerCalls: FormerCalls;
  readonly registrations: Registrations;
  readonly replicator: Replicator;
  readonly ringing: RingingCopies;
  readonly ringingTakeover: RingingTakeover;
  readonly routes: RouteTable;
}

/** A shard that this pod acts for. */
interface OwnedShard {
  /** First epoch of this pod's uninterrupted ownership. */
  readonly homeSince: number;
  readonly inSync: boolean;
  readonly progress: TakeoverProgress;
  /** The former owner, '' for none. */
  readonly previous: string;
  /** The pod whose death gives this one the shard. */
  readonly deadOwner: string | undefined;
  /** The pod that handed the shard over and finishes the exchanges that were open. */
  readonly formerOwner: string | undefined;
  /** By key, what is not taken over yet: copies, and calls that only this pod knows, without one. */
  readonly waiting: Map<string, MeshCopy | undefined>;
}

/** Takes over the calls of shards that this pod gets, and gives up those of shards that it loses. */
export class OwnerChanges {
  readonly #runtime: Runtime;
  readonly #parts: OwnerChangeParts;
  readonly #owned = new Map<string, OwnedShard>();
  /** Records that arrive between election and takeover, by shard. */
  readonly #unmerged = new Map<string, UnmergedRecords>();
  readonly #awaited = new Set<Call>();
  /** Calls that came back while this pod was still finishing an exchange in them, and until when the exchange delays their re-homing. */
  readonly #unfinished = new Map<Call, number>();
  readonly #expiry: RepeatedTask;
  readonly #slices: TimeSlices;

  constructor(runtime: Runtime, parts: OwnerChangeParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
    this.#expiry = new RepeatedTask(runtime.wheel, EXPIRY_MS, () => {
      this.#expire();
      return this.#awaited.size > 0 || this.#unfinished.size > 0 || !parts.formerCalls.isEmpty;
    });
  }

  /** This pod owns the shard, has all copies, and may act. Calls `ready` when it has taken over all calls. */
  takenOver(event: TakenOver, ready: () => void): void {
    const { shard, epoch, reason, previous, why } = event;
    const from = previous?.pod ?? '';
    const progress = new TakeoverProgress(this.#runtime, { shard, epoch, reason, from, why });
    this.#parts.history.add(progress);
    const before = reason === 'renew' ? this.#owned.get(shard) : undefined;
    const owned: OwnedShard = {
      homeSince: before?.homeSince ?? event.firstEpoch,
      inSync: event.inSync,
      progress,
      previous: from,
      deadOwner: reason === 'dead' ? from : undefined,
      formerOwner: reason === 'handover' ? from : undefined,
      waiting: new Map(event.records.map((copy) => [copy.key, copy])),
    };
    this.#owned.set(shard, owned);
    this.#unmerged.get(shard)?.mergeInto(owned.waiting);
    this.#unmerged.delete(shard);
    this.#takeBack(shard, owned.waiting);
    this.#slices.add(this.#takeOverAll(shard, owned, ready));
  }

  /** A handover begins. The next owner must not get calls that are about to end. */
  paused(shard: string): void {
    this.#parts.ringing.withdraw(shard);
    for (const { phase, record } of this.#parts.calls.values())
      if (phase.name === 'ending' && record.shard === shard) this.#parts.mesh.end(shard, record.id);
  }

  /** Another pod owns the shard. This one finishes open exchanges, and relays late messages. */
  lost(shard: string): void {
    const { calls, moved, registrations, rehoming, formerCalls, replicator, ringing } = this.#parts;
    this.#owned.delete(shard);
    this.#unmerged.delete(shard);
    ringing.lost(shard);
    registrations.lost(shard);
    const lost = [...calls.values()].filter(
      ({ phase, record }) => record.shard === shard && phase.name !== 'ringing',
    );
    for (const call of lost) {
      rehoming.stop(call);
      // From now on requests may reach the other pod instead.
      call.skipped = undefined;
      this.#awaited.delete(call);
      this.#unfinished.delete(call);
    }
    formerCalls.add(shard, lost, this.#runtime.monotonicMs());
    moved.ownerChanged(shard);
    this.#expiry.wake();
    replicator.releaseAll(shard);
  }

  /** A new owner is known. If it is another pod, it gets the calls that this one finishes. */
  ownerChanged(shard: string): void {
    const { mesh, moved, formerCalls, replicator } = this.#parts;
    if (mesh.owns(shard)) this.#unmerged.set(shard, new UnmergedRecords());
    else this.#unmerged.delete(shard);
    moved.ownerChanged(shard);
    if (!mesh.owns(shard)) for (const call of formerCalls.finishing(shard)) replicator.replicate(call, true);
  }

  /** Whether this pod still handles the calls of the shard: until `lost`, even if the mesh knows another owner already. */
  actsFor(shard: string): boolean {
    return this.#owned.has(shard);
  }

  /** A pod died: the exchanges that it was finishing are over. Returns the shards of their calls. */
  podDied(pod: string): Set<string> {
    return this.#resume(({ phase }) => phase.name === 'awaited' && phase.pod === pod);
  }

  /** Forgets calls that were relayed long enough, and stops waiting for former owners that take too long. */
  #expire(): void {
    const nowMs = this.#runtime.monotonicMs();
    const { calls, moved, formerCalls } = this.#parts;
    for (const call of formerCalls.takeExpired(nowMs)) if (!moved.has(call.record.id)) calls.remove(call);
    for (const [call, untilMs] of this.#unfinished)
      if (untilMs <= nowMs || !isBusy(call.record)) this.#finish(call);
    this.#resume(({ phase }) => phase.name === 'awaited' && phase.untilMs <= nowMs);
  }

  /** The copy of another pod was newer, or says that the call is over. */
  merged({ shard, key, record, ended }: Merged): void {
    if (ended) this.#owned.get(shard)?.waiting.delete(key);
    else this.#takeOverWaiting(shard, key);
    if (ended && this.#parts.registrations.isKey(key)) this.#parts.registrations.ended(key);
    else if (ended) this.#end(shard, key);
    else if (record) this.#takeOver(shard, record);
  }

  /** Another pod sent a record with a message. */
  received(copy: RecordCopy): void {
    if (!this.#parts.mesh.merge(copy)) return;
    const { shard, id: key, epoch, version, bytes } = copy;
    if (!this.#owned.has(shard)) {
      this.#unmerged.get(shard)?.add(copy);
      return;
    }
    this.#takeOverWaiting(shard, key);
    this.#takeOver(shard, { key, epoch, version, bytes, doubtful: false });
  }

  /** A former owner gives this pod a call in which it still finishes an exchange, or has finished it. */
  adopt(formerOwner: string, copy: RecordCopy): void {
    const owned = this.#owned.get(copy.shard);
    if (!owned) {
      // It comes back with all others, or the mesh gives it to the owner.
      this.received(copy);
      return;
    }
    this.#takeOverWaiting(copy.shard, copy.id);
    const known = this.#parts.calls.get(copy.id);
    // If this pod acts for the call already, its own record is newer.
    if (known && known.phase.name !== 'awaited') return;
    const record = decodeRecord(copy.bytes);
    if (!record) return;
    const call = this.#callWith(record, known);
    if (!known) owned.progress.add();
    this.#enter(call, owned, { doubtful: false, formerOwner });
    this.#parts.replicator.replicate(call, true);
  }

  /** A call of a shard of this pod has ended on another one. */
  endedElsewhere(cdr: AnsweredCdr): void {
    const { id, shard } = cdr;
    this.#parts.mesh.end(shard, id);
    this.#unmerged.get(shard)?.end(id);
    this.#owned.get(shard)?.waiting.delete(id);
    this.#end(shard, id);
    this.#parts.cdrs.received(cdr);
  }

  /** Takes over what waits, one call a step. Ends early if this pod loses the shard, or takes it over again. */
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

  /** The calls of a shard that this pod knows: it goes on with those that it acts for, and the others wait for their turn. */
  #takeBack(shard: string, waiting: OwnedShard['waiting']): void {
    const { calls, formerCalls } = this.#parts;
    formerCalls.take(shard);
    for (const call of calls.values()) {
      const { phase, record } = call;
      if (record.shard !== shard) continue;
      const copy = waiting.get(record.id);
      if (phase.name === 'relayed' || phase.name === 'finishing') {
        if (phase.name === 'finishing') this.#leaveUnfinished(call);
        waiting.set(record.id, copy);
        continue;
      }
      waiting.delete(record.id);
      if (copy && isNewer(copy, record)) this.#takeOver(shard, copy);
      else {
        takeOverRecord(record, this.#epochOf(record), true);
        this.#parts.addresses.redirect(record);
      }
    }
  }

  /** Takes over the call or copy with this key, if it still waits. */
  #takeOverWaiting(shard: string, key: string): void {
    const owned = this.#owned.get(shard);
    if (!owned?.waiting.has(key)) return;
    const copy = owned.waiting.get(key);
    owned.waiting.delete(key);
    const returned = this.#parts.calls.inShard(shard, key);
    returned?.enter({ name: 'up' });
    if (!(copy && this.#takeOver(shard, copy, owned.deadOwner)) && returned)
      this.#judgeUnknown(returned, owned);
  }

  /**
   * Decides what becomes of a call that came back and has no copy in the mesh. If this pod has changed it since its election, there
   * cannot be a copy. Any other call has ended elsewhere.
   */
  #judgeUnknown(call: Call, { homeSince, progress }: OwnedShard): void {
    if (call.record.epoch >= homeSince) {
      this.#leaveUnfinished(call);
      progress.add();
    } else {
      this.#parts.calls.end(call);
    }
  }

  #leaveUnfinished(call: Call): void {
    this.#unfinished.set(call, this.#runtime.monotonicMs() + FORMER_OWNER_MS);
    this.#expiry.wake();
  }

  /** Re-homes a call whose exchange is over: its endpoints may have learnt another pod's address meanwhile. */
  #finish(call: Call): void {
    this.#unfinished.delete(call);
    if (this.#parts.calls.get(call.record.id) === call) this.#rehome(call, false);
  }

  /** `deadOwner` is left out for copies that turn up later: a ringing call may be long over by then. */
  #takeOver(shard: string, copy: MeshCopy, deadOwner?: string): Call | undefined {
    const { calls, moved, registrations, rehoming, ringing, ringingTakeover } = this.#parts;
    const owned = this.#owned.get(shard);
    if (ringing.isKey(copy.key)) {
      ringingTakeover.takeOver(shard, copy, deadOwner);
      return undefined;
    }
    if (registrations.isKey(copy.key)) {
      registrations.takeOver(copy);
      return undefined;
    }
    const record = decodeRecord(copy.bytes);
    if (!record) this.#reportBroken(shard, publicPartOf(copy.key));
    if (record?.state !== 'confirmed') return undefined;
    const elsewhere = moved.follow(shard, { record, version: copy.version });
    if (elsewhere) return elsewhere;
    const known = calls.get(record.id);
    if (known) rehoming.stop(known);
    const call = this.#callWith(record, known);
    if (!owned) return call;
    owned.progress.add();
    this.#enter(call, owned, { doubtful: copy.doubtful, formerOwner: owned.formerOwner });
    return call;
  }

  /** What is open in a known call continues with its newest record. */
  #callWith(record: DialogRecord, known: Call | undefined): Call {
    if (known === undefined) return this.#parts.calls.add(record, { name: 'up' });
    known.record = record;
    return known;
  }

  /** Starts to act for a call: now, or when its former owner has finished. */
  #enter(call: Call, owned: OwnedShard, how: { doubtful: boolean; formerOwner: string | undefined }): void {
    const { record } = call;
    const { addresses, mesh, replicator } = this.#parts;
    if (call.phase.name === 'relayed') call.enter({ name: 'up' });
    replicator.reset(call);
    noteFormerPods(record, { pod: mesh.pod, previous: owned.previous });
    takeOverRecord(record, this.#epochOf(record), owned.inSync);
    addresses.redirect(record);
    const { formerOwner } = how;
    if (this.#unfinished.has(call)) return;
    if (formerOwner !== undefined && isBusy(record) && mesh.isAlive(formerOwner)) {
      const untilMs = this.#runtime.monotonicMs() + FORMER_OWNER_MS;
      if (call.enter({ name: 'awaited', pod: formerOwner, untilMs })) this.#awaited.add(call);
      this.#expiry.wake();
      return;
    }
    this.#stopAwaiting(call);
    this.#parts.moved.arrived(call);
    this.#rehome(call, how.doubtful);
  }

  /** Acts for the awaited calls that match; returns their shards, whose held requests can go on. */
  #resume(matches: (call: Call) => boolean): Set<string> {
    const shards = new Set<string>();
    for (const call of [...this.#awaited].filter(matches)) {
      this.#stopAwaiting(call);
      if (this.#parts.calls.get(call.record.id) === call) this.#rehome(call, false);
      shards.add(call.record.shard);
    }
    return shards;
  }

  #rehome(call: Call, doubtful: boolean): void {
    const { record } = call;
    const owned = this.#owned.get(record.shard);
    if (!owned) return;
    const { deadOwner, homeSince, inSync, progress } = owned;
    const { mediaMoves, mesh, rehoming, routes } = this.#parts;
    const owner = { pod: mesh.pod, epoch: this.#epochOf(record), homeSince, inSync, doubtful };
    const target = rehoming.renewsMedia ? (record.media?.target ?? routes.mediaOf(record.route)) : '';
    const awaitsRelay = mediaMoves.mayNeedRelay(call, target, deadOwner !== undefined);
    if (!rehoming.begin(call, { ...owner, awaitsRelay }, progress)) progress.settled(call, 'rehomed');
  }

  #epochOf(record: DialogRecord): number {
    return this.#parts.mesh.ownerOf(record.shard)?.epoch ?? record.epoch;
  }

  #stopAwaiting(call: Call): void {
    if (this.#awaited.delete(call)) call.enter({ name: 'up' });
  }

  /** Forgets a call that ended elsewhere. The pod that saw the end makes the CDR. */
  #end(shard: string, id: string): void {
    const { calls, moved, rehoming } = this.#parts;
    moved.ended(shard, id);
    const call = calls.inShard(shard, id);
    if (!call) return;
    this.#awaited.delete(call);
    rehoming.stop(call);
    calls.end(call);
  }

  #reportBroken(shard: string, dialog: string): void {
    this.#runtime.metrics.drops.inc({ reason: 'dialog_record' });
    this.#runtime.log.error('unreadable dialog record', { code: 'DIALOG_RECORD_BROKEN', dialog, shard });
  }
}
