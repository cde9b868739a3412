import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Call } from '../../calls/call.ts';
import type { Core } from '../../calls/core.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';
import type { FailoverServices } from '../services.ts';

const ROUND_MS = 1_000;
/** The most calls that begin to move in one round. */
const MOVES_PER_ROUND = 250;

type Parts = Pick<Core, 'calls' | 'leaving' | 'reach' | 'runtime'> &
  Pick<FailoverServices, 'brake' | 'callMoves' | 'successors'>;

/**
 * Moves each call whose media relay only other pods reach to one of those pods. A call that could change its relay
 * instead has done so long before.
 */
export class RelayBoundCalls {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  start(): void {
    const { reach, runtime } = this.#parts;
    const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, this.#round.bind(this));
    reach.onChange(() => {
      if (reach.judged.size > 0) rounds.wake();
    });
  }

  /** Moves the next calls. Returns whether the path to a relay is still broken. */
  #round(): boolean {
    const { brake, calls, successors, reach } = this.#parts;
    const relays = reach.broken.filter(
      ({ dependency, last }) => dependency.kind === 'relay' && last.state === 'silent',
    );
    if (relays.length === 0) return false;
    // The audio of a call that stays goes on, so no call is risked at a peer that does not follow.
    const isKept = brake.keeps();
    let left = MOVES_PER_ROUND;
    for (const call of [...calls.values()]) {
      const relay = call.record.media && successors.rowsOf(call).find((row) => relays.includes(row));
      if (relay && !isKept(call) && this.#move(call, relay) && --left === 0) break;
    }
    return true;
  }

  #move(call: Call, relay: ReachRow): boolean {
    const { callMoves, successors, leaving, reach } = this.#parts;
    const pods = reach
      .betterPods(relay)
      .filter((pod) => !leaving.has(pod) && successors.ofCall(pod, call).kind === 'yes');
    const pod = callMoves.homePodFor(call, pods);
    if (pod === undefined || !callMoves.mayMove(call, pod)) return false;
    callMoves.move(call, pod, () => undefined);
    return true;
  }
}
