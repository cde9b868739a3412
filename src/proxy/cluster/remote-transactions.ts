import { BoundedMap } from '../../common/bounded-map.ts';
import { flat } from '../../common/flat.ts';
import type { MeshView } from './mesh-view.ts';

/** A sender repeats its request for this long, in ms (64*T1). */
const KEEP_MS = 32_000;
/** The oldest entries are forgotten beyond this number. */
const MAX_ENTRIES = 20_000;
/** Longer keys are not remembered. Those of real endpoints have less than half of that. */
export const MAX_KEY_LENGTH = 256;

/** The pods that have or had the transaction of a request, by its key. A retransmission goes there, whoever owns the call by now. */
export class RemoteTransactions {
  readonly #pods: BoundedMap<string, { pod: string; boot: string }>;
  readonly #mesh: Pick<MeshView, 'bootOf'>;

  constructor(monotonicMs: () => number, mesh: Pick<MeshView, 'bootOf'>) {
    this.#mesh = mesh;
    this.#pods = new BoundedMap({ count: MAX_ENTRIES, age: { ms: KEEP_MS, nowMs: monotonicMs } });
  }

  get size(): number {
    return this.#pods.size;
  }

  add(key: string, pod: string): void {
    if (key.length <= MAX_KEY_LENGTH) this.#pods.set(flat(key), { pod, boot: this.#mesh.bootOf(pod) });
  }

  delete(key: string): void {
    this.#pods.delete(key);
  }

  /** A pod that has restarted knows nothing of the request, and would only send it back. */
  podOf(key: string): string | undefined {
    const known = this.#pods.get(key);
    if (!known) return undefined;
    return this.#mesh.bootOf(known.pod) === known.boot ? known.pod : undefined;
  }
}
