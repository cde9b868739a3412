import type { Flow } from '../../transport/flow.ts';
import type { NamedSources } from '../../transport/named-sources.ts';

/** Who may begin calls at each listener. */
export class CallSources {
  readonly #named: NamedSources;

  constructor(named: NamedSources) {
    this.#named = named;
  }

  /**
   * Whether a request outside any call is accepted from this source. A listener without a list of sources accepts only
   * those of the targets on its side.
   */
  admits({ address, listener }: Flow): boolean {
    const unnamed = this.#named.unnamedAt(listener);
    if (unnamed === undefined) return this.#named.admitsByDefault(listener, address);
    return unnamed.isOpen || unnamed.families.has(address) || this.#named.lists(listener, address);
  }

  /** Whether the config names this source: in the list of the listener, or as a target. */
  isNamed(flow: Flow): boolean {
    return this.#named.has(flow) || this.#named.unnamedAt(flow.listener)?.families.has(flow.address) === true;
  }
}
