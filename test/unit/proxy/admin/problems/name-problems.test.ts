import { expect, test } from '@jest/globals';
import { nameProblems } from '../../../../../src/proxy/admin/problems/name-problems.ts';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const failing = () => Promise.reject(Object.assign(new Error(), { code: 'ETIMEOUT' }));

async function problemsOf(settings: object, resolve = failing): Promise<string[]> {
  const { clock, pod } = new TestPod(proxyConfig(settings), undefined, resolve);
  await pod.start();
  clock.advance(4_000);
  await new Promise(setImmediate);
  return nameProblems(pod.hostNames.failing).map(
    ({ kind, severity, what }) => `${severity} ${kind}: ${what}`,
  );
}

function listenersWith(settings: object): object {
  return {
    listeners: [
      { name: 'public', bind: '203.0.113.1', ...settings },
      { name: 'trunk', bind: '10.0.0.1' },
    ],
  };
}

const PBX = { name: 'pbx', addresses: ['10.0.0.5'] };
const RELAYS = { name: 'relays', addresses: ['a.example:2223'], mediaRelays: {} };
const ROUTE = { from: 'public', to: 'pbx', via: 'trunk' };

test.each([
  ["a listener's sources", 'critical', listenersWith({ sources: ['a.example'] })],
  ['a hook', 'critical', { routes: [{ ...ROUTE, hook: { url: 'https://A.example:8443/route' } }] }],
  ['a media relay', 'critical', { targets: [PBX, RELAYS] }],
  ['a contact', 'warning', listenersWith({ contact: 'a.example:5060' })],
  [
    "a target and of a listener's sources",
    'critical',
    { ...listenersWith({ sources: ['a.example'] }), targets: [{ name: 'pbx', addresses: ['a.example'] }] },
  ],
])(
  'the name of %s that does not resolve is listed before the first call',
  async (owner, severity, settings) => {
    expect(await problemsOf(settings)).toEqual([
      `${severity} NameUnresolved: the name a.example of ${owner} does not resolve in DNS: the name servers do not answer`,
    ]);
    expect(await problemsOf(settings, () => Promise.resolve(['192.0.2.1']))).toEqual([]);
  },
);

test('a hook with an IPv6 address has no name to resolve', async () => {
  expect(await problemsOf({ routes: [{ ...ROUTE, hook: { url: 'http://[2001:db8::1]/' } }] })).toEqual([]);
});
