import type { TransientMap } from '../../common/transient-map.ts';
import type { Leg } from '../../dialog/record/record.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { SipMessage, TimerName } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import type { ClientHandle, ClientUser, ServerHandle } from './handles.ts';
import type { PathWalk } from './path-walk.ts';
import type { TransactionAccount } from './transaction-bytes.ts';

/** Chooses the way of a request each time that its transaction sends it. */
export interface Transmitter {
  /** `failed` is called if the request could not be sent. */
  transmit(failed: () => void): void;
  /** Another pod could not send the request. Returns whether the transaction goes on in spite of that. */
  unsent(): boolean;
  /** Sees each response before the transaction does. */
  receive(response: SipMessage): void;
}

/** A transaction with its timers and its user. */
export interface Running {
  /** The table that it is in. */
  readonly table: TransientMap<Running>;
  handle: ServerHandle | Omit<ServerHandle, 'request'> | ClientHandle;
  /** Undefined for a received request, and after the final response to a sent one. */
  user: ClientUser | undefined;
  mayRetransmit: (() => boolean) | undefined;
  /** Until the final response, for a request that may leave its flow. */
  transmitter: Transmitter | undefined;
  /** No more than two timers run at a time: one that retransmits a message, and one that ends a state. */
  repeats: TimerEntry | undefined;
  ends: TimerEntry | undefined;
  /** The name of the timer in `ends`; undefined before the first one. */
  endTimer: TimerName | undefined;
  /** When the timer in `ends` fires, by the monotonic clock. */
  endsAtMs: number;
  /** Estimated memory. */
  bytes: number;
  readonly account: TransactionAccount | undefined;
  /** Whether a received INVITE has had a final response. */
  isAnswered: boolean;
  isOver: boolean;
  /** Set if the sender of a received request has another flow by now. */
  newFlow: Flow | undefined;
  /** Set for a request with several paths until its receiver responds, or for good if a stranger may respond, too. */
  walk: PathWalk | undefined;
  /** The leg in whose queue the request is. */
  leg: Leg | undefined;
}

/** A transaction that has no user and no timers yet. */
export function newRunning(
  table: Running['table'],
  handle: Running['handle'],
  account: TransactionAccount | undefined,
): Running {
  return {
    table,
    handle,
    user: undefined,
    mayRetransmit: undefined,
    transmitter: undefined,
    repeats: undefined,
    ends: undefined,
    endTimer: undefined,
    endsAtMs: 0,
    bytes: 0,
    account,
    isAnswered: false,
    isOver: false,
    newFlow: undefined,
    walk: undefined,
    leg: undefined,
  };
}

/** Whether this is a sent request that nobody has answered yet. */
export function isWithoutResponse(handle: Running['handle']): handle is ClientHandle {
  const { kind, state } = handle.tx;
  return kind === 'invite-client' ? state === 'calling' : kind === 'non-invite-client' && state === 'trying';
}

/** Whether a request has no response, and its transaction still retransmits it. */
export function isRepeated({ handle, isOver, mayRetransmit, repeats }: Running): boolean {
  return !isOver && isWithoutResponse(handle) && repeats !== undefined && mayRetransmit?.() !== false;
}
