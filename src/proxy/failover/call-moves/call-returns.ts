import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallMoves } from './call-moves.ts';
import { RESULT_WITHIN_MS } from '../../calls/rehoming/peer-verdicts.ts';

const RETRY_MS = 250;

export interface CallReturnParts {
  readonly callMoves: CallMoves;
  readonly calls: Calls;
  readonly runtime: Runtime;
}

/** Moves a call back to the pod to which one of its endpoints still sends, between two attempts to re-home that endpoint. */
export function returnCall({ callMoves, calls, runtime }: CallReturnParts, id: string, pod: string): void {
  const untilMs = runtime.monotonicMs() + RESULT_WITHIN_MS;
  const attempts = new RepeatedTask(runtime.wheel, RETRY_MS, () => {
    const call = calls.get(id);
    const isNeeded =
      call?.phase.name === 'up' &&
      call.record.legs.some(({ gateway, home }) => home.pod === pod || gateway === pod);
    if (!isNeeded || runtime.monotonicMs() > untilMs) return false;
    if (!callMoves.mayMove(call, pod)) return true;
    callMoves.move(call, pod, (result) => {
      if (result === 'interrupted') attempts.wake();
    });
    return false;
  });
  attempts.wake();
}
