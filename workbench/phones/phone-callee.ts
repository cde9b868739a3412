import { formatRAck, H, parseRAck, type HeaderLine, type SipMessage } from '../../src/sip/index.ts';
import { usualAnswer } from './phone-answer.ts';
import { dialogOfRequest } from './phone-dialog.ts';
import type { LineCall, PhoneAnswer, ProvisionalAnswer, RequestOptions } from './phone-line.ts';
import { answerDirection, directionOf, SDP } from './phone-sdp.ts';
import type { PhoneServerTransaction } from './phone-server-transaction.ts';

/** A 2xx without ACK. */
interface Unacknowledged {
  transaction: PhoneServerTransaction;
  /** Whether the 2xx carried an offer, so that the ACK must carry the answer. */
  offered: boolean;
}

/** A reliable provisional response without PRACK (RFC 3262 §3). */
interface Unpracked {
  rack: string;
  transaction: PhoneServerTransaction;
  next: () => void;
}

/** The server side of a call: answers the far end's requests. */
export class PhoneCallee {
  readonly #call: LineCall;
  readonly #unacknowledged = new Map<number, Unacknowledged>();
  #ringing: PhoneServerTransaction | undefined;
  #unpracked: Unpracked | undefined;
  /** The INVITE whose reliable provisional response had a session description; its 2xx has none (RFC 6337 §2.2). */
  #described: PhoneServerTransaction | undefined;
  #rseq = 0;

  constructor(call: LineCall) {
    this.#call = call;
  }

  /** Handles a new request other than ACK and CANCEL. */
  receive(transaction: PhoneServerTransaction): void {
    const { request } = transaction;
    const refusal = this.#refusal(request);
    if (refusal !== undefined) this.#respond(transaction, refusal);
    else this.#answer(transaction);
  }

  /** Handles the ACK of a 2xx. */
  acknowledge(ack: SipMessage): void {
    const open = this.#unacknowledged.get(ack.cseq);
    if (open === undefined) return;
    this.#unacknowledged.delete(ack.cseq);
    open.transaction.acknowledge();
    if (open.offered && ack.body === '')
      this.#call.ledger.error(`no answer in the ACK of CSeq ${String(ack.cseq)}`);
  }

  /** Handles the CANCEL of an INVITE (RFC 3261 §9.2). */
  cancelled(invite: PhoneServerTransaction): void {
    if (invite.answered) return;
    this.#unpracked?.transaction.acknowledge();
    this.#unpracked = undefined;
    this.#refuseInvite(invite, { status: 487 });
  }

  /** The rejection that SIP requires regardless of any rule (RFC 3261 §12.2.2, §14.2; RFC 3311 §5.2). */
  #refusal(request: SipMessage): PhoneAnswer | undefined {
    const call = this.#call;
    if (['ended', 'failed'].includes(call.state) && request.method !== 'BYE') return { status: 481 };
    const cseq = request.cseq;
    if (cseq <= call.remoteCSeq && call.checksCSeq) {
      call.ledger.error(`CSeq ${String(cseq)} ${request.method} after ${String(call.remoteCSeq)}`);
      return { status: 500 };
    }
    call.remoteCSeq = Math.max(cseq, call.remoteCSeq);
    const offers = request.method === 'INVITE' || (request.method === 'UPDATE' && request.body !== '');
    if (offers && call.offering) return { status: 491 };
    if (offers && this.#ringing !== undefined && request.method === 'INVITE') return retryLater();
    return undefined;
  }

  #answer(transaction: PhoneServerTransaction): void {
    const { request } = transaction;
    const call = this.#call;
    const answer =
      call.rule?.(request, call) ?? call.line.rule?.(request, call) ?? usualAnswer(request, call);
    if (request.method === 'PRACK' && answer !== 'silence') {
      this.#prack(transaction, answer);
      return;
    }
    // To a phone that stays silent the INVITE never came: it leaves nothing pending.
    if (answer === 'silence') return;
    if (request.method === 'INVITE') this.#ringing = transaction;
    this.#ring(transaction, answer, [...(answer.provisional ?? [])]);
  }

  /** Sends the provisional responses in order; after a reliable one it waits for the PRACK. */
  #ring(transaction: PhoneServerTransaction, answer: PhoneAnswer, rest: ProvisionalAnswer[]): void {
    const first = rest.shift();
    const go = (): void => {
      this.#ring(transaction, answer, rest);
    };
    if (transaction.answered) return;
    if (first === undefined) {
      if (answer.delayMs === undefined) this.#respond(transaction, answer);
      else this.#later(transaction, answer, answer.delayMs);
    } else if (first.reliable === true) {
      this.#respondReliably(transaction, first, go);
    } else {
      const options = first.sdp === true ? this.#body(transaction.request, undefined) : {};
      transaction.respond(
        first.status,
        this.#call.composeResponse(transaction.request, first.status, options),
      );
      go();
    }
  }

  #later(transaction: PhoneServerTransaction, answer: PhoneAnswer, delayMs: number): void {
    this.#call.line.timers.after(delayMs, () => {
      if (!transaction.answered) this.#respond(transaction, answer);
    });
  }

  #respondReliably(transaction: PhoneServerTransaction, first: ProvisionalAnswer, next: () => void): void {
    const { request } = transaction;
    this.#rseq += 1;
    const body = first.sdp === true ? this.#body(request, undefined) : {};
    if (first.sdp === true) this.#described = transaction;
    const headers: HeaderLine[] = [
      [H.Require, '100rel'],
      [H.RSeq, String(this.#rseq)],
    ];
    const text = this.#call.composeResponse(request, first.status, { ...body, headers });
    this.#unpracked = {
      rack: formatRAck({ rseq: this.#rseq, cseq: request.cseq, method: 'INVITE' }),
      transaction,
      next,
    };
    transaction.respondReliably(first.status, text, () => {
      this.#call.ledger.error(`no PRACK for ${String(first.status)}`);
    });
  }

  #prack(transaction: PhoneServerTransaction, answer: PhoneAnswer): void {
    const open = this.#unpracked;
    const parsed = parseRAck(transaction.request.get(H.RAck) ?? '');
    const rack = parsed === undefined ? '' : formatRAck(parsed);
    if (open?.rack !== rack) {
      this.#call.ledger.error(`unexpected PRACK: RAck is "${rack}" instead of "${open?.rack ?? ''}"`);
      this.#respond(transaction, { status: 481 });
      return;
    }
    this.#unpracked = undefined;
    open.transaction.acknowledge();
    this.#respond(transaction, answer);
    open.next();
  }

  #respond(transaction: PhoneServerTransaction, answer: PhoneAnswer): void {
    const { request } = transaction;
    if (request.method === 'INVITE') {
      if (answer.status < 300) this.#acceptInvite(transaction, answer);
      else this.#refuseInvite(transaction, answer);
      return;
    }
    const accepted = answer.status < 300;
    if (accepted && request.method === 'UPDATE') this.#call.refreshTarget(request);
    if (accepted && request.method === 'BYE') this.#end();
    const offer =
      accepted && (request.method === 'UPDATE' || request.method === 'PRACK') && request.body !== '';
    const options = offer ? this.#body(request, answer) : { headers: answer.headers ?? [] };
    transaction.respond(answer.status, this.#call.composeResponse(request, answer.status, options));
  }

  /** Ends the call after a BYE; a pending INVITE is rejected (RFC 3261 §15.1.2). */
  #end(): void {
    this.#call.state = 'ended';
    if (this.#ringing !== undefined) this.#refuseInvite(this.#ringing, { status: 487 });
  }

  #acceptInvite(transaction: PhoneServerTransaction, answer: PhoneAnswer): void {
    const { request } = transaction;
    const call = this.#call;
    if (call.state === 'calling') call.dialog = dialogOfRequest(request);
    call.refreshTarget(request);
    this.#ringing = undefined;
    const described = this.#described === transaction;
    this.#unacknowledged.set(request.cseq, {
      transaction,
      offered: request.body === '' && !described,
    });
    const options = described ? { headers: answer.headers ?? [] } : this.#body(request, answer);
    const text = call.composeResponse(request, answer.status, options);
    transaction.respondReliably(answer.status, text, () => {
      this.#unacknowledged.delete(request.cseq);
      call.ledger.error(`no ACK of CSeq ${String(request.cseq)}`);
      if (call.state === 'answered') void call.bye();
    });
    call.settle(answer.status);
  }

  #refuseInvite(transaction: PhoneServerTransaction, answer: PhoneAnswer): void {
    const { request } = transaction;
    // An INVITE that is refused because another one is pending leaves that one pending.
    if (this.#ringing === transaction) this.#ringing = undefined;
    const text = this.#call.composeResponse(request, answer.status, { headers: answer.headers ?? [] });
    transaction.respondReliably(answer.status, text, () => {
      this.#call.ledger.error(`no ACK of the ${String(answer.status)} to CSeq ${String(request.cseq)}`);
    });
    this.#call.settle(answer.status);
  }

  /** The body of a response: the answer to an offer in the request, or else an offer. */
  #body(request: SipMessage, answer: PhoneAnswer | undefined): RequestOptions {
    const call = this.#call;
    const direction =
      request.body === ''
        ? call.holding
          ? 'sendonly'
          : 'sendrecv'
        : answerDirection(directionOf(request.body), call.holding);
    const text = answer?.sdp ?? call.sdp.with(direction);
    return { headers: answer?.headers ?? [], body: { type: SDP, text } };
  }
}

/** Response to an INVITE while an earlier one is pending (RFC 3261 §14.2). */
function retryLater(): PhoneAnswer {
  return { status: 500, headers: [[H.RetryAfter, String(Math.floor(Math.random() * 11))]] };
}
