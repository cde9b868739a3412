import { sortedBy } from '../../../common/order.ts';
import { mayBeRefusal } from '../../../policy/reach/entry.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Core } from '../../calls/core.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';

const ROUND_MS = 2_000;
/** A pod with calls checks a listener that has had no round trip for so long, in ms. */
const QUIET_MS = 8_000;
/** A path that has begun to fail is proven broken within this time, in ms. */
const PROOF_MS = 10_000;

type Parts = Pick<
  Core,
  'calls' | 'comparisons' | 'config' | 'mesh' | 'reach' | 'runtime' | 'servers' | 'wire'
>;

/**
 * Knows when each listener has last had a round trip, and checks a server on a listener that has fallen silent. Without
 * that check, a pod that has lost its SIP network would not notice: it receives nothing, so it sends no request that
 * could fail.
 */
export class QuietListeners {
  readonly #parts: Parts;
  readonly #heardMs = new Map<string, number>();
  readonly #checkedMs = new WeakMap<ReachRow, number>();
  #lookedMs: number;

  constructor(parts: Parts) {
    const { calls, mesh, reach, runtime } = parts;
    const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts = parts;
    this.#lookedMs = runtime.monotonicMs();
    calls.onAdded(rounds.wake.bind(rounds));
    mesh.onAlive(rounds.wake.bind(rounds));
    reach.onChange(() => {
      this.#look();
      rounds.wake();
    });
  }

  /** Whether a listener has got a response or an ACK after this time. */
  hasHeard(listener: string, sinceMs: number): boolean {
    this.#look();
    return (this.#heardMs.get(listener) ?? -Infinity) > sinceMs;
  }

  /** Collects the round trips since the last look. They are dated at that look, since their exact times are unknown. */
  #look(): void {
    const { runtime, wire } = this.#parts;
    for (const listener of wire.roundTrips) this.#heardMs.set(listener, this.#lookedMs);
    wire.roundTrips.clear();
    this.#lookedMs = runtime.monotonicMs();
  }

  /**
   * Checks each listener that is quiet. While a path is in doubt, each has to show that it still works, even without
   * calls. Returns whether to go on.
   */
  #round(): boolean {
    const { calls, comparisons, config, reach, runtime } = this.#parts;
    if (reach.sitePods.length === 0) return false;
    const nowMs = runtime.monotonicMs();
    const doubts = comparisons.examined
      .filter(
        ({ row, sinceMs }) =>
          row.dependency.flow && row.last.state === 'silent' && nowMs - sinceMs < PROOF_MS,
      )
      .map(({ sinceMs }) => sinceMs);
    if (calls.size > 0 && config.rehoming.checkTargets !== false) doubts.push(nowMs - QUIET_MS - ROUND_MS);
    if (doubts.length > 0)
      for (const { name } of config.listeners)
        if (!this.hasHeard(name, Math.max(...doubts))) this.#check(name);
    return doubts.length > 0 || calls.size > 0;
  }

  /**
   * Sends a check to one server on the listener. Servers with calls come first, and take turns. A server that has
   * ignored or refused its last check is left out.
   */
  #check(listener: string): void {
    const { reach, runtime, servers } = this.#parts;
    const answering = [...reach.rows].filter(
      ({ dependency, last, verdict }) =>
        dependency.flow?.listener === listener && !verdict && last.status > 0 && !mayBeRefusal(last.status),
    );
    const [row] = sortedBy(answering, (each) => [
      servers.probes.serverAt(each)?.ownCalls === 0,
      this.#checkedMs.get(each) ?? 0,
    ]);
    if (!row) return;
    this.#checkedMs.set(row, runtime.monotonicMs());
    servers.probes.at(row)?.check();
  }
}
