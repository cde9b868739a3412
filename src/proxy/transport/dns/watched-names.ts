// The DNS cache for all host names except those of endpoints. It refreshes each name in the background, so that no call
// waits for DNS. Each use, such as targets or relays, has its own queue of lookups.

import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { BoundedMap } from '../../../common/bounded-map.ts';
import type { FindAddresses, HostNames } from '../../../runtime/address-lookup.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import type { Runtime } from '../../base/runtime.ts';
import { findServers } from './domain-servers.ts';
import { HostAddresses } from './host-addresses.ts';
import { newDns } from './name-servers.ts';
import {
  WatchedName,
  type FindServers,
  type NameChange,
  type NameParts,
  type ResolveAll,
  type WantedDomains,
} from './watched-name.ts';

/** A name is looked up again after its TTL, within these limits, in ms. */
const REFRESH_MS = { least: 2_000, most: 30_000 };
/** The refresh interval of a name that has no address yet, whose addresses have fallen silent, or that sockets ask for. */
const RETRY_MS = 5_000;
/**
 * The refresh interval while sockets ask for a name without an address, such as that of a member that is about to
 * start.
 */
const URGENT_MS = 1_000;
/** The most names of one use that are looked up at once. A config may have thousands, which must not delay those of other uses. */
const MAX_QUERIES = 32;
/** Names that nobody watches, such as one in the record of an older call, are kept up to this number and for this time after their last use. */
const UNWATCHED = { count: 1_000, ms: 300_000 };

/** What a pod needs a name for. It is also the label of the metric for failures. */
export type NameUse =
  'collector' | 'contact' | 'hook' | 'member' | 'receiver' | 'relay' | 'source' | 'target';

/** The uses whose names fall back to the system's resolver, which has other sources than DNS. */
const OF_SYSTEM: readonly NameUse[] = ['collector', 'hook', 'member', 'receiver'];

/** A name whose last lookup has failed. */
export interface FailingName {
  readonly name: string;
  readonly uses: readonly NameUse[];
  readonly why: string;
  /** Whether an earlier answer is in use. */
  readonly hasResolved: boolean;
}

interface Entry {
  readonly known: WatchedName;
  timer: TimerEntry | undefined;
}

/** The names of one use. */
interface Watch {
  wanted: ReadonlyMap<string, WantedDomains>;
  /** The names that wait for a lookup, in order, and the number of lookups in progress. */
  due: Set<Entry>;
  queries: number;
  answered: (name: string, change: NameChange) => void;
}

/** The one store of a pod's host names, whatever they are for. A name follows its TTL, and keeps its last answer while DNS fails. */
export class WatchedNames {
  readonly #runtime: Runtime;
  readonly #parts: NameParts;
  readonly #watches = new Map<NameUse, Watch>();
  readonly #entries = new Map<string, Entry>();
  readonly #unwatched: BoundedMap<string, Entry>;

  constructor(runtime: Runtime, resolve?: ResolveAll, find?: FindServers) {
    const dns = newDns();
    const hosts = new HostAddresses(dns);
    const nowMs = runtime.monotonicMs;
    this.#runtime = runtime;
    this.#unwatched = new BoundedMap({ count: UNWATCHED.count, age: { ms: UNWATCHED.ms, nowMs } });
    this.#parts = {
      resolve: resolve ?? hosts.of.bind(hosts),
      findServers: find ?? findServers.bind(undefined, dns),
      nowMs,
      answered: ({ name }, change) => {
        for (const [, watch] of this.#watchesOf(name)) watch.answered(name, change);
      },
      failed: ({ name }, { isKnown, question, why }) => {
        for (const [of] of this.#watchesOf(name)) runtime.metrics.dnsFailures.inc({ of });
        const fields = { code: 'DNS_FAILED', name, question, why };
        if (!isKnown) runtime.log.warn('DNS lookup failed; keeping the last answer', fields);
      },
    };
  }

  get failing(): FailingName[] {
    return [...this.#entries.values()].flatMap(({ known: { failure: why, hasResolved, name } }) =>
      why === undefined ? [] : { name, uses: this.#watchesOf(name).map(([use]) => use), why, hasResolved },
    );
  }

  /** The answers for a name, if it is among those of this use. */
  get(use: NameUse, name: string): WatchedName | undefined {
    return this.#watches.get(use)?.wanted.has(name) === true ? this.#entries.get(name)?.known : undefined;
  }

  /** Sets the function that is called after each answer for a name of this use. */
  follow(use: NameUse, answered: Watch['answered']): void {
    this.#watchFor(use).answered = answered;
  }

  /** The names of a use that needs only their own addresses. */
  of(use: NameUse): HostNames {
    const keep = (hosts: readonly string[]): void => {
      const wanted = new Map(hosts.filter((host) => isIP(host) === 0).map((name) => [name, []]));
      if (!isDeepStrictEqual(wanted, this.#watchFor(use).wanted)) this.replace(use, wanted);
    };
    return { keep, find: this.find };
  }

  /** Replaces the names of a use, and looks them up. Names that stay keep their answers; new ones are asked first. */
  replace(use: NameUse, wanted: ReadonlyMap<string, WantedDomains>): void {
    const watch = this.#watchFor(use);
    const former = watch.wanted;
    watch.wanted = wanted;
    for (const name of former.keys()) if (!wanted.has(name)) this.#release(name);
    const entries = [...wanted.keys()].map((name) => this.#adjust(this.#entryFor(name)));
    watch.due = new Set([...entries.filter(({ known }) => !former.has(known.name)), ...entries]);
    this.#askNext();
  }

  /** The addresses of a host for a socket, those of IPv4 first. An old answer is given at once, and renewed in the background. */
  readonly find: FindAddresses = async (host) => {
    if (isIP(host) !== 0) return [host];
    const entry = this.#entryFor(host);
    if (!this.#entries.has(host)) this.#unwatched.set(host, entry);
    const { known } = entry;
    if (!known.isAsked && known.ageMs >= (known.own.length > 0 ? RETRY_MS : URGENT_MS)) void this.#ask(entry);
    return (await known.addresses()).toSorted((one, other) => isIP(one) - isIP(other));
  };

  /** Looks a name up before its time, because its addresses do not answer. */
  doubt(name: string): void {
    const entry = this.#entries.get(name);
    if (!entry || entry.known.isAsked || this.#watchesOf(name).some(([, { due }]) => due.has(entry))) return;
    this.#askAgain(entry, Math.min(RETRY_MS, refreshMsOf(entry.known)));
  }

  #watchFor(use: NameUse): Watch {
    const empty = { wanted: new Map(), due: new Set<Entry>(), queries: 0, answered: () => undefined };
    const watch = this.#watches.get(use) ?? empty;
    this.#watches.set(use, watch);
    return watch;
  }

  #watchesOf(name: string): [NameUse, Watch][] {
    return [...this.#watches].filter(([, { wanted }]) => wanted.has(name));
  }

  #entryFor(name: string): Entry {
    const entry = this.#entries.get(name) ?? this.#unwatched.get(name);
    return entry ?? { known: new WatchedName(name, this.#parts), timer: undefined };
  }

  /** Makes the lookups of a name ask what all its uses need. */
  #adjust(entry: Entry): Entry {
    const { known } = entry;
    const watches = this.#watchesOf(known.name);
    known.want(watches.flatMap(([, { wanted }]) => wanted.get(known.name) ?? []));
    known.mayBeLocal = watches.some(([use]) => OF_SYSTEM.includes(use));
    this.#unwatched.delete(known.name);
    this.#entries.set(known.name, entry);
    return entry;
  }

  #release(name: string): void {
    const entry = this.#adjust(this.#entryFor(name));
    if (this.#watchesOf(name).length > 0) return;
    this.#runtime.wheel.clear(entry.timer);
    this.#entries.delete(name);
  }

  /** Schedules the next lookup of a name. The interval counts from the start of the last lookup. */
  #askAgain(entry: Entry, intervalMs: number): void {
    const { wheel } = this.#runtime;
    const waitMs = intervalMs - entry.known.ageMs;
    const ask = (): void => {
      for (const [, { due }] of this.#watchesOf(entry.known.name)) due.add(entry);
      this.#askNext();
    };
    wheel.clear(entry.timer);
    if (waitMs > 0) entry.timer = wheel.set(waitMs, ask);
    else ask();
  }

  #askNext(): void {
    for (const watch of this.#watches.values())
      for (const entry of watch.due) {
        if (watch.queries >= MAX_QUERIES) break;
        if (!entry.known.isAsked) void this.#ask(entry, watch);
      }
  }

  /** Looks a name up now. It counts against the `MAX_QUERIES` of `watch`, which is left out if a socket needs the name. */
  async #ask(entry: Entry, watch?: Watch): Promise<void> {
    const { known } = entry;
    for (const { due } of this.#watches.values()) due.delete(entry);
    this.#runtime.wheel.clear(entry.timer);
    if (watch) watch.queries++;
    await known.lookUp();
    if (watch) watch.queries--;
    if (this.#entries.get(known.name) === entry) this.#askAgain(entry, refreshMsOf(known));
    this.#askNext();
  }
}

function refreshMsOf({ failure, hasResolved, ttlMs }: WatchedName): number {
  if (failure !== undefined && !hasResolved) return RETRY_MS;
  return Math.max(REFRESH_MS.least, Math.min(REFRESH_MS.most, ttlMs));
}
