import { finish, type Steps } from '../../common/steps.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import type { SourceHosts } from './dns/source-hosts.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import type { Flow } from './flow.ts';
import type { KnownTargets } from './known-targets.ts';

/** The entry of `sources` by which a listener accepts calls from everyone. */
const ANY = 'any';
const WHOLE_FAMILY = /\/0+$/;
const NETWORK = /^[\d./]+$|:/;

type Listeners = readonly Pick<ListenerConfig, 'name' | 'sources'>[];

/** What the `sources` of a listener allow without naming anyone. */
interface Unnamed {
  isOpen: boolean;
  /** Networks such as 0.0.0.0/0. */
  readonly families: NetworkList;
}

interface Sources extends Unnamed {
  readonly networks: NetworkList;
  readonly hosts: string[];
}

/** Tells the addresses that the config names from those of strangers. */
export class NamedSources {
  #byListener: ReadonlyMap<string, Sources> = new Map();
  readonly #targets: TargetHosts;
  readonly #hosts: SourceHosts;
  readonly #known: KnownTargets;

  constructor(listeners: Listeners, targets: TargetHosts, hosts: SourceHosts, known: KnownTargets) {
    this.#known = known;
    this.#targets = targets;
    this.#hosts = hosts;
    finish(this.replaceInSteps(listeners));
  }

  /** Replaces the `sources` of all listeners, in steps. The former sources apply until the last step. */
  *replaceInSteps(listeners: Listeners): Steps<void> {
    const byListener = new Map<string, Sources>();
    for (const { name, sources } of listeners) if (sources) byListener.set(name, yield* compile(sources));
    this.#byListener = byListener;
    this.#hosts.replace(new Map([...byListener].map(([name, { hosts }]) => [name, hosts])));
  }

  /** Whether the address is that of a target, or in `sources` of the listener. */
  has({ address, listener }: Pick<Flow, 'address' | 'listener'>): boolean {
    return this.#targets.has(address) || this.lists(listener, address);
  }

  /**
   * Whether the address is in `sources` of the listener, by itself, by its network or by a name. A listener without
   * `sources` uses the `sources` of the targets that it faces.
   */
  lists(listener: string, address: string): boolean {
    const sources = this.#byListener.get(listener);
    if (!sources) return this.#known.isFacedBy(listener, address);
    return sources.networks.has(address) || this.#hosts.has(listener, address);
  }

  /** Whether a listener without `sources` admits the address. */
  admitsByDefault(listener: string, address: string): boolean {
    const callers = this.#known.callersAt(listener);
    if (!callers) return this.has({ address, listener });
    const there = this.#known.at(address);
    if (there.some(({ name }) => callers.admitted.has(name)) || this.lists(listener, address)) return true;
    if (!there.some(({ name }) => callers.unlessListed.has(name))) return false;
    return ![...this.#byListener.keys()].some((other) => this.lists(other, address));
  }

  /** The catch-all entries in a listener's `sources`, such as `any`. Undefined for a listener without `sources`. */
  unnamedAt(listener: string): Readonly<Unnamed> | undefined {
    return this.#byListener.get(listener);
  }
}

function* compile(entries: readonly string[]): Steps<Sources> {
  const sources: Sources = {
    isOpen: false,
    families: new NetworkList(),
    networks: new NetworkList(),
    hosts: [],
  };
  for (const entry of entries) {
    if (entry === ANY) sources.isOpen = true;
    else if (WHOLE_FAMILY.test(entry)) sources.families.add(entry);
    else if (NETWORK.test(entry)) sources.networks.add(entry);
    else sources.hosts.push(entry);
    yield;
  }
  return sources;
}
