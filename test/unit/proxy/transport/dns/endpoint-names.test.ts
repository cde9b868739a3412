import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { PeerAddress } from '../../../../../src/dialog/record/record.ts';
import { newDns } from '../../../../../src/proxy/transport/dns/name-servers.ts';
import { EndpointNames } from '../../../../../src/proxy/transport/dns/endpoint-names.ts';
import { DnsServer } from '../../../../dns-server.ts';

let nowMs: number;
let answers: { name: string; resolve: (addresses: string[]) => void; reject: (error: Error) => void }[];
let names: EndpointNames;
const heard = jest.fn();
const counted = jest.fn();

/** Answers when the test does. */
const dns = newDns();
dns.resolve4 = ((name: string) =>
  new Promise((resolve, reject) => {
    answers.push({ name, resolve, reject });
  })) as typeof dns.resolve4;

function find(name: string): void {
  const way = { callId: 'x', family: 4, port: 5060, transport: 'UDP' } as const;
  names.find(name, way, (found) => {
    heard(name, ...found.map(({ address }) => address));
  });
}

/** Lets promises and their users run. */
function settled(): Promise<void> {
  return new Promise((done) => {
    setImmediate(done);
  });
}

beforeEach(() => {
  nowMs = 0;
  answers = [];
  names = new EndpointNames(dns, () => nowMs, counted);
  heard.mockClear();
  counted.mockClear();
});

describe('a name', () => {
  test('is looked up once for all that wait for it, and remembered for 30 s', async () => {
    find('a.example');
    find('a.example');
    answers[0]?.resolve(['192.0.2.1', '192.0.2.2']);
    await settled();
    nowMs = 29_999;
    find('a.example');
    expect(heard.mock.calls).toEqual(Array(3).fill(['a.example', '192.0.2.1', '192.0.2.2']));
    expect(answers).toHaveLength(1);
    nowMs = 30_000;
    find('a.example');
    expect(answers).toHaveLength(2);
  });

  test.each([
    ['keeps its address through a long failure of DNS', 'ETIMEOUT', ['192.0.2.1']],
    ['loses its address some minutes after it has left DNS', 'ENOTFOUND', []],
  ])('%s', async (_what, code, addresses) => {
    find('a.example');
    answers[0].resolve(['192.0.2.1']);
    for (; nowMs < 3_600_000; nowMs += 400_000) {
      find('a.example');
      answers.at(-1).reject(Object.assign(new Error(), { code }));
      await settled();
    }
    expect(heard).toHaveBeenLastCalledWith('a.example', ...addresses);
  });

  test('that does not resolve is not asked for again within 30 s', async () => {
    find('a.example');
    answers[0]?.reject(new Error('not found'));
    await settled();
    find('a.example');
    expect(heard.mock.calls).toEqual(Array(2).fill(['a.example']));
    expect(counted).toHaveBeenCalledTimes(1);
    expect(answers).toHaveLength(1);
  });

  test('has its former address while it is asked for again, and for five minutes if nobody answers', async () => {
    find('a.example');
    answers[0]?.resolve(['192.0.2.1']);
    await settled();
    nowMs = 30_000;
    find('a.example');
    expect(heard).toHaveBeenLastCalledWith('a.example', '192.0.2.1');
    answers[1]?.reject(new Error('timeout'));
    await settled();
    nowMs = 299_999;
    find('a.example');
    expect(heard).toHaveBeenCalledTimes(3);
    expect(heard).toHaveBeenLastCalledWith('a.example', '192.0.2.1');
    answers[2]?.resolve(['192.0.2.9']);
    await settled();
    find('a.example');
    expect(heard).toHaveBeenLastCalledWith('a.example', '192.0.2.9');
    nowMs = 700_000;
    find('a.example');
    expect(heard).toHaveBeenCalledTimes(4);
  });

  test('has no address while 100 other queries are open', () => {
    for (let at = 0; at < 101; at++) find(`${String(at)}.example`);
    expect(answers).toHaveLength(100);
    expect(heard.mock.calls).toEqual([['100.example']]);
  });
});

describe('the servers of a domain', () => {
  let server: DnsServer;

  beforeAll(async () => {
    server = await DnsServer.open({
      '_sip._udp.a.example SRV': ['1 0 5070 one.example', '2 0 5070 two.example'],
      'a.example A': ['192.0.2.3'],
      'one.example A': ['192.0.2.1'],
      'two.example A': ['192.0.2.2'],
    });
  });

  afterAll(() => {
    server.close();
  });

  function locate(transport: 'TCP' | 'UDP' = 'UDP'): Promise<string[]> {
    return new Promise((done) => {
      names.find('a.example', { callId: 'x', family: 4, transport }, (servers) => {
        done(servers.map(({ address }) => address));
      });
    });
  }

  test('come in their order, followed by those that have failed within 30 s', async () => {
    names = new EndpointNames(server.client, () => nowMs, counted);
    expect(await locate()).toEqual(['192.0.2.1', '192.0.2.2']);
    const failed: PeerAddress = { address: '192.0.2.1', port: 5070 };
    names.noteFailure(failed);
    expect(await locate()).toEqual(['192.0.2.2', '192.0.2.1']);
    nowMs = 30_000;
    expect(await locate()).toEqual(['192.0.2.1', '192.0.2.2']);
  });

  test('are its own addresses for a transport without such records', async () => {
    names = new EndpointNames(server.client, () => nowMs, counted);
    expect(await locate('TCP')).toEqual(['192.0.2.3']);
  });
});

test('an invalid name rejects the query instead of throwing', async () => {
  await expect(newDns(() => ['127.0.0.1']).resolve4('a..b')).rejects.toThrow();
});
