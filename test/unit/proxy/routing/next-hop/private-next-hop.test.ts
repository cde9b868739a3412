import { expect, it } from '@jest/globals';
import type { DialogRecord, Leg } from '../../../../../src/dialog/record/record.ts';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { NextHops } from '../../../../../src/proxy/routing/next-hop/next-hop.ts';
import { NamedSources } from '../../../../../src/proxy/transport/named-sources.ts';
import { sampleRecord } from '../../../dialog/sample-record.ts';
import { withoutGateways } from '../../fakes.ts';

const STRANGER = '198.51.100.66';
const CUSTOMER = '203.0.113.5';
const TRUNK = '192.0.2.1';
const PBX = '10.0.0.9';
const INNER = '10.9.0.69';
const LISTED = '10.8.0.1';

interface Layout {
  source: string;
  route?: string;
  contact?: string;
  reach?: string;
  sources?: string[];
}

/** Where a pod that has only the copy of a call sends a request, and how many next hops it refuses. */
function nextHop({
  source,
  route,
  contact = source,
  reach = 'Auto',
  sources = ['any', CUSTOMER, LISTED],
}: Layout): [string, number] {
  const targetHosts = { has: (address: string) => [TRUNK, PBX].includes(address), hostsAt: () => [] };
  const named = new NamedSources(
    [{ name: 'public', sources }],
    targetHosts,
    {
      has: () => false,
      replace: () => undefined,
    },
    { isFacedBy: () => false },
  );
  let refusals = 0;
  const hops = new NextHops({
    gateways: withoutGateways(),
    addresses: { has: () => false },
    knownTargets: { named: () => undefined },
    limitReports: { refuseNextHop: () => refusals++ },
    listeners: { has: () => true, reachOf: () => reach },
    mesh: { pod: 'a' },
    repeatedAnswers: { sourceOf: () => undefined },
    named,
    names: {
      find: (host, _lookup, use) => {
        use(
          (host === 'inner.example' ? [INNER] : [INNER, TRUNK]).map((address) => ({ address, port: 5060 })),
        );
      },
    },
    peerFlows: { of: () => [] },
    runtime: { monotonicMs: () => 0 },
    reconnections: { follow: () => false },
    targetHosts,
  });
  const record: DialogRecord = sampleRecord();
  const leg: Partial<Leg> = {
    listener: 'public',
    transport: 'UDP',
    peer: { address: source, port: 5060 },
    isDirect: false,
    remoteTarget: `sip:a@${contact}`,
    routeSet: route === undefined ? [] : [`<sip:${route}:6379;transport=tcp;lr>`],
  };
  Object.assign(record.legs[0], leg);
  let found = '';
  const copy = decodeRecord(encodeRecord(record));
  if (copy) hops.ofLeg(copy, 0, ({ address }) => (found = address));
  return [found, refusals];
}

it.each([
  INNER,
  PBX,
  LISTED,
  '172.16.0.1',
  '192.168.1.1',
  '100.64.0.1',
  '198.18.0.1',
  '240.0.0.1',
  '224.0.0.1',
  '169.254.0.1',
  '127.0.0.1',
  '0.0.0.0',
  'inner.example',
  '[fd00::1]',
  '[FEC0::1]',
  '[fe80::1]',
  '[ff02::1]',
  '[0:0:0:0:0:0:0:1]',
  '[::ffff:10.9.0.69]',
  '[::ffff:7f00:1]',
  '[64:ff9b::a09:45]',
])('a public stranger that names %s gets requests at its source', (host) => {
  for (const source of [STRANGER, '2001:db8::66']) {
    expect(nextHop({ source, route: host, reach: 'Source' })).toEqual([source, 1]);
    expect(nextHop({ source, contact: host, reach: 'Contact' })).toEqual([source, 1]);
  }
});

it.each<[string, Layout, string]>([
  ['a public proxy', { source: STRANGER, route: TRUNK }, TRUNK],
  ['a public IPv6 proxy', { source: '2001:db8::66', route: '[2001:db8::1]' }, '2001:db8::1'],
  ['the public server of a domain', { source: STRANGER, route: 'mixed.example' }, TRUNK],
  ['a private proxy of a private source', { source: '10.1.1.1', route: INNER }, INNER],
  ['a listed proxy of a listed source', { source: CUSTOMER, route: LISTED }, LISTED],
  [
    'the Contact of a listed source, if reach says so',
    { source: CUSTOMER, contact: INNER, reach: 'Contact' },
    INNER,
  ],
  ['a target that another target names', { source: TRUNK, route: PBX }, PBX],
  [
    'a listed source that names an inner service',
    { source: CUSTOMER, route: INNER, reach: 'Contact' },
    CUSTOMER,
  ],
  ['a listed source that names a target', { source: CUSTOMER, route: PBX }, CUSTOMER],
  ['a target that names an inner service', { source: TRUNK, route: INNER }, TRUNK],
  ['a private source that names loopback', { source: '10.1.1.1', route: '[::ffff:127.0.0.1]' }, '10.1.1.1'],
  [
    'a source that only 0.0.0.0/0 lists',
    { source: STRANGER, route: INNER, sources: ['0.0.0.0/0'] },
    STRANGER,
  ],
])('requests go to %s', (_, layout, address) => {
  expect(nextHop(layout)[0]).toBe(address);
});
