// The object for one call on this pod. It holds the replicated record, the call's phase, outbox and operation slot, and
// the local state that other classes keep for the call, which is lost in a failover.

import type { DialogRecord, EditableRecord, HangUp, LegIndex } from '../../dialog/record/record.ts';
import { earlyDialogBytes, recordBytes, uncopiedBytes } from '../../dialog/record/record-bytes.ts';
import type { SipMessage } from '../../sip/index.ts';
import { EDIT, ENTER } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CallSigns } from '../cdr/diagnosis/signs.ts';
import type { MediaCall } from '../media/media-sessions.ts';
import type { Server } from '../routing/targets/server.ts';
import { Outbox } from '../transactions/outbox.ts';
import type { TransactionAccount } from '../transactions/transaction-bytes.ts';
import type { Flow } from '../transport/flow.ts';
import { mayFollow, type CallPhase, type PhaseName } from './call-phase.ts';
import { whyNot, type Action, type Leases, type Obstacle } from './call-rights.ts';
import { ruleOf, type Activity, type Intent, isOutlasted } from './operations/operation-rules.ts';
import { OperationSlot } from './operations/operation-slot.ts';

/** The caller's leg and the callee's. */
export const BOTH_LEGS: readonly LegIndex[] = [0, 1];

/** The `reviewSecond` of a call that the next round reviews. */
export const QUEUED = -2;

/** For each leg, its last CSeq in a copy of the record, and the epoch in which that was used (protocol §8). */
export type CopiedCSeqs = Readonly<Record<LegIndex, { last: number; epoch: number }>>;

/** Which CSeqs of a call the standbys have. Written by `CallWriter`. */
export interface ReplicationState {
  /** The CSeqs in a version that a standby is known to have. */
  acknowledged: CopiedCSeqs | undefined;
  /** The CSeqs in a later version, and the sequence whose acknowledgement confirms it. */
  sent: { sequence: number; cseqs: CopiedCSeqs } | undefined;
}

/** What the keep-alive knows of one endpoint. */
export interface KeepAliveState {
  /** The endpoint has sent a message since the last check. Written by {@link Call.noteHeard}. */
  isHeard: boolean;
  /** When the endpoint was last heard or asked, by the wall clock. */
  atMs: number;
  /** An OPTIONS is open. */
  isAsked: boolean;
  /** OPTIONS in a row without an answer. */
  misses: number;
  /**
   * Whether the endpoint answers OPTIONS: false if it ignores or denies them all. Undefined until it has answered one,
   * or ignored one and sent something else.
   */
  answers: boolean | undefined;
}

/** A request that waits for the response of a server. */
export interface WaitingRequest {
  /** Refuses the request, because that server is gone. */
  interrupt(): void;
}

/** Sees the requests of the endpoints of a call, and where they have arrived. */
export interface RequestWatcher {
  requested(leg: LegIndex, request: SipMessage, flow: Flow): void;
}

/** The state of a call while the pod retransmits its 2xx responses. */
export interface Repeats {
  /** The requests of the callee that wait for the caller's first ACK, and what ends their wait. */
  early?: Outbox | undefined;
  release?: () => void;
}

/** What each call reports to the call table, and what it needs from the pod. */
export interface CallEvents {
  readonly leases: Leases;
  /** The table of phases does not allow this phase after the current one. */
  rejected(call: Call, phase: PhaseName): void;
  /** The call has left the phase `from` for its current one. */
  entered(call: Call, from: PhaseName): void;
  /** Something has changed that may bring the call's next deadline forward. */
  changed(call: Call): void;
  /** The record may have changed. The estimated memory of the call, and that of a copy, have grown by this many bytes. */
  resized(call: Call, bytes: number, copyBytes: number): void;
}

/** A call on this pod: the record that other pods have copies of, and what only this pod knows. */
export class Call implements MediaCall {
  /** `CallWriter` changes it, and replaces it by that of another pod. */
  readonly record: DialogRecord;
  readonly [EDIT]: EditableRecord;
  /** When the call came to this pod, by the wall clock. */
  readonly addedMs: number;
  /** Changed only by `ENTER`. */
  readonly phase: CallPhase;
  readonly outbox: Outbox;
  readonly slot: OperationSlot = new OperationSlot();
  readonly replication: ReplicationState = { acknowledged: undefined, sent: undefined };
  /**
   * The server of each leg, while this pod counts the call, and during a replacement the other one that has a dialog in it. Written by
   * `ServerCalls`.
   */
  readonly servers: [Server | undefined, Server | undefined, Server | undefined] = [
    undefined,
    undefined,
    undefined,
  ];
  /** The endpoint that has answered 481 first, and when. Written by `LateByes`. */
  unknownSince: Omit<HangUp, 'reason'> | undefined;
  /** What the keep-alive knows of the endpoints; undefined while it does not watch the call. */
  keepAlive: readonly [KeepAliveState, KeepAliveState] | undefined;
  /** Set from the start of a re-home on. Written by `Rehoming`. */
  rehomed: RequestWatcher | undefined;
  /** Written by `OwedAnswers`. */
  repeats: Repeats | undefined;
  /** How long the answer waited in this pod for a standby or a claim, before it was sent to the caller. */
  answerWaitMs = 0;
  /** How long after the answer the caller's first ACK reached this pod; Infinity if the call ends without that ACK. */
  ackDelayMs = 0;
  /** Whether the caller has sent a request that only a dialog which it wants gets, such as a hold or a digit. */
  isWanted = false;
  /** What the call's diagnosis needs to know besides the record; undefined in a call without incident. */
  signs: CallSigns | undefined;
  /** Whether its INVITE first went to a pod that has died. The caller may have retransmitted it to a third pod meanwhile. */
  isResumed = false;
  /** The balance key of the call, and the servers at which it counts. Written by `CallKeys`. */
  countedKey: { key: string; servers: Server[] } | undefined;
  hasLostMedia = false;
  relayedOffer: MediaCall['relayedOffer'];
  /**
   * Set when an endpoint has rejected a CSeq or dialog of this pod while the pod had no lease. Another pod may then
   * have taken the call over, so requests wait for the lease. The next request clears the flag.
   */
  needsLease = false;
  /** When this pod last lost the call, that was without a handover, so the next owner does not wait for this pod. Features ask `may` instead. */
  isTakenOver = false;
  /** The routes and targets towards whose limits the call does not count. Written by `CallTable`. */
  exemptFrom: readonly string[] | undefined;
  /** When a network partition last explained why a session was not refreshed, by the wall clock. */
  unconfirmedMs = 0;
  /** The copy from which the call was taken over last. */
  takenFrom: Pick<DialogRecord, 'epoch' | 'version'> | undefined;
  /** The requests that await the response of a server which may be replaced. Written by `InDialogExchange`. */
  waitingRequests: Set<WaitingRequest> | undefined;
  /** The unanswered requests of the endpoints that this pod has passed on, except INVITE and BYE. Written by `InDialogExchange`. */
  passing: Set<SipMessage> | undefined;
  /** Called when the call leaves the table of this pod. */
  left: (() => void) | undefined;
  /** The transactions of requests within the call. Written by `Transactions`. */
  readonly transactions: TransactionAccount = { bytes: 0 };
  /** The second of the wall clock in which the call is reviewed next, if not negative. Written by `CallReviews`. */
  reviewSecond = -1;

  readonly #events: CallEvents;
  #bytes = 0;
  #copyBytes = 0;

  constructor(record: EditableRecord, phase: CallPhase, events: CallEvents, runtime: Runtime) {
    this.addedMs = runtime.wallMs();
    this.outbox = new Outbox(runtime);
    this.record = record;
    this[EDIT] = record;
    this.phase = phase;
    this.#events = events;
  }

  /** Estimated memory when it was last measured. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Estimated memory of a replica on a standby, when the call was last measured. */
  get copyBytes(): number {
    return this.#copyBytes;
  }

  /**
   * Estimates the call's memory again, and notifies its operation. Call it when the record or the early dialogs have
   * changed.
   */
  measure(): void {
    const before = this.#bytes;
    const copyBefore = this.#copyBytes;
    this.#bytes = recordBytes(this.record);
    this.#copyBytes = this.#bytes - uncopiedBytes(this.record);
    if (this.phase.name === 'ringing')
      for (const dialog of this.phase.setup.early) this.#bytes += earlyDialogBytes(dialog);
    this.#events.resized(this, this.#bytes - before, this.#copyBytes - copyBefore);
    this.noteChange();
    this.slot.change?.notify();
  }

  /** Has the call's deadlines computed again. Changes of the record and the phase do that by themselves. */
  noteChange(): void {
    if (this.reviewSecond !== QUEUED) this.#events.changed(this);
  }

  /** The endpoint of this leg has sent a message. */
  noteHeard(leg: LegIndex): void {
    if (this.keepAlive) {
      this.keepAlive[leg].isHeard = true;
      this.noteChange();
    }
    this.slot.change?.notify();
  }

  /** Changes the phase; false if the table of phases does not allow it, and the call stays in its phase. */
  [ENTER](phase: CallPhase): boolean {
    const { name: from } = this.phase;
    if (!mayFollow(from, phase.name)) {
      this.#events.rejected(this, phase.name);
      return false;
    }
    (this as { phase: CallPhase }).phase = phase;
    this.#events.entered(this, from);
    this.noteChange();
    if (phase.name !== 'up' && phase.name !== 'ending') this.slot.clear();
    else this.slot.change?.notify();
    return true;
  }

  /** Whether this pod may do something with the call now. */
  may(action: Action): boolean {
    return whyNot(this.#events.leases, this, action) === undefined;
  }

  /** Why this pod may not do something with the call now; undefined if it may. */
  whyNot(action: Action): Obstacle | undefined {
    return whyNot(this.#events.leases, this, action);
  }

  /** Whether nothing is under way that `intent` has to wait for, if it has waited for `waitedMs` already. */
  isFreeFor(intent: Intent, waitedMs = 0): boolean {
    return !ruleOf(intent).waitsFor.some(
      (activity) => this.has(activity) && !isOutlasted(activity, waitedMs),
    );
  }

  has(activity: Activity): boolean {
    const { open, refers } = this.record;
    switch (activity) {
      case 'offer':
        return this.phase.name !== 'ringing' && open.some(({ acked, answer }) => !acked && answer === '');
      case 'ack':
        return open.some(({ acked, answer }) => !acked && answer !== '');
      case 'transfer':
        return this.record.transfer !== undefined || refers.some(({ isOver }) => !isOver);
      case 'queue':
        return this.outbox.isWaiting;
      case 'requests':
        return this.transactions.bytes > 0;
      case 'offers':
        return this.slot.offers !== undefined;
      case 'askingCaller':
        return this.slot.offers?.isAsking(0) === true;
      case 'askingCallee':
        return this.slot.offers?.isAsking(1) === true;
      default:
        return activity === this.phase.name || activity === this.slot.current?.kind;
    }
  }
}
