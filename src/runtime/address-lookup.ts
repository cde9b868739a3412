import type { SocketOptions } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';

const WILDCARDS: ReadonlySet<string> = new Set(['0.0.0.0', '::']);

type LookupOne = NonNullable<SocketOptions['lookup']>;

/** Resolves to the addresses of a host, which may be an IP address itself, or rejects with the code ENOTFOUND. */
export type FindAddresses = (host: string) => Promise<readonly string[]>;

/** The host names that a pod needs for one purpose, such as those of its hooks. */
export interface HostNames {
  /** Keeps the names among these hosts resolved, in place of the former ones. */
  keep(hosts: readonly string[]): void;
  /** Waits for DNS only if the name has never had an address. */
  readonly find: FindAddresses;
}

/** Asks the system each time. It is for sockets outside a pod, such as those of the operator, whose peers have IP addresses. */
export const SYSTEM_NAMES: HostNames = {
  keep: () => undefined,
  find: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
};

/** The `lookup` option for TCP sockets that may connect to any of the addresses that `find` gives. */
export function lookupWith(find: FindAddresses): LookupFunction {
  return (name, { all }, callback) => {
    const found = (addresses: readonly string[]): void => {
      const entries = addresses.map((address) => ({ address, family: isIP(address) }));
      const [first] = entries;
      if (first === undefined) callback(notFound(name), '');
      else if (all === true) callback(null, entries);
      else callback(null, first.address, first.family);
    };
    find(name).then(found, (error: unknown) => {
      callback(error as Error, '');
    });
  };
}

/** Gives sockets the addresses of a name that they can reach from their own address. */
export class AddressLookup {
  /** `lookup` option for TCP sockets. */
  readonly all: LookupFunction;
  readonly #bind: string;
  readonly #family: 4 | 6;
  readonly #isDualStack: boolean;
  /** Saves the regular expression of `isIP` while datagrams go to the same address. */
  #lastLiteral: string | undefined;

  /** `bind`: literal address that the sockets are bound to. `isDualStack`: whether sockets for IPv6 also reach IPv4 hosts. */
  constructor(bind: string, find: FindAddresses = SYSTEM_NAMES.find, { isDualStack = false } = {}) {
    this.#bind = bind;
    this.#family = isIP(bind) === 6 ? 6 : 4;
    this.#isDualStack = isDualStack && this.#family === 6;
    this.all = lookupWith(async (name) => this.#usable(await find(name)));
  }

  /** Address family of the sockets. */
  get family(): 4 | 6 {
    return this.#family;
  }

  /** Local address for a connection to `address`, so that peers and firewalls see the mesh address; undefined for any. */
  localAddressFor(address: string): string | undefined {
    const family = isIP(address);
    return WILDCARDS.has(this.#bind) || (family !== 0 && family !== this.#family) ? undefined : this.#bind;
  }

  /** `lookup` option for UDP sockets. For a literal address of their family, it calls back before it returns. */
  readonly one: LookupOne = (name, _options, callback) => {
    if (this.isLiteral(name)) callback(null, name, this.#family);
    else this.all(name, {}, callback as Parameters<LookupFunction>[2]);
  };

  /** Whether this is an address of the sockets' family. */
  isLiteral(name: string): boolean {
    if (name !== this.#lastLiteral && isIP(name) !== this.#family) return false;
    this.#lastLiteral = name;
    return true;
  }

  /** IPv6 sockets reach IPv4 hosts through mapped addresses (RFC 4291 §2.5.5.2). */
  #usable(addresses: readonly string[]): readonly string[] {
    const own = addresses.filter((address) => isIP(address) === this.#family);
    return own.length === 0 && this.#isDualStack ? addresses.map((address) => `::ffff:${address}`) : own;
  }
}

/** The error of a name without an address. `why` is the code of a query that has failed. */
export function notFound(name: string, why = 'ENOTFOUND'): NodeJS.ErrnoException {
  const cause = why === 'ENOTFOUND' ? '' : ` (${why})`;
  return Object.assign(new Error(`DNS has no address for ${name}${cause}`), { code: 'ENOTFOUND' });
}
