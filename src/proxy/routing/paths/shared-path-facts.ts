import { isDeepStrictEqual } from 'node:util';
import { BoundedMap } from '../../../common/bounded-map.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { PodFacts } from '../../cluster/facts-message.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';

/** The interval at which facts are sent, in ms: `least` if they have changed, and `most` if they have not. */
const INTERVAL_MS = { least: 1_000, most: 10_000 };
const VALID_MS = 30_000;

/** The facts of a pod, and how far its system clock is ahead of that of this pod, in ms. */
export interface KnownFacts extends PodFacts {
  readonly pod: string;
  readonly aheadMs: number;
}

export interface SharedPathFactsParts {
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
}

/** Exchanges facts with the other pods. */
export class SharedPathFacts {
  readonly #parts: SharedPathFactsParts;
  readonly #others: BoundedMap<string, KnownFacts>;
  #sent: { facts?: PodFacts; atMs: number } = { atMs: -Infinity };

  constructor(parts: SharedPathFactsParts) {
    const { inbox, runtime } = parts;
    this.#parts = parts;
    this.#others = new BoundedMap({ age: { ms: VALID_MS, nowMs: runtime.monotonicMs } });
    inbox.on('facts', (pod, { facts, systemMs }) => {
      this.#others.set(pod, { ...facts, pod, aheadMs: systemMs - runtime.clock.read().systemMs });
    });
  }

  /** The facts of the other living pods. */
  get others(): KnownFacts[] {
    return this.#parts.mesh.alivePods().flatMap((pod) => this.#others.get(pod) ?? []);
  }

  /** Sends this pod's facts if that is due, and returns the facts of all living pods, this pod's first. */
  exchange(facts: PodFacts): [KnownFacts, ...KnownFacts[]] {
    const { mesh, messenger, runtime } = this.#parts;
    const atMs = runtime.monotonicMs();
    if (
      atMs - this.#sent.atMs >=
      INTERVAL_MS[isDeepStrictEqual(facts, this.#sent.facts) ? 'most' : 'least']
    ) {
      const systemMs = Math.round(runtime.clock.read().systemMs);
      this.#sent = { facts, atMs };
      messenger.broadcast({ kind: 'facts', facts, systemMs });
    }
    return [{ ...facts, pod: mesh.pod, aheadMs: 0 }, ...this.others];
  }
}
