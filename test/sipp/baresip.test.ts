import { afterEach, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const HOST = 40;
const SIP_PORT = 5060;
const NAME = 'baresip-1';
/** Half a second of speech. */
const SOME_PACKETS = 25;

(isBaresipThere() ? describe : describe.skip)('baresip', () => {
  const closing: (() => unknown)[] = [];

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  }, TIMEOUT_MS);

  test.each([
    [{ method: 'Reinvite' }, 'SIGKILL', 'without'],
    [{ method: 'Auto' }, 'SIGTERM', 'without'],
    [{ method: 'Challenge' }, 'SIGKILL', 'without'],
    [{ body: 'Inbound' }, 'SIGKILL', 'without'],
    [{ body: 'None' }, 'SIGKILL', 'without'],
    ...(relaysThere()
      ? ([
          [{ body: 'Inbound' }, 'SIGKILL', 'with'],
          [{ body: 'None' }, 'SIGKILL', 'with'],
        ] as const)
      : []),
  ] as const)(
    'goes on talking, holds, resumes and hangs up, with rehoming %j after a %s of its pod, %s a media relay',
    async (rehoming, signal, media) => {
      const network = await testNetwork();
      const relays = media === 'with' ? startRelays(network) : [];
      for (const relay of relays) closing.push(() => relay.kill());
      const fleet = await Fleet.start({
        network,
        configure: (config) => {
          config['rehoming'] = rehoming;
          if (media === 'with') useRelays(config, relays);
        },
      });
      closing.push(() => fleet.stop());
      const baresip = await Baresip.start(at(network, HOST, SIP_PORT));
      closing.push(() => baresip.stop());
      await baresip.command('dial', `sip:${NAME}@${hostPort(fleet.pod(0).place.public)}`);
      const find = (): PhoneCall | undefined => fleet.callees.named(NAME);
      await until(() => find()?.state === 'answered', WITHIN_MS, 'the call');
      const phone = find();
      if (!phone) throw new Error('the phone has no call');
      const voice = await Voice.start(phone);
      closing.push(() => {
        voice.stop();
      });
      const hears = async (): Promise<void> => {
        const before = voice.heard;
        await until(() => voice.heard >= before + SOME_PACKETS, WITHIN_MS, 'the voice of baresip');
      };

      await hears();
      const reinvites = (): number => phone.ledger.reinvites().length;
      fleet.pod(0).signal(signal);
      await until(() => reinvites() === 1, WITHIN_MS, 'the re-INVITE of the next pod');
      await hears();
      const spokenBeforeHold = voice.spoken;
      await baresip.command('hold');
      await until(() => reinvites() === 2, WITHIN_MS, 'the re-INVITE of a hold');
      await baresip.command('resume');
      await until(() => reinvites() === 3, WITHIN_MS, 'the re-INVITE that ends the hold');
      // baresip ignores what is spoken during the hold, which lasts longer on a busy machine.
      const spokenOnHold = voice.spoken - spokenBeforeHold;
      await hears();
      await hears();
      const spoken = voice.spoken - spokenOnHold;
      await baresip.command('hangup');
      await until(() => phone.state === 'ended', WITHIN_MS, 'the BYE');
      await until(() => baresip.heard !== undefined, WITHIN_MS, 'the summary of baresip');
      expect(baresip.heard).toBeGreaterThan(spoken - SOME_PACKETS);
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
