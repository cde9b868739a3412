import { expect, test } from '@jest/globals';
import { calledTargets } from '../../../../src/schema/routing/called-targets.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from '../sample-spec.ts';

test.each([
  [['udp', 'media'], []],
  [[], ['spec.targets[0].redirects.to CONFIG_VALUE']],
  [['udp', 'nobody'], ['spec.targets[0].redirects.to[1] CONFIG_REFERENCE']],
  [['relays'], ['spec.targets[0].redirects.to[0] CONFIG_REFERENCE']],
  [['tcp'], ['spec.routes[0].via CONFIG_CONFLICT']],
])('redirects to %j from a listener with only UDP have the problems %j', (to, expected) => {
  const targets = [
    { name: 'media', addresses: ['192.0.2.1'], redirects: { to } },
    { name: 'udp', addresses: ['192.0.2.2'] },
    { name: 'tcp', addresses: ['192.0.2.3;transport=tcp'] },
    { name: 'relays', addresses: ['192.0.2.4:2223'], mediaRelays: {} },
  ];
  const parsed = parseSipClusterSpec(sampleSpec({ targets }));
  expect(parsed.ok ? [] : parsed.problems.map(({ code, path }) => `${path} ${code}`)).toEqual(expected);
});

test('a route calls its own targets, and those to which a chain of redirects may lead', () => {
  const targets = [
    { name: 'a', redirects: { to: ['c'] } },
    { name: 'c', redirects: { to: ['a', 'd'] } },
    { name: 'e' },
  ];
  expect([...calledTargets(targets)({ to: 'a', overflow: ['b'] })]).toEqual(['a', 'b', 'c', 'd']);
});
