// The takeover of single answered calls (protocol §4, §5). A call is either new to this pod, or comes back while this
// pod still relays or finishes it. Its re-homing may have to wait for an exchange that is open here or at its former
// owner.

import { takeOverRecord } from '../../../dialog/messages/epoch-cseq.ts';
import { noteFormerPods } from '../../../dialog/record/former-pods.ts';
import { noteUnattended } from '../../../dialog/record/last-alive.ts';
import { isBusy } from '../../../dialog/record/open-request.ts';
import type { DialogRecord, EditableRecord, Leg, OpenRequest } from '../../../dialog/record/record.ts';
import { decodeRecord } from '../../../dialog/record/snapshot.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import { isNewer, type ReplicatedRecord as MeshCopy } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { FORMER_OWNER_MS, type FormerCalls } from '../../calls/former-calls.ts';
import type { LateByes } from '../../calls/ending/late-byes.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import type { OwedResponses } from '../../calls/delivery/owed-responses.ts';
import type { ServiceGaps } from '../../calls/ending/service-gaps.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RecordCopy } from '../../cluster/pod-message.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import { offersOf } from '../../calls/rehoming/call-offers.ts';
import type { Rehoming } from '../../calls/rehoming/rehoming.ts';
import type { MediaMoves } from '../relays/media-moves.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { FormerLegs } from '../../calls/leg-swap/former-legs.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { MovedCalls } from './moved-calls.ts';
import type { OwnedShards, OwnedShard } from './owned-shard.ts';

/** How often this pod checks whether it has waited long enough for an exchange, in ms. */
const EXPIRY_MS = 100;

export interface CallTakeoverParts {
  readonly addresses: ClusterAddresses;
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly formerCalls: FormerCalls;
  readonly formerLegs: FormerLegs;
  readonly gaps: ServiceGaps;
  readonly lateByes: LateByes;
  readonly mediaMoves: MediaMoves;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly operations: Operations;
  readonly owedResponses: OwedResponses;
  readonly owned: OwnedShards;
  readonly siteReach: SiteReach;
  readonly rehoming: Rehoming;
  readonly routes: RouteTable;
  readonly serviceStates: ServiceStates;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** Turns copies into calls of this pod, and has them re-homed: at once, or when an exchange that is open in them has ended. */
export class CallTakeover {
  readonly #runtime: Runtime;
  readonly #parts: CallTakeoverParts;
  /** Calls in which their former owner still finishes an exchange. */
  readonly #awaited = new Set<Call>();
  /** Calls that came back while this pod was still finishing an exchange in them, and until when the exchange delays their re-homing. */
  readonly #unfinished = new Map<Call, number>();
  readonly #expiry: RepeatedTask;

  constructor(runtime: Runtime, parts: CallTakeoverParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#expiry = new RepeatedTask(runtime.wheel, EXPIRY_MS, () => {
      this.#expire();
      return this.#awaited.size > 0 || this.#unfinished.size > 0;
    });
  }

  /** Takes a call over from its copy. Returns undefined if the copy is unreadable, or not that of an answered call. */
  takeOver(shard: string, copy: MeshCopy): Call | undefined {
    const { calls, moved } = this.#parts;
    const owned = this.#parts.owned.get(shard);
    const record = decodeRecord(copy.bytes);
    if (!record) this.#reportBroken(shard, publicPartOf(copy.key));
    if (record?.state !== 'confirmed') return undefined;
    const elsewhere = moved.follow(shard, { record, version: copy.version });
    if (elsewhere) return elsewhere;
    const known = calls.get(record.id);
    if (known && !copy.isStale && offersOf(known)?.hasSent) {
      this.#keep(known, record);
      return known;
    }

    const call = this.#callWith(record, known);
    call.takenFrom = { epoch: record.epoch, version: record.version };
    if (!owned) return call;
    owned.progress.add();
    this.#enter(call, owned, { isStale: copy.isStale, formerOwner: owned.formerOwner });
    return call;
  }

  /**
   * Sorts the calls that this pod already knows of a shard that it has just got. It goes on at once with those that it
   * still acts for. Those that it only relays or finishes are put into `waiting`, to be taken over in their turn.
   */
  takeBack(shard: string, waiting: OwnedShard['waiting']): void {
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
      if (copy && isNewer(copy, record)) this.takeOver(shard, copy);
      else
        this.#parts.writer.edit(call, (own) => {
          takeOverRecord(own, this.#epochOf(own), true);
          this.#parts.addresses.redirect(own);
        });
    }
  }

  /** Takes over a call that has come back to this pod, from its copy if the mesh has one. */
  takeOverReturned(call: Call, copy: MeshCopy | undefined, owned: OwnedShard): void {
    this.#parts.writer.enter(call, { name: 'up' });
    if (!(copy && this.takeOver(call.record.shard, copy))) this.#judgeUnknown(call, owned);
  }

  /** A former owner gives this pod a call in which it still finishes an exchange, or has finished it. */
  adopt(formerOwner: string, copy: RecordCopy, owned: OwnedShard): void {
    const known = this.#parts.calls.get(copy.id);
    // If this pod acts for the call already, its own record is newer.
    if (known && known.phase.name !== 'awaited') return;
    const record = decodeRecord(copy.bytes);
    // The mesh refuses a call that has ended.
    if (!record || !(known ?? this.#parts.mesh.merge(copy))) return;
    const call = this.#callWith(record, known);
    if (!known) owned.progress.add();
    this.#enter(call, owned, { isStale: false, formerOwner });
    this.#parts.writer.save(call, 'now');
  }

  /**
   * Goes on with a call that a partitioned pod has changed, and re-homes it. `merged` has what both pods know. The last
   * argument is the record that the other pod has reported.
   */
  renew(call: Call, merged: EditableRecord, { epoch, version }: DialogRecord): void {
    const { addresses, owned, writer } = this.#parts;

    this.#callWith(merged, call);
    call.takenFrom = { epoch, version };
    addresses.redirect(merged);
    writer.save(call);
    owned.get(merged.shard)?.progress.add();
    this.#rehome(call, false);
  }

  /**
   * Re-homes a call that rang at a dead pod and that this pod has answered. Its caller may have had an answer from the
   * dead pod, too.
   */
  answered(call: Call): void {
    const owned = this.#parts.owned.get(call.record.shard);
    if (!owned || call.phase.name !== 'up') return;
    owned.progress.add();
    this.#rehome(call, false);
  }

  /** Stops waiting for the exchanges that a dead pod was finishing. Returns the shards of their calls. */
  podDied(pod: string): Set<string> {
    return this.#resume(({ phase }) => phase.name === 'awaited' && phase.pod === pod);
  }

  /** Forgets a call that ended elsewhere. The pod that saw the end makes the CDR. */
  ended(shard: string, id: string): void {
    const { calls, closer, lateByes, moved } = this.#parts;
    moved.ended(shard, id);
    const call = calls.inShard(shard, id);
    if (!call) return;
    this.#awaited.delete(call);

    this.#parts.formerLegs.endedElsewhere(call);
    closer.forget(call);
    lateByes.missed(id);
  }

  /** Stops waiting for the exchanges of calls that another pod now acts for. */
  forget(calls: readonly Call[]): void {
    for (const call of calls) {
      this.#awaited.delete(call);
      this.#unfinished.delete(call);
    }
  }

  /** Stops waiting for exchanges that are over, or take too long. */
  #expire(): void {
    const nowMs = this.#runtime.monotonicMs();
    for (const [call, untilMs] of this.#unfinished)
      if (untilMs <= nowMs || !this.#hasOwnExchange(call)) this.#finish(call);
    this.#resume(({ phase }) => phase.name === 'awaited' && phase.untilMs <= nowMs);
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
      this.#parts.closer.forget(call);
    }
  }

  /**
   * Whether this pod still has a transaction open in the call. Other open exchanges come from the newer record of
   * another pod, and only a re-home can finish them.
   */
  #hasOwnExchange({ outbox, record }: Call): boolean {
    const { transactions } = this.#parts;
    const isOwn = ({ branchOut, method }: OpenRequest): boolean =>
      outbox.isWaiting || transactions.hasClient(branchOut, method);
    return record.open.some((open) => !open.acked && isOwn(open));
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

  /**
   * Keeps this pod's record when a copy from a former owner arrives late. That copy must not undo what this pod has
   * sent, so only its note of who has hung up is used (protocol §4).
   */
  #keep(call: Call, late: DialogRecord): void {
    this.#parts.writer.change(call, (record) => (record.hangUp ??= late.hangUp));
  }

  /** Returns the call for a record. A known call adopts the record, and keeps its open transactions. */
  #callWith(record: EditableRecord, known: Call | undefined): Call {
    if (known === undefined) return this.#parts.calls.add(record, { name: 'up' });
    this.#parts.writer.adopt(known, record);
    return known;
  }

  /** Starts to act for a call: now, or when its former owner has finished. */
  #enter(call: Call, owned: OwnedShard, how: { isStale: boolean; formerOwner: string | undefined }): void {
    const { record } = call;
    const { addresses, mesh, writer } = this.#parts;
    if (call.phase.name === 'relayed' || call.phase.name === 'finishing')
      this.#parts.writer.enter(call, { name: 'up' });
    writer.reset(call);
    writer.edit(call, (taken) => {
      noteFormerPods(taken, { pod: mesh.pod, previous: owned.previous });
      this.#noteUnattended(taken, owned, how.isStale);
      this.#runtime.decisions.aboutCall(taken, 'takeover', takeoverText(taken, owned));
      takeOverRecord(taken, this.#epochOf(taken), owned.inSync && !this.#wasLeftAlone(taken, owned));
      addresses.redirect(taken);
    });
    if (record.passed) this.#parts.owedResponses.inherit(call, owned.deadOwner);
    const { formerOwner } = how;
    if (this.#unfinished.has(call)) return;
    if (formerOwner !== undefined && isBusy(record) && mesh.isAlive(formerOwner)) {
      this.#await(call, formerOwner);
      return;
    }
    this.#stopAwaiting(call);
    this.#parts.moved.arrived(call);
    this.#rehome(call, how.isStale);
  }

  /** Leaves a call to the pod that finishes an exchange in it. Further reports of that pod do not prolong the wait. */
  #await(call: Call, pod: string): void {
    const { phase } = call;
    const untilMs = phase.name === 'awaited' ? phase.untilMs : this.#runtime.monotonicMs() + FORMER_OWNER_MS;
    if (this.#parts.writer.enter(call, { name: 'awaited', pod, untilMs })) this.#awaited.add(call);
    this.#expiry.wake();
  }

  #noteUnattended(record: EditableRecord, owned: OwnedShard, isStale: boolean): void {
    const { homeSince, progress, unattendedSinceMs } = owned;
    // A call that comes later, by itself, has had an owner all the time.
    if (unattendedSinceMs === undefined || (progress.hasBegun && record.formerShards.length > 0)) return;
    const isAway = ({ home }: Leg): boolean =>
      isStale || home.pod !== this.#parts.mesh.pod || home.epoch < homeSince;
    for (const leg of record.legs.filter(isAway))
      noteUnattended(leg, Math.min(unattendedSinceMs, this.#earlierFailureMs(record, leg, owned)));
  }

  /**
   * When the pod to which an endpoint sends has failed, if the last owner has failed too before it got to this call;
   * otherwise Infinity. That owner has replicated nothing about the call, so its record does not show the first failure.
   */
  #earlierFailureMs(
    { createdMs, epoch }: DialogRecord,
    { home }: Leg,
    { homeSince, previous }: OwnedShard,
  ): number {
    if (epoch >= homeSince - 1 || home.pod === previous) return Infinity;
    const silentMs = this.#parts.gaps.lastSilenceOf(home.pod) ?? 0;
    return silentMs > createdMs ? silentMs : Infinity;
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

  #rehome(call: Call, isStale: boolean): void {
    const { record } = call;
    const owned = this.#parts.owned.get(record.shard);
    if (!owned) return;
    const { deadOwner, homeSince, inSync, progress } = owned;
    const { mediaMoves, mesh, rehoming, routes, serviceStates } = this.#parts;
    // A step-back counts as a failure, since that pod may also have missed the retransmissions of a 2xx.
    const hasFailed = owned.unattendedSinceMs !== undefined || serviceStates.of(owned.previous) !== 'serving';
    const owner = { pod: mesh.pod, epoch: this.#epochOf(record), homeSince, inSync, isStale, hasFailed };
    const target =
      rehoming.policy.body === 'Inbound' ? (record.media?.target ?? routes.mediaOf(record.route)) : '';
    call.slot.makeWay('rehome');
    const awaitsRelay = mediaMoves.mayNeedRelay(call, target, deadOwner !== undefined);
    const mayBeAlive = mesh.bootOf(owned.previous) === deadOwner?.boot;
    if (!rehoming.begin(call, { ...owner, awaitsRelay, mayBeAlive }, progress))
      progress.settled(call, 'rehomed');
    this.#parts.operations.resume(call, isStale);
  }

  /**
   * Whether the last owner has left the call untouched while an endpoint's home was in another site. The record may
   * then lack what a pod beyond a network partition has sent (protocol §11).
   */
  #wasLeftAlone(record: DialogRecord, { previous }: OwnedShard): boolean {
    const { siteReach } = this.#parts;
    const isRemote = ({ home }: Leg): boolean => !siteReach.isNear(home.pod, previous);
    return record.epoch < this.#epochOf(record) - 1 && record.legs.some(isRemote);
  }

  #epochOf(record: DialogRecord): number {
    return this.#parts.mesh.ownerOf(record.shard)?.epoch ?? record.epoch;
  }

  #stopAwaiting(call: Call): void {
    if (this.#awaited.delete(call)) this.#parts.writer.enter(call, { name: 'up' });
  }

  #reportBroken(shard: string, dialog: string): void {
    this.#runtime.metrics.drops.inc({ reason: 'dialog_record' });
    this.#runtime.log.error('unreadable dialog record', { code: 'DIALOG_RECORD_BROKEN', dialog, shard });
  }
}

/** Why a call has come to this pod: with its shard, or later by itself. */
function takeoverText({ formerShards, shard }: DialogRecord, { progress }: OwnedShard): string {
  const isMoved = formerShards.length > 0 && progress.hasBegun;
  return isMoved ? `takes the call over: it was moved to shard ${shard}` : progress.text;
}
