import { afterEach, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;

(isBaresipThere() ? describe : describe.skip)('baresip rings when the pod of its call dies', () => {
  let baresip: Baresip;
  let fleet: Fleet;

  afterEach(async () => {
    await baresip.stop();
    await fleet.stop();
  }, TIMEOUT_MS);

  /** How many calls have made it ring. */
  function rings(): number {
    const ringing = baresip.messages.filter(({ message, way }) => way === 'sent' && message.status === 180);
    return new Set(ringing.map(({ message }) => message.callId)).size;
  }

  async function ring(): Promise<PhoneCall> {
    const network = await testNetwork();
    baresip = await Baresip.start(at(network, 40, 5060));
    fleet = await Fleet.start({
      network,
      targets: [hostPort(baresip.at)],
      configure: (config) => {
        config['routes'][0].rewrite = { requestUri: { user: 'baresip' } };
      },
    });
    const caller = fleet.ring(fleet.pod(0));
    await until(() => rings() === 1, WITHIN_MS, 'the phone to ring');
    return caller;
  }

  /** Returns the status of the caller's BYE, once it has heard the phone. */
  async function talk(caller: PhoneCall): Promise<number> {
    await until(() => caller.state === 'answered', WITHIN_MS, 'the answer');
    const voice = await Voice.start(caller);
    await until(() => voice.heard > 25, WITHIN_MS, 'the voice of baresip').finally(() => voice.stop());
    await until(
      () => fleet.pods.slice(1).some((pod) => caller.farContact === hostPort(pod.place.public)),
      WITHIN_MS,
      'the next pod',
    );
    return (await caller.bye()).status;
  }

  test(
    'and rings again, so that the two talk',
    async () => {
      const caller = await ring();
      await fleet.pod(0).kill();
      await until(() => rings() === 2, WITHIN_MS, 'the phone to ring again');
      await baresip.command('accept');
      expect(await talk(caller)).toBe(200);
    },
    TIMEOUT_MS,
  );

  test(
    'and is connected without ringing again, if it has picked up meanwhile',
    async () => {
      const caller = await ring();
      fleet.pod(0).signal('SIGSTOP');
      await baresip.command('accept');
      await fleet.pod(0).kill();
      expect([await talk(caller), rings()]).toEqual([200, 1]);
    },
    TIMEOUT_MS,
  );
});
