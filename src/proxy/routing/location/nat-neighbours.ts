import { BoundedMap } from '../../../common/bounded-map.ts';
import type { NeighbourQuestion } from '../../cluster/pod-message.ts';
import { OTHERS_WAIT_MS, type BindingSearch } from './binding-search.ts';
import type { Binding } from './binding.ts';

/** How long an answer holds, in ms. */
const VALID_MS = 5_000;
/** How much longer than `suspectAfter` a device waits for the answers of all pods, in ms: the shards of a lost node have to be taken over. */
const DEVICE_WAIT_MS = 2_000;
/** The request that waits must leave well before its sender gives up. */
const MAX_DEVICE_WAIT_MS = 12_000;
const MAX_ANSWERS = 10_000;

type Use = (isShared: boolean) => void;

/** Finds out whether another account has registered from the address at which an endpoint is to be tried, as happens behind a NAT. */
export class NatNeighbours {
  readonly #search: BindingSearch;
  /** Each answer, or the requests that wait for it, in their order. */
  readonly #answers: BoundedMap<string, boolean | Use[]>;
  readonly #deviceWaitMs: number;

  constructor(search: BindingSearch, nowMs: () => number, suspectAfterMs: number) {
    this.#deviceWaitMs = Math.min(suspectAfterMs + DEVICE_WAIT_MS, MAX_DEVICE_WAIT_MS);
    this.#search = search;
    this.#answers = new BoundedMap({ count: MAX_ANSWERS, age: { ms: VALID_MS, nowMs } });
  }

  /**
   * Tells `use` whether an address is shared. That of a device also counts as shared while some bindings cannot be
   * searched.
   */
  ask(question: NeighbourQuestion, isDevice: boolean, use: Use): void {
    const key = JSON.stringify([question, isDevice]);
    const known = this.#answers.get(key);
    if (typeof known === 'boolean') {
      use(known);
    } else if (known) {
      known.push(use);
    } else {
      const waiting = [use];
      this.#answers.set(key, waiting);
      this.#search.findNeighbour(
        question,
        isDevice ? this.#deviceWaitMs : OTHERS_WAIT_MS,
        (found, isUnsure) => {
          const isShared = isUnsure ? isDevice : found.length > 0;
          if (isUnsure && isShared) this.#answers.delete(key);
          else this.#answers.set(key, isShared);
          for (const each of waiting) each(isShared);
        },
      );
    }
  }

  /** Asks about another port at the address of a binding. */
  askAt({ aor, flow }: Binding, port: number, use: Use): void {
    this.ask({ address: flow.address, aors: [aor], port, sourcePort: flow.port }, true, use);
  }
}
