import type { Excuse } from '../phones/talk-ledger.ts';
import type { TalkCall, TalkEnd } from '../phones/talk.ts';

/** A request sent this long before the kill may still have been in the pod. */
const UNDER_WAY_MS = 1000;
/** After the re-INVITE, a phone may still send to the old address for this long. */
const TURNS_WITHIN_MS = 200;

/** Records kills of pods, to excuse requests that phones sent to a dead pod before they got a re-INVITE. */
export class DeadPods {
  readonly #kills: { atMs: number; calls: ReadonlySet<TalkCall> }[] = [];

  /** Records the kill of a pod that carried these calls. */
  note(atMs: number, calls: readonly TalkCall[]): void {
    this.#kills.push({ atMs, calls: new Set(calls) });
  }

  /** When the first request was sent that a step from `sinceMs` on can affect. That is earlier if the step killed a pod. */
  affectedSince(sinceMs: number): number {
    const kills = this.#kills.filter(({ atMs }) => atMs >= sinceMs);
    return Math.min(sinceMs, ...kills.map(({ atMs }) => atMs - UNDER_WAY_MS));
  }

  /** Excuses requests from shortly before a kill until the first re-INVITE after it. */
  get excuse(): Excuse {
    return (call, end, atMs) =>
      this.#kills.some(
        (kill) =>
          kill.calls.has(call) &&
          atMs >= kill.atMs - UNDER_WAY_MS &&
          atMs <= sentToDeadPodUntil(call, end, kill.atMs),
      );
  }
}

/** When an end stopped sending to the dead pod. */
function sentToDeadPodUntil(call: TalkCall, end: TalkEnd, sinceMs: number): number {
  const first = call[end].ledger.reinvites().find((entry) => entry.atMs >= sinceMs);
  return first === undefined ? Number.POSITIVE_INFINITY : first.atMs + TURNS_WITHIN_MS;
}
