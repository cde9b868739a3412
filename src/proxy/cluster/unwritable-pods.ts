import type { MeshReport } from '../../mesh/protocol/index.ts';

/** How long the announcement of such a pod is valid, in ms; the pod repeats it every second. */
const TTL_MS = 5_000;

/** The other pods that cannot write their votes, as they announced it themselves. */
export class UnwritablePods {
  readonly #announcedMs = new Map<string, number>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  add(pod: string): void {
    for (const known of this.#announcedMs.keys()) if (!this.#has(known)) this.#announcedMs.delete(known);
    this.#announcedMs.set(pod, this.#monotonicMs());
  }

  /** Whether there are other living pods that take calls, and none of them can write. */
  areAll(members: MeshReport['members']): boolean {
    const proxies = members.filter(({ alive, role }) => alive && role !== 'witness');
    return proxies.length > 0 && proxies.every(({ pod }) => this.#has(pod));
  }

  #has(pod: string): boolean {
    return this.#monotonicMs() - (this.#announcedMs.get(pod) ?? -Infinity) < TTL_MS;
  }
}
