import { isBusy } from '../../dialog/record/open-request.ts';
import { ENTER } from '../base/edit-key.ts';
import type { Call } from './call.ts';

/** How long a former owner forwards late messages and keeps its records, in ms (protocol §5). */
export const FORMER_OWNER_MS = 32_000;

/**
 * Calls whose shard another pod owns by now. What their endpoints still send here is forwarded along with their
 * records.
 */
export class FormerCalls {
  readonly #byShard = new Map<string, { calls: Set<Call>; untilMs: number }>();

  readonly #listeners: (() => void)[] = [];

  onAdded(listener: () => void): void {
    this.#listeners.push(listener);
  }

  get isEmpty(): boolean {
    return this.#byShard.size === 0;
  }

  /** Keeps these calls, and those added to the shard before, for another 32 s. */
  add(shard: string, calls: readonly Call[], nowMs: number): void {
    for (const call of calls) call[ENTER]({ name: isFinishedHere(call) ? 'finishing' : 'relayed' });
    const relayed = this.#byShard.get(shard)?.calls ?? new Set();
    for (const call of calls) relayed.add(call);
    this.#byShard.set(shard, { calls: relayed, untilMs: nowMs + FORMER_OWNER_MS });
    for (const listener of this.#listeners) listener();
  }

  /**
   * A call has moved to another shard. It is kept for as long as it lasts, because its token still names the old shard.
   */
  addMoved(call: Call): void {
    call.left?.();
    call.left = undefined;
    call[ENTER]({ name: 'relayed' });
  }

  /** Calls of the shard with an exchange that this pod still finishes. */
  finishing(shard: string): Call[] {
    return [...(this.#byShard.get(shard)?.calls ?? [])].filter(({ phase }) => phase.name === 'finishing');
  }

  /** Removes and returns the calls of a shard that are still kept. */
  take(shard: string): Call[] {
    const relayed = this.#byShard.get(shard)?.calls ?? [];
    this.#byShard.delete(shard);
    return [...relayed].filter(({ phase }) => phase.name === 'relayed' || phase.name === 'finishing');
  }

  /** Removes and returns the calls whose time is over. */
  takeExpired(nowMs: number): Call[] {
    const expired = [...this.#byShard].filter(([, { untilMs }]) => untilMs <= nowMs);
    return expired.flatMap(([shard]) => this.take(shard));
  }
}

/**
 * Whether this pod has to finish an exchange of a call that it loses. It does not for an awaited call, whose exchange
 * is under way at the former owner. It does for a subscription that is still early, which it is until this pod gets the
 * answer or the first NOTIFY.
 */
function isFinishedHere({ phase, record }: Call): boolean {
  return phase.name !== 'awaited' && (isBusy(record) || record.state === 'early');
}
