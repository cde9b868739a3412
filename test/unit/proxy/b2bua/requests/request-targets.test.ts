import { describe, expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { METHODS, RoutedPod } from '../../routed-pod.ts';
import { TwoPhones } from '../../two-phones.ts';

const [FIRST, SECOND, THIRD] = ['10.0.0.9', '10.0.0.10', '10.0.0.11'] as const;
const PAUSED = `rehome_target_paused{address="${FIRST}:5060"}`;

function addressesOf({ attempts }: RoutedPod): (string | undefined)[] {
  return attempts.map((attempt) => attempt.split(' ')[0]);
}

describe.each(METHODS)('a silent address that gets %s', (method) => {
  test('has the whole transaction to respond if it is the last one', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST, SECOND] }]);
    pod.begin(method);
    pod.clock.advance(30_000);
    pod.reply(200);
    expect(addressesOf(pod)).toEqual([FIRST, SECOND]);
    expect(pod.statuses).toEqual([200]);
  });

  test('is not given up for a target that would refuse the request', () => {
    const strict = {
      name: 'strict',
      addresses: [SECOND],
      rewrite: { requestUri: { domain: 'example.com' } },
    };
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST] }, strict], { overflow: ['strict'] });
    pod.begin(method, 'urn:x:1');
    pod.clock.advance(30_000);
    pod.reply(200);
    expect(pod.statuses).toEqual([200]);
  });
});

describe('a call to a silent address', () => {
  test('gets 408 after timer B if there is no other one', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST] }]);
    pod.begin('INVITE');
    pod.clock.advance(31_000);
    expect(pod.statuses).toEqual([]);
    pod.clock.advance(2_000);
    expect(pod.statuses).toEqual([408]);
  });

  test('is not given up for a target that has filled up meanwhile', () => {
    const small = { name: 'small', addresses: [SECOND], maxCalls: 1 };
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST] }, small], { overflow: ['small'] });
    pod.begin('INVITE');
    pod.addCall({ target: 'small' });
    pod.clock.advance(30_000);
    pod.reply(200);
    expect(pod.statuses).toEqual([200]);
  });

  test('is not given up after another address has rung, since no further one would follow', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST, SECOND, THIRD] }]);
    pod.begin('INVITE');
    pod.reply(180);
    pod.reply(503);
    pod.clock.advance(30_000);
    pod.reply(200);
    expect(pod.statuses).toEqual([200]);
  });

  test('goes to no further address if timer C expires after the CANCEL', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST, SECOND] }]);
    pod.begin('INVITE');
    pod.reply(100);
    pod.clock.advance(180_000);
    pod.cancel();
    pod.clock.advance(20_000);
    expect(addressesOf(pod)).toEqual([FIRST]);
    expect(pod.statuses).toEqual([487]);
  });
});

describe.each(METHODS)('a 503 to %s (RFC 3261 §16.7 step 6, §21.5.4)', (method) => {
  test('reaches the sender as 500 without Retry-After, and the only address gets the next request', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST] }]);
    pod.begin(method);
    pod.reply(503, [H.RetryAfter, '300'], [H.Reason, 'Q.850;cause=34']);
    const shown = pod.finals.map((each) => [each.status, each.get(H.RetryAfter), each.get(H.Reason)]);
    expect(shown).toEqual([[500, undefined, 'Q.850;cause=34']]);
    pod.begin(method);
    expect(addressesOf(pod)).toEqual([FIRST, FIRST]);
  });

  test.each([
    ['20 (busy);duration=5', 20],
    ['86400', 300],
  ])('with Retry-After: %s puts its address last for %i s', async (value, seconds) => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST, SECOND] }]);
    pod.begin(method);
    pod.reply(503, [H.RetryAfter, value]);
    pod.reply(486);
    pod.clock.advance(seconds * 1000 - 500);
    pod.begin(method);
    pod.reply(486);
    expect(await pod.metric(PAUSED)).toBe(1);
    pod.clock.advance(2_500);
    pod.begin(method);
    expect(await pod.metric(PAUSED)).toBe(0);
    expect(addressesOf(pod)).toEqual([FIRST, SECOND, SECOND, FIRST]);
  });

  test('without Retry-After pauses nothing', () => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST, SECOND] }]);
    pod.begin(method);
    pod.reply(503);
    pod.begin(method);
    expect(addressesOf(pod)).toEqual([FIRST, SECOND, FIRST]);
  });

  test('puts a target whose addresses are all paused after the further ones', () => {
    const spare = { name: 'spare', addresses: [SECOND] };
    const pod = new RoutedPod([{ name: 'pbx', addresses: [FIRST] }, spare], { overflow: ['spare'] });
    pod.begin(method);
    pod.reply(503, [H.RetryAfter, '60']);
    pod.begin(method);
    pod.reply(500);
    expect(addressesOf(pod)).toEqual([FIRST, SECOND, SECOND, FIRST]);
  });
});

test.each(['INVITE', 'INFO', 'BYE'])(
  'a 503 to %s within a call becomes a 500, and pauses its sender',
  async (method) => {
    const pod = new TwoPhones();
    pod.callerSends(method, 2, pod.talk().answer);
    pod.calleeAnswers(pod.atCallee(method), 503, { headers: [[H.RetryAfter, '30']] });
    const response = pod.atCaller('SIP/2.0 5');
    expect([response.status, response.get(H.RetryAfter)]).toEqual([500, undefined]);
    expect(await pod.metric(PAUSED)).toBe(1);
  },
);

test('the pod itself answers 503 if no address can be reached', () => {
  const pod = new RoutedPod([{ name: 'pbx', addresses: [`${FIRST};transport=tcp`] }]);
  pod.refusing.add(FIRST);
  pod.begin('INVITE');
  pod.clock.advance(100);
  expect(pod.statuses).toEqual([503]);
});
