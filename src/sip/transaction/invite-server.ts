import { send, type Effect } from './effect.ts';
import type { Input } from './input.ts';
import {
  backOffTimer,
  deliverMessage,
  finish,
  finishIfZero,
  repeatResponse,
  reportTimeout,
  reportTransportError,
  startTimer,
  stopTimer,
  to,
  type StateTable,
} from './state-table.ts';
import type { TransactionOptions } from './timers.ts';

/** The transaction of a received INVITE (RFC 3261 §17.2.1, RFC 6026 §7.1); its user sends the 100. */
export interface InviteServer {
  readonly kind: 'invite-server';
  readonly options: TransactionOptions;
  state: 'proceeding' | 'completed' | 'confirmed' | 'accepted' | 'terminated';
  /** The response to a retransmitted INVITE; '' for none. */
  response: string;
  /** Current interval of Timer G in milliseconds. */
  intervalMs: number;
  /** How often Timer G has fired, if retransmissions are limited to `FEW_REPEATS`; otherwise undefined. */
  firings?: number | undefined;
}

/**
 * If the source of the INVITE may be forged, its rejection is retransmitted only at these firings of Timer G: after T1,
 * and after 7 T1, when a burst of loss is over.
 */
const FEW_REPEATS: readonly number[] = [1, 3];

/** A server transaction for an INVITE that its user already has. */
export function createInviteServer(options: TransactionOptions): InviteServer {
  const firings = options.mayBeForged === true ? 0 : undefined;
  return {
    kind: 'invite-server',
    options,
    state: 'proceeding',
    response: '',
    intervalMs: options.timers.t1,
    firings,
  };
}

/**
 * RFC 3261 Figure 7, with the Accepted state of RFC 6026 §7.1. A transport error is reported and changes no state, so
 * that retransmissions are still recognised (RFC 6026 §8.8).
 */
export const INVITE_SERVER: StateTable<InviteServer> = {
  proceeding: {
    request: to('proceeding', repeatResponse),
    'respond 1xx': to('proceeding', noteRinging, keepResponse, sendResponse),
    'respond 2xx': to('accepted', dropResponse, startTimer('L'), sendResponse),
    'respond 3xx-6xx': to('completed', keepResponse, startTimer('G'), startTimer('H'), sendResponse),
    transportError: to('proceeding', reportTransportError),
  },
  completed: {
    request: to('completed', repeatResponse),
    ACK: to('confirmed', stopTimer('G'), stopTimer('H'), dropResponse, startTimer('I'), finishIfZero('I')),
    G: to('completed', backOffTimer('G'), repeatOnTimer),
    H: to('terminated', stopTimer('G'), reportTimeout, finish),
    transportError: to('completed', reportTransportError),
  },
  confirmed: {
    I: to('terminated', finish),
  },
  accepted: {
    // RFC 6026 §8.5: the user gets the ACK and retransmits the 2xx; a retransmitted INVITE is absorbed.
    ACK: to('accepted', deliverMessage),
    'respond 2xx': to('accepted', sendResponse),
    L: to('terminated', finish),
    transportError: to('accepted', reportTransportError),
  },
  terminated: {},
};

function repeatOnTimer(tx: InviteServer, effects: Effect[]): void {
  if (tx.firings === undefined || FEW_REPEATS.includes(++tx.firings)) repeatResponse(tx, effects);
}

/** Lifts the limit on retransmissions once the callee rings: it has accepted the caller, who must learn the outcome. */
function noteRinging(tx: InviteServer, _effects: Effect[], input: Input): void {
  if (input.type === 'respond' && input.status > 100) tx.firings = undefined;
}

function keepResponse(tx: InviteServer, _effects: Effect[], input: Input): void {
  if (input.type === 'respond') tx.response = input.text;
}

function dropResponse(tx: InviteServer): void {
  tx.response = '';
}

function sendResponse(_tx: InviteServer, effects: Effect[], input: Input): void {
  if (input.type === 'respond') effects.push(send(input.text));
}
