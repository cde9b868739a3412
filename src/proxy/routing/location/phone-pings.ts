import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { writeOptions } from '../../transactions/options-request.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Binding } from './binding.ts';

/** How long a phone may take to answer, in ms. */
export const ANSWER_MS = 4_000;

/** The Request-URI of a phone, and the flow along which it gets OPTIONS. */
export type PingedPhone = Readonly<Pick<Binding, 'contact' | 'flow'>>;

export interface PhonePingsParts {
  readonly listeners: Listeners;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
}

/** Sends OPTIONS to a phone, through whichever pod its flow names. Calls `done` once, with whether any response has come. */
export function pingPhone(
  { listeners, runtime, transactions }: PhonePingsParts,
  phone: PingedPhone,
  done: (hasResponded: boolean, response?: SipMessage) => void,
  { hasMaddr = false, limitMs = ANSWER_MS } = {},
): void {
  const { lag, random, wheel } = runtime;
  const flow = { ...phone.flow, listener: listeners.nameOf(phone.flow.listener) };
  const hop = listeners.newHop(flow.listener, flow.transport);
  if (!hop) return;
  const text = writeOptions(phone.contact, hop, random, { hasMaddr });
  const timer = wheel.set(limitMs, () => {
    lag.afterInput(transactions.giveUp.bind(transactions, client));
  });
  const finish = (response?: SipMessage): void => {
    wheel.clear(timer);
    done(response !== undefined, response);
  };
  const client = transactions.openClient(
    { text, method: 'OPTIONS', branch: hop.branch, flow },
    {
      response: (response) => {
        if (response.status >= 200) finish(response);
      },
      failed: finish.bind(undefined, undefined),
    },
  );
}

/** Has a phone send its response to this pod instead of the one with its flow. Its NAT then lets this pod in, too. */
export function openNat(parts: PhonePingsParts, phone: PingedPhone): void {
  pingPhone(parts, phone, () => undefined, { hasMaddr: true });
}
