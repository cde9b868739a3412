import { isIP } from 'node:net';
import process from 'node:process';
import { notFound, SYSTEM_NAMES, type FindAddresses } from '../../../runtime/address-lookup.ts';
import { isNoRecord } from './lookup.ts';
import { NameSearch, type AskName } from './name-search.ts';
import type { Dns } from './name-servers.ts';
import { parseHosts, parseSearchRules, SystemFile, type SearchRules } from './system-files.ts';

/** Names that a machine may know in other ways than by DNS, such as multicast DNS (RFC 6762) or as its own host name. */
const LOCAL_NAME = /^[^.]+(?:\.local|\.localhost)?$/i;

/** The options of a lookup of a name's addresses. */
export interface AddressQuestion {
  /** The last answer. Its addresses of one IP version stay if only the query for that version fails. */
  readonly former?: readonly string[];
  /** The name with the search domain under which DNS has given the last answer. */
  readonly foundAs?: string | undefined;
  /** Whether the system is asked for a name of any form if DNS says that there is no such name. */
  readonly mayBeLocal?: boolean;
  /** Gets the next value of `foundAs`. */
  readonly noteName?: (name: string | undefined) => void;
  /** Gets the TTL of each record. */
  readonly noteTtl?: (seconds: number) => void;
}

/** Finds the addresses of a name as the system would: in the hosts file, and then in DNS with the search domains. */
export class HostAddresses {
  readonly #dns: Dns;
  readonly #inSystem: FindAddresses;
  readonly #hosts: SystemFile<ReadonlyMap<string, readonly string[]>>;
  readonly #rules: SystemFile<SearchRules>;

  constructor(dns: Dns, folder = '/etc', inSystem: FindAddresses = SYSTEM_NAMES.find) {
    this.#inSystem = inSystem;
    this.#dns = dns;
    this.#hosts = new SystemFile(`${folder}/hosts`, parseHosts);
    this.#rules = new SystemFile(`${folder}/resolv.conf`, (text) => parseSearchRules(text, process.env));
  }

  /** Resolves to at least one address, or rejects. */
  async of(name: string, question: AddressQuestion = {}): Promise<readonly string[]> {
    const listed = (await this.#hosts.read()).get(name.replace(/\.$/, '').toLowerCase());
    if (listed) return listed;
    const search = new NameSearch(name, question.foundAs, (each) => this.#ask(each, question.former));
    const found = await search.run(await this.#rules.read());
    if (found) question.noteTtl?.(found.ttlSeconds);
    const addresses = found?.addresses ?? (await this.#fromSystem(name, search, question));
    if (addresses.length === 0) throw search.fault ?? notFound(name);
    question.noteName?.(found?.name);
    return addresses;
  }

  async #fromSystem(
    name: string,
    { fault, hasLeftOut }: NameSearch,
    { mayBeLocal }: AddressQuestion,
  ): Promise<readonly string[]> {
    const isLocal = LOCAL_NAME.test(name) || (mayBeLocal === true && fault === undefined);
    return isLocal && !hasLeftOut ? this.#inSystem(name).catch(() => []) : [];
  }

  async #ask(name: string, former: readonly string[] = []): ReturnType<AskName> {
    const failures = new Map<number, Error>();
    const noteFailure = (family: 4 | 6, error: unknown): [] => {
      if (!isNoRecord(error)) failures.set(family, error as Error);
      return [];
    };
    const answers = await Promise.all([
      this.#dns.resolve4(name, { ttl: true }).catch(noteFailure.bind(undefined, 4)),
      this.#dns.resolve6(name, { ttl: true }).catch(noteFailure.bind(undefined, 6)),
    ]);
    const records = answers.flat();
    if (records.length === 0) return { error: failures.get(4) ?? failures.get(6) ?? notFound(name) };
    const kept = former.filter((each) => failures.has(isIP(each)));
    return {
      name,
      addresses: [...records.map(({ address }) => address), ...kept],
      ttlSeconds: Math.min(...records.map(({ ttl }) => ttl)),
    };
  }
}
