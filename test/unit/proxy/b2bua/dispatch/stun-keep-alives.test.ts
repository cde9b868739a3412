import { expect, test } from '@jest/globals';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, TestPod } from '../../test-pod.ts';

const IDS = '2112a442' + '0102030405060708090a0b0c';
const REQUEST = `00010000${IDS}`;

function answersTo(pod: TestPod, hex: string, flow = CALLER): string[] {
  pod.receive(Buffer.from(hex, 'hex').toString('latin1'), flow);
  return pod.sent.splice(0).map(({ text }) => Buffer.from(text, 'latin1').toString('hex'));
}

test.each([
  ['192.0.2.1', `0101000c${IDS}00200008000132d6e112a643`],
  ['2001:db8::1', `01010018${IDS}00200014000232d60113a9fa0102030405060708090a0b0d`],
])('a Binding request from %s gets only its source address (RFC 5626 §8)', (address, response) => {
  const withAttribute = `00010008${IDS}8022000461626364`;
  for (const request of [REQUEST, withAttribute])
    expect(answersTo(new TestPod(), request, { ...CALLER, address })).toEqual([response]);
});

test.each([
  ['a response', `01010000${IDS}`],
  ['an indication', `00110000${IDS}`],
  ['a request without the magic cookie', REQUEST.replace('2112', '0000')],
  ['a request with a wrong length', `00010004${IDS}`],
  ['a part of a request', REQUEST.slice(0, 20)],
])('%s gets no answer', (_what, hex) => {
  expect(answersTo(new TestPod(), hex)).toEqual([]);
});

test('a source that may not register gets no answer', async () => {
  const listeners = [{ name: 'public', bind: '203.0.113.1', sources: ['198.51.100.0/24'] }];
  const pod = new TestPod(proxyConfig({ listeners, routes: [] }));
  expect(answersTo(pod, REQUEST)).toEqual([]);
  expect(await pod.metric('rehome_drops_total{reason="forbidden_source"}')).toBe(1);
});

test('a source gets 100 answers a second, and none once it is banned', async () => {
  const pod = new TestPod(proxyConfig({ bans: { requestsPerSecond: 40 } }));
  const send = (count: number): number =>
    Array.from({ length: count }).flatMap(() => answersTo(pod, REQUEST)).length;
  expect(send(150)).toBe(100);
  expect(await pod.metric('rehome_drops_total{reason="stun_limit"}')).toBe(50);
  send(100);
  pod.clock.advance(2_000);
  expect(send(1)).toBe(0);
});
