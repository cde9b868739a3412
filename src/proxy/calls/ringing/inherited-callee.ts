// Deals with a callee whose INVITE was sent by or through a pod that has died, so that its responses to that INVITE are
// lost. This pod cancels the INVITE, finds out whether the callee has already answered, and then continues or ends that
// dialog.

import { formatHostPort } from '../../../common/host-port.ts';
import { shownTagOf } from '../../../dialog/record/early-dialogs.ts';
import { takeCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { transportParameter } from '../../../dialog/addresses/hop.ts';
import { buildLegRequest } from '../../../dialog/messages/local-request.ts';
import type { EditableLeg, EditableRecord } from '../../../dialog/record/record.ts';
import { wholeReinvite } from '../../../dialog/messages/whole-reinvite.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { flat, H, parseMessage, SipMessage, type HeaderLine } from '../../../sip/index.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { cancelReinvite, MistakenInvite } from '../mistaken-invite.ts';
import type { OwnRequest, LegService, OwnRequestUser } from '../leg-service.ts';
import { peersOf, type Pacer, type Turn } from '../pacer.ts';

/** How many re-INVITEs a callee gets at most, if it challenges them or is still busy with the first INVITE. */
const MAX_QUESTIONS = 4;
const QUESTION_PAUSE_MS = 500;
/**
 * After this time without a response, the callee may be ignoring the re-INVITE, in ms. It has been sent twice by then.
 */
const IGNORED_MS = 1_000;

/** The numbers of the early dialogs that a copy may lack. */
const EARLY_DIALOGS = [1, 2, 3];

export interface InheritedCalleeParts {
  readonly liveness: Liveness;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly nextHops: NextHops;
  readonly pacer: Pacer;
  readonly reconnections: Reconnections;
  readonly legService: LegService;
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
}

/** The re-INVITE that asks a callee whether it has picked up. */
export interface CalleeQuestion {
  /** The SDP offer of the re-INVITE; '' leaves the offer to the callee. */
  readonly offer: string;
  /** Changes the text of the re-INVITE. */
  readonly edit?: (text: string) => string;
  /**
   * Gives the re-INVITE the headers of the first `invite`, so that a callee may take it for a new call, and go on
   * `ringing`. Without this, such a call is ended, and the question fails with 481.
   */
  readonly whole?: { readonly invite: SipMessage; readonly ringing: () => void };
  /** Gets each 2xx, which still needs its ACK, and the credentials of the re-INVITE. */
  readonly answered: (success: SipMessage, credentials: readonly HeaderLine[]) => void;
  /** `status` is 481 if the callee has no such dialog, and 0 if it has given no response. */
  readonly failed: (status: number) => void;
}

/**
 * A callee whose responses go to a former owner. A CANCEL stops it if it still rings. An ACK and a re-INVITE then show whether it has picked
 * up, since it keeps that dialog for 32 s without an ACK (RFC 3261 §13.3.1.4), and bring its answer here.
 */
export class InheritedCallee {
  /** The CANCEL has reached the endpoint that rang, and not a proxy with further branches. */
  isCancelled = false;
  /** The CANCEL has had a response, whichever. */
  hasResponded = false;
  /** The CSeq of the former owner's INVITE; 0 if none was sent. */
  firstCSeq: number;
  readonly #parts: InheritedCalleeParts;
  readonly #record: EditableRecord;
  readonly #cancel: SipMessage | undefined;
  /**
   * The tags of the dialogs that the callee may have. There can be several, since the replica may lack the callee's
   * tag, and a proxy answers a CANCEL with a tag of its own.
   */
  readonly #tags = new Set<string>();
  #state: 'open' | 'left' | 'ended' = 'open';
  /** The re-INVITE for which the callee rings. */
  #ringsFor: OwnRequest | undefined;
  readonly #mayAct: () => boolean;
  readonly #isPrivate: boolean;

  /**
   * Leg 1 of the record is that of the callee, and gets the dialog that the CANCEL shows. `cancel` is '' if no INVITE was sent.
   * For a call that rings at this pod, `mayAct` takes the place of the lease.
   */
  constructor(parts: InheritedCalleeParts, record: EditableRecord, cancel: string, mayAct?: () => boolean) {
    this.#mayAct = mayAct ?? (() => parts.mesh.mayAct(record.shard));
    this.#isPrivate = mayAct !== undefined;
    const [, { remoteTag }] = record.legs;
    const parsed = cancel === '' ? undefined : parseMessage(cancel);
    this.#parts = parts;
    this.#record = record;
    this.#cancel = parsed instanceof SipMessage ? parsed : undefined;
    this.firstCSeq = this.#cancel?.cseq ?? 0;
    if (remoteTag !== '') this.#tags.add(remoteTag);
  }

  /** Whether the callee is still being dealt with: neither `leave` nor `hangUp` has been called. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get mayHaveDialog(): boolean {
    return this.#tags.size > 0;
  }

  /** The tags under which the caller may know the callee's dialogs. */
  get shownTags(): string[] {
    const shown = [...this.#tags].flatMap((tag) =>
      EARLY_DIALOGS.map((number) => shownTagOf(this.#record, tag, number)),
    );
    return [...new Set([this.#record.legs[0].localTag, ...shown])].filter((tag) => tag !== '');
  }

  /** Sends the CANCEL that the former owner has written. `done` is called with its response, or when it has failed. */
  cancel(done: () => void): void {
    const { legs } = this.#record;
    if (!this.#cancel) {
      done();
      return;
    }
    const answered = (response?: SipMessage): void => {
      const toTag = response && response.status < 300 ? flat(response.toTag) : '';
      this.hasResponded ||= response !== undefined;
      const isNew = toTag !== '' && toTag !== legs[1].remoteTag;
      this.isCancelled = toTag !== '' && !isNew;
      if (isNew) this.#tags.add(toTag);
      if (legs[1].remoteTag === '') legs[1] = answeredLeg(legs[1], toTag);
      if (this.#state === 'ended') this.hangUp();
      done();
    };
    const send = sendCancel.bind(undefined, this.#parts.transactions, this.#cancel, answered);
    this.#parts.reconnections.follow(legs[1]);
    // Over a connection, the path to a registered phone is looked up again, since it may have reconnected by now.
    if (legs[1].transport !== 'UDP' && (legs[1].account !== '' || legs[1].connectedTo !== ''))
      this.#parts.nextHops.ofLeg(this.#record, 1, send);
    else send(flowTo(legs[1]));
  }

  ask(question: CalleeQuestion): void {
    this.#queue(question, 1, []);
  }

  /**
   * Sends an ACK, which stops the retransmissions of a 2xx. By default, it acknowledges the 2xx to the first INVITE.
   */
  acknowledge(cseq: number = this.mayHaveDialog ? this.firstCSeq : 0): void {
    if (cseq > 0) this.#parts.legService.acknowledge(this.#record, 1, { cseq });
  }

  /** Acknowledges the repeat of a 2xx that has been passed on to the caller. */
  acknowledgeRepeat(success: SipMessage): void {
    this.#parts.legService.acknowledgeInstead(this.#record, 1, success);
  }

  /** Stops asking the callee, without ending its dialogs. A re-INVITE that rings is cancelled, since no other pod can do that. */
  leave(): void {
    this.#state = 'left';
    this.#stopRinging();
  }

  /** Ends each dialog that the callee may have. `done` is called when it has responded to all BYEs, or their first attempts are over. */
  hangUp(done?: () => void): void {
    const [caller, callee] = this.#record.legs;
    const open = new Set(this.#tags);
    this.#state = 'ended';
    this.#tags.clear();
    this.#stopRinging();
    if (open.size === 0) done?.();
    for (const tag of [...open]) {
      const fork: EditableRecord = { ...this.#record, legs: [caller, answeredLeg(callee, tag)] };
      this.#parts.legService.endFork(fork, this.firstCSeq, () => {
        if (open.delete(tag) && open.size === 0) done?.();
      });
      // Each BYE gets its own CSeq, since a callee that looks only at the Call-ID must not get one CSeq twice.
      takeCSeq(callee, this.#record.epoch);
    }
  }

  #stopRinging(): void {
    if (this.#ringsFor) cancelReinvite(this.#parts.legService, this.#record, this.#ringsFor);
    this.#ringsFor = undefined;
  }

  #queue(question: CalleeQuestion, count: number, credentials: readonly HeaderLine[]): void {
    const { pacer } = this.#parts;
    const run = (): Turn => {
      if (this.#state !== 'open') return 'needless';
      if (!this.#mayAct()) return 'later';
      this.#send(question, count, credentials);
      return 'sent';
    };
    pacer.add({ priority: 'call', peers: peersOf(this.#record, [1]), run });
  }

  #send(question: CalleeQuestion, count: number, extraHeaders: readonly HeaderLine[]): void {
    const { legService, wheel } = this.#parts;
    const [, callee] = this.#record.legs;
    let state: 'silent' | 'heard' | 'denied' = 'silent';
    const failed = (): void => {
      if (state !== 'denied') question.failed(0);
      state = 'heard';
    };
    const denied = (): void => {
      if (state !== 'silent') return;
      state = 'denied';
      question.failed(481);
    };
    const invite = this.#write(question, extraHeaders);
    if (!invite) {
      failed();
      return;
    }
    const response: OwnRequestUser['response'] = (message, flow, credentials) => {
      const { status } = message;
      if (state === 'denied' && status >= 300) return;
      if (state === 'silent') state = 'heard';
      const mayPass = !this.#ringsFor && mayPassLater(status, credentials);
      if (question.whole) this.#followNewCall(invite, message, question.whole.ringing);
      legService.noteResponse(this.#record, 1, flow, message);
      if (status === 481) this.#tags.delete(callee.remoteTag);
      if (mayPass && count < MAX_QUESTIONS) {
        wheel.set(
          QUESTION_PAUSE_MS,
          this.#queue.bind(this, question, count + 1, credentials ?? extraHeaders),
        );
      } else if (status >= 300) {
        question.failed(status);
      } else if (status >= 200) {
        // The first INVITE is acknowledged again: the ACK may have been lost, and its 2xx is not retransmitted to this
        // pod.
        this.acknowledge();
        question.answered(message, extraHeaders);
      }
    };
    this.acknowledge();
    this.#open(invite, { response, failed }, question);
    wheel.set(IGNORED_MS, () => {
      if (state === 'silent' && this.isOpen && this.isCancelled) this.#askByUpdate(question, denied);
    });
  }

  /** The re-INVITE; undefined if this pod lacks the callee's listener. */
  #write(
    { edit, offer, whole }: CalleeQuestion,
    extraHeaders: readonly HeaderLine[],
  ): OwnRequest | undefined {
    const record = this.#record;
    const [, callee] = record.legs;
    const hop = this.#parts.listeners.newHop(callee.listener, callee.transport);
    if (!hop) return undefined;
    const cseq = takeCSeq(callee, record.epoch);
    const written = buildLegRequest(record, 1, { method: 'INVITE', hop, cseq, sdp: offer, extraHeaders });
    const text = whole ? wholeReinvite(written, whole.invite, this.#cancel?.requestUri ?? '') : written;
    return { method: 'INVITE', text: edit?.(text) ?? text, branch: hop.branch, isPrivate: this.#isPrivate };
  }

  /** Follows a callee that takes the re-INVITE for a new call: it rings, and may choose another tag. */
  #followNewCall(invite: OwnRequest, { status, toTag }: SipMessage, ringing: () => void): void {
    const isRinging = status > 100 && status < 200;
    if (status >= 200) this.#ringsFor = undefined;
    if (!this.isOpen) {
      if (isRinging) cancelReinvite(this.#parts.legService, this.#record, invite);
      return;
    }
    if (status > 100 && status < 300 && toTag !== '') {
      this.#record.legs[1].remoteTag = flat(toTag);
      this.#tags.add(flat(toTag));
    }
    if (!isRinging) return;
    this.#ringsFor = invite;
    ringing();
  }

  /**
   * Sends the re-INVITE. After a CANCEL, which may have ended the callee's dialog, it also watches whether the callee
   * takes the re-INVITE for a new call.
   */
  #open(invite: OwnRequest, user: OwnRequestUser, { failed, whole }: CalleeQuestion): void {
    const mistaken = (toTag: string): void => {
      if (toTag !== '') this.#tags.add(toTag);
      this.hangUp(failed.bind(undefined, 481));
    };
    const record = this.#record;
    const watched =
      this.#cancel && !whole ? new MistakenInvite(this.#parts, { record, invite, user, mistaken }) : user;
    this.#parts.legService.open(record, 1, invite, watched);
  }

  /**
   * Asks with an UPDATE whether the dialog exists. PJSIP ignores a re-INVITE in a dialog that it has just cancelled,
   * but answers an UPDATE with 500. In a live dialog, a 500 would have a Retry-After (RFC 3311 §5.2).
   */
  #askByUpdate({ edit }: CalleeQuestion, denied: () => void): void {
    if (!this.#mayAct()) return;
    const response = (message: SipMessage): void => {
      if (message.status === 481 || (message.status === 500 && message.get(H.RetryAfter) === undefined))
        denied();
    };
    const request = { method: 'UPDATE', edit, isPrivate: this.#isPrivate } as const;
    this.#parts.legService.request(this.#record, 1, request, { response, failed: () => undefined });
  }
}

/** Whether a re-INVITE is worth repeating: it has been challenged, or the callee is still busy with the first INVITE. */
function mayPassLater(status: number, credentials: readonly HeaderLine[] | undefined): boolean {
  return credentials !== undefined || status === 491 || status === 500;
}

/** The callee of another pod's INVITE, as if it had answered with this tag. Without its Contact, requests go the way of the INVITE. */
function answeredLeg(callee: EditableLeg, remoteTag: string): EditableLeg {
  const { peer, transport } = callee;
  const firstHop = `<sip:${formatHostPort(peer.address, peer.port)}${transportParameter(transport)};lr>`;
  return { ...callee, remoteTag, routeSet: callee.remoteTag === '' ? [firstHop] : callee.routeSet };
}

/**
 * Sends the CANCEL that another pod has written for its INVITE. The callee matches it by branch and sent-by, whatever
 * address it comes from. `done` gets the final response, if any. A 2xx has the callee's tag (RFC 3261 §9.2).
 */
function sendCancel(
  transactions: Transactions,
  cancel: SipMessage,
  done: (response?: SipMessage) => void,
  flow: Flow,
): void {
  const response = (message: SipMessage): void => {
    if (message.status >= 200) done(message);
  };
  const request = { text: cancel.text, method: 'CANCEL', branch: cancel.branch ?? '', flow };
  transactions.openClient(request, { response, failed: done.bind(undefined, undefined) });
}
