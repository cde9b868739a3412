import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodePodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { routeKey } from '../../../../../src/proxy/routing/routes/route-key.ts';
import { sampleSubscription } from '../../../dialog/sample-record.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

const OWN_URI = 'sip:c@203.0.113.1';
const ROUTE = { from: 'public', to: 'pbx', via: 'trunk' };
const TARGET = { name: 'pbx', addresses: ['10.0.0.9'] };

let pod: TestPod;
let sent: number;

beforeEach(() => {
  sent = 0;
});

/** Sends a request outside any dialog, and returns the first response. */
function call(address = CALLER.address, method = 'INVITE'): string {
  pod.sent.length = 0;
  const text = requestText(method, OWN_URI, { branch: `n${String(++sent)}` });
  pod.receive(text.replace('Call-ID: x', `Call-ID: ${String(sent)}`), { ...CALLER, address });
  return pod.sentTo(address)[0]?.text.slice(8, 11) ?? '';
}

function cancelLast(): void {
  pod.receive(requestText('CANCEL', OWN_URI, { branch: `n${String(sent)}` }));
}

describe.each([
  ['source', { limits: { callsPerSource: 2 } }],
  ['route', { routes: [{ ...ROUTE, maxCalls: 2 }] }],
  ['target', { targets: [{ ...TARGET, maxCalls: 2 }] }],
])('the maximum number of calls of a %s', (what, changes) => {
  beforeEach(() => {
    pod = new TestPod(proxyConfig(changes));
  });

  test('rejects another call with 503 until one has ended', async () => {
    expect([call(), call(), call()]).toEqual(['100', '100', '503']);
    expect(pod.sent[0]?.text).toContain('Retry-After: 5');
    expect(await pod.metric(`rehome_drops_total{reason="${what}_call_limit"}`)).toBe(1);
    sent--;
    cancelLast();
    sent++;
    expect([call(), call()]).toEqual(['100', '503']);
  });
});

test('a target that is full of calls takes other requests, and only MESSAGEs count towards its rate', () => {
  const match = { methods: ['INVITE', 'MESSAGE', 'PUBLISH'] };
  const targets = [{ ...TARGET, maxCalls: 1, callsPerSecond: 3 }];
  pod = new TestPod(proxyConfig({ routes: [{ ...ROUTE, match }], targets }));
  const methods = ['INVITE', 'INVITE', 'MESSAGE', 'PUBLISH', 'PUBLISH', 'MESSAGE', 'MESSAGE'];
  expect(methods.map((method) => call(CALLER.address, method))).toEqual([
    '100',
    '503',
    '',
    '',
    '',
    '',
    '503',
  ]);
});

describe.each([
  ['source', { limits: { callsPerSecondPerSource: 2 } }],
  ['route', { routes: [{ ...ROUTE, callsPerSecond: 2 }] }],
  ['target', { targets: [{ ...TARGET, callsPerSecond: 2 }] }],
])('the rate of new calls of a %s', (_, changes) => {
  test('holds for calls and messages together, over each second', () => {
    pod = new TestPod(proxyConfig(changes));
    expect([call(), call(CALLER.address, 'MESSAGE'), call()]).toEqual(['100', '', '503']);
    pod.clock.advance(500);
    expect([call(), call()]).toEqual(['100', '503']);
  });
});

describe.each([
  ['route', routeKey(ROUTE), { routes: [{ ...ROUTE, maxCalls: 3 }] }],
  ['target', 'pbx', { targets: [{ ...TARGET, maxCalls: 3 }] }],
])('the maximum number of calls of a %s, on several pods', (what, key, changes) => {
  function hear(calls: number): void {
    const bytes = encodePodMessage({ kind: 'limitedCalls', counts: [{ key, calls }] });
    pod.events.dispatch({ kind: 'payload', from: 'b', bytes });
  }

  /** What the pod has told the others, and when in ms. */
  function told(forMs: number): string[] {
    const counts: string[] = [];
    for (let ms = 100; ms <= forMs; ms += 100) {
      pod.mesh.sent.length = 0;
      pod.clock.advance(100);
      for (const { message: sentNow } of pod.mesh.sent)
        if (sentNow.kind === 'limitedCalls')
          counts.push(`${String(ms)}: ${String(sentNow.counts[0]?.calls)}`);
    }
    return counts;
  }

  beforeEach(() => {
    pod = new TestPod(proxyConfig(changes));
    pod.mesh.setAlive('b');
  });

  test('holds for all of them together', () => {
    hear(2);
    expect([call(), call()]).toEqual(['100', '503']);
    hear(1);
    expect([call(), call()]).toEqual(['100', '503']);
  });

  test('counts calls that the pod has taken over', () => {
    for (let taken = 0; taken < 2; taken++) pod.addCall({ [what]: key });
    expect([call(), call()]).toEqual(['100', '503']);
  });

  test('does not count subscriptions', () => {
    const { subscription } = sampleSubscription();
    for (let taken = 0; taken < 3; taken++) pod.addCall({ [what]: key, subscription });
    expect(call()).toBe('100');
  });

  test('leaves out pods that are dead, or silent for 3 s', () => {
    hear(3);
    expect(call()).toBe('503');
    pod.mesh.setAlive('b', false);
    expect(call()).toBe('100');
    pod.mesh.setAlive('b');
    expect(call()).toBe('503');
    pod.clock.advance(3_000);
    expect(call()).toBe('100');
  });

  test('is kept by sending the others each change within 100 ms, and all counts each second', () => {
    told(2_000);
    call();
    expect(told(1_500)).toEqual(['100: 1', '1100: 1']);
    cancelLast();
    expect(told(5_000)).toEqual(['100: 0']);
  });
});

test('calls for a full target go to the next one of the route, until all are full', async () => {
  pod = new TestPod(
    proxyConfig({
      routes: [{ ...ROUTE, overflow: ['second', 'third'] }],
      targets: ['pbx', 'second', 'third'].map((name, index) => ({
        name,
        addresses: [`10.0.0.${String(index + 1)}`],
        maxCalls: 1,
        rewrite: { to: { domain: name } },
      })),
    }),
  );
  const receivers = [1, 2, 3, 4].map(() => {
    call();
    const [invite] = pod.sent.filter(({ text }) => text.startsWith('INVITE'));
    return invite && [invite.flow.address, message(invite.text).to];
  });
  expect(receivers).toEqual([
    ['10.0.0.1', '<sip:c@pbx>'],
    ['10.0.0.2', '<sip:c@second>'],
    ['10.0.0.3', '<sip:c@third>'],
    undefined,
  ]);
  expect(await pod.metric('rehome_target_full_total{target="pbx"}')).toBe(3);
  expect(await pod.metric('rehome_target_full_total{target="third"}')).toBe(1);
  expect(await pod.metric('rehome_drops_total{reason="target_call_limit"}')).toBe(1);
});

test('sources have limits of their own, and none if the listener names them', () => {
  const named = { name: 'public', bind: '203.0.113.1', sources: ['any', '198.51.100.0/24'] };
  const listeners = [named, { name: 'trunk', bind: '10.0.0.1' }];
  pod = new TestPod(proxyConfig({ listeners, limits: { callsPerSource: 1 } }));
  expect([call(), call(), call('192.0.2.99')]).toEqual(['100', '503', '100']);
  expect([call('198.51.100.1'), call('198.51.100.1')]).toEqual(['100', '100']);
});

test('calls keep counting when the operator sends new addresses of their target', () => {
  const limited = (address: string): ReturnType<typeof proxyConfig> =>
    proxyConfig({ targets: [{ ...TARGET, addresses: [address], maxCalls: 1 }] });
  pod = new TestPod(limited('10.0.0.9'));
  expect(call()).toBe('100');
  pod.pod.routes.replace(limited('10.0.0.10'));
  expect(call()).toBe('503');
  expect(message(pod.sent[0]?.text ?? '').status).toBe(503);
});
