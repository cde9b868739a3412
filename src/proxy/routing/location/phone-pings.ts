import { bracketed } from '../../../common/host-port.ts';
import { H, MessageEdit, parseMessage, SipMessage, withParam } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { writeOptions } from '../../transactions/options-request.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Binding } from './binding.ts';

/** How long a phone may take to answer, in ms. */
const ANSWER_MS = 4_000;

export interface PhonePingsParts {
  readonly listeners: Listeners;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
}

/** Sends OPTIONS to a phone, through whichever pod its flow names. Calls `done` once, with whether any response has come. */
export function pingPhone(
  { listeners, runtime, transactions }: PhonePingsParts,
  phone: Pick<Binding, 'contact' | 'flow'>,
  done: (hasResponded: boolean, response?: SipMessage) => void,
  { change = (options: string): string => options, limitMs = ANSWER_MS } = {},
): void {
  const { lag, random, wheel } = runtime;
  const flow = { ...phone.flow, listener: listeners.nameOf(phone.flow.listener) };
  const hop = listeners.newHop(flow.listener, flow.transport);
  if (!hop) return;
  const text = change(writeOptions(phone.contact, hop, random));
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
export function openNat(parts: PhonePingsParts, phone: Pick<Binding, 'contact' | 'flow'>): void {
  pingPhone(parts, phone, () => undefined, { change: withMaddr });
}

/**
 * Adds this pod's host as `maddr` to the Via, so the response comes here wherever the request came from (RFC 3261
 * §18.2.2).
 */
function withMaddr(text: string): string {
  const request = parseMessage(text);
  if (!(request instanceof SipMessage) || !request.via) return text;
  const via = withParam(request.vias[0] ?? '', 'maddr', bracketed(request.via.host));
  return new MessageEdit(request).set(H.Via, via).toString();
}
