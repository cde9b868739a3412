import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import type { NamedSources } from '../../transport/named-sources.ts';

/** The limit on the remembered addresses of callers. Only calls that were answered and acknowledged add one. */
const MAX_ADDRESSES = 10_000;

/** Where a call comes from. */
export interface Sender {
  readonly address: string;
  readonly listener: string;
  readonly login?: string | undefined;
  readonly target?: string | undefined;
}

/** Tells the callers of an installation from strangers, whose failures prove nothing about it. */
export class KnownCallers {
  readonly #named: NamedSources;
  readonly #addresses = new BoundedMap<string, true>({ count: MAX_ADDRESSES });

  constructor(named: NamedSources) {
    this.#named = named;
  }

  /** A call from this address has been established. */
  add(address: string): void {
    if (!this.#addresses.has(address)) this.#addresses.set(flat(address), true);
  }

  /** Whether a sender has logged in, is named in the config, or has had a call through this pod. */
  has(sender: Sender): boolean {
    return (
      Boolean(sender.login) ||
      Boolean(sender.target) ||
      this.#addresses.has(sender.address) ||
      this.#named.has(sender)
    );
  }
}
