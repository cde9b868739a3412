import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { Transport } from '../../../../../src/common/transport.ts';
import type { Runtime } from '../../../../../src/proxy/base/runtime.ts';
import { findServers } from '../../../../../src/proxy/transport/dns/domain-servers.ts';
import { TargetHosts } from '../../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../../src/proxy/transport/dns/watched-names.ts';
import type { TargetAddress } from '../../../../../src/schema/config/proxy-config.ts';
import { DnsServer, type Zone } from '../../../../dns-server.ts';
import { fakeRuntime, ManualClock } from '../../fakes.ts';

const ALL: Transport[] = ['UDP', 'TCP', 'TLS'];
const DOMAIN: TargetAddress = { address: 'a.example', port: 5060, transport: 'UDP', byDns: ALL };
const OVER_TLS: TargetAddress = { address: 'a.example', port: 5061, transport: 'TLS', byDns: ['TLS'] };
const HOSTS: Zone = {
  'a.example A': ['192.0.2.9'],
  'one.example A': ['192.0.2.1'],
  'two.example A': ['192.0.2.2'],
};
const UDP: Zone = { '_sip._udp.a.example SRV': ['0 0 5070 one.example'] };
const TLS: Zone = { '_sips._tcp.a.example SRV': ['0 0 5071 two.example'] };

let dns: DnsServer;

beforeAll(async () => {
  dns = await DnsServer.open();
});

afterAll(() => {
  dns.close();
});

/** The names of a pod's targets, which a test looks up again whenever it has changed the zone. */
class Names {
  readonly runtime: Runtime = fakeRuntime(new ManualClock());
  readonly warned = jest.spyOn(this.runtime.log, 'warn');
  readonly watched: WatchedNames;
  readonly hosts: TargetHosts;
  readonly #addresses: TargetAddress[];
  readonly #open: Promise<unknown>[] = [];

  constructor(...addresses: TargetAddress[]) {
    const { client } = dns;
    const watched = <T>(query: Promise<T>): Promise<T> => {
      this.#open.push(query);
      return query;
    };
    this.#addresses = addresses;
    this.watched = new WatchedNames(
      this.runtime,
      (name) => watched(client.resolve4(name)),
      (domain, search) => watched(findServers(client, domain, search)),
    );
    this.hosts = new TargetHosts(this.watched);
  }

  async lookUp(zone: Zone): Promise<this> {
    dns.zone = { ...HOSTS, ...zone };
    this.hosts.replace([{ addresses: this.#addresses }]);
    await Promise.allSettled(this.#open.splice(0));
    await new Promise(setImmediate);
    return this;
  }

  servers(allowed = ALL, address = this.#addresses[0] ?? DOMAIN, family: 4 | 6 = 4): string[] {
    return this.hosts
      .serversAt(address, { callId: 'x', family, allows: (transport) => allowed.includes(transport) })
      .map((each) => `${each.transport} ${each.address} ${String(each.port)}`);
  }

  async failures(): Promise<number | undefined> {
    return (await this.runtime.metrics.dnsFailures.get()).values[0]?.value;
  }
}

describe('the servers of a target', () => {
  test.each<Zone>([
    { '_sip._tcp.a.example SRV': 'fails' },
    { '_sips._tcp.a.example SRV': ['0 0 5061 gone.example'] },
    { 'a.example NAPTR': 'fails' },
    { 'one.example AAAA': 'fails' },
  ])('are found in spite of %j, which is counted each time and logged once', async (fault) => {
    const names = await new Names(DOMAIN).lookUp({ ...UDP, ...fault });
    expect(names.servers()).toEqual(['UDP 192.0.2.1 5070']);
    await names.lookUp({ ...UDP, ...fault });
    expect(await names.failures()).toBe(2);
    expect(names.warned.mock.calls).toMatchObject([
      [expect.any(String), { code: 'DNS_FAILED', question: Object.keys(fault)[0] }],
    ]);
  });

  test.each(['a.example NAPTR', 'tls.a.example SRV', 'two.example A'])(
    'stay while %s fails, and go when it is removed',
    async (question) => {
      const zone = {
        'a.example NAPTR': ['1 1 s SIPS+D2T tls.a.example'],
        'tls.a.example SRV': ['0 0 5071 two.example', '1 0 5071 one.example'],
      };
      const names = await new Names(DOMAIN).lookUp(zone);
      for (let rounds = 0; rounds < 2; rounds++) await names.lookUp({ ...zone, [question]: 'fails' });
      expect(names.servers()).toEqual(['TLS 192.0.2.2 5071', 'TLS 192.0.2.1 5071']);
      await names.lookUp({ ...zone, [question]: [] });
      expect(names.servers()).not.toContain('TLS 192.0.2.2 5071');
    },
  );

  test('follow the preference of NAPTR records that were missed at first', async () => {
    const names = await new Names(DOMAIN).lookUp({ ...UDP, ...TLS, 'a.example NAPTR': 'fails' });
    const changed = jest.fn();
    names.hosts.follow(changed);
    const naptr = ['1 1 s SIPS+D2T _sips._tcp.a.example', '2 1 s SIP+D2U _sip._udp.a.example'];
    await names.lookUp({ ...UDP, ...TLS, 'a.example NAPTR': naptr });
    expect([names.servers(), changed.mock.calls.length]).toEqual([['TLS 192.0.2.2 5071'], 1]);
  });

  test('with a named transport are those of its SRV records, whatever NAPTR offers (RFC 3263 §4.2)', async () => {
    const names = await new Names(OVER_TLS, DOMAIN).lookUp({
      ...UDP,
      ...TLS,
      'a.example NAPTR': ['1 1 s SIP+D2U _sip._udp.a.example'],
    });
    expect([names.servers(), names.servers(ALL, DOMAIN)]).toEqual([
      ['TLS 192.0.2.2 5071'],
      ['UDP 192.0.2.1 5070'],
    ]);
  });

  test('with a port are its own addresses, even if another target has the name without one', async () => {
    const names = await new Names({ address: 'a.example', port: 5080, transport: 'UDP' }, DOMAIN).lookUp(UDP);
    expect(names.servers()).toEqual(['UDP 192.0.2.9 5080']);
  });

  test('may all call, though a request is tried at only some of each IP version', async () => {
    const hosts = Array.from({ length: 12 }, (_, host) => `h${String(host)}.example`);
    const addressesOf = (host: number): string[] =>
      [1, 2, 3, 4, 5, 6].map((at) => `198.51.${String(host)}.${String(at)}`);
    const names = await new Names(DOMAIN).lookUp({
      '_sip._udp.a.example SRV': hosts.map((host) => `0 0 5060 ${host}`),
      ...Object.fromEntries(hosts.map((host, at) => [`${host} A`, addressesOf(at)])),
      'h0.example AAAA': ['2001:db8::1'],
    });
    expect(hosts.flatMap((_, at) => addressesOf(at)).filter((address) => !names.hosts.has(address))).toEqual(
      [],
    );
    expect(names.servers()).toHaveLength(40);
    expect(names.servers(ALL, DOMAIN, 6)).toEqual(['UDP 2001:db8::1 5060']);
  });

  test('are none for a transport that the domain does not offer (RFC 2782)', async () => {
    const names = await new Names(DOMAIN).lookUp({ '_sip._udp.a.example SRV': ['0 0 0 .'] });
    expect([names.servers(), names.servers(['TCP'])]).toEqual([[], ['TCP 192.0.2.9 5060']]);
  });
});

test('a name without an address is a failure, unless it has servers', async () => {
  const withServers = await new Names(DOMAIN).lookUp({ ...UDP, 'a.example A': [] });
  expect(withServers.warned).not.toHaveBeenCalled();
  const without = await new Names(DOMAIN).lookUp({ 'a.example A': [] });
  expect(without.warned.mock.calls).toMatchObject([
    [expect.any(String), { question: 'a.example A', why: 'ENOTFOUND' }],
  ]);
});

describe('the last servers of a domain', () => {
  test.each<[string, Zone, Zone]>([
    ['all its names', { 'a.example A': [] }, { 'a.example A': [], 'one.example A': [] }],
    ['all its names, and it had an address of its own', {}, { 'a.example A': [] }],
    ['the hosts in its SRV records', {}, { ...UDP, 'one.example A': [] }],
  ])('stay while DNS denies %s, which is reported', async (_what, before, denied) => {
    const names = await new Names(DOMAIN).lookUp({ ...UDP, ...before });
    await names.lookUp(denied);
    const warnings = names.warned.mock.calls.length;
    await names.lookUp(denied);
    expect([names.servers(), names.watched.failing]).toMatchObject([
      ['UDP 192.0.2.1 5070'],
      [{ name: 'a.example', hasResolved: true }],
    ]);
    expect([warnings > 0, names.warned.mock.calls.length]).toEqual([true, warnings]);
    await names.lookUp({ ...TLS, ...before });
    expect([names.servers(), names.watched.failing]).toEqual([['TLS 192.0.2.2 5071'], []]);
  });

  test('go if its SRV records are removed, and its own address stays', async () => {
    const names = await new Names(DOMAIN).lookUp(UDP);
    await names.lookUp({});
    expect([names.servers(), names.watched.failing]).toEqual([['UDP 192.0.2.9 5060'], []]);
  });
});
