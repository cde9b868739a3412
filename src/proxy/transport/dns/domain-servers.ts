import type { NaptrRecord, SrvRecord } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { isLocalAddress } from '../../../common/ip-address.ts';
import { orderForCall } from '../../../common/rendezvous.ts';
import type { Transport } from '../../../common/transport.ts';

/** A name server that says nothing is asked twice, for this long each time, in ms. */
const TIMEOUT_MS = 1_000;
const TRIES = 2;
/** Whoever has the domain chooses the records, so their numbers are bounded. */
const MAX_SERVERS = 10;
const MAX_ADDRESSES = 4;

/** The NAPTR service of each transport, and what its SRV records are called by default (RFC 3263 §4.1). */
const SERVICES: readonly { transport: Transport; service: string; prefix: string }[] = [
  { transport: 'UDP', service: 'SIP+D2U', prefix: '_sip._udp' },
  { transport: 'TCP', service: 'SIP+D2T', prefix: '_sip._tcp' },
  { transport: 'TLS', service: 'SIPS+D2T', prefix: '_sips._tcp' },
];

/** Errors by which a name server says that there is no such record. */
const NO_RECORD: ReadonlySet<string | undefined> = new Set(['ENODATA', 'ENOTFOUND']);

/** The questions to name servers. */
export type Dns = Pick<Resolver, 'resolve4' | 'resolve6' | 'resolveNaptr' | 'resolveSrv'>;

/** A server of a domain (RFC 2782). */
export interface DomainServer extends Pick<SrvRecord, 'port' | 'priority' | 'weight'> {
  host: string;
  addresses: readonly string[];
}

/** The servers of a domain by transport, the preferred transport first; empty if it has no SRV records. */
export type DomainServers = ReadonlyMap<Transport, readonly DomainServer[]>;

/** Queries the name servers directly. `dns.lookup` blocks a thread of the process until the server answers, and there are only four. */
export function newDns(): Resolver {
  return new Resolver({ timeout: TIMEOUT_MS, tries: TRIES });
}

/** Finds the servers of a domain by NAPTR and SRV (RFC 3263 §4), for all transports or one. Rejects if the name servers cannot tell. */
export async function findServers(dns: Dns, domain: string, only?: Transport): Promise<DomainServers> {
  const services = await findServices(dns, domain);
  const wanted = services.filter(({ transport }) => only === undefined || transport === only);
  const found = await Promise.all(
    wanted.map(async ({ transport, name }) => [transport, await serversOf(dns, name)] as const),
  );
  const servers = new Map<Transport, readonly DomainServer[]>();
  for (const [transport, each] of found)
    if (each.length > 0 && !servers.has(transport)) servers.set(transport, each);
  return servers;
}

/** The addresses of servers in the order in which a call tries them: by priority, and in it by weight (RFC 2782). */
export function addressesInOrder(
  servers: readonly DomainServer[],
  callId: string,
): { address: string; port: number }[] {
  return orderForCall(servers, callId, ({ host, port, weight }) => ({
    key: `${host} ${String(port)}`,
    weight,
  }))
    .sort((left, right) => left.priority - right.priority)
    .flatMap(({ addresses, port }) => addresses.map((address) => ({ address, port })));
}

/** Names of SRV records in the order of preference. */
async function findServices(dns: Dns, domain: string): Promise<{ transport: Transport; name: string }[]> {
  // Some name servers fail for types that they do not know.
  const records = await dns.resolveNaptr(domain).catch((): NaptrRecord[] => []);
  const listed = records
    .sort((left, right) => left.order - right.order || left.preference - right.preference)
    .flatMap(({ flags, replacement, service }) => {
      const transport = SERVICES.find((each) => each.service === service.toUpperCase())?.transport;
      return transport === undefined || flags.toLowerCase() !== 's' ? [] : [{ transport, name: replacement }];
    });
  if (listed.length > 0) return listed.slice(0, MAX_SERVERS);
  return SERVICES.map(({ transport, prefix }) => ({ transport, name: `${prefix}.${domain}` }));
}

async function serversOf(dns: Dns, name: string): Promise<DomainServer[]> {
  const records = await dns.resolveSrv(name).catch(noneIfMissing);
  // RFC 2782: the host `.` means that the domain does not have the service.
  const offered = records.filter(({ name: host }) => host !== '' && host !== '.');
  const servers = await Promise.all(
    offered
      .sort((left, right) => left.priority - right.priority)
      .slice(0, MAX_SERVERS)
      .map(async ({ name: host, port, priority, weight }) => {
        return { host, port, priority, weight, addresses: await addressesOf(dns, host) };
      }),
  );
  const usable = servers.filter(({ addresses, port }) => addresses.length > 0 && port > 0);
  if (offered.length > 0 && usable.length === 0) throw new Error(`no server of ${name} has an address`);
  return usable;
}

/** A domain must not direct requests to services of this machine. */
async function addressesOf(dns: Dns, host: string): Promise<string[]> {
  const none = (): string[] => [];
  const found = await Promise.all([dns.resolve4(host).catch(none), dns.resolve6(host).catch(none)]);
  return found
    .flatMap((addresses) => addresses.sort())
    .filter((address) => !isLocalAddress(address))
    .slice(0, MAX_ADDRESSES);
}

function noneIfMissing(error: NodeJS.ErrnoException): never[] {
  if (NO_RECORD.has(error.code)) return [];
  throw error;
}
