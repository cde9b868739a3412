import { describe, expect, it } from '@jest/globals';
import { emptyLeg } from '../../../../../src/dialog/record/empty-record.ts';
import type { DialogRecord, Leg } from '../../../../../src/dialog/record/record.ts';
import { NextHops, type NextHopsParts } from '../../../../../src/proxy/routing/next-hop/next-hop.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import type { Reach } from '../../../../../src/schema/config/proxy-config.ts';
import { fakeRuntime, ManualClock, withoutGateways } from '../../fakes.ts';

const CONTACT = { address: '192.0.2.7', port: 5070 };
/** Address of a pod. */
const OWN = '203.0.113.1';
const SOURCE = { address: '127.0.0.9', port: 5099 };

function legTo(remoteTarget: string, more: Partial<Leg> = {}): Leg {
  const peer = { address: '127.0.0.9', port: 5099 };
  return {
    ...emptyLeg(),
    listener: 'public',
    transport: 'UDP',
    peer,
    connectedTo: '',
    remoteTarget,
    routeSet: [],
    ...more,
  } as Leg;
}

/** Knows a phone by one IPv4 address, and the servers of a carrier. */
const NAMES: NextHopsParts['names'] = {
  find: (host, { family, port = 5060 }, use) => {
    const isPhone = host === 'phone.example' && family === 4;
    const servers = host === 'carrier.example' ? ['192.0.2.41', OWN, '192.0.2.42'] : [];
    use(isPhone ? [{ address: '192.0.2.30', port }] : servers.map((address) => ({ address, port: 5071 })));
  },
};
const reconnections = { follow: (): boolean => false };
const knownTargets = { named: (): undefined => undefined };
const MESH = { pod: 'a', isAlive: (pod: string): boolean => pod === 'b' };
const PODS = { has: (address: string) => address === OWN, isOtherCall: () => false };

function callTo(leg: Leg): DialogRecord {
  return { id: 'call', legs: [leg, leg], formerPods: [] as string[] } as DialogRecord;
}

function newHops(live = false, reach: Reach = 'Auto', has = () => true): NextHops {
  return new NextHops({
    gateways: withoutGateways(),
    addresses: PODS,
    connections: { hasConnection: () => live },
    knownTargets,
    limitReports: { refuseNextHop: () => undefined },
    listeners: { has, reachOf: () => reach },
    mesh: MESH,
    named: { has: () => false },
    names: NAMES,
    natNeighbours: { ask: (_question, _isDevice, use) => use(false) },
    peerFlows: { of: () => [] },
    reconnections,
    repeatedAnswers: { sourceOf: () => undefined },
    runtime: fakeRuntime(new ManualClock()),
    targetHosts: { hostsAt: (address) => [address] },
  });
}

/** The flow if it is known at once. */
function atOnce(hops: NextHops, leg: Leg): Flow | undefined {
  let found: Flow | undefined;
  hops.ofLeg(callTo(leg), 0, (flow) => {
    found = flow;
  });
  return found;
}

function pathsOf(hops: NextHops, leg: Leg): readonly Flow[] {
  let found: readonly Flow[] = [];
  hops.allOf(callTo(leg), 0, (paths) => (found = paths));
  return found;
}

describe('the next hop of a leg', () => {
  it.each([
    ['sip:a@127.0.0.1:5070', '127.0.0.1', 5070],
    ['sip:a@127.0.0.1', '127.0.0.1', 5060],
    ['sip:a@[::ffff:127.0.0.1]:5071;ob', '127.0.0.1', 5071],
  ])('of %s is known at once', (target, address, port) => {
    expect(atOnce(newHops(), legTo(target))).toMatchObject({
      listener: 'public',
      transport: 'UDP',
      address,
      port,
      kind: 'contact',
    });
  });

  it('is an IPv6 Contact in any spelling, if the endpoint sends from that address', () => {
    const peer = { address: '2001:db8::9', port: 40_000 };
    const leg = legTo('sip:a@[2001:0DB8:0:0:0:0:0:9]:5071', { peer, isDirect: true });
    expect(atOnce(newHops(), leg)).toMatchObject({ address: '2001:db8::9', port: 5071 });
  });

  it.each([
    ['2001:db8::9', '192.0.2.7'],
    ['192.0.2.9', '[2001:db8::7]'],
  ])('is the source %s if Contact or Route has the other IP version', (address, host) => {
    const peer = { address, port: 5062 };
    expect(atOnce(newHops(), legTo(`sip:a@${host}`, { peer }))).toMatchObject(peer);
    const routeSet = [`<sip:${host};lr>`];
    expect(atOnce(newHops(), legTo('sip:a@phone.example', { peer, routeSet }))).toMatchObject(peer);
  });

  it('is the first Route, where there is one', () => {
    const leg = legTo('sip:a@127.0.0.1', { routeSet: ['<sip:127.0.0.2:5062;lr>'] });
    expect(atOnce(newHops(), leg)).toMatchObject({ address: '127.0.0.2', port: 5062 });
  });

  it('is the connection over which the endpoint came, as long as it lives', () => {
    const leg = legTo('sip:a@127.0.0.1:5070', { transport: 'TCP', connectedTo: 'a' });
    expect(atOnce(newHops(true), leg)).toMatchObject({ address: '127.0.0.9', port: 5099 });
    expect(atOnce(newHops(false), leg)).toMatchObject({ address: '127.0.0.1', port: 5070 });
  });

  it('is the connection of another pod to which the endpoint has connected, as long as that pod lives', () => {
    const leg = legTo('sip:a@127.0.0.1:5070', { transport: 'TCP', connectedTo: 'b' });
    const otherwise = { address: '127.0.0.1', port: 5070 };
    // The endpoint may be behind a NAT, and another one have the same port towards this pod.
    for (const live of [true, false])
      expect(pathsOf(newHops(live), leg)).toMatchObject([{ ...SOURCE, via: 'b' }, otherwise]);
    expect(atOnce(newHops(true), { ...leg, connectedTo: 'c' })).toMatchObject(otherwise);
  });

  it.each(['no uri', 'sip:a@nobody.example'])('is where the leg came from if %s leads nowhere', (target) => {
    expect(atOnce(newHops(), legTo(target))).toMatchObject(SOURCE);
  });

  it('is found by name, in the family of addresses that the leg uses', () => {
    const target = 'sip:a@phone.example:5070';
    expect(atOnce(newHops(), legTo(target))).toMatchObject({ address: '192.0.2.30', port: 5070 });
    const peer = { address: '2001:db8::9', port: 5060 };
    expect(atOnce(newHops(), legTo(target, { peer }))).toMatchObject(peer);
  });

  it('is a server of its domain if it names no port, and then the next one (RFC 3263 §4)', () => {
    const routeSet = ['<sip:carrier.example;lr>'];
    expect(pathsOf(newHops(), legTo('sip:a@192.0.2.7', { routeSet, transport: 'TLS' }))).toMatchObject([
      { address: '192.0.2.41', port: 5071, serverName: 'carrier.example' },
      { address: '192.0.2.42', port: 5071, serverName: 'carrier.example' },
    ]);
    const hop = { address: '192.0.2.30', port: 5060 };
    expect(atOnce(newHops(), legTo('sip:a@phone.example'))).toMatchObject(hop);
  });

  it('is never an address of this machine if the endpoint is elsewhere, neither by Contact nor by Route', () => {
    const peer = { address: '198.51.100.7', port: 40_000 };
    expect(atOnce(newHops(), legTo('sip:a@127.0.0.1:6379', { peer }))).toMatchObject(peer);
    const routeSet = ['<sip:169.254.169.254:80;lr>'];
    expect(atOnce(newHops(), legTo('sip:a@192.0.2.7', { peer, routeSet }))).toMatchObject(peer);
  });

  it('is the name of its target if the endpoint has no other', () => {
    const peer = { address: 'pbx.voice', port: 5060 };
    expect(atOnce(newHops(), legTo('sip:a@pbx.voice:5070', { peer }))).toMatchObject({
      address: 'pbx.voice',
      port: 5070,
    });
  });
});

describe('an endpoint whose Contact names another address than it sends from', () => {
  const target = 'sip:a@192.0.2.7:5070';

  it('is reached at its source if no proxy is in between', () => {
    expect(atOnce(newHops(), legTo(target, { isDirect: true }))).toMatchObject(SOURCE);
  });

  it('is reached at its Contact if a proxy is in between', () => {
    expect(atOnce(newHops(), legTo(target))).toMatchObject(CONTACT);
  });

  it.each([
    ['Contact', CONTACT],
    ['Source', SOURCE],
  ] as const)('is reached as its listener says: %s', (reach, expected) => {
    for (const isDirect of [true, false])
      expect(atOnce(newHops(false, reach), legTo(target, { isDirect }))).toMatchObject(expected);
  });

  it.each([['sip:a@10.0.0.5:5070'], ['sip:a@[fd00::5]'], ['sip:a@phone.invalid'], ['sip:a@invalid']])(
    'is reached at its source if nobody can reach %s',
    (contact) => {
      expect(atOnce(newHops(), legTo(contact))).toMatchObject(SOURCE);
    },
  );

  it('is reached at a private Contact from the same private network', () => {
    const leg = legTo('sip:a@10.0.0.5:5070', { peer: { address: '10.0.0.9', port: 5060 } });
    expect(atOnce(newHops(), leg)).toMatchObject({ address: '10.0.0.5', port: 5070 });
  });

  it('is reached by the route of its proxy, whatever the listener says', () => {
    const leg = legTo(target, { isDirect: true, routeSet: ['<sip:192.0.2.8;lr>'] });
    for (const reach of ['Auto', 'Contact', 'Source'] as const)
      expect(atOnce(newHops(false, reach), leg)).toMatchObject({ address: '192.0.2.8', port: 5060 });
  });

  it('is reached at the port of its Contact once its connection is closed', () => {
    const leg = legTo(target, { isDirect: true, transport: 'TCP' });
    expect(atOnce(newHops(), leg)).toMatchObject({ address: SOURCE.address, port: CONTACT.port });
  });
});

describe('the transport of a request', () => {
  it.each([
    ['UDP', 'sip:a@192.0.2.7;transport=tcp', 'TCP'],
    ['TCP', 'sip:a@192.0.2.7;transport=UDP', 'UDP'],
    ['TCP', 'sip:a@192.0.2.7;ob', 'UDP'],
    ['UDP', 'sip:a@192.0.2.7;transport=sctp', 'UDP'],
    ['TCP', 'sip:a@phone.example', 'TCP'],
    ['TLS', 'sip:a@192.0.2.7', 'TLS'],
    ['TLS', 'sip:a@192.0.2.7;transport=tcp', 'TLS'],
    ['TLS', 'sip:a@192.0.2.7;transport=udp', 'TLS'],
  ] as const)('of a leg that began over %s is, for %s, %s', (transport, target, expected) => {
    expect(atOnce(newHops(), legTo(target, { transport }))?.transport).toBe(expected);
  });

  it('is that of the leg if its listener has no other', () => {
    const hops = newHops(false, 'Auto', () => false);
    expect(atOnce(hops, legTo('sip:a@192.0.2.7;transport=tcp'))).toMatchObject({ transport: 'UDP' });
  });

  it('becomes UDP only after the open connection and a new one have failed', () => {
    const leg = legTo('sip:a@192.0.2.7;transport=tcp', { transport: 'TCP', connectedTo: 'a' });
    expect(pathsOf(newHops(true), leg)).toMatchObject([
      { ...SOURCE, transport: 'TCP' },
      { address: '192.0.2.7', transport: 'TCP' },
      { address: '192.0.2.7', transport: 'UDP' },
    ]);
  });
});

describe.each(['UDP', 'TCP'])('a next hop that asks for TLS on a leg over %s', (transport) => {
  const plain = (_listener, each) => each === 'UDP' || each === 'TCP';
  const SECURE = 'sip:a@192.0.2.7;transport=tls';

  it.each([
    [SECURE, {}, '192.0.2.7'],
    ['sips:a@192.0.2.7;transport=tcp', {}, '192.0.2.7'],
    ['sip:a@192.0.2.7', { routeSet: ['<sip:192.0.2.8;transport=TLS;lr>'] }, '192.0.2.8'],
    ['sips:a@phone.example:5061', {}, '192.0.2.30'],
    ['sips:a@unknown.example', {}, SOURCE.address],
    ['sips:a@[2001:db8::7]', {}, SOURCE.address],
    [SECURE, { isDirect: true, connectedTo: 'dead' }, SOURCE.address],
    [SECURE, { target: 'carrier', server: SOURCE }, '192.0.2.7'],
  ])('gets TLS and no other way for %s with %j', (uri, more, address) => {
    const paths = pathsOf(newHops(true, 'Auto', plain), legTo(uri, { transport, ...more }));
    expect(paths).toMatchObject([{ transport: 'TLS', address, port: 5061 }]);
  });

  it.each(['sip:a@192.0.2.7;transport=wss', 'sips:a@192.0.2.7;transport=ws'])(
    'is not reached at %s by a listener without WSS',
    (uri) => {
      expect(atOnce(newHops(false, 'Auto', plain), legTo(uri, { transport })).address).toBe('');
    },
  );

  it('keeps the flow of the endpoint only if that is a connection', () => {
    const flow = atOnce(newHops(true, 'Auto', plain), legTo(SECURE, { transport, connectedTo: 'a' }));
    expect(flow.transport).toBe(transport === 'TCP' ? 'TCP' : 'TLS');
  });
});
