import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { openUdp, type OpenSocket } from '../../workbench/phones/phone-socket.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { until } from '../../workbench/until.ts';
import { EventEnd } from './event-end.ts';
import { Kamailio, kamailioThere, PASSWORD } from './kamailio.ts';
import { testNetwork } from './network.ts';
import { QUICK_TIMERS } from './quick-timers.ts';
import { PhoneRegistration } from './phone-registration.ts';
import { untilReplicated } from './replication.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 60_000;
const CALLS = 4;
const DOMAIN = 'example.com';
/** A NAT that lets in only what comes from where the phone has sent something. */
class StrictNat {
  readonly #known = new Set<string>();
  /** host:port of the senders whose packets were dropped. */
  readonly rejected = new Set<string>();

  readonly openSocket: OpenSocket = async (place, use) => {
    const receive = (text: string, from: SocketAddress): void => {
      const source = hostPort(from);
      if (this.#known.has(source)) use.receive(text, from);
      else this.rejected.add(source);
    };
    const socket = await openUdp(place, { ...use, receive });
    const send = (text: string, to: SocketAddress): void => {
      this.#known.add(hostPort(to));
      socket.send(text, to);
    };
    return { ...socket, send };
  };
}

const runs = kamailioThere() ? describe : describe.skip;

runs('phones that register at Kamailio through the pods', () => {
  let kamailio: Kamailio;
  let cluster: StaticCluster;
  let alice: Phone;
  let bob: Phone;
  let bobsRegistration: PhoneRegistration;

  beforeAll(async () => {
    const network = await testNetwork();
    const registrar = at(network, 2, 5060);
    kamailio = new Kamailio(registrar);
    cluster = await StaticCluster.start({
      callees: [hostPort(registrar)],
      network,
      configure: (config) => {
        const match = { methods: ['INVITE', 'REGISTER', 'SUBSCRIBE'] };
        config['routes'] = [{ from: 'public', match, to: 'callees', via: 'internal' }];
        // A pod that stays, in place of a load balancer.
        config['sip'] = QUICK_TIMERS;
        config['registrations'] = { address: hostPort(at(network, 13, 5070)) };
      },
    });
    alice = await Phone.open({ address: at(network, 1, 0).address });
    bob = await Phone.open({ address: at(network, 3, 0).address });
    bobsRegistration = new PhoneRegistration(bob, { user: 'bob', domain: DOMAIN, password: PASSWORD });
  }, TIMEOUT_MS);

  afterAll(async () => {
    await cluster.stop();
    await kamailio.stop();
    await alice.close();
    await bob.close();
  });

  /** Alice calls Bob through a pod, and hangs up. */
  async function talk(pod: number): Promise<number> {
    const place = cluster.pods[pod]?.place.public ?? alice.local;
    const before = bob.calls.length;
    const call = alice.place(place, 'bob');
    const status = await call.established;
    if (status !== 200) return status;
    const answered = bob.calls[before];
    const ended = await call.bye();
    await until(() => answered?.state === 'ended', 10_000, 'the BYE to reach Bob');
    return ended.status;
  }

  test(
    'are called over their flow, also after the death of the pod at which they registered',
    async () => {
      const [first] = cluster.pods;
      if (!first) throw new Error('no pod');
      const wrong = new PhoneRegistration(bob, { user: 'bob', domain: DOMAIN, password: 'wrong' });
      expect((await wrong.register(first.place.public)).status).toBe(401);
      expect(await talk(0)).toBe(404);
      expect((await bobsRegistration.register(first.place.public)).status).toBe(200);
      expect(await talk(0)).toBe(200);
      expect(await talk(1)).toBe(200);
      const lamp = new EventEnd(alice, `sip:bob@${hostPort(first.place.public)}`);
      const shown = new EventEnd(bob);
      expect(await lamp.subscribe(600)).toBe(200);
      expect(await shown.notify('active')).toBe(200);
      await untilReplicated(cluster.pods);
      await first.kill();
      await until(() => shown.received.length > 1, 10_000, 'the next pod to refresh the subscription');
      expect(await shown.notify('active')).toBe(200);
      expect(lamp.farAddress).not.toBe(hostPort(first.place.public));
      expect(await lamp.subscribe(0)).toBe(200);
      expect(await talk(1)).toBe(200);
      expect((await bobsRegistration.register(cluster.pods[1]?.place.public ?? bob.local, 0)).status).toBe(
        200,
      );
      expect(await talk(1)).toBe(404);
    },
    TIMEOUT_MS,
  );

  test(
    'keep their calls behind a NAT that lets in no other pod, once they have registered at one',
    async () => {
      for (const pod of cluster.pods) if (!pod.running) pod.start();
      for (const pod of cluster.pods) await until(() => pod.ready(), WITHIN_MS, `${pod.name} to be ready`);
      const [, second] = cluster.pods;
      if (!second) throw new Error('no pods');
      const nat = new StrictNat();
      const carol = await Phone.open({ address: bob.local.address, openSocket: nat.openSocket });
      const registration = new PhoneRegistration(carol, {
        user: 'carol',
        domain: DOMAIN,
        password: PASSWORD,
      });
      expect((await registration.register(second.place.public)).status).toBe(200);
      const placed = Array.from({ length: CALLS }, () => alice.place(second.place.public, 'carol'));
      for (const call of placed) expect(await call.established).toBe(200);
      const all = (isSo: (call: PhoneCall) => boolean, what: string): Promise<void> =>
        until(() => carol.calls.length === CALLS && carol.calls.every(isSo), WITHIN_MS, what);
      await all(({ state }) => state === 'answered', 'each ACK to reach Carol');
      await untilReplicated(cluster.pods);
      await second.kill();
      await until(() => nat.rejected.size > 0, WITHIN_MS, 'the next pod to try');
      const [next] = nat.rejected;
      const other = cluster.pods.find((pod) => pod !== second && hostPort(pod.place.public) !== next);
      expect((await registration.register(other?.place.public ?? bob.local)).status).toBe(200);
      await all(({ ledger }) => ledger.reinvites().length > 0, 'a re-INVITE of each call to reach Carol');
      for (const call of placed) expect((await call.bye()).status).toBe(200);
      await all(({ state }) => state === 'ended', 'each BYE to reach Carol');
      // Each call passes through the pods twice, so Carol may also get the re-INVITE of its other dialog.
      for (const { ledger } of carol.calls) expect(ledger.reinvites().length).toBeLessThanOrEqual(2);
      await carol.close();
    },
    TIMEOUT_MS,
  );
});
