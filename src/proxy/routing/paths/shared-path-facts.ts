import { isDeepStrictEqual } from 'node:util';
import { AnnouncedValue, type AnnouncementParts } from '../../cluster/announced-value.ts';
import type { PodFacts } from '../../cluster/facts-message.ts';

/** The interval at which facts are sent, in ms: `least` if they have changed, and `most` if they have not. */
const INTERVAL_MS = { least: 1_000, most: 10_000 };

/** The facts of a pod, and how far its system clock is ahead of that of this pod, in ms. */
export interface KnownFacts extends PodFacts {
  readonly pod: string;
  readonly aheadMs: number;
}

/** Exchanges facts with the other pods. */
export class SharedPathFacts {
  readonly #parts: AnnouncementParts;
  readonly #others: AnnouncedValue<'facts', KnownFacts>;
  #own: PodFacts | undefined;
  #changedMs = -Infinity;

  constructor(parts: AnnouncementParts) {
    const systemMs = (): number => parts.runtime.clock.read().systemMs;
    this.#parts = parts;
    this.#others = new AnnouncedValue(parts, 'facts', {
      own: () => this.#own && { kind: 'facts', facts: this.#own, systemMs: Math.round(systemMs()) },
      read: (message, pod) => ({ ...message.facts, pod, aheadMs: message.systemMs - systemMs() }),
      repeatMs: INTERVAL_MS.most,
    });
  }

  /** The facts of the other living pods. */
  get others(): KnownFacts[] {
    return this.#parts.mesh.alivePods().flatMap((pod) => this.#others.of(pod) ?? []);
  }

  /** Sends this pod's facts if that is due, and returns the facts of all living pods, this pod's first. */
  exchange(facts: PodFacts): [KnownFacts, ...KnownFacts[]] {
    const { mesh, runtime } = this.#parts;
    const atMs = runtime.monotonicMs();
    if (atMs - this.#changedMs >= INTERVAL_MS.least && !isDeepStrictEqual(facts, this.#own)) {
      this.#own = facts;
      this.#changedMs = atMs;
      this.#others.update();
    }
    return [{ ...facts, pod: mesh.pod, aheadMs: 0 }, ...this.others];
  }
}
