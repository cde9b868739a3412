// The writer changes the record of a call and replicates it to the standbys.
//
// Invariants:
// 1. Of two replicas of a call, the one with the higher (epoch, version) wins. Each replicated change
//    therefore raises the version, and carries the epoch in which this pod owns the shard.
// 2. Only the owner of a shard replicates. A pod that has lost the shard sends an answered call's record to
//    the new owner instead.
// 3. While a message waits for a standby, all later messages of the call wait behind it in the outbox.
// 4. While a standby is in sync, a request gets no CSeq that a successor could use again (protocol §8).
//    ACK and BYE are exempt.
// 5. `edit` alone replicates nothing. What must survive a failover needs `change`, or `save` afterwards.
//
// Example: the callee answers a re-INVITE with new SDP. The 200 is applied inside `edit`. `saveApplied` then
// raises the version from 4 to 5, sends the record to the standbys, and holds the 200 until a standby
// acknowledges. If the pod dies after that, its successor re-homes the call with the new SDP. If no standby
// acknowledges in time, the 200 is sent anyway and counted as an unprotected answer.

import type { Applied } from '../../dialog/record/apply.ts';
import { mayUseCSeq } from '../../dialog/messages/epoch-cseq.ts';
import type { DialogRecord, EditableRecord, Leg, LegIndex } from '../../dialog/record/record.ts';
import { encodeRecord } from '../../dialog/record/snapshot.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../sip/index.ts';
import { EDIT, ENTER, type RecordHolder } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { RecordCopy } from '../cluster/pod-message.ts';
import type { RouteTable } from '../routing/routes/routes.ts';
import type { CallPhase } from './call-phase.ts';
import type { CallTable } from './call-table.ts';
import type { Call, CopiedCSeqs } from './call.ts';
import { protectTimeoutMs, type CopyWaits } from './copy-waits.ts';
import type { FormerCalls } from './former-calls.ts';

export interface CallWriterParts {
  readonly calls: CallTable;
  readonly config: ProxyConfig;
  readonly copies: CopyWaits;
  readonly formerCalls: FormerCalls;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly routes: RouteTable;
}

/** When the standbys get a change, and how long what follows from it waits for them. */
export type Durability =
  /** The standbys get the change only with the next replicated one. */
  | 'local'
  /** The standbys get the change with the next batch. Nothing waits; `now` sends it at once. */
  | 'soon'
  | 'now'
  /** What follows waits for a standby as long as the settings in `replication` allow. */
  | 'request'
  /** Like `request`, and if no standby has acknowledged by then, that counts as an unprotected answer. */
  | 'answer'
  /** What follows waits for a standby whatever `replication` says. Without a standby in sync, the lease is enough. */
  | 'confirmed'
  /** Like `confirmed`, but if a remote standby is in sync, a remote standby must acknowledge the change. */
  | 'remote';

/** A record as the writer lends it out. The epoch and the version decide which replica wins, so an edit cannot set them. */
type RecordDraft = Omit<EditableRecord, 'epoch' | 'version'> & Pick<DialogRecord, 'epoch' | 'version'>;

/** The action that follows a change. `isSafe` says whether the change is as durable as was asked for. */
type AfterChange = (isSafe: boolean) => void;

/**
 * How long a request waits for a copy before it may have a CSeq, in ms. A standby that takes longer does not count as in
 * sync.
 */
const COPY_TIMEOUT_MS = 4_000;

/** Methods that never wait for a CSeq: an ACK has that of its INVITE, and no request follows a BYE. */
const NEVER_HELD: ReadonlySet<string> = new Set(['ACK', 'BYE']);

/**
 * Changes the records of calls, which are read-only for all other classes. It replicates the changes, and holds
 * messages back until a standby has them (promise 2).
 */
export class CallWriter {
  readonly #runtime: Runtime;
  readonly #parts: CallWriterParts;

  constructor(runtime: Runtime, parts: CallWriterParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Edits the record of a call, and saves it. */
  change(call: Call, edit: (record: RecordDraft) => void, durability?: Durability, then?: AfterChange): void {
    this.#parts.calls.update(call, edit);
    this.save(call, durability, then);
  }

  /**
   * Edits a record without replicating it: to apply a message, or to note what the standbys need only with the next
   * change. The edit must not give the call another endpoint.
   */
  edit<Result>(call: Call, edit: (record: RecordDraft) => Result): Result {
    call.noteChange();
    return edit(call[EDIT]);
  }

  /**
   * Saves what a message has changed, and delivers the message. If it completes an offer and answer, the delivery waits
   * for a standby's acknowledgement.
   */
  saveApplied(call: Call, applied: Applied, deliver: () => void): void {
    if (applied.completesOfferAnswer) {
      this.save(call, 'answer', deliver);
      return;
    }
    if (applied.changed) this.save(call);
    deliver();
  }

  /** Gives the standbys the record as it is. Until `then` runs, later messages of the call wait. */
  save(call: Call, durability: Durability = 'soon', then?: AfterChange): void {
    if (durability === 'local' || call.phase.name === 'ringing') {
      call.measure();
      then?.(true);
      return;
    }
    const sequence = this.#write(call, durability !== 'soon');
    if (!then) return;
    if (durability === 'soon' || durability === 'now') then(true);
    else if (durability === 'request' || durability === 'answer')
      this.#protect(call, sequence, durability, then);
    else this.#confirm(call, sequence, durability, then);
  }

  /** The callee has answered. The answer goes on when a standby has the call, or the wait is over. */
  answered(call: Call, then: AfterChange): void {
    call[ENTER]({ name: 'up' });
    this.save(call, 'answer', then);
  }

  /**
   * Lets this pod act for a call that has come from another pod (`up`), or wait for that pod first (`awaited`). Returns
   * false if the call's phase does not allow that.
   */
  enter(call: Call, phase: CallPhase & { name: 'up' | 'awaited' }): boolean {
    return call[ENTER](phase);
  }

  /**
   * Replaces a call's record with one that another pod has written, and interrupts this pod's operations on the call.
   */
  adopt(call: Call, record: EditableRecord): void {
    this.#runtime.clock.adopt(record);
    this.#parts.routes.completeRewrites(record);
    this.#parts.calls.update(call, () => {
      Object.assign(call, { record, [EDIT]: record } satisfies RecordHolder);
    });
    call.slot.clear();
  }

  /** Saves a call with a version above that of a copy which the standbys must forget. */
  supersede(call: Call, version: number): void {
    const record = call[EDIT];
    record.version = Math.max(record.version, version);
    this.save(call, 'now');
  }

  /**
   * Tells the standbys of a shard to which shard a call has moved. Returns the sequence of that change, or undefined if
   * another pod owns the shard.
   */
  saveDeparture(
    shard: string,
    { id, version }: Pick<DialogRecord, 'id' | 'version'>,
    prompt: boolean,
  ): number | undefined {
    return this.#parts.mesh[EDIT].put({ shard, key: id, version, prompt }) || undefined;
  }

  /** Replicates a call that has come from another shard, with the same version that it had in that shard. */
  saveArrival({ record: { id, shard, version } }: Call): void {
    this.#parts.mesh[EDIT].put({ shard, key: id, version, prompt: true });
  }

  /** Makes the next version of a record. Returns its sequence, or undefined if another pod owns the shard and gets the call. */
  #write(call: Call, prompt: boolean): number | undefined {
    const { mesh } = this.#parts;
    const record = call[EDIT];
    const owner = mesh.ownerOf(record.shard);
    record.version++;
    call.measure();
    if (owner?.pod !== mesh.pod) {
      if (owner && record.state === 'confirmed') this.#giveTo(owner.pod, call);
      return undefined;
    }
    // The shard is returning to this pod. The record is not replicated, since in the new epoch it would win over the
    // record of the pod that owned the shard in between.
    if (call.isTakenOver && call.phase.name === 'finishing') return undefined;
    const broken = brokenInvariant(call, owner.epoch);
    if (broken !== undefined)
      this.#runtime.log.error('inconsistent call', {
        code: 'CALL_INVARIANT',
        dialog: publicPartOf(record.id),
        broken,
      });
    record.epoch = owner.epoch;
    const sequence =
      mesh[EDIT].put({ shard: record.shard, key: record.id, version: record.version, prompt }) || undefined;
    if (sequence !== undefined) call.replication.sent ??= { sequence, cseqs: copiedCSeqs(record) };
    return sequence;
  }

  #protect(call: Call, sequence: number | undefined, message: 'answer' | 'request', then: AfterChange): void {
    const { config, copies, mesh } = this.#parts;
    const unprotected = message === 'answer' ? this.#runtime.metrics.unprotectedAnswers : undefined;
    if (config.replication.durability === 'async') {
      then(true);
    } else if (sequence === undefined || mesh.inSyncStandbys(call.record.shard) === 0) {
      unprotected?.inc({ reason: 'no_standby' });
      then(sequence === undefined);
    } else {
      copies.hold(
        call,
        { sequence, timeoutMs: protectTimeoutMs(this.#parts, call.record.shard) },
        (outcome) => {
          if (outcome === 'timeout') unprotected?.inc({ reason: 'timeout' });
          then(outcome === 'copied');
        },
      );
    }
  }

  #confirm(call: Call, sequence: number | undefined, by: 'confirmed' | 'remote', then: AfterChange): void {
    const { copies, mesh } = this.#parts;
    const { shard } = call.record;
    if (sequence === undefined || mesh.inSyncStandbys(shard) === 0) {
      then(mesh.mayAct(shard));
      return;
    }
    const isRemote = by === 'remote' && (mesh.remoteCopies(shard)?.inSync ?? 0) > 0;
    copies.hold(call, { sequence, isRemote }, (outcome) => {
      then(outcome === 'copied');
    });
  }

  /** Makes the outbox wait if a standby must have a newer copy before this request of an endpoint may have a CSeq (protocol §8). */
  prepareRequest(call: Call, { method }: SipMessage): void {
    if (call.outbox.isWaiting || NEVER_HELD.has(method)) return;
    if (this.#mayUseNextCSeq(call, 0) && this.#mayUseNextCSeq(call, 1)) return;
    const sequence = this.#write(call, true);
    if (sequence === undefined) return;
    this.#parts.copies.hold(call, { sequence, timeoutMs: COPY_TIMEOUT_MS }, (outcome) => {
      if (outcome === 'timeout') call.replication.acknowledged = undefined;
    });
  }

  /** Resets what is known about a call's replicas, after its record was loaded from a replica. */
  reset({ record, replication }: Call): void {
    replication.acknowledged = copiedCSeqs(record);
    replication.sent = undefined;
  }

  /**
   * Whether a request of the pod's own may take the next CSeq of a leg now. It may not while messages wait in the
   * outbox, which it would overtake. If the CSeq is too high for the standbys' replica, this method sends them a newer
   * one, so that a later try succeeds.
   */
  prepareCSeq(call: Call, leg: LegIndex): boolean {
    if (call.outbox.isWaiting) return false;
    if (this.#mayUseNextCSeq(call, leg)) return true;
    this.#write(call, true);
    return false;
  }

  /** Whether the next CSeq of a leg is below the first one that a successor would use (protocol §8). */
  #mayUseNextCSeq({ record, replication }: Call, leg: LegIndex): boolean {
    const { sent } = replication;
    if (sent && this.#parts.copies.isCopied(record.shard, sent.sequence)) {
      replication.acknowledged = sent.cseqs;
      replication.sent = undefined;
    }
    if (!replication.acknowledged || this.#parts.mesh.inSyncStandbys(record.shard) === 0) return true;
    return mayUseCSeq(record.legs[leg].localCSeq + 1, record.epoch, replication.acknowledged[leg]);
  }

  /** Gives an answered call to the pod that owns its shard by now. That pod re-homes it once no exchange is open here. */
  #giveTo(owner: string, call: Call): void {
    const { mesh, messenger, formerCalls } = this.#parts;
    const record = copyOf(call);
    // If the owner dies right after, this pod has the copy that the next one fetches.
    mesh.merge(record);
    messenger.send(owner, { kind: 'adopt', record });
    formerCalls.add(record.shard, [call], this.#runtime.monotonicMs());
  }
}

/**
 * Checks a record that the owner of `epoch` is about to replicate. Returns the broken invariant in words, or undefined.
 */
function brokenInvariant({ phase, record }: Call, epoch: number): string | undefined {
  const [caller, callee] = record.legs;
  if (Math.max(record.epoch, caller.localCSeqEpoch, callee.localCSeqEpoch) > epoch)
    return 'is from a later epoch';
  if (phase.name === 'ended' && record.state !== 'ended') return 'would come back after its end';
  if (record.replacement?.calling && record.replacement.switched) return 'gets two new servers at once';
  return undefined;
}

/** A call's record as other pods get it. */
export function copyOf({ record }: Call): RecordCopy {
  const { shard, id, epoch, version } = record;
  return { shard, id, epoch, version, bytes: encodeRecord(record) };
}

/** The CSeqs that a copy of the record has if it is made now. */
function copiedCSeqs({ legs }: DialogRecord): CopiedCSeqs {
  const ofLeg = ({ localCSeq, localCSeqEpoch }: Leg): CopiedCSeqs[LegIndex] => ({
    last: localCSeq,
    epoch: localCSeqEpoch,
  });
  return [ofLeg(legs[0]), ofLeg(legs[1])];
}
