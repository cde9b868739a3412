import { canonicalHost } from '../../../common/ip-address.ts';
import { SetMap } from '../../../common/set-map.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import { isNoRecord, Lookup, whyFailed } from './lookup.ts';
import type { TargetHosts } from './target-hosts.ts';

/** How often the names are resolved, in ms. */
const REFRESH_MS = 30_000;
/** Each query takes a thread of the process, which the names of targets need too. */
const MAX_QUERIES = 2;

type Resolver = Pick<TargetHosts, 'resolve' | 'serverAddresses'>;

/** The last answers for a name. */
interface Answers {
  own: readonly string[];
  /** The addresses of the servers in its SRV records. */
  ofServers: readonly string[];
}

interface Host extends Answers {
  readonly listeners: Set<string>;
  lookup: Lookup;
  isSearching: boolean;
  isFailing: boolean;
}

/** The addresses of the host names in `sources`, and of their SIP servers. A name keeps its last answer while DNS fails. */
export class SourceHosts {
  readonly #runtime: Runtime;
  readonly #resolver: Resolver;
  readonly #refreshes: RepeatedTask;
  #hosts = new Map<string, Host>();
  readonly #namesAt = new SetMap<string>();
  /** The names that wait for a query, in order, and those that have one. */
  #due = new Set<string>();
  readonly #asked = new Set<string>();

  constructor(runtime: Runtime, resolver: Resolver) {
    this.#runtime = runtime;
    this.#resolver = resolver;
    this.#refreshes = new RepeatedTask(runtime.wheel, REFRESH_MS, () => {
      this.#enqueue([...this.#due, ...this.#hosts.keys()]);
      return this.#hosts.size > 0;
    });
  }

  /** Whether a name in the sources of this listener has this address. */
  has(listener: string, address: string): boolean {
    for (const name of this.#namesAt.get(address))
      if (this.#hosts.get(name)?.listeners.has(listener) === true) return true;
    return false;
  }

  /** Takes the names by listener. Those that stay keep their addresses, and new ones are resolved first. */
  replace(byListener: ReadonlyMap<string, readonly string[]>): void {
    const former = this.#hosts;
    this.#hosts = new Map();
    for (const { listeners } of former.values()) listeners.clear();
    for (const [listener, names] of byListener)
      for (const name of names) {
        const host = this.#hosts.get(name) ?? former.get(name) ?? newHost();
        host.listeners.add(listener);
        this.#hosts.set(name, host);
      }
    for (const [name, host] of former) if (!this.#hosts.has(name)) this.#unlist(name, host);
    this.#enqueue([...[...this.#hosts.keys()].filter((name) => !former.has(name)), ...this.#due]);
    if (this.#hosts.size > 0) this.#refreshes.wake();
  }

  #enqueue(names: readonly string[]): void {
    this.#due = new Set(names.filter((name) => this.#hosts.has(name) && !this.#asked.has(name)));
    this.#askNext();
  }

  #askNext(): void {
    for (const name of this.#due) {
      if (this.#asked.size >= MAX_QUERIES) return;
      this.#due.delete(name);
      this.#asked.add(name);
      void this.#ask(name);
    }
  }

  async #ask(name: string): Promise<void> {
    const host = this.#hosts.get(name) ?? newHost();
    const search = this.#search(name, host);
    const [answer] = await Promise.allSettled([this.#resolver.resolve(name)]);
    this.#asked.delete(name);
    this.#askNext();
    if (answer.status === 'fulfilled') {
      this.#store(name, 'own', answer.value);
      host.isFailing = false;
      return;
    }
    await search;
    // A domain with servers needs no address of its own.
    if (host.ofServers.length > 0 && isNoRecord(answer.reason)) this.#store(name, 'own', []);
    else this.#failed(name, host, whyFailed(answer.reason));
  }

  /** These queries take no thread. No other name waits for them, since that name may be in /etc/hosts. */
  async #search(name: string, host: Host): Promise<void> {
    if (host.isSearching) return;
    host.isSearching = true;
    host.lookup = new Lookup(host.lookup);
    const found = await this.#resolver.serverAddresses(name, host.lookup).catch(() => host.ofServers);
    this.#store(name, 'ofServers', found);
    host.isSearching = false;
  }

  #store(name: string, kind: keyof Answers, addresses: readonly string[]): void {
    const host = this.#hosts.get(name);
    if (!host) return;
    this.#unlist(name, host);
    host[kind] = addresses.map(canonicalHost);
    for (const address of [...host.own, ...host.ofServers]) this.#namesAt.add(address, name);
  }

  #unlist(name: string, { ofServers, own }: Answers): void {
    for (const address of [...own, ...ofServers]) this.#namesAt.delete(address, name);
  }

  /** A failure that lasts is logged once. */
  #failed(name: string, host: Host, why: string): void {
    const { log, metrics } = this.#runtime;
    metrics.dnsFailures.inc({ of: 'source' });
    const question = `${name} A`;
    if (!host.isFailing)
      log.warn('DNS lookup failed; keeping the last answer', { code: 'DNS_FAILED', name, question, why });
    host.isFailing = true;
  }
}

function newHost(): Host {
  return {
    listeners: new Set(),
    own: [],
    ofServers: [],
    lookup: new Lookup(),
    isSearching: false,
    isFailing: false,
  };
}
