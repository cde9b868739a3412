import { toneOf, type Ladder } from '../../schema/reports/ladder.ts';

/** Number of calls that are remembered, so that none is shown twice. */
const MAX_CALLS = 10_000;

/** What is known of one call. */
interface Followed {
  readonly ladder: Ladder;
  readonly version: string;
  isShown: boolean;
}

/**
 * Chooses from repeated searches the ladders that are worth showing: those that have changed, and then stayed the same
 * for one search.
 */
export class FollowedLadders {
  readonly #calls = new Map<string, Followed>();

  /** The last ladder of each call, the oldest first. */
  get all(): Ladder[] {
    return [...this.#calls.values()].map(({ ladder }) => ladder);
  }

  /** Takes the result of a search, and returns the ladders to show now. */
  update(ladders: readonly Ladder[]): Ladder[] {
    const changed = new Set<string>();
    for (const ladder of ladders) {
      const version = versionOf(ladder);
      if (this.#calls.get(ladder.callId)?.version === version) continue;
      this.#calls.set(ladder.callId, { ladder, version, isShown: false });
      changed.add(ladder.callId);
    }
    const due = [...this.#calls.values()].filter(
      ({ isShown, ladder }) => !isShown && !changed.has(ladder.callId),
    );
    for (const followed of due) followed.isShown = true;
    for (const callId of [...this.#calls.keys()].slice(0, -MAX_CALLS)) this.#calls.delete(callId);
    return due.map(({ ladder }) => ladder);
  }
}

/** A text that changes when a ladder is worth showing again. Keep-alives and retransmissions do not change it. */
function versionOf({ outcome, rows }: Ladder): string {
  const last = rows.findLast((row) => row.kind === 'message' && !row.cseq.endsWith('OPTIONS'));
  return `${outcome.state} ${toneOf(outcome)} ${String(last?.atMs)}`;
}
