import { bracketed } from '../../common/host-port.ts';
import { H, MessageEdit, parseMessage, SipMessage, withParam } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { writeOptions } from '../transactions/options-request.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Flow } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';

/** How long a phone may take to answer, in ms. */
const ANSWER_MS = 4_000;

/** Dependencies of `PhonePings`. */
export interface PhonePingParts {
  readonly listeners: Listeners;
  readonly transactions: Transactions;
}

/** Sends OPTIONS to phones over UDP, through whichever pod their flow names. Any response counts. */
export class PhonePings {
  readonly #runtime: Runtime;
  readonly #parts: PhonePingParts;

  constructor(runtime: Runtime, parts: PhonePingParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Calls `done` once, with whether the phone has answered. */
  ping(contact: string, flow: Flow, done: (isAnswered: boolean) => void): void {
    this.#send(contact, flow, (options) => options, done);
  }

  /** Has a phone send its response to this pod instead of the one with its flow. Its NAT then lets this pod in, too. */
  openNat(contact: string, flow: Flow): void {
    this.#send(contact, flow, withMaddr, () => undefined);
  }

  #send(
    contact: string,
    given: Flow,
    change: (options: string) => string,
    done: (isAnswered: boolean) => void,
  ): void {
    const { listeners, transactions } = this.#parts;
    const { lag, random, wheel } = this.#runtime;
    const flow = { ...given, listener: listeners.nameOf(given.listener) };
    const hop = listeners.newHop(flow.listener, flow.transport);
    if (!hop) return;
    const text = change(writeOptions(contact, hop, random));
    const timer = wheel.set(ANSWER_MS, () => {
      lag.afterInput(transactions.giveUp.bind(transactions, client));
    });
    const finish = (isAnswered: boolean): void => {
      wheel.clear(timer);
      done(isAnswered);
    };
    const client = transactions.openClient(
      { text, method: 'OPTIONS', branch: hop.branch, flow },
      {
        response: ({ status }) => {
          if (status >= 200) finish(true);
        },
        failed: finish.bind(undefined, false),
      },
    );
  }
}

/** RFC 3261 §18.2.2: the response to a request with `maddr` in its Via goes there, wherever the request came from. */
function withMaddr(text: string): string {
  const request = parseMessage(text);
  if (!(request instanceof SipMessage) || !request.via) return text;
  const via = withParam(request.vias[0] ?? '', 'maddr', bracketed(request.via.host));
  return new MessageEdit(request).set(H.Via, via).toString();
}
