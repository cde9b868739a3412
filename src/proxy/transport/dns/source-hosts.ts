import { canonicalHost } from '../../../common/ip-address.ts';
import { SetMap } from '../../../common/set-map.ts';
import type { TargetHosts } from './target-hosts.ts';
import type { WatchedNames } from './watched-names.ts';

/** The addresses of the host names in `sources`, and of their SIP servers. */
export class SourceHosts {
  readonly #names: WatchedNames;
  #listenersOf = new SetMap<string>();
  readonly #namesAt = new SetMap<string>();
  /** The addresses under which each name is listed in `#namesAt`. */
  readonly #listed = new Map<string, readonly string[]>();

  /** For each listener with `sources`, the names in them that have never had an address. */
  #unresolved = new Map<string, Set<string>>();

  constructor(names: WatchedNames) {
    this.#names = names;
    names.follow('source', (name, { areOthersRemembered }) => {
      if (areOthersRemembered) this.#list(name);
    });
  }

  /** The names in the sources of all listeners. */
  get names(): string[] {
    return [...this.#listed.keys()];
  }

  hasResolved(name: string): boolean {
    return (this.#listed.get(name) ?? []).length > 0;
  }

  /** The names without an address yet, under which calls may come to a listener. Without `sources`, these are the targets' names. */
  unresolvedAt(listener: string, targets: Pick<TargetHosts, 'unresolved'>): ReadonlySet<string> {
    return this.#unresolved.get(listener) ?? targets.unresolved;
  }

  /** Whether a name in the sources of this listener has this address. */
  has(listener: string, address: string): boolean {
    for (const name of this.#namesAt.get(address)) if (this.#listenersOf.get(name).has(listener)) return true;
    return false;
  }

  /** Replaces the host names of all listeners. Names that stay keep their addresses. */
  replace(byListener: ReadonlyMap<string, readonly string[]>): void {
    this.#listenersOf = new SetMap();
    for (const [listener, names] of byListener)
      for (const name of names) this.#listenersOf.add(name, listener);
    this.#unresolved = new Map([...byListener].map(([listener, names]) => [listener, new Set(names)]));
    const names = [...byListener.values()].flat();
    this.#names.replace('source', new Map(names.map((name) => [name, [undefined]])));
    for (const name of new Set([...this.#listed.keys(), ...names])) this.#list(name);
  }

  #list(name: string): void {
    const known = this.#names.get('source', name);
    const addresses = known?.remembered({ withServers: true }).map(canonicalHost) ?? [];
    for (const address of this.#listed.get(name) ?? []) this.#namesAt.delete(address, name);
    for (const address of addresses) this.#namesAt.add(address, name);
    if (addresses.length > 0)
      for (const listener of this.#listenersOf.get(name)) this.#unresolved.get(listener)?.delete(name);
    if (known) this.#listed.set(name, addresses);
    else this.#listed.delete(name);
  }
}
