import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  addressesInOrder,
  findServers,
  MAX_TRIED,
  type DomainServer,
} from '../../../../../src/proxy/transport/dns/domain-servers.ts';
import { Lookup } from '../../../../../src/proxy/transport/dns/lookup.ts';
import { DnsServer, type Zone } from '../../../../dns-server.ts';

let server: DnsServer;

beforeAll(async () => {
  server = await DnsServer.open();
});

afterAll(() => {
  server.close();
});

/** Transport, address and port of each server, as DNS lists them. */
async function found(zone: Zone): Promise<string[]> {
  server.zone = zone;
  const servers = await findServers(server.client, 'a.example', {
    lookup: new Lookup(),
    only: undefined,
    bounds: MAX_TRIED,
  });
  return [...servers].flatMap(([transport, each]) =>
    each.flatMap(({ addresses, port }) =>
      addresses.map((address) => `${transport} ${address} ${String(port)}`),
    ),
  );
}

const HOSTS: Zone = {
  'one.example A': ['192.0.2.1'],
  'one.example AAAA': ['2001:db8::1'],
  'two.example A': ['192.0.2.2'],
};

describe('the servers of a domain', () => {
  test('are those of its NAPTR records, in their order (RFC 3263 §4.1)', async () => {
    const zone = {
      ...HOSTS,
      'a.example NAPTR': ['20 1 s SIP+D2U udp.a.example', '10 9 s SIPS+D2T tls.a.example'],
      'udp.a.example SRV': ['0 0 5070 two.example'],
      'tls.a.example SRV': ['0 0 5061 one.example'],
      '_sip._tcp.a.example SRV': ['0 0 5060 two.example'],
    };
    expect(await found(zone)).toEqual(['TLS 192.0.2.1 5061', 'TLS 2001:db8::1 5061', 'UDP 192.0.2.2 5070']);
  });

  test('are those of the SRV records of each transport if it has no NAPTR records', async () => {
    const srv = {
      '_sip._udp.a.example SRV': ['0 0 5070 two.example'],
      '_sips._tcp.a.example SRV': ['0 0 5061 two.example'],
    };
    const servers = ['UDP 192.0.2.2 5070', 'TLS 192.0.2.2 5061'];
    expect(await found({ ...HOSTS, ...srv })).toEqual(servers);
    expect(await found({ ...HOSTS, ...srv, 'a.example NAPTR': 'fails' })).toEqual(servers);
  });

  test('are none without SRV records, or if the service is not available', async () => {
    expect(await found({})).toEqual([]);
    expect(await found({ '_sip._udp.a.example SRV': ['0 0 0 .'] })).toEqual([]);
  });

  test('are never services of this machine, and are bounded in number', async () => {
    const hosts = Array.from({ length: 30 }, (_, host) => `h${String(host)}.example`);
    const zone = {
      '_sip._udp.a.example SRV': hosts.map((host, priority) => `${String(priority)} 0 5060 ${host}`),
      ...Object.fromEntries(
        hosts.map((host) => [
          `${host} A`,
          ['127.0.0.1', '169.254.169.254', ...Array.from({ length: 9 }, (_, at) => `192.0.2.${String(at)}`)],
        ]),
      ),
    };
    const servers = await found(zone);
    expect(servers).toHaveLength(40);
    expect(servers.filter((each) => !each.startsWith('UDP 192.0.2.'))).toEqual([]);
  });
});

describe('the order of servers', () => {
  const NAMES = ['spare', 'small', 'large', 'idle', 'busy', 'other'];
  const newServer = (host: string, priority: number, weight: number): DomainServer => {
    return { host, port: 5060, priority, weight, addresses: [`192.0.2.${String(NAMES.indexOf(host))}`] };
  };
  const CALLS = 4_000;
  let servers: DomainServer[];

  beforeEach(() => {
    servers = [newServer('spare', 20, 100), newServer('small', 10, 25), newServer('large', 10, 75)];
  });

  /** The servers for each of many calls. */
  function orders(): string[][] {
    return Array.from({ length: CALLS }, (_, call) =>
      addressesInOrder(servers, { callId: `${String(call)}@192.0.2.9`, family: 4 }).map(
        ({ address }) => NAMES[Number(address.at(-1))],
      ),
    );
  }

  test('follows priorities, and weights among equals (RFC 2782)', () => {
    const all = orders();
    expect(new Set(all.map((order) => order[2]))).toEqual(new Set(['spare']));
    const share = all.filter(([first]) => first === 'large').length / CALLS;
    expect(share).toBeGreaterThan(0.72);
    expect(share).toBeLessThan(0.78);
  });

  test('puts servers of weight 0 last for nearly all calls', () => {
    servers = [newServer('idle', 10, 0), newServer('busy', 10, 1)];
    const first = orders().filter(([each]) => each === 'idle').length;
    expect(first).toBeLessThan(0.02 * CALLS);
    servers = [newServer('idle', 10, 0), newServer('other', 10, 0)];
    expect(orders().filter(([each]) => each === 'idle').length / CALLS).toBeCloseTo(0.5, 1);
  });
});
