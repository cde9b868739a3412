import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { until } from '../../workbench/until.ts';
import { EventEnd } from './event-end.ts';
import { testNetwork } from './network.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 20_000;

let cluster: StaticCluster;
let phones: Phone[];

beforeAll(async () => {
  const network = await testNetwork();
  phones = await Promise.all([1, 2].map((host) => Phone.open(at(network, host, 5060))));
  cluster = await StaticCluster.start({
    callees: [hostPort(at(network, 2, 5060))],
    network,
    configure: (config) => {
      const match = { methods: ['SUBSCRIBE'] };
      config['routes'] = [{ from: 'public', match, to: 'callees', via: 'internal' }];
    },
  });
}, TIMEOUT_MS);

afterAll(async () => {
  await cluster.stop();
  for (const phone of phones) await phone.close();
});

test(
  'a busy lamp field still shows what its server says after the pod between them was killed',
  async () => {
    const [phone, pbx] = phones;
    const [first, ...others] = cluster.pods;
    if (!phone || !pbx || !first) throw new Error('no phones or pods');
    const lamp = new EventEnd(phone, `sip:bob@${hostPort(first.place.public)}`);
    const server = new EventEnd(pbx);
    expect(await lamp.subscribe(600)).toBe(200);
    expect(await server.notify('active;expires=600')).toBe(200);
    expect(lamp.farAddress).toBe(hostPort(first.place.public));
    await until(async () => (await metricOf(first, 'rehome_subscriptions')) === 1, WITHIN_MS, 'the metric');

    await first.kill();
    // RFC 6665 §4.2.1.2: a notifier answers each SUBSCRIBE with a NOTIFY, too.
    await until(() => server.received.length === 2, WITHIN_MS, 'a SUBSCRIBE of the next owner');
    expect(others.map(({ place }) => hostPort(place.internal))).toContain(server.farAddress);
    expect(await server.notify('active;expires=600')).toBe(200);
    expect(others.map(({ place }) => hostPort(place.public))).toContain(lamp.farAddress);

    expect(await lamp.subscribe(600)).toBe(200);
    expect(await lamp.subscribe(0)).toBe(200);
    expect(await server.notify('terminated;reason=timeout')).toBe(200);
    expect(lamp.received).toHaveLength(3);
    expect(await server.notify('active')).toBe(481);
  },
  TIMEOUT_MS,
);
