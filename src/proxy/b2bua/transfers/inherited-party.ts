// Connects a transfer to a party that this pod has not dialled. It follows the reports of the pod that has dialled, if
// that pod lives. Then it cancels the INVITE, and asks each early dialog with a re-INVITE whether somebody has picked
// up.

import { nextCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { withTokenOf } from '../../../dialog/addresses/hop.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { decodeRecord } from '../../../dialog/record/snapshot.ts';
import type { Dialling, JoinedLeg } from '../../../dialog/record/transfer-record.ts';
import { sentInvite } from '../../../dialog/messages/whole-reinvite.ts';
import { H, sdpOf, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { CalleeQuestion, InheritedCallee } from '../../calls/ringing/inherited-callee.ts';
import type { Run } from '../../calls/operations/operation-run.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PartyReport } from '../../cluster/pod-message.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { unanswered } from '../requests/call-failures.ts';
import type { LeftParties } from './left-parties.ts';
import {
  answeredParty,
  INTERRUPTED,
  ringLimitOf,
  type Party,
  type PartyAnswer,
  type StoredParty,
} from './party.ts';
import { untilCopied, type RunningTransfer, type RunningTransferParts } from './running-transfer.ts';

/** For how long a party that has picked up is sure to wait for its ACK, in ms (RFC 3261 §13.3.1.4). */
const ACK_PATIENCE_MS = 30_000;

export interface InheritedPartyParts extends RunningTransferParts {
  readonly endJoinedCall: (joined: JoinedLeg) => void;
  readonly leftParties: LeftParties;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly newInheritedCallee: (record: EditableRecord, cancel: string) => InheritedCallee;
  readonly legService: LegService;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/** One dialog that the party may have. */
interface Branch {
  readonly record: EditableRecord;
  readonly callee: InheritedCallee;
  /** The status with which this branch has refused the re-INVITE; 0 for no response. */
  status?: number;
  /** The branch has taken the re-INVITE for a new call, and has rung for it. */
  hasRung?: true;
}

/** A party whose dialog this pod has not begun for this call: a former owner has dialled it, or it comes from another call. */
export class InheritedParty implements Party {
  record: EditableRecord;
  answer: PartyAnswer | undefined;
  failure: CallEnd | undefined;
  /** Whether the party may be dialled again: nobody has picked up, and nobody has refused the call. */
  mayRingAgain = false;
  readonly #parts: InheritedPartyParts;
  readonly #run: Run;
  readonly #running: RunningTransfer;
  readonly #invite: SipMessage | undefined;
  #dialling: Dialling;
  /** The dialogs that the party may have; empty while it rings on for the pod that has dialled it. */
  #branches: Branch[] = [];
  #connected: Branch | undefined;
  /** How the INVITE has failed, as reported by the pod that has dialled the party. */
  #outcome: PartyReport | undefined;

  constructor(
    parts: InheritedPartyParts,
    run: Run,
    running: RunningTransfer,
    { dialling, invite, record }: StoredParty,
  ) {
    this.#parts = parts;
    this.#run = run;
    this.#running = running;
    this.#invite = invite;
    this.#dialling = dialling;
    const formerCSeq = record.epoch < running.call.record.epoch ? nextCSeq(record.legs[1], record.epoch) : 0;
    this.record = this.#adopted(record);
    const isOpen = record.state === 'early';
    if (dialling.joined !== undefined) this.#join(dialling.joined, formerCSeq);
    else if (isOpen && dialling.pod !== undefined)
      parts.leftParties.follow(record.id, dialling.pod, this.#follow.bind(this));
    else this.#settle();
  }

  #adopted(record: EditableRecord): EditableRecord {
    const { mesh, routes, runtime } = this.#parts;
    runtime.clock.adopt(record);
    routes.completeRewrites(record);
    record.epoch = this.#running.call.record.epoch;
    record.legs[1].home = { pod: mesh.pod, epoch: record.epoch };
    return record;
  }

  /**
   * Takes the party out of its other call with a re-INVITE. That cannot be undone, so a standby must know of it first.
   * If the former owner has sent such a re-INVITE, with `formerCSeq`, it is acknowledged.
   */
  #join(joined: JoinedLeg, formerCSeq: number): void {
    untilCopied(this.#parts, this.#running, (isCopied) => {
      if (!isCopied || this.#branches.length > 0) return;
      this.#parts.endJoinedCall(joined);
      this.#settle((branch) => {
        branch.callee.firstCSeq = formerCSeq;
        this.#ask(branch);
      });
    });
  }

  #follow(report: PartyReport | undefined): void {
    const record = report && decodeRecord(report.dialling.call);
    if (record) {
      this.#dialling = report.dialling;
      this.record = this.#adopted(record);
      this.#outcome = report.status >= 300 ? report : undefined;
    }
    if (record && report.status === 0) this.#run.wake();
    else this.#settle();
  }

  /** Cancels the INVITE, and then asks each dialog whether somebody has picked up. */
  #settle(then: (branch: Branch) => void = this.#ask.bind(this)): void {
    const { branches = [], cancel } = this.#dialling;
    const [caller, callee] = this.record.legs;
    const others = branches.map((branch): EditableRecord => ({
      ...this.record,
      legs: [caller, { ...callee, ...branch }],
    }));
    this.#branches = [this.record, ...others].map((record) => ({
      record,
      callee: this.#parts.newInheritedCallee(record, cancel),
    }));
    this.#branches[0]?.callee.cancel(() => {
      for (const branch of this.#branches) then(branch);
    });
  }

  #ask(branch: Branch): void {
    const { callee, record } = branch;
    const { call, transfer } = this.#running;
    if (!callee.mayHaveDialog) {
      this.#refused(branch, 0);
      return;
    }
    const whole = this.#asNewCall(branch);
    callee.ask({
      ...(whole && { whole }),
      offer: record.legs[1].sdpSent,
      edit: (text) => withTokenOf(text, record, call.record.id, transfer.leg),
      answered: this.#succeeded.bind(this, branch),
      failed: this.#refused.bind(this, branch),
    });
  }

  /**
   * What lets the re-INVITE stand for the cancelled INVITE. That is undefined if the party is known to have stopped
   * ringing, or needs Replaces, which a re-INVITE must not have (RFC 3891 §3).
   */
  #asNewCall(branch: Branch): CalleeQuestion['whole'] {
    const { record } = branch;
    const [, { listener, transport }] = record.legs;
    const isOpen = record.state === 'early' && !this.#outcome;
    if (!isOpen || !this.#invite || this.#invite.has(H.Replaces)) return undefined;
    const invite = sentInvite(record, this.#invite, this.#parts.listeners.hop(listener, transport));
    return invite && { invite, ringing: this.#ringing.bind(this, branch) };
  }

  /** Gives a branch that rings for the re-INVITE as much time as a new INVITE would get. */
  #ringing(branch: Branch): void {
    const { routes, runtime } = this.#parts;
    if (branch.hasRung) return;
    branch.hasRung = true;
    const timeouts = routes.timeoutsOf(this.record);
    const ageMs = runtime.wallMs() - this.record.createdMs;
    const leftMs = ringLimitOf(this.#running.transfer, timeouts !== undefined) - ageMs;
    new SilenceTimer(runtime, Math.max(0, Math.min(leftMs, timeouts?.answerMs ?? Infinity)), () => {
      if (!this.answer) this.failure ??= unanswered(408);
      this.#run.wake();
    });
    this.record.ringMs ||= Math.max(1, ageMs);
    this.#run.wake();
  }

  #refused(branch: Branch, status: number): void {
    branch.status = status;
    if (this.answer ?? this.#branches.some((each) => each.status === undefined)) return;
    const rung = this.#branches.find(({ hasRung }) => hasRung);
    const outcome = rung ? { status: rung.status, mayGoOn: false } : this.#outcome;
    this.mayRingAgain = outcome ? outcome.mayGoOn : this.#hasOnlyRung();
    const seen = this.#dialling.joined === undefined ? (outcome?.status ?? 0) : status;
    const cause = seen === 408 ? 'unanswered' : 'rejected';
    this.failure ??= seen === 0 ? INTERRUPTED : { status: seen, cause, isGuess: false };
    this.#run.wake();
  }

  /**
   * Whether it is safe to assume that nobody has picked up. A proxy may have branches that have not rung, so this needs
   * a confirmed CANCEL. If the referrer has left, the caller has nobody else, and it is enough that no known branch has
   * picked up.
   */
  #hasOnlyRung(): boolean {
    const { answeredMs, createdMs, state } = this.record;
    if (state === 'ended' || answeredMs > 0 || this.#dialling.joined !== undefined) return false;
    if (this.#running.transfer.hasLeft)
      return this.#branches.every(({ record, status }) => status === 481 || record.legs[1].remoteTag === '');
    const isInTime = this.#parts.runtime.wallMs() - createdMs < ACK_PATIENCE_MS;
    return (
      isInTime &&
      this.#branches[0]?.callee.isCancelled === true &&
      this.#branches.every(({ status }) => status === 481)
    );
  }

  #succeeded(branch: Branch, success: SipMessage, credentials: readonly HeaderLine[]): void {
    const { legService, runtime } = this.#parts;
    const { callee, record } = branch;
    legService.acknowledge(record, 1, { cseq: success.cseq });
    this.#connected ??= branch;
    if (this.#connected !== branch) callee.hangUp();
    if (this.answer) return;
    this.answer = { success, sdp: sdpOf(success), credentials };
    this.record = answeredParty(record, success, runtime.wallMs());
    this.record.legs[1].routeSet = record.legs[1].routeSet;
    this.#run.wake();
  }

  handOver(): () => void {
    this.#connected?.callee.leave();
    for (const branch of this.#branches)
      if (branch !== this.#connected && branch.status !== 481) branch.callee.hangUp();
    return () => undefined;
  }

  abandon(): void {
    const { joined } = this.#dialling;
    this.#parts.leftParties.unfollow(this.record.id);
    if (this.#branches.length === 0) {
      if (joined !== undefined) this.#parts.endJoinedCall(joined);
      this.#settle(() => undefined);
    }
    for (const { callee } of this.#branches) callee.hangUp();
  }

  leave(): void {
    this.#parts.leftParties.unfollow(this.record.id);
    for (const { callee } of this.#branches) callee.leave();
  }
}
