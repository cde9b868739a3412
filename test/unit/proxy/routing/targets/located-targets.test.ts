import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { findServers } from '../../../../../src/proxy/transport/dns/domain-servers.ts';
import type { SipMessage } from '../../../../../src/sip/index.ts';
import { DnsServer } from '../../../../dns-server.ts';
import { proxyConfig } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND, SPARE] = ['198.51.100.1', '198.51.100.2', '198.51.100.3'];

let dns: DnsServer;
let pod: TestPod;

beforeAll(async () => {
  dns = await DnsServer.open({
    '_sip._udp.carrier.example SRV': ['1 0 5070 a.example', '2 0 5071 b.example', '3 0 5072 c.example'],
    '_sips._tcp.carrier.example SRV': ['1 0 5081 c.example'],
    'a.example A': [FIRST],
    'b.example A': [SECOND],
    'c.example A': [SPARE],
  });
});

afterAll(() => {
  dns.close();
});

beforeEach(async () => {
  const { client } = dns;
  await new Promise<void>((located) => {
    const config = proxyConfig({ targets: [{ name: 'pbx', addresses: ['carrier.example'] }] });
    pod = new TestPod(config, async (domain, search) => {
      const servers = await findServers(client, domain, search);
      setImmediate(located);
      return servers;
    });
  });
});

/** The address and port of each server that has got a request of this method, in order. */
function tried(method: string): string[] {
  const to = pod.sent.filter(({ text }) => text.startsWith(method));
  return [...new Set(to.map(({ flow }) => `${flow.address}:${String(flow.port)}`))];
}

function last(address: string): SipMessage | undefined {
  return pod.sentTo(address).at(-1);
}

describe('a call to a target that DNS locates', () => {
  test('goes on to the next server after 503, and after 4 s of silence (RFC 3263 §4.3)', () => {
    pod.receive(requestText('INVITE', 'sip:bob@203.0.113.1'));
    expect(last(FIRST)?.requestUri).toBe('sip:bob@carrier.example');
    pod.answer(last(FIRST), 503);
    expect(tried('INVITE')).toEqual([`${FIRST}:5070`, `${SECOND}:5071`]);
    pod.clock.advance(4_050);
    expect(tried('INVITE')).toEqual([`${FIRST}:5070`, `${SECOND}:5071`, `${SPARE}:5072`]);
    pod.answer(last(SPARE), 200);
    expect(pod.lines.at(-1)).toBe('SIP/2.0 200 OK');
  });

  test('has its MESSAGEs sent the same way', () => {
    pod.receive(requestText('MESSAGE', 'sip:bob@203.0.113.1'));
    pod.answer(last(FIRST), 503);
    expect(tried('MESSAGE')).toEqual([`${FIRST}:5070`, `${SECOND}:5071`]);
  });

  test('is rejected if it is for a SIPS URI and the listener has no TLS', () => {
    pod.receive(requestText('INVITE', 'sips:bob@carrier.example'));
    expect(pod.lines.at(-1)).toBe('SIP/2.0 480 Temporarily Unavailable');
    expect(tried('INVITE')).toEqual([]);
  });
});

test('a call to a target whose name has several addresses goes on to the next one, and its ACK to where its INVITE went', async () => {
  const config = proxyConfig({ targets: [{ name: 'pbx', addresses: ['pbx.example:5070'] }] });
  pod = new TestPod(config, undefined, () => Promise.resolve([FIRST, SECOND]));
  await Promise.resolve();
  pod.receive(requestText('INVITE', 'sip:bob@203.0.113.1'));
  const [first = ''] = tried('INVITE');
  const [address = ''] = first.split(':');
  expect(last(address)?.requestUri).toBe('sip:bob@pbx.example:5070');
  pod.answer(last(address), 503);
  expect(tried('ACK')).toEqual([first]);
  expect(tried('INVITE').sort()).toEqual([`${FIRST}:5070`, `${SECOND}:5070`]);
});
