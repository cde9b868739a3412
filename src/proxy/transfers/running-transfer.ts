import type { Editable } from '../../dialog/editable.ts';
import type { Transfer } from '../../dialog/transfer-record.ts';
import type { Call } from '../calls/call.ts';
import type { ProxyingLayer } from '../proxying/layer.ts';
import type { ReplacementLayer } from '../replacement/layer.ts';

/** The layers on which transfers stand. */
export interface TransferParts extends ProxyingLayer, ReplacementLayer {}

/** A transfer, and the call whose record has it. */
export interface RunningTransfer {
  readonly call: Call;
  readonly transfer: Editable<Transfer>;
}

/** Saves a call until any next owner would know it. `done` gets true under the lease, and false if the call no longer has the transfer here. */
export function untilCopied(
  { operations }: TransferParts,
  { call, transfer }: RunningTransfer,
  done: (isCopied: boolean) => void,
): void {
  operations.untilCopied(call, () => call.record.transfer === transfer, done);
}
