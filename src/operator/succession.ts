import type { KubeApi, ObjectRef } from '../kube/api.ts';
import { LEASES } from '../kube/kinds.ts';
import type { KubeLease } from '../kube/objects.ts';
import { annotationPatch } from '../kube/patches.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Logger } from '../runtime/logger.ts';
import { ANNOTATIONS } from '../schema/resources/annotations.ts';

/** How often a follower tries all pods while the leader misses some. */
const TRY_EVERY_MS = 15_000;

export interface SuccessionParts {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly identity: string;
  readonly lease: ObjectRef;
  readonly log: Logger;
  /** The number of ready pods that the leader has been unable to reach for a long time. */
  readonly missedAsLeader: () => number;
  /** Tries all ready pods now, and resolves to the number of those that do not answer. */
  readonly missedAsFollower: () => Promise<number>;
  readonly handOver: (successor: string) => void;
}

/**
 * Lets a leader that cannot reach pods yield to an operator that can. Operators have no connection to each other, so they talk through an
 * annotation of the Lease: the leader writes its term and how many pods it misses, and a follower that misses fewer appends its identity. Without
 * such a follower, the leader stays, since the pods may be at fault.
 */
export class Succession {
  readonly #parts: SuccessionParts;
  #isBusy = false;
  #triedMs = -Infinity;

  constructor(parts: SuccessionParts) {
    this.#parts = parts;
  }

  /**
   * Called whenever the election has read or renewed the Lease. `term` is this operator's term; undefined if it does
   * not lead.
   */
  seen(lease: KubeLease, term: number | undefined): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    (term === undefined ? this.#follow(lease) : this.#lead(lease, term))
      .catch((error: unknown) => {
        this.#parts.log.info('annotating the Lease failed; retrying', { error: String(error) });
      })
      .finally(() => (this.#isBusy = false));
  }

  async #lead(lease: KubeLease, term: number): Promise<void> {
    const { handOver, log, missedAsLeader } = this.#parts;
    const missed = missedAsLeader();
    const note = noteIn(lease);
    if (missed === 0) await this.#write(lease, undefined);
    else if (note?.missed !== missed) await this.#write(lease, `${term} ${missed}`);
    else if (note.successor !== '') {
      const { successor } = note;
      log.warn('yielding to an operator that reaches more pods', {
        code: 'LEADER_YIELDS',
        successor,
        missed,
      });
      handOver(successor);
    }
  }

  async #follow(lease: KubeLease): Promise<void> {
    const { clock, identity, missedAsFollower } = this.#parts;
    const note = noteIn(lease);
    if (note?.successor !== '' || clock.nowMs() - this.#triedMs < TRY_EVERY_MS) return;
    this.#triedMs = clock.nowMs();
    if ((await missedAsFollower()) < note.missed)
      await this.#write(lease, `${note.term} ${note.missed} ${identity}`);
  }

  async #write(lease: KubeLease, value: string | undefined): Promise<void> {
    const patch = annotationPatch(lease, ANNOTATIONS.missedPods.key, value);
    if (patch.length > 0) await this.#parts.api.patch(LEASES, this.#parts.lease, patch);
  }
}

/** Parses the annotation of the Lease about missed pods; undefined if there is none, or if an earlier leader wrote it. */
function noteIn({
  metadata,
  spec,
}: KubeLease): { term: number; missed: number; successor: string } | undefined {
  const [term, missed, successor = ''] = metadata.annotations?.[ANNOTATIONS.missedPods.key]?.split(' ') ?? [];
  if (term === undefined || Number(term) !== spec.leaseTransitions) return undefined;
  return { term: Number(term), missed: Number(missed), successor };
}
