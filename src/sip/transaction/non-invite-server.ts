import { buildResponse } from '../build.ts';
import type { SipMessage } from '../message.ts';
import { clearTimer, send, setTimer, type Effect } from './effect.ts';
import type { Input } from './input.ts';
import {
  finish,
  finishIfZero,
  repeatResponse,
  reportTransportError,
  startTimer,
  to,
  type StateTable,
} from './state-table.ts';
import { durationMs, type TransactionOptions } from './timers.ts';

/** The transaction of a received request other than INVITE and ACK (RFC 3261 §17.2.2, RFC 4320). */
export interface NonInviteServer {
  readonly kind: 'non-invite-server';
  readonly options: TransactionOptions;
  state: 'trying' | 'proceeding' | 'completed' | 'terminated';
  /** The request, as long as a 100 to it may become due. */
  request: SipMessage | undefined;
  /** The response to a retransmitted request; '' for none. */
  response: string;
  /** When a 100 is due and, over UDP, first allowed; in milliseconds. */
  tryingAtMs: number;
}

/** A server transaction for `request`, which its user already has. */
export function createNonInviteServer(request: SipMessage, options: TransactionOptions): NonInviteServer {
  return { kind: 'non-invite-server', options, state: 'trying', request, response: '', tryingAtMs: Infinity };
}

const COMPLETE = to<NonInviteServer>('completed', stopTrying, startTimer('J'), sendFinal, finishIfZero('J'));

/** RFC 3261 Figure 8, with the timing of responses of RFC 4320 §4. */
export const NON_INVITE_SERVER: StateTable<NonInviteServer> = {
  trying: {
    start: to('trying', startTrying),
    Trying: to('proceeding', sendTrying),
    'respond 1xx': to('trying', sendProvisional),
    'respond 2xx': COMPLETE,
    'respond 3xx-6xx': COMPLETE,
  },
  proceeding: {
    request: to('proceeding', repeatResponse),
    'respond 1xx': to('proceeding', sendProvisional),
    'respond 2xx': COMPLETE,
    'respond 3xx-6xx': COMPLETE,
    transportError: to('proceeding', reportTransportError),
  },
  completed: {
    request: to('completed', repeatResponse),
    J: to('terminated', finish),
    transportError: to('completed', reportTransportError),
  },
  terminated: {},
};

function startTrying(tx: NonInviteServer, effects: Effect[], _input: Input, nowMs: number): void {
  const delayMs = durationMs('Trying', tx.options);
  tx.tryingAtMs = nowMs + delayMs;
  effects.push(setTimer('Trying', delayMs));
}

function stopTrying(tx: NonInviteServer, effects: Effect[]): void {
  if (tx.request !== undefined) effects.push(clearTimer('Trying'));
  tx.request = undefined;
}

function sendTrying(tx: NonInviteServer, effects: Effect[]): void {
  if (tx.request !== undefined) tx.response = buildResponse(tx.request, 100);
  tx.request = undefined;
  effects.push(send(tx.response));
}

/** RFC 4320 §4.1: the only provisional response is 100, over an unreliable transport not before it is due. */
function sendProvisional(tx: NonInviteServer, effects: Effect[], input: Input, nowMs: number): void {
  const isEarly = !tx.options.reliable && nowMs < tx.tryingAtMs;
  if (input.type !== 'respond' || input.status !== 100 || isEarly) return;
  stopTrying(tx, effects);
  tx.state = 'proceeding';
  tx.response = input.text;
  effects.push(send(input.text));
}

/** RFC 4320 §4.2: a 408 is never sent, because the client has timed out by itself. */
function sendFinal(tx: NonInviteServer, effects: Effect[], input: Input): void {
  tx.response = input.type === 'respond' && input.status !== 408 ? input.text : '';
  repeatResponse(tx, effects);
}
