import { parseMessage, SipMessage } from '../message.ts';
import { buildAck } from './ack.ts';
import { send, setTimer, type Effect } from './effect.ts';
import type { Input } from './input.ts';
import {
  deliverMessage,
  dropRequest,
  finish,
  finishIfZero,
  reportTimeout,
  reportTransportError,
  sendRequest,
  startTimer,
  stopTimer,
  to,
  type StateTable,
} from './state-table.ts';
import type { TransactionOptions } from './timers.ts';

/** The transaction of an INVITE that is sent (RFC 3261 §17.1.1, RFC 6026 §7.2). */
export interface InviteClient {
  readonly kind: 'invite-client';
  readonly options: TransactionOptions;
  state: 'calling' | 'proceeding' | 'completed' | 'accepted' | 'terminated';
  /** The INVITE as sent; '' once it is needed for neither a retransmission nor an ACK. */
  request: string;
  /** The ACK of a final response other than 2xx. */
  ack: string;
  /** Current interval of Timer A in milliseconds. */
  intervalMs: number;
}

/** A client transaction for the INVITE `request`, which the input `start` sends. */
export function createInviteClient(request: string, options: TransactionOptions): InviteClient {
  const intervalMs = options.timers.t1;
  return { kind: 'invite-client', options, state: 'calling', request, ack: '', intervalMs };
}

/** Whether a provisional but no final response has arrived: only then may a CANCEL be sent (RFC 3261 §9.1). */
export function hasProvisional(tx: InviteClient): boolean {
  return tx.state === 'proceeding';
}

const REJECT = [prepareAck, startTimer('D'), deliverMessage, sendAck, finishIfZero('D')];

/** RFC 3261 Figure 5, with the Accepted state of RFC 6026 §7.2. */
export const INVITE_CLIENT: StateTable<InviteClient> = {
  calling: {
    start: to('calling', startTimer('A'), startTimer('B'), sendRequest),
    A: to('calling', restartTimerA, sendRequest),
    B: to('terminated', stopTimer('A'), reportTimeout, finish),
    '1xx': to('proceeding', stopTimer('A'), stopTimer('B'), deliverMessage),
    '2xx': to('accepted', stopTimer('A'), stopTimer('B'), dropRequest, startTimer('M'), deliverMessage),
    '3xx-6xx': to('completed', stopTimer('A'), stopTimer('B'), ...REJECT),
    transportError: to('terminated', stopTimer('A'), stopTimer('B'), reportTransportError, finish),
  },
  proceeding: {
    '1xx': to('proceeding', deliverMessage),
    '2xx': to('accepted', dropRequest, startTimer('M'), deliverMessage),
    '3xx-6xx': to('completed', ...REJECT),
  },
  completed: {
    // RFC 3261 §17.1.1.2: each retransmission of the final response is acknowledged again.
    '3xx-6xx': to('completed', sendAck),
    D: to('terminated', finish),
    transportError: to('terminated', stopTimer('D'), reportTransportError, finish),
  },
  accepted: {
    // RFC 6026 §8.4: every 2xx, retransmitted or from another branch, is delivered.
    '2xx': to('accepted', deliverMessage),
    M: to('terminated', finish),
  },
  terminated: {},
};

function restartTimerA(tx: InviteClient, effects: Effect[]): void {
  tx.intervalMs *= 2;
  effects.push(setTimer('A', tx.intervalMs));
}

function prepareAck(tx: InviteClient, _effects: Effect[], input: Input): void {
  const request = parseMessage(tx.request);
  if (request instanceof SipMessage && input.type === 'response') tx.ack = buildAck(request, input.message);
  tx.request = '';
}

function sendAck(tx: InviteClient, effects: Effect[]): void {
  if (tx.ack !== '') effects.push(send(tx.ack));
}
