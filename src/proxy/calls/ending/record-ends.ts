import type { DialogRecord } from '../../../dialog/record/record.ts';
import { LONGEST_OUTAGE_MS } from '../../../mesh/protocol/index.ts';
import { EDIT } from '../../base/edit-key.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';

/**
 * How many tombstones this pod keeps for longer than usual, at most, within `LONGEST_OUTAGE_MS`. Only a WAN that fails
 * again and again comes near this limit.
 */
export const MAX_PROLONGED_ENDS = 200_000;

export interface RecordEndsParts {
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly siteReach: SiteReach;
}

/**
 * Ends the records of dialogs. A pod beyond a network partition may still have such a record, so the tombstone is kept
 * for as long as that pod is waited for (protocol §11).
 */
export class RecordEnds {
  readonly #parts: RecordEndsParts;
  #prolonged = { count: 0, sinceMs: -Infinity };

  constructor(parts: RecordEndsParts) {
    this.#parts = parts;
  }

  /** Ends a dialog in this shard, for all pods. */
  end(
    shard: string,
    { answeredMs, createdMs, id }: Pick<DialogRecord, 'answeredMs' | 'createdMs' | 'id'>,
  ): void {
    const { mesh, siteReach } = this.#parts;
    const longerMs = siteReach.awaitedFor(answeredMs || createdMs);
    mesh[EDIT].end(shard, id, longerMs > 0 && this.#mayProlong() ? longerMs : 0);
  }

  #mayProlong(): boolean {
    const nowMs = this.#parts.monotonicMs();
    if (nowMs - this.#prolonged.sinceMs >= LONGEST_OUTAGE_MS) this.#prolonged = { count: 0, sinceMs: nowMs };
    return ++this.#prolonged.count <= MAX_PROLONGED_ENDS;
  }
}
