import { beforeEach, expect, test } from '@jest/globals';
import type { ProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { proxyConfig } from '../fakes.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';

const [ONE, OTHER, THIRD] = ['192.0.2.1', '192.0.2.2', '192.0.2.3'] as const;

let pod: TestPod;
/** A name that is missing here fails. */
let answers: Record<string, string[]>;
let calls = 0;

function configWith(sources: string[]): ProxyConfig {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources },
    { name: 'trunk', bind: '10.0.0.1', sources: ['pbx.example'] },
  ];
  return proxyConfig({ listeners });
}

async function wait(ms: number): Promise<void> {
  pod.clock.advance(ms);
  await new Promise(setImmediate);
}

async function waitAnHour(): Promise<void> {
  for (let minutes = 0; minutes <= 60; minutes++) await wait(60_000);
}

/** The addresses from which a call is not forbidden. */
function admitted(): string[] {
  return [ONE, OTHER, THIRD].filter((address) => {
    pod.receive(requestText('INVITE', 'sip:1@b', { branch: String(calls++) }), { ...CALLER, address });
    return pod.sentTo(address).at(-1)?.status !== 403;
  });
}

beforeEach(async () => {
  answers = { 'sip.carrier.example': [ONE, OTHER], 'pbx.example': [THIRD] };
  pod = new TestPod(configWith(['SIP.Carrier.example']), undefined, (name) => {
    const answer = answers[name];
    return answer ? Promise.resolve(answer) : Promise.reject(new Error('timeout'));
  });
  await wait(0);
});

test('a name in sources admits all its addresses, at its own listener only', () => {
  expect(admitted()).toEqual([ONE, OTHER]);
});

test('a name whose answers rotate admits all of them, as it does in a target', async () => {
  answers['sip.carrier.example'] = [THIRD];
  await wait(30_100);
  expect(admitted()).toEqual([ONE, OTHER, THIRD]);
});

test('a name in sources admits what the same name has given to a target before', async () => {
  const targets = [{ name: 'pbx', addresses: ['rotating.example:5060'] }];
  const withTarget = (sources) => ({ ...configWith(sources), targets: proxyConfig({ targets }).targets });
  answers['rotating.example'] = [ONE];
  pod.pod.live.replace(withTarget(['192.0.2.99']));
  await wait(100);
  answers['rotating.example'] = [OTHER];
  await wait(30_100);
  pod.pod.live.replace(withTarget(['rotating.example']));
  await wait(100);
  expect(admitted()).toEqual([ONE, OTHER]);
});

test('a name forgets an address after an hour, and keeps its last answer while DNS fails', async () => {
  answers['sip.carrier.example'] = [OTHER];
  await waitAnHour();
  expect(admitted()).toEqual([OTHER]);
  answers = { 'pbx.example': [THIRD] };
  await wait(30_100);
  expect(admitted()).toEqual([OTHER]);
  expect(await pod.metric('rehome_dns_failures_total{of="source"}')).toBe(1);
});

test('a name with only SRV records admits its servers, and follows them', async () => {
  let addresses = [ONE];
  pod = new TestPod(
    configWith(['carrier.example']),
    () => Promise.resolve(new Map([['UDP', [{ addresses }]]])),
    () => Promise.reject(Object.assign(new Error('no address'), { code: 'ENOTFOUND' })),
  );
  await wait(0);
  expect(admitted()).toEqual([ONE]);
  addresses = [OTHER];
  await waitAnHour();
  expect(admitted()).toEqual([OTHER]);
  expect(await pod.metric('rehome_dns_failures_total{of="source"}')).toBeFalsy();
});

test('a change of sources removes a name at once, and keeps the addresses of those that stay', () => {
  pod.pod.live.replace(configWith(['pbx.example']));
  expect(admitted()).toEqual([THIRD]);
});

test.each(['all', 'none', '10.0.0.x', '10.0.0.1-10.0.0.9', '10.0.0.300', '*.example', 'a.example:5060'])(
  '%s is not taken for a host name',
  (source) => {
    expect(() => configWith([source])).toThrow('a host name, or any');
  },
);
