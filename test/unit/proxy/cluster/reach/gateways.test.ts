import { expect, test } from '@jest/globals';
import { GatewayPods } from '../../../../../src/proxy/cluster/reach/gateway-pods.ts';

const SITE_OF = { a: 'fra', b: 'ams', c: 'ams' };

/** Pod `a`, which has lost pod `b`. Only addresses that begin with 10 are private. */
const gateways = new GatewayPods({
  leaving: { has: () => false },
  mesh: { pod: 'a', alivePods: () => ['c'], isAlive: (pod) => pod === 'c' },
  registeredGateways: { accounts: new Map() },
  reach: { judged: new Set() },
  sites: {
    exist: true,
    reaches: (site) => site === '' || site === 'fra',
    siteAt: (address, pod) => (address.startsWith('10.') ? SITE_OF[pod] : ''),
    siteOf: (pod) => SITE_OF[pod],
  },
});

test.each([
  ['a private address goes through another pod of its site', '10.0.0.9', 'c'],
  ['a public address leaves from this pod', '192.0.2.9', undefined],
])('after the loss of the pod that got a request, the response to %s', (_title, address, via) => {
  const flow = gateways.withoutPod({ listener: 'trunk', transport: 'UDP', address, port: 5060, via: 'b' });
  expect(gateways.route(flow).via).toBe(via);
});
