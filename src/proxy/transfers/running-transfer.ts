import type { Editable } from '../../dialog/editable.ts';
import type { Transfer } from '../../dialog/transfer-record.ts';
import type { Call } from '../calls/call.ts';
import { RETRY_MS } from '../calls/pacer.ts';
import type { ProxyingLayer } from '../proxying/layer.ts';
import type { ReplacementLayer } from '../replacement/layer.ts';
import { mayBeCutOff } from '../replacement/lease-proof.ts';

/** The layers on which transfers stand. */
export interface TransferParts extends ProxyingLayer, ReplacementLayer {}

/** A transfer, and the call whose record has it. */
export interface RunningTransfer {
  readonly call: Call;
  readonly transfer: Editable<Transfer>;
}

/** Whether this pod still has the call, with the record that has the transfer. */
export function isCurrent({ call: { phase, record }, transfer }: RunningTransfer): boolean {
  return record.transfer === transfer && (phase.name === 'up' || phase.name === 'ending');
}

/** Saves a call until any next owner would know it. `done` gets true under the lease, and false if the transfer is no longer current. */
export function untilCopied(
  parts: TransferParts,
  running: RunningTransfer,
  done: (isCopied: boolean) => void,
): void {
  const { mesh, monotonicMs, wheel, writer } = parts;
  const { call } = running;
  const sinceMs = monotonicMs();
  const mayAct = (): boolean => isCurrent(running) && mesh.mayAct(call.record.shard);
  const saved = (isSafe: boolean): void => {
    if (isSafe && mayAct() && !mayBeCutOff(parts, call, sinceMs)) done(true);
    else if (isCurrent(running)) wheel.set(RETRY_MS, save);
    else done(false);
  };
  const save = (): void => {
    if (mayAct()) writer.save(call, 'remote', saved);
    else saved(false);
  };
  save();
}
