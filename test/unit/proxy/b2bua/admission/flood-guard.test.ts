import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const OWN_URI = 'sip:c@203.0.113.1';
const OTHER: Flow = { ...CALLER, address: '192.0.2.99' };
const NAMED: Flow = { ...CALLER, address: '198.51.100.1' };
const OPTIONS = requestText('OPTIONS', OWN_URI);

let pod: TestPod;

beforeEach(() => {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources: ['any', '198.51.100.0/24'] },
    { name: 'trunk', bind: '10.0.0.1' },
  ];
  pod = new TestPod(proxyConfig({ listeners, bans: { requestsPerSecond: 2, duration: '1m' } }));
});

/** Sends the same text again and again, and returns the number of responses. */
function flood(text: string, times: number, flow = CALLER): number {
  pod.sent.length = 0;
  for (let time = 0; time < times; time++) pod.receive(text, flow);
  return pod.sent.length;
}

describe('a source that floods the pod', () => {
  test.each(['OPTIONS', 'REGISTER', 'BYE'])('is banned for %s beyond the rate of 5 s', async (method) => {
    expect(flood(requestText(method, OWN_URI), 20)).toBe(10);
    expect(await pod.metric('rehome_bans_total{cause="flood"}')).toBe(1);
    expect(await pod.metric('rehome_drops_total{reason="banned_source"}')).toBe(9);
  });

  test('is banned for what cannot be read, and for requests of calls that do not exist', () => {
    flood('nonsense', 20);
    expect(flood(OPTIONS, 1)).toBe(0);
    expect(flood(requestText('BYE', OWN_URI, { toTag: '2' }), 20, OTHER)).toBe(10);
  });

  test('may begin something again when the ban is over', () => {
    flood(OPTIONS, 20);
    pod.clock.advance(59_000);
    expect(flood(OPTIONS, 1)).toBe(0);
    pod.clock.advance(1_000);
    expect(flood(OPTIONS, 1)).toBe(1);
  });

  test('still has its calls, and so have others behind its address', () => {
    const call = pod.addCall();
    pod.receive(requestText('INVITE', OWN_URI));
    flood(OPTIONS, 20);
    pod.sent.length = 0;
    pod.receive(callersRequest(call, 'INFO', 200));
    pod.receive(callersRequest(call, 'BYE', 201).replace(/;rh=\w+/, ''), { ...CALLER, address: BOB });
    pod.receive(requestText('CANCEL', OWN_URI, { branch: 'INVITE' }));
    expect(pod.lines).toEqual([
      expect.stringMatching(/^INFO /),
      expect.stringMatching(/^SIP\/2.0 481/),
      'SIP/2.0 200 OK',
      'SIP/2.0 487 Request Terminated',
    ]);
  });

  test('does not affect others', () => {
    flood(OPTIONS, 20);
    expect(flood(OPTIONS, 1, OTHER)).toBe(1);
  });

  test('is not banned if the config names it, as a source or as a target', () => {
    expect(flood(OPTIONS, 50, NAMED)).toBe(50);
    expect(flood(OPTIONS, 50, { ...CALLER, address: '10.0.0.9' })).toBe(50);
  });
});

describe('a scanner', () => {
  const scan = OPTIONS.replace('Contact:', 'User-Agent: Friendly-Scanner 1.0\r\nContact:');

  test('gets no answer, not even to its first request', async () => {
    expect(flood(scan, 1)).toBe(0);
    expect(flood(OPTIONS, 1)).toBe(0);
    expect(await pod.metric('rehome_bans_total{cause="scanner"}')).toBe(1);
  });

  test('is answered if the config names its address', () => {
    expect(flood(scan, 1, NAMED)).toBe(1);
  });
});
