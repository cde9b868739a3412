import { BoundedMap } from '../../common/bounded-map.ts';
import type { MeshReport } from '../../mesh/protocol/index.ts';

/** How long a pod's `cannotVote` announcement is valid, in ms; the pod repeats it every second. */
const TTL_MS = 5_000;

/** The other pods that cannot write their votes, as they announced it themselves. */
export class UnwritablePods {
  readonly #pods: BoundedMap<string, true>;

  constructor(monotonicMs: () => number) {
    this.#pods = new BoundedMap({ age: { ms: TTL_MS, nowMs: monotonicMs } });
  }

  add(pod: string): void {
    this.#pods.set(pod, true);
  }

  /** Whether there are other living pods that take calls, and none of them can write. */
  areAll(members: MeshReport['members']): boolean {
    const proxies = members.filter(({ alive, role }) => alive && role !== 'witness');
    return proxies.length > 0 && proxies.every(({ pod }) => this.#pods.has(pod));
  }
}
