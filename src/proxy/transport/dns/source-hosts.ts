import { canonicalHost } from '../../../common/ip-address.ts';
import { SetMap } from '../../../common/set-map.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import { whyFailed } from './lookup.ts';
import type { ResolveAll } from './target-hosts.ts';

/** How often the names are resolved, in ms. */
const REFRESH_MS = 30_000;
/** Each query takes a thread of the process, which the names of targets need too. */
const MAX_QUERIES = 2;

interface Host {
  readonly listeners: Set<string>;
  /** Those in the last answer. */
  addresses: ReadonlySet<string>;
  isFailing: boolean;
}

/** The addresses of the host names in `sources`. A name keeps its last answer while DNS fails. */
export class SourceHosts {
  readonly #runtime: Runtime;
  readonly #resolve: ResolveAll;
  readonly #refreshes: RepeatedTask;
  #hosts = new Map<string, Host>();
  readonly #namesAt = new SetMap<string>();
  /** The names that wait for a query, in order, and those that have one. */
  #due = new Set<string>();
  readonly #asked = new Set<string>();

  constructor(runtime: Runtime, resolve: ResolveAll) {
    this.#runtime = runtime;
    this.#resolve = resolve;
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
    for (const [listener, names] of byListener)
      for (const name of names) {
        const { addresses = new Set<string>(), isFailing = false } = former.get(name) ?? {};
        const host = this.#hosts.get(name) ?? { listeners: new Set<string>(), addresses, isFailing };
        host.listeners.add(listener);
        this.#hosts.set(name, host);
      }
    for (const [name, host] of former) if (!this.#hosts.has(name)) this.#store(name, host, []);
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
    const answer = await this.#resolve(name).catch(whyFailed);
    const host = this.#hosts.get(name);
    if (host && typeof answer === 'string') this.#failed(name, host, answer);
    else if (host && typeof answer !== 'string') this.#store(name, host, answer);
    this.#asked.delete(name);
    this.#askNext();
  }

  #store(name: string, host: Host, addresses: readonly string[]): void {
    for (const address of host.addresses) this.#namesAt.delete(address, name);
    host.addresses = new Set(addresses.map(canonicalHost));
    host.isFailing = false;
    for (const address of host.addresses) this.#namesAt.add(address, name);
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
