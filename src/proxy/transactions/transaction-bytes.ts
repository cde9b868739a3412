import type { Transaction } from '../../sip/index.ts';

/** Estimated memory without strings: of a transaction, and of the call of an unanswered INVITE. */
const TRANSACTION_BYTES = 1000;
const RINGING_CALL_BYTES = 8000;
/** Estimated memory of what is left of a finished transaction, and of a `ClientUser` that stays with it. */
export const FINISHED_BYTES = 250;
export const LATE_USER_BYTES = 750;

/**
 * Counts the memory of one call's transactions. They outlive the call, so they refer to this and not to the call
 * itself.
 */
export interface TransactionAccount {
  /** The estimated memory of these transactions. */
  bytes: number;
}

/** Estimated memory of a transaction, without the request that a server transaction has received. */
export function bytesOf(tx: Transaction): number {
  switch (tx.kind) {
    case 'invite-client':
      return TRANSACTION_BYTES + tx.request.length + tx.ack.length;
    case 'non-invite-client':
      return TRANSACTION_BYTES + tx.request.length;
    case 'invite-server':
      return (tx.state === 'proceeding' ? RINGING_CALL_BYTES : TRANSACTION_BYTES) + tx.response.length;
    case 'non-invite-server':
      return TRANSACTION_BYTES + tx.response.length;
  }
}
