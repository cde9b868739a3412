import { BoundedMap } from '../../common/bounded-map.ts';
import { flat } from '../../common/flat.ts';
import type { MeshView } from './mesh-view.ts';

/** A sender retransmits its request for this long, in ms (64*T1). */
const KEEP_MS = 32_000;
/** The oldest entries are forgotten beyond this number. */
const MAX_ENTRIES = 20_000;
/** Longer keys are not remembered. The keys of real endpoints are less than half as long. */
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

  /** The pod with a transaction. Undefined if that pod has restarted since, because it would only send the request back. */
  podOf(key: string): string | undefined {
    const known = this.#pods.get(key);
    if (!known) return undefined;
    return this.#mesh.bootOf(known.pod) === known.boot ? known.pod : undefined;
  }
}
