import { BoundedMap } from '../../../common/bounded-map.ts';
import { sortedBy } from '../../../common/order.ts';
import { defaultPort, type Transport } from '../../../common/transport.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import {
  addressesInOrder,
  findServers,
  MAX_TRIED,
  type DomainServer,
  type DomainServers,
} from './domain-servers.ts';
import { isNoRecord, Lookup } from './lookup.ts';
import type { Dns } from './name-servers.ts';

/** How long an answer counts before the name server is asked again, in ms. "No address" is an answer, too. */
const TTL_MS = 30_000;
/**
 * How long a stale answer is used while it is refreshed, in ms: a slow name server must not delay the requests of calls. An
 * answer that is older still is used only while the name servers fail.
 */
const SERVES_MS = 300_000;
/** Endpoints choose the names, so the numbers of cached answers, of open queries, and of addresses per name are bounded. */
const MAX_KNOWN = 1000;
const MAX_OPEN = 100;
const MAX_ADDRESSES = 8;

/** What the addresses of a host depend on, besides its name. */
export interface HostLookup {
  callId: string;
  family: 4 | 6;
  /** Undefined if the URI names none. */
  port?: number | undefined;
  transport: Transport;
}

type Use<T> = (answer: T | undefined) => void;

interface Known<T> {
  readonly answer: T | undefined;
  readonly askAgainMs: number;
  readonly servesUntilMs: number;
}

/** A cache of DNS answers. Callers with the same question share one query. */
class Questions<T> {
  readonly #nowMs: () => number;
  readonly #failed: () => void;
  readonly #known = new BoundedMap<string, Known<T>>({ count: MAX_KNOWN });
  /** Callbacks that wait for an answer. */
  readonly #open = new Map<string, Use<T>[]>();

  constructor(nowMs: () => number, failed: () => void) {
    this.#nowMs = nowMs;
    this.#failed = failed;
  }

  /** Calls `use` with the answer, at once if there has been one; with undefined if there is none. */
  ask(key: string, question: () => Promise<T>, use: Use<T>): void {
    const last = this.#known.get(key);
    const known = last && last.servesUntilMs > this.#nowMs() ? last : undefined;
    if (known) use(known.answer);
    if (known && known.askAgainMs > this.#nowMs()) return;
    const users = known ? [] : [use];
    const waiting = this.#open.get(key);
    if (waiting) waiting.push(...users);
    else if (this.#open.size >= MAX_OPEN) for (const user of users) user(last?.answer);
    else this.#send(key, question, users);
  }

  #send(key: string, question: () => Promise<T>, users: Use<T>[]): void {
    this.#open.set(key, users);
    question().then(
      (answer) => {
        this.#settle(key, answer);
      },
      (error: unknown) => {
        this.#failed();
        const former = this.#known.get(key);
        if (!isNoRecord(error)) this.#settle(key, former?.answer);
        // A name that DNS no longer has keeps its answer only for the rest of that answer's time.
        else if (former && former.servesUntilMs > this.#nowMs())
          this.#settle(key, former.answer, former.servesUntilMs);
        else this.#settle(key, undefined);
      },
    );
  }

  #settle(key: string, answer: T | undefined, servesUntilMs = this.#nowMs() + SERVES_MS): void {
    this.#known.set(key, { answer, askAgainMs: this.#nowMs() + TTL_MS, servesUntilMs });
    const waiting = this.#open.get(key) ?? [];
    this.#open.delete(key);
    // Each callback runs in a tick of its own, so that an exception in one does not stop the others.
    for (const use of waiting) process.nextTick(use, answer);
  }
}

/** Resolves and caches the host names that endpoints write into Contact and Record-Route. */
export class EndpointNames {
  readonly #dns: Dns;
  readonly #addresses: Questions<readonly string[]>;
  readonly #servers: Questions<DomainServers>;
  readonly #failed: BoundedMap<string, true>;

  /** `failed` is called for each lookup without a result. */
  constructor(dns: Dns, nowMs: () => number, failed: () => void) {
    this.#dns = dns;
    this.#addresses = new Questions(nowMs, failed);
    this.#servers = new Questions(nowMs, failed);
    this.#failed = new BoundedMap({ count: MAX_KNOWN, age: { ms: TTL_MS, nowMs } });
  }

  /**
   * Calls `use` with the addresses of a host in the order in which a call tries them (RFC 3263 §4), at once if there has
   * been an answer: those of its servers, or its own if it has none or the URI names a port.
   */
  find(host: string, { port, ...lookup }: HostLookup, use: (found: readonly PeerAddress[]) => void): void {
    const { transport } = lookup;
    const findAddresses = (then: (found: readonly PeerAddress[]) => void): void => {
      const question = (): Promise<readonly string[]> =>
        lookup.family === 6 ? this.#dns.resolve6(host) : this.#dns.resolve4(host);
      this.#addresses.ask(`${String(lookup.family)} ${host}`, question, (addresses = []) => {
        then(this.#inOrder(asServers(addresses, port ?? defaultPort(transport)), lookup));
      });
    };
    if (port !== undefined) {
      findAddresses(use);
      return;
    }
    // Most hosts are not domains with servers, so their address is asked for at the same time.
    findAddresses(() => undefined);
    const question = (): Promise<DomainServers> => this.#findServers(host, transport);
    this.#servers.ask(`${transport} ${host}`, question, (servers) => {
      const ranked = servers?.get(transport);
      const found = this.#inOrder(ranked ?? [], lookup);
      if (found.length > 0 || ranked?.length === 0) use(found);
      else findAddresses(use);
    });
  }

  /** Looks up the SRV servers of a host. Rejects if it finds none and a query has failed, so that the cached ones stay. */
  async #findServers(host: string, only: Transport): Promise<DomainServers> {
    const lookup = new Lookup();
    const servers = await findServers(this.#dns, host, { lookup, only, bounds: MAX_TRIED });
    if (servers.size === 0 && lookup.failures.size > 0)
      throw new Error(`the servers of ${host} are not known`);
    return servers;
  }

  #inOrder(servers: readonly DomainServer[], lookup: HostLookup): readonly PeerAddress[] {
    const inOrder = addressesInOrder(servers, lookup);
    return sortedBy(inOrder, (server) => [this.#failed.has(keyOf(server))]).slice(0, MAX_ADDRESSES);
  }

  /** A request to this address has failed. For 30 s, other servers of the same domain come first (RFC 3263 §4.3). */
  readonly noteFailure = (server: PeerAddress): void => {
    this.#failed.set(keyOf(server), true);
  };
}

/** The addresses of a host without SRV records: each call has its own order, and keeps it. */
function asServers(addresses: readonly string[], port: number): DomainServer[] {
  return addresses
    .toSorted()
    .map((address) => ({ host: address, port, priority: 0, weight: 0, addresses: [address] }));
}

function keyOf({ address, port }: PeerAddress): string {
  return `${address} ${String(port)}`;
}
