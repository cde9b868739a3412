import { describe, expect, test } from '@jest/globals';
import type { Problem } from '../../../../src/schema/base/problem.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from '../sample-spec.ts';

function problemsOf(spec: unknown): Problem[] {
  const parsed = parseSipClusterSpec(spec);
  return parsed.ok ? [] : parsed.problems;
}

function problemsIn(changes: Record<string, unknown>): string[] {
  return problemsOf(sampleSpec(changes)).map(({ path, code }) => `${path} ${code}`);
}

test('media relays take no calls, and other targets no media', () => {
  const targets = [
    { name: 'pbx', addresses: ['192.0.2.9'] },
    { name: 'relays', addresses: ['192.0.2.8:2223'], mediaRelays: {} },
  ];
  const route = { from: 'public', to: 'pbx', via: 'public' };
  expect(problemsIn({ targets, routes: [{ ...route, media: 'relays' }] })).toEqual([]);
  expect(problemsIn({ targets, routes: [{ ...route, media: 'pbx' }] })).toEqual([
    'spec.routes[0].media CONFIG_REFERENCE',
  ]);
  expect(problemsIn({ targets, routes: [{ ...route, to: 'relays' }] })).toEqual([
    'spec.routes[0].to CONFIG_REFERENCE',
  ]);
  expect(
    problemsOf(sampleSpec({ targets, routes: [{ ...route, to: 'relays', media: 'pbx' }] })),
  ).toMatchObject([
    { message: 'target relays has media relays, which only media can name' },
    { message: 'target pbx has no mediaRelays' },
  ]);
});

describe('a target of a SipCluster', () => {
  const withTarget = (target: object): string[] =>
    problemsIn({ routes: [], targets: [{ name: 'pbx', ...target }] });

  test.each<[object]>([
    [{ addresses: ['192.0.2.1'] }],
    [{ addresses: ['pbx.example:5070;transport=tcp', '[2001:db8::1]'] }],
    [{ service: { name: 'pbx', port: 5060 } }],
    [{ service: { name: 'pbx', namespace: 'voice', port: 'sip' }, credentials: { secretName: 'trunk' } }],
  ])('can have %j', (target) => {
    expect(withTarget(target)).toEqual([]);
  });

  test.each<[object, string]>([
    [{}, 'addresses CONFIG_REQUIRED'],
    [{ addresses: [] }, 'addresses CONFIG_REQUIRED'],
    [{ addresses: ['192.0.2.1:0'] }, 'addresses[0] CONFIG_VALUE'],
    [{ addresses: ['2001:db8::1'] }, 'addresses[0] CONFIG_VALUE'],
    [{ addresses: ['192.0.2.1'], service: { name: 'pbx', port: 5060 } }, 'addresses CONFIG_CONFLICT'],
    [{ service: { name: 'pbx' } }, 'service.port CONFIG_REQUIRED'],
    [{ service: { name: 'pbx', port: 0 } }, 'service.port CONFIG_VALUE'],
    [{ service: { name: 'pbx', port: '70000' } }, 'service.port CONFIG_VALUE'],
    [{ service: { name: 'PBX', port: 5060 } }, 'service.name CONFIG_VALUE'],
  ])('cannot have %j', (target, problem) => {
    expect(withTarget(target)).toEqual([`spec.targets[0].${problem}`]);
  });
});
