import { setTimer, type Effect } from './effect.ts';
import {
  backOffTimer,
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

/** The transaction of a request other than INVITE and ACK that is sent (RFC 3261 §17.1.2). */
export interface NonInviteClient {
  readonly kind: 'non-invite-client';
  readonly options: TransactionOptions;
  state: 'trying' | 'proceeding' | 'completed' | 'terminated';
  /** The request as sent; '' once it is not retransmitted any more. */
  request: string;
  /** Current interval of Timer E in milliseconds. */
  intervalMs: number;
}

/** A client transaction for `request`, which the input `start` sends. */
export function createNonInviteClient(request: string, options: TransactionOptions): NonInviteClient {
  return { kind: 'non-invite-client', options, state: 'trying', request, intervalMs: options.timers.t1 };
}

const TIME_OUT = to<NonInviteClient>('terminated', stopTimer('E'), dropRequest, reportTimeout, finish);
const COMPLETE = to<NonInviteClient>(
  'completed',
  stopTimer('E'),
  stopTimer('F'),
  dropRequest,
  startTimer('K'),
  deliverMessage,
  finishIfZero('K'),
);
const FAIL = to<NonInviteClient>(
  'terminated',
  stopTimer('E'),
  stopTimer('F'),
  dropRequest,
  reportTransportError,
  finish,
);

/** RFC 3261 Figure 6. */
export const NON_INVITE_CLIENT: StateTable<NonInviteClient> = {
  trying: {
    start: to('trying', startTimer('E'), startTimer('F'), sendRequest),
    E: to('trying', backOffTimer('E'), sendRequest),
    F: TIME_OUT,
    '1xx': to('proceeding', deliverMessage),
    '2xx': COMPLETE,
    '3xx-6xx': COMPLETE,
    transportError: FAIL,
  },
  proceeding: {
    E: to('proceeding', restartTimerE, sendRequest),
    F: TIME_OUT,
    '1xx': to('proceeding', deliverMessage),
    '2xx': COMPLETE,
    '3xx-6xx': COMPLETE,
    transportError: FAIL,
  },
  completed: {
    K: to('terminated', finish),
  },
  terminated: {},
};

/** RFC 3261 §17.1.2.2: after a provisional response the interval is T2. */
function restartTimerE(tx: NonInviteClient, effects: Effect[]): void {
  tx.intervalMs = tx.options.timers.t2;
  effects.push(setTimer('E', tx.intervalMs));
}
