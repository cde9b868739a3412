// The cached DNS state of one host name: its own addresses, its SRV servers, and all addresses that it has had in the last
// hour, from which its host may still send. `WatchedNames` decides when it is looked up again.

import { isDeepStrictEqual } from 'node:util';
import { SECOND_MS } from '../../../common/time-units.ts';
import type { Transport } from '../../../common/transport.ts';
import { notFound } from '../../../runtime/address-lookup.ts';
import type { DomainServers, ServerSearch } from './domain-servers.ts';
import type { AddressQuestion } from './host-addresses.ts';
import { isNoRecord, Lookup, whyFailed } from './lookup.ts';

/** How long an address counts after its last answer, in ms: a name server may return only some addresses at a time. */
const REMEMBERED_MS = 3_600_000;
/** The limit on a domain's servers, and on the addresses of each. A request tries far fewer, but all may send calls. */
const MAX_KNOWN = 64;
const KNOWN = { servers: MAX_KNOWN, addresses: MAX_KNOWN };
/** How many callers may wait for the first address of a name. Each may keep a datagram in memory. */
const MAX_WAITING = 1000;
/** The code by which a name server denies a name. */
const NOT_FOUND = 'ENOTFOUND';

/** Resolves to all addresses of a name, or rejects. */
export type ResolveAll = (name: string, question?: AddressQuestion) => Promise<readonly string[]>;

/** Resolves to the servers of a domain, or rejects. */
export type FindServers = (domain: string, search: ServerSearch) => Promise<DomainServers>;

/** The transports for which the servers of a name are looked for; undefined stands for any. A name with a port has none. */
export type WantedDomains = readonly (Transport | undefined)[];

/** What is new about a name after an answer. */
export interface NameChange {
  /** The answer has other addresses or servers than the one before. */
  readonly isOtherAnswer: boolean;
  /** An address is remembered for the first time, or no longer. */
  readonly areOthersRemembered: boolean;
}

/** The functions that look up a name's addresses and servers, and the callbacks for their results. */
export interface NameParts {
  readonly resolve: ResolveAll;
  readonly findServers: FindServers;
  readonly nowMs: () => number;
  answered(name: WatchedName, change: NameChange): void;
  /** `isKnown`: the same question has failed the time before. */
  failed(name: WatchedName, failure: { question: string; why: string; isKnown: boolean }): void;
}

interface Domain {
  servers: DomainServers;
  /** The lookup that has found `servers`. */
  lookup: Lookup;
  /** Whether the last lookup has found no server, so that `servers` is an earlier answer. */
  isDenied?: boolean;
}

/** The last answers for one host name. They stay while DNS fails. */
export class WatchedName {
  readonly name: string;
  /** Whether the system is asked as well if DNS does not know the name. */
  mayBeLocal = false;
  readonly #parts: NameParts;
  #own: readonly string[] = [];
  /** The name with the search domain under which its own addresses were found. */
  #foundAs: string | undefined;
  /** The TTL of its own addresses. */
  #ttlSeconds = Infinity;
  /** Why the last lookup of its own addresses has failed. */
  #why: string | undefined;
  #domains: ReadonlyMap<Transport | undefined, Domain> = new Map();
  /** When each address was last in an answer. */
  readonly #seen = { own: new Map<string, number>(), servers: new Map<string, number>() };
  readonly #waiting: (() => void)[] = [];
  #isAsked = false;
  #askedMs = -Infinity;

  constructor(name: string, parts: NameParts) {
    this.name = name;
    this.#parts = parts;
  }

  /** Whether a lookup is in progress. */
  get isAsked(): boolean {
    return this.#isAsked;
  }

  /** The time since the start of the last lookup. */
  get ageMs(): number {
    return this.#parts.nowMs() - this.#askedMs;
  }

  /** The addresses of the name itself, in the order of the last answer. */
  get own(): readonly string[] {
    return this.#own;
  }

  /** Why the last lookup has found no address, or has had to keep former records of its servers. Undefined if it has worked. */
  get failure(): string | undefined {
    const ofServers = [...this.#domains.values()].map(({ isDenied, lookup }) =>
      isDenied ? NOT_FOUND : lookup.whyOutdated,
    );
    return this.#why ?? ofServers.find((why) => why !== undefined);
  }

  get hasResolved(): boolean {
    return this.#seen.own.size + this.#seen.servers.size > 0;
  }

  /** The shortest TTL among its addresses and those of its servers. */
  get ttlMs(): number {
    const ofServers = [...this.#domains.values()].map(({ lookup }) => lookup.ttlSeconds);
    return SECOND_MS * Math.min(this.#ttlSeconds, ...ofServers);
  }

  serversFor(only: Transport | undefined): DomainServers | undefined {
    return this.#domains.get(only)?.servers;
  }

  /** The addresses from which the host of this name may send: all that DNS has given within the last hour of its answers. */
  remembered({ withServers }: { withServers: boolean }): string[] {
    return [...this.#seen.own.keys(), ...(withServers ? this.#seen.servers.keys() : [])];
  }

  /** Sets which servers the next lookups search for. */
  want(domains: WantedDomains): void {
    const domainFor = (only: Transport | undefined): Domain =>
      this.#domains.get(only) ?? { servers: new Map(), lookup: new Lookup() };
    this.#domains = new Map(domains.map((only) => [only, domainFor(only)]));
    if (domains.length === 0) this.#seen.servers.clear();
  }

  /**
   * Resolves to the name's own addresses. If it has none, it waits for the lookup in progress, and rejects if that
   * finds none.
   */
  async addresses(): Promise<readonly string[]> {
    if (this.#own.length === 0 && this.#isAsked && this.#waiting.length < MAX_WAITING)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (this.#own.length === 0) throw notFound(this.name, this.#why);
    return this.#own;
  }

  /** Looks up the name's addresses and servers once. It never rejects. */
  async lookUp(): Promise<void> {
    this.#isAsked = true;
    this.#askedMs = this.#parts.nowMs();
    const lookup = new Lookup();
    const own = this.#parts.resolve(this.name, this.#question(lookup));
    const searches = [...this.#domains].map(([only, domain]) => this.#search(domain, only, own));
    try {
      this.#learn(await own);
      this.#ttlSeconds = lookup.ttlSeconds;
    } catch (error) {
      for (const search of searches) await search;
      // A domain with servers needs no address of its own.
      if (isNoRecord(error) && this.#hasServers) this.#learn([]);
      else this.#fail(whyFailed(error));
    }
    this.#wake();
    for (const search of searches) await search;
    this.#isAsked = false;
    this.#wake();
  }

  get #hasServers(): boolean {
    return [...this.#domains.values()].some(({ servers }) => servers.size > 0);
  }

  #question({ noteTtl }: Lookup): AddressQuestion {
    const noteName = (name: string | undefined): void => {
      this.#foundAs = name;
    };
    return { former: this.#own, foundAs: this.#foundAs, mayBeLocal: this.mayBeLocal, noteName, noteTtl };
  }

  #wake(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }

  #learn(addresses: readonly string[]): void {
    const isOtherAnswer = !isDeepStrictEqual(new Set(this.#own), new Set(addresses));
    this.#own = addresses;
    this.#why = undefined;
    const areOthersRemembered = this.#remember(this.#seen.own, addresses);
    this.#parts.answered(this, { isOtherAnswer, areOthersRemembered });
  }

  #fail(why: string): void {
    this.#parts.failed(this, { question: `${this.name} A`, why, isKnown: this.#why !== undefined });
    this.#why = why;
  }

  async #search(domain: Domain, only: Transport | undefined, own: Promise<unknown>): Promise<void> {
    const { isDenied: wasDenied = false, lookup: former, servers: before } = domain;
    const lookup = new Lookup(former);
    try {
      const servers = await this.#parts.findServers(this.name, { lookup, only, bounds: KNOWN });
      domain.isDenied = servers.size === 0 && before.size > 0 && !(await hasGivenUpServers(lookup, own));
      if (domain.isDenied) lookup.failures.set(`${this.name} SRV`, NOT_FOUND);
      else [domain.servers, domain.lookup] = [servers, lookup];
    } catch (error) {
      lookup.failures.set(`${this.name} SRV`, whyFailed(error));
    }
    for (const [question, why] of lookup.failures)
      this.#parts.failed(this, { question, why, isKnown: wasDenied || former.failures.has(question) });
    const addresses = [...domain.servers.values()].flat().flatMap((server) => server.addresses);
    this.#parts.answered(this, {
      // The order of the transports is their preference.
      isOtherAnswer: !isDeepStrictEqual([...before], [...domain.servers]),
      areOthersRemembered: this.#remember(this.#seen.servers, addresses),
    });
  }

  /** Adds the addresses of an answer to `seen`, and drops expired ones. Returns whether an address has come or gone. */
  #remember(seen: Map<string, number>, addresses: readonly string[]): boolean {
    const nowMs = this.#parts.nowMs();
    let hasChanged = addresses.some((address) => !seen.has(address));
    for (const address of addresses) seen.set(address, nowMs);
    for (const [address, answeredMs] of seen)
      if (nowMs - answeredMs > REMEMBERED_MS && seen.delete(address)) hasChanged = true;
    return hasChanged;
  }
}

/**
 * Whether a domain in which `lookup` has found no server is now meant to be called at its `own` address (RFC 3263 §4.2).
 * It is not if it has no such address, or if its SRV records are only unusable.
 */
async function hasGivenUpServers({ failures }: Lookup, own: Promise<unknown>): Promise<boolean> {
  if ([...failures.keys()].some((question) => question.endsWith(' SRV'))) return false;
  const [{ status }] = await Promise.allSettled([own]);
  return status === 'fulfilled';
}
