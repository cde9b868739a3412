import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Transport } from '../../../../../src/common/transport.ts';
import type { DomainServer, DomainServers } from '../../../../../src/proxy/transport/dns/domain-servers.ts';
import { TargetHosts } from '../../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../../src/proxy/transport/dns/watched-names.ts';
import type { TargetAddress } from '../../../../../src/schema/config/proxy-config.ts';
import { fakeRuntime, ManualClock } from '../../fakes.ts';

/** A little more than 30 s: long timers may be late. */
const REFRESH_MS = 30_200;
const DOMAIN: TargetAddress = { address: 'trunk.example', port: 5060, transport: 'UDP' };

let clock: ManualClock;
let hosts: TargetHosts;
/** What name servers answer; undefined if they do not. */
let answer: string[] | undefined;
let asked: string[];
/** The servers that DNS names; undefined if name servers do not answer. */
let servers: DomainServers | undefined;

beforeEach(() => {
  clock = new ManualClock();
  asked = [];
  answer = ['192.0.2.1'];
  const answered = <T>(records: T | undefined): Promise<T> =>
    records === undefined ? Promise.reject(new Error('SERVFAIL')) : Promise.resolve(records);
  const resolve = (name: string): Promise<string[]> => {
    asked.push(name);
    return answered(answer);
  };
  hosts = new TargetHosts(new WatchedNames(fakeRuntime(clock), resolve, () => answered(servers)));
});

async function know(...addresses: string[]): Promise<void> {
  hosts.replace([
    { addresses: addresses.map((address) => ({ address, port: 5060, transport: 'UDP' as const })) },
  ]);
  await Promise.resolve();
}

async function wait(ms: number): Promise<void> {
  clock.advance(ms);
  await Promise.resolve();
}

describe('TargetHosts', () => {
  test('knows literal addresses, however they are written', async () => {
    await know('10.0.0.1', '2001:DB8:0:0::1');
    expect(['10.0.0.1', '2001:db8::1', '10.0.0.2'].map((address) => hosts.has(address))).toEqual([
      true,
      true,
      false,
    ]);
    expect(asked).toEqual([]);
  });

  test('knows a name by its addresses, and asks for them again', async () => {
    await know('trunk.example');
    expect(hosts.has('192.0.2.1')).toBe(true);
    answer = ['192.0.2.2'];
    await wait(REFRESH_MS);
    expect([hosts.has('192.0.2.1'), hosts.has('192.0.2.2')]).toEqual([true, true]);
    for (let ms = 0; ms <= 3_600_000; ms += REFRESH_MS) await wait(REFRESH_MS);
    expect([hosts.has('192.0.2.1'), hosts.has('192.0.2.2')]).toEqual([false, true]);
  });

  test('keeps the addresses of a name while no name server answers', async () => {
    await know('trunk.example');
    answer = undefined;
    for (let ms = 0; ms <= 7_200_000; ms += REFRESH_MS) await wait(REFRESH_MS);
    expect(hosts.has('192.0.2.1')).toBe(true);
  });

  test('asks for a name once while the name servers say nothing', async () => {
    const resolve = (name: string): Promise<never> => {
      asked.push(name);
      return new Promise(() => undefined);
    };
    hosts = new TargetHosts(new WatchedNames(fakeRuntime(clock), resolve));
    await know('trunk.example');
    for (let rounds = 0; rounds < 10; rounds++) await wait(REFRESH_MS);
    expect(asked).toEqual(['trunk.example']);
  });

  describe('with a name without a port', () => {
    const target: TargetAddress = { ...DOMAIN, byDns: ['UDP', 'TCP', 'TLS'] };
    const server = (address: string, priority: number): DomainServer => {
      return { host: address, port: 5070, priority, weight: 1, addresses: [address] };
    };
    const serversBy = (...allowed: Transport[]): string[] =>
      hosts
        .serversAt(target, { callId: 'a', family: 4, allows: (transport) => allowed.includes(transport) })
        .map((each) => `${each.address} ${String(each.port)} ${each.transport} ${each.serverName ?? ''}`);

    beforeEach(async () => {
      servers = new Map([
        ['TLS', [server('192.0.2.7', 1)]],
        ['UDP', [server('192.0.2.9', 2), server('192.0.2.8', 1)]],
      ]);
      hosts.replace([{ addresses: [target] }]);
      await Promise.resolve();
    });

    test('sends to its servers, by the first transport that may be used', () => {
      expect(serversBy('UDP', 'TLS')).toEqual(['192.0.2.7 5070 TLS trunk.example']);
      expect(serversBy('UDP', 'TCP')).toEqual([
        '192.0.2.8 5070 UDP trunk.example',
        '192.0.2.9 5070 UDP trunk.example',
      ]);
    });

    test('sends to the address of the name itself if DNS has no servers for the transport', () => {
      expect(serversBy('TCP')).toEqual(['192.0.2.1 5060 TCP trunk.example']);
    });

    test('knows its servers as targets, and by that name', () => {
      expect(hosts.has('192.0.2.9')).toBe(true);
      expect(hosts.hostsAt('192.0.2.9')).toEqual(['192.0.2.9', 'trunk.example']);
    });

    test('keeps its servers while no name server answers, and reports new ones', async () => {
      const changed = jest.fn();
      hosts.follow(changed);
      const before = serversBy('UDP');
      servers = undefined;
      await wait(REFRESH_MS);
      expect([serversBy('UDP'), changed.mock.calls.length]).toEqual([before, 0]);
      servers = new Map([['UDP', [server('192.0.2.10', 1)]]]);
      await wait(REFRESH_MS);
      expect([serversBy('UDP'), changed.mock.calls.length]).toEqual([
        ['192.0.2.10 5070 UDP trunk.example'],
        1,
      ]);
    });
  });

  describe('with a name that has several addresses', () => {
    const named = { address: 'pbx.example', port: 5070, transport: 'UDP' as const };
    const placesOf = (callId: string, family: 4 | 6 = 4): string[] =>
      hosts
        .serversAt(named, { callId, family, allows: () => true })
        .map(({ address, port, uriHost }) => `${address} ${String(port)} ${uriHost ?? ''}`);

    beforeEach(async () => {
      answer = ['192.0.2.1', '2001:db8::1', '192.0.2.2'];
      hosts.replace([{ addresses: [named] }]);
      await Promise.resolve();
    });

    test('sends to the name while it has none', () => {
      hosts.replace([]);
      hosts.replace([{ addresses: [named] }]);
      expect(placesOf('a')).toEqual(['pbx.example 5070 pbx.example:5070']);
    });

    test('sends to all that the listener reaches, and spreads the calls', () => {
      const orders = new Set(
        ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].map((callId) => placesOf(callId).join()),
      );
      const [one, other] = ['192.0.2.1 5070 pbx.example:5070', '192.0.2.2 5070 pbx.example:5070'];
      expect([...orders].sort()).toEqual([`${one},${other}`, `${other},${one}`]);
      expect(placesOf('a', 6)).toEqual(['2001:db8::1 5070 pbx.example:5070']);
    });

    test('reports other addresses, and not another order of them', async () => {
      const changed = jest.fn();
      hosts.follow(changed);
      answer = answer?.toReversed();
      await wait(REFRESH_MS);
      expect(changed).not.toHaveBeenCalled();
      answer = ['192.0.2.3'];
      await wait(REFRESH_MS);
      expect(changed).toHaveBeenCalledTimes(1);
      expect(placesOf('a')).toEqual(['192.0.2.3 5070 pbx.example:5070']);
    });

    test('knows a connection that was made to the name before it had an address', () => {
      expect(hosts.has('pbx.example')).toBe(true);
    });
  });

  test('forgets removed targets, and stops resolving their names', async () => {
    await know('trunk.example');
    await know('10.0.0.1');
    await wait(REFRESH_MS);
    expect([hosts.has('192.0.2.1'), asked.length]).toEqual([false, 1]);
  });
});
