import { beforeEach, describe, expect, test } from '@jest/globals';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND] = ['10.0.0.9', '10.0.0.10'] as const;

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: [FIRST, SECOND] }] }));
  pod.receive(requestText('MESSAGE', 'sip:c@203.0.113.1'));
});

function answer(address: string, status: number): void {
  pod.answer(pod.sentTo(address, 'MESSAGE')[0], status);
}

/** Status of each final response to the caller. */
function finals(): number[] {
  const responses = pod.sentTo(CALLER.address, 'SIP/2.0 ');
  return responses.map(({ status }) => status).filter((status) => status >= 200);
}

describe('a MESSAGE outside any dialog', () => {
  test('goes to the first target, and neither side sees the address of the other', () => {
    const [relayed] = pod.sentTo(FIRST, 'MESSAGE');
    expect(relayed?.text).toContain('Max-Forwards: 69\r\n');
    expect(relayed?.text.match(/^Via:/gm)).toHaveLength(1);
    expect(relayed?.text).not.toContain('192.0.2.1');
    answer(FIRST, 202);
    const [answered] = pod.sentTo(CALLER.address, 'SIP/2.0 202');
    expect(answered?.text).toContain('z9hG4bKMESSAGE');
    expect(answered?.text).not.toContain('10.0.0.1');
    expect(pod.pod.calls.size).toBe(0);
  });

  test('goes to the next target after a 503, and the last answer counts', () => {
    answer(FIRST, 503);
    expect(finals()).toEqual([]);
    answer(SECOND, 503);
    expect(finals()).toEqual([500]);
  });

  test('goes to the next target if the first one is silent', () => {
    pod.clock.advance(3_900);
    expect(pod.sentTo(SECOND, 'MESSAGE')).toEqual([]);
    pod.clock.advance(150);
    answer(SECOND, 200);
    expect(finals()).toEqual([200]);
  });

  test('keeps its method, and its event state passes', () => {
    const match = { methods: ['PUBLISH'] };
    pod.pod.routes.replace(proxyConfig({ routes: [{ from: 'public', match, to: 'pbx', via: 'trunk' }] }));
    const body = 'Event: presence\r\nSIP-If-Match: x1\r\nContent-Length';
    pod.receive(requestText('PUBLISH', 'sip:c@example.com').replace('Content-Length', body));
    const [relayed] = pod.sentTo(FIRST, 'PUBLISH sip:c@example.com');
    expect(relayed?.text).toContain('SIP-If-Match: x1\r\n');
    pod.answer(relayed, 200);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 200')).toHaveLength(1);
  });

  test('is tried at no further address when its sender has given up after 32 s', () => {
    const addresses = Array.from({ length: 12 }, (_, index) => `10.0.1.${String(index)}`);
    pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses }] }));
    pod.receive(requestText('MESSAGE', 'sip:c@203.0.113.1'));
    pod.clock.advance(60_000);
    expect(addresses.filter((address) => pod.sentTo(address).length > 0)).toHaveLength(8);
    expect(finals()).toEqual([503]);
  });

  test('is refused if a target refuses it', () => {
    answer(FIRST, 404);
    expect(finals()).toEqual([404]);
    expect(pod.sentTo(SECOND, 'MESSAGE')).toEqual([]);
  });
});

test.each(['NOTIFY', 'INFO'])(
  'a %s outside any dialog gets 481 unless a route names its method',
  (method) => {
    pod.receive(requestText(method, 'sip:c@203.0.113.1'));
    expect([finals(), pod.sentTo(FIRST, method)]).toEqual([[481], []]);
  },
);

describe('a route with further targets in `overflow`', () => {
  const THIRD = '10.0.0.11';

  /** Relays a request by a route that names the first target once more. */
  function relay(method: string): void {
    const addresses = { first: FIRST, second: SECOND, third: THIRD };
    const targets = Object.entries(addresses).map(([name, address]) => ({ name, addresses: [address] }));
    const overflow = ['second', 'first', 'second', 'third'];
    const route = { from: 'public', match: { methods: [method] }, to: 'first', overflow, via: 'trunk' };
    pod = new TestPod(proxyConfig({ routes: [route], targets }));
    pod.receive(requestText(method, 'sip:c@203.0.113.1').replace('Content-Length', 'Event: dialog\r\n$&'));
  }

  describe.each(['INFO', 'MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH', 'REFER', 'REGISTER', 'SUBSCRIBE'])(
    'sends a %s',
    (method) => {
      beforeEach(() => {
        relay(method);
      });

      function requestsTo(...addresses: string[]): number[] {
        return addresses.map((address) => pod.sentTo(address, method).length);
      }

      test('to each of them once, as long as they fail', async () => {
        pod.answer(pod.sentTo(FIRST)[0], 500);
        expect(requestsTo(FIRST, SECOND, THIRD)).toEqual([1, 1, 0]);
        pod.clock.advance(4_100);
        pod.answer(pod.sentTo(THIRD)[0], 503);
        expect(requestsTo(FIRST, SECOND, THIRD)).toEqual([1, 1, 1]);
        expect(finals()).toEqual([500]);
        expect(await pod.metric('rehome_target_failed_total{target="first"}')).toBe(1);
      });

      test('to none of them after a refusal', () => {
        pod.answer(pod.sentTo(FIRST)[0], 403);
        expect(requestsTo(FIRST, SECOND, THIRD)).toEqual([1, 0, 0]);
        expect(finals()).toEqual([403]);
      });
    },
  );
});
