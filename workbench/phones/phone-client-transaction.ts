import type { SipMessage } from '../../src/sip/index.ts';
import { buildAck } from '../../src/sip/transaction/ack.ts';
import type { SocketAddress } from './phone-address.ts';
import type { TimerSet } from '../timer-set.ts';

/** Retransmission intervals in milliseconds (RFC 3261 §17.1.1.1). */
export interface PhoneTiming {
  t1Ms: number;
  t2Ms: number;
}

/** A request to send, and the callbacks of its transaction. */
export interface PhoneClientUse {
  readonly request: SipMessage;
  readonly to: SocketAddress;
  readonly timing: PhoneTiming;
  readonly timers: TimerSet;
  /** Whether requests are retransmitted: true over UDP. */
  readonly repeats: boolean;
  send(text: string, repeat: boolean): void;
  /** Called for every response; `repeat` is true after the final one. */
  response(message: SipMessage, repeat: boolean): void;
  /** Called when there is no final response within 64*T1 (Timer B or F). */
  timeout(): void;
  /** Called when the transaction ends. */
  finished(): void;
}

/** A client transaction (RFC 3261 §17.1, RFC 6026). It does not share the state machines of `src/sip`, so that the phones can test them. */
export class PhoneClientTransaction {
  readonly #use: PhoneClientUse;
  readonly #invite: boolean;
  #state: 'calling' | 'proceeding' | 'completed' = 'calling';
  #stopRepeating: () => void = () => undefined;
  #stopWaiting: () => void;
  #ack = '';

  constructor(use: PhoneClientUse) {
    this.#use = use;
    this.#invite = use.request.method === 'INVITE';
    use.send(use.request.text, false);
    if (use.repeats) this.#repeatAfter(use.timing.t1Ms);
    this.#stopWaiting = use.timers.after(64 * use.timing.t1Ms, () => {
      this.#giveUp();
    });
  }

  get request(): SipMessage {
    return this.#use.request;
  }

  get to(): SocketAddress {
    return this.#use.to;
  }

  get completed(): boolean {
    return this.#state === 'completed';
  }

  /** Whether there is a provisional but no final response, so that a CANCEL may be sent (RFC 3261 §9.1). */
  get proceeding(): boolean {
    return this.#state === 'proceeding';
  }

  /** Handles a response that matches this transaction. */
  receive(response: SipMessage): void {
    if (response.status < 200) this.#provisional(response);
    else this.#final(response);
  }

  #provisional(response: SipMessage): void {
    if (this.#state === 'completed') return;
    this.#state = 'proceeding';
    if (this.#invite) {
      this.#stopRepeating();
      this.#stopWaiting();
    }
    this.#use.response(response, false);
  }

  #final(response: SipMessage): void {
    const repeat = this.#state === 'completed';
    if (!repeat) this.#complete();
    if (this.#invite && response.status >= 300) {
      this.#ack ||= buildAck(this.#use.request, response);
      this.#use.send(this.#ack, repeat);
    }
    this.#use.response(response, repeat);
  }

  /** Stays for retransmissions of the response (Timers D, K and M). */
  #complete(): void {
    this.#state = 'completed';
    this.#stopRepeating();
    this.#stopWaiting();
    this.#use.timers.after(64 * this.#use.timing.t1Ms, () => {
      this.#use.finished();
    });
  }

  /** Timers A and E: the interval doubles each time, for E up to T2. */
  #repeatAfter(intervalMs: number): void {
    this.#stopRepeating = this.#use.timers.after(intervalMs, () => {
      this.#use.send(this.#use.request.text, true);
      const { t2Ms } = this.#use.timing;
      const slow = !this.#invite && this.#state === 'proceeding';
      const next = slow ? t2Ms : 2 * intervalMs;
      this.#repeatAfter(this.#invite ? next : Math.min(next, t2Ms));
    });
  }

  /** Times out. A non-INVITE transaction stays, so that a late response does not count as a stray; a late 2xx to an INVITE would start a dialog. */
  #giveUp(): void {
    this.#complete();
    if (this.#invite) this.#use.finished();
    this.#use.timeout();
  }
}
