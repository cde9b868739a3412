import type { SrvRecord } from 'node:dns';
import { isIP } from 'node:net';
import { isLocalAddress } from '../../../common/ip-address.ts';
import { orderForCall } from '../../../common/rendezvous.ts';
import type { Transport } from '../../../common/transport.ts';
import type { Lookup } from './lookup.ts';
import type { Dns } from './name-servers.ts';

/** Whoever has the domain chooses the records, so their numbers are bounded. */
const MAX_SERVICES = 10;
const MAX_TRIED_SERVERS = 10;
const MAX_TRIED_ADDRESSES = 4;

/** Bounds for the servers of one transport, and for the addresses of each in one IP version. */
export interface ServerBounds {
  readonly servers: number;
  readonly addresses: number;
}

/** How many servers of a domain, and addresses of each, one request may try. */
export const MAX_TRIED: ServerBounds = { servers: MAX_TRIED_SERVERS, addresses: MAX_TRIED_ADDRESSES };

/** The NAPTR service of each transport, and what its SRV records are called by default (RFC 3263 §4.1). */
const SERVICES: readonly { transport: Transport; service: string; prefix: string }[] = [
  { transport: 'UDP', service: 'SIP+D2U', prefix: '_sip._udp' },
  { transport: 'TCP', service: 'SIP+D2T', prefix: '_sip._tcp' },
  { transport: 'TLS', service: 'SIPS+D2T', prefix: '_sips._tcp' },
];

/** A server of a domain (RFC 2782). */
export interface DomainServer extends Pick<SrvRecord, 'port' | 'priority' | 'weight'> {
  host: string;
  addresses: readonly string[];
}

/**
 * The servers of a domain by transport, the preferred transport first. A transport without SRV records is left out, and one
 * that the domain does not offer has no servers.
 */
export type DomainServers = ReadonlyMap<Transport, readonly DomainServer[]>;

/** What is looked for in a domain. */
export interface ServerSearch {
  /** Runs the queries, and collects their failures. */
  readonly lookup: Lookup;
  /** The transport, if a URI has named it. */
  readonly only: Transport | undefined;
  readonly bounds: ServerBounds;
}

/** A transport, and the name of its SRV records. */
interface Service {
  transport: Transport;
  name: string;
}

/** Finds the servers of a domain by NAPTR and SRV (RFC 3263 §4), as far as the name servers can tell. */
export async function findServers(dns: Dns, domain: string, search: ServerSearch): Promise<DomainServers> {
  const { lookup, only } = search;
  const isWanted = ({ transport }: Service): boolean => only === undefined || transport === only;
  const usual = SERVICES.map(({ transport, prefix }) => ({ transport, name: `${prefix}.${domain}` }));
  // RFC 3263 §4.2: a named transport is looked up by SRV. NAPTR can still help if its records have another name.
  if (only !== undefined) {
    const servers = await serversOfAll(dns, usual.filter(isWanted), search);
    if (servers.size > 0) return servers;
  }
  const listed = await listedServices(dns, domain, lookup);
  return serversOfAll(dns, (listed.length > 0 ? listed : usual).filter(isWanted), search);
}

/** The addresses of servers in the order in which a call tries them: by priority, and in it by weight (RFC 2782). */
export function addressesInOrder(
  servers: readonly DomainServer[],
  { callId, family }: { callId: string; family: 4 | 6 },
): { address: string; port: number }[] {
  return orderForCall(servers.slice(0, MAX_TRIED.servers), callId, ({ host, port, weight }) => ({
    key: `${host} ${String(port)}`,
    weight,
  }))
    .sort((left, right) => left.priority - right.priority)
    .flatMap(({ addresses, port }) =>
      addresses
        .filter((address) => isIP(address) === family)
        .slice(0, MAX_TRIED.addresses)
        .map((address) => ({ address, port })),
    );
}

/** What the NAPTR records of a domain offer, in the order of preference. */
async function listedServices(dns: Dns, domain: string, lookup: Lookup): Promise<Service[]> {
  const records = await lookup.ask(`${domain} NAPTR`, () => dns.resolveNaptr(domain));
  return records
    .toSorted(
      (left, right) =>
        left.order - right.order ||
        left.preference - right.preference ||
        left.service.localeCompare(right.service),
    )
    .flatMap(({ flags, replacement, service }) => {
      const transport = SERVICES.find((each) => each.service === service.toUpperCase())?.transport;
      return transport === undefined || flags.toLowerCase() !== 's' ? [] : [{ transport, name: replacement }];
    })
    .slice(0, MAX_SERVICES);
}

async function serversOfAll(
  dns: Dns,
  services: readonly Service[],
  search: ServerSearch,
): Promise<DomainServers> {
  const found = await Promise.all(
    services.map(async ({ transport, name }) => [transport, await serversOf(dns, name, search)] as const),
  );
  const servers = new Map<Transport, readonly DomainServer[]>();
  for (const [transport, each] of found)
    if (each && !servers.get(transport)?.length) servers.set(transport, each);
  return servers;
}

/** The servers by priority, in an order that does not change with that of the answer; undefined if DNS knows none. */
async function serversOf(dns: Dns, name: string, search: ServerSearch): Promise<DomainServer[] | undefined> {
  const question = `${name} SRV`;
  const records = await search.lookup.ask(question, () => dns.resolveSrv(name));
  if (records.length === 0) return undefined;
  // RFC 2782: the host `.` means that the domain does not have the service.
  const offered = records.filter(({ name: host }) => host !== '' && host !== '.');
  if (offered.length === 0) return [];
  const servers = await Promise.all(
    offered
      .sort(
        (left, right) =>
          left.priority - right.priority || left.name.localeCompare(right.name) || left.port - right.port,
      )
      .slice(0, search.bounds.servers)
      .map(async ({ name: host, port, priority, weight }) => {
        return { host, port, priority, weight, addresses: await addressesOf(dns, host, search) };
      }),
  );
  const usable = servers.filter(({ addresses, port }) => addresses.length > 0 && port > 0);
  if (usable.length > 0) return usable;
  search.lookup.failures.set(question, 'none of its servers has an address');
  return undefined;
}

/** The addresses of a server, without local ones: a domain must not direct requests to services of this machine. */
async function addressesOf(dns: Dns, host: string, { bounds, lookup }: ServerSearch): Promise<string[]> {
  const found = await Promise.all([
    lookup.ask(`${host} A`, () => dns.resolve4(host, { ttl: true })),
    lookup.ask(`${host} AAAA`, () => dns.resolve6(host, { ttl: true })),
  ]);
  for (const { ttl } of found.flat()) lookup.noteTtl(ttl);
  return found.flatMap((records) =>
    records
      .map(({ address }) => address)
      .filter((address) => !isLocalAddress(address))
      .sort()
      .slice(0, bounds.addresses),
  );
}
