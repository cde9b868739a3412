import type { Editable } from '../../../dialog/record/editable.ts';
import type { Transfer } from '../../../dialog/record/transfer-record.ts';
import type { Call } from '../../calls/call.ts';
import type { Operations } from '../../calls/operations/operations.ts';

export interface RunningTransferParts {
  readonly operations: Operations;
}

/** A transfer, and the call whose record has it. */
export interface RunningTransfer {
  readonly call: Call;
  readonly transfer: Editable<Transfer>;
}

/** Saves a call until any next owner would know it. `done` gets true under the lease, and false if the call no longer has the transfer here. */
export function untilCopied(
  { operations }: RunningTransferParts,
  { call, transfer }: RunningTransfer,
  done: (isCopied: boolean) => void,
): void {
  operations.untilCopied(call, () => call.record.transfer === transfer, done);
}
