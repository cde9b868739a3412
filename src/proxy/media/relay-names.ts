import { isIP } from 'node:net';
import type { TargetAddress } from '../../schema/config/proxy-config.ts';
import type { WatchedNames } from '../transport/dns/watched-names.ts';

/** The most relays of one name. The owner of the name chooses its addresses, and each gets four pings a second. */
const MAX_OF_NAME = 64;

/** A relay of a target, with the host name that has led to it. */
export type ListedRelay = TargetAddress & { readonly name?: string };

/** The host names in the addresses of media relays. Each address of a name is a relay of its own. */
export class RelayNames {
  readonly #names: WatchedNames;

  /** `changed` is called when a name has other addresses. */
  constructor(names: WatchedNames, changed: () => void) {
    this.#names = names;
    names.follow('relay', (_name, { isOtherAnswer }) => {
      if (isOtherAnswer) changed();
    });
  }

  /** Watches the names among these addresses. */
  replace(addresses: readonly TargetAddress[]): void {
    this.#names.of('relay').keep(addresses.map(({ address }) => address));
  }

  has(name: string | undefined): boolean {
    return name !== undefined && this.#names.get('relay', name) !== undefined;
  }

  /** The relays that an address of a target stands for. */
  relaysAt(listed: TargetAddress): ListedRelay[] {
    const { address: name } = listed;
    if (isIP(name) !== 0) return [listed];
    return this.#addressesOf(name).map((address) => ({ ...listed, address, name }));
  }

  /** Has a name looked up again early, because one of its relays does not answer. */
  doubt(name: string): void {
    this.#names.doubt(name);
  }

  /** The addresses of a name's relays. IPv6 counts only for a name without IPv4, since both may lead to the same relays. */
  #addressesOf(name: string): string[] {
    const all = this.#names.get('relay', name)?.own ?? [];
    const ipv4 = all.filter((address) => isIP(address) === 4);
    return (ipv4.length > 0 ? ipv4 : all).toSorted().slice(0, MAX_OF_NAME);
  }
}
