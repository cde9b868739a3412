import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { TestAuthority } from '../test-authority.ts';
import { Browser } from './browser.ts';
import { EventEnd } from './event-end.ts';
import { Kamailio, kamailioThere, PASSWORD } from './kamailio.ts';
import { testNetwork } from './network.ts';
import { PhoneRegistration } from './phone-registration.ts';
import { untilReplicated } from './replication.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const DOMAIN = 'example.com';
const runs = kamailioThere() ? describe : describe.skip;

/** A web page with an account at the registrar. */
interface Page {
  browser: Browser;
  phone: Phone;
  registration: PhoneRegistration;
}

runs('a browser that registers through the pods', () => {
  let authority: TestAuthority;
  let kamailio: Kamailio;
  let cluster: StaticCluster;
  let alice: Phone;
  let notifier: Phone;
  let bob: Page;
  let mallory: Page;

  async function open(user: string): Promise<Page> {
    const browser = new Browser(authority.certificate);
    const phone = await Phone.open({ address: 'browser.invalid', openSocket: browser.openSocket });
    const registration = new PhoneRegistration(phone, { user, domain: DOMAIN, password: PASSWORD });
    return { browser, phone, registration };
  }

  async function register({ browser, registration }: Page, { place }: StaticPod): Promise<void> {
    await browser.connect(place.public);
    expect((await registration.register(place.public)).status).toBe(200);
  }

  function pod(index: number): StaticPod {
    const found = cluster.pods[index];
    if (!found) throw new Error(`no pod ${String(index)}`);
    return found;
  }

  beforeAll(async () => {
    authority = new TestAuthority();
    const network = await testNetwork();
    const registrar = at(network, 2, 5060);
    const addresses = Array.from({ length: 60 }, (_, host) => `IP:127.0.${String(network)}.${String(host)}`);
    const tls = { directories: [authority.issue('pods', addresses.join())] };
    kamailio = new Kamailio(registrar);
    notifier = await Phone.open({ address: at(network, 3, 0).address });
    cluster = await StaticCluster.start({
      callees: [hostPort(registrar)],
      network,
      configure: (config) => {
        const [callers, ...others] = config['listeners'] as object[];
        config['listeners'] = [{ ...callers, transports: ['UDP', 'WSS'], tls }, ...others];
        const lamps = { name: 'lamps', addresses: [hostPort(notifier.local)] };
        config['targets'] = [...(config['targets'] as object[]), lamps];
        const route = { from: 'public', via: 'internal' };
        config['routes'] = [
          { ...route, match: { methods: ['INVITE', 'REGISTER'] }, to: 'callees' },
          { ...route, match: { methods: ['SUBSCRIBE'] }, to: 'lamps' },
        ];
        config['registrations'] = { address: hostPort(at(network, 11, 5070)) };
      },
    });
    alice = await Phone.open({ address: at(network, 1, 0).address });
    bob = await open('bob');
    mallory = await open('mallory');
  }, TIMEOUT_MS);

  afterAll(async () => {
    await cluster.stop();
    await kamailio.stop();
    for (const phone of [alice, notifier, bob.phone, mallory.phone]) await phone.close();
    authority.remove();
  });

  test(
    'keeps its call after the death of its pod when it registers at another one, and nobody else gets the call',
    async () => {
      await register(bob, pod(1));
      await register(mallory, pod(1));
      const call = alice.place(pod(0).place.public, 'bob');
      expect(await call.established).toBe(200);
      const [bobs] = bob.phone.calls;
      await untilReplicated(cluster.pods);
      await pod(1).kill();
      await register(mallory, pod(2));
      await register(bob, pod(2));
      const areReached = (): boolean => [call, bobs].every((end) => end?.ledger.reinvites()[0]);
      await until(areReached, WITHIN_MS, 'a re-INVITE to both');
      expect((await call.hold()).status).toBe(200);
      expect((await call.bye()).status).toBe(200);
      await until(() => bobs?.state === 'ended', WITHIN_MS, 'the BYE to reach the browser');
      expect([mallory.phone.calls, mallory.phone.strays]).toEqual([[], []]);
    },
    TIMEOUT_MS,
  );

  test(
    'gets a NOTIFY that was sent after the death of its pod once it has registered at another one',
    async () => {
      for (const each of cluster.pods) if (!each.running) each.start();
      await cluster.ready();
      await register(bob, pod(1));
      const { place } = pod(1);
      const lamp = new EventEnd(bob.phone, `sip:carol@${hostPort(place.public)}`, `bob@${DOMAIN}`);
      const server = new EventEnd(notifier);
      expect(await lamp.subscribe(600)).toBe(200);
      expect(await server.notify('active;expires=600')).toBe(200);
      await untilReplicated(cluster.pods);
      await pod(1).kill();
      const isMoved = (): boolean => server.farAddress !== hostPort(place.internal);
      await until(isMoved, WITHIN_MS, 'the next owner to refresh the subscription');
      const told = server.notify('active;expires=600');
      await register(bob, pod(2));
      expect(await told).toBe(200);
      expect(lamp.received).toHaveLength(2);
    },
    TIMEOUT_MS,
  );
});
