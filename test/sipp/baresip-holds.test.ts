import { afterEach, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { directionOf } from '../../workbench/phones/phone-sdp.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { untilReplicated } from './replication.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const NAME = 'baresip-1';
/** Half a second of speech. */
const SOME_PACKETS = 25;

(isBaresipThere() && relaysThere() ? describe : describe.skip)('baresip and a phone', () => {
  const closing: (() => unknown)[] = [];

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  }, TIMEOUT_MS);

  /** With SRTP, baresip reaches the phone through a relay, although its listener is set to RTP. */
  async function call(profile: string) {
    const network = await testNetwork();
    const isSecure = profile === 'RTP/SAVP';
    const relays = isSecure ? startRelays(network) : [];
    closing.push(...relays.map((relay) => () => relay.kill()));
    const fleet = await Fleet.start({
      network,
      configure: (config) => isSecure && useRelays(config, relays),
    });
    closing.push(() => fleet.stop());
    const address = at(network, 40, 5060);
    const account = `<sip:baresip@${hostPort(address)}>;regint=0${isSecure ? ';mediaenc=srtp-mand' : ''}`;
    const baresip = await Baresip.start(address, { account });
    closing.push(() => baresip.stop());
    await baresip.command('dial', `sip:${NAME}@${hostPort(fleet.pod(0).place.public)}`);
    await until(() => fleet.callees.named(NAME)?.state === 'answered', WITHIN_MS, 'the call');
    const phone = fleet.callees.named(NAME);
    const voice = await Voice.start(phone);
    closing.push(() => voice.stop());
    const bothHear = async (): Promise<void> => {
      const [byPhone, byBaresip] = [voice.heard, await baresip.packets()];
      const hear = async (): Promise<boolean> =>
        voice.heard >= byPhone + SOME_PACKETS && (await baresip.packets()) >= byBaresip + SOME_PACKETS;
      await until(hear, WITHIN_MS, 'both to hear each other');
    };
    return { baresip, bothHear, fleet, phone };
  }

  test.each([
    ['baresip', 'RTP/AVP'],
    ['phone', 'RTP/AVP'],
    ['baresip', 'RTP/SAVP'],
    ['phone', 'RTP/SAVP'],
  ])(
    'hear each other after a hold by %s, a kill of their pod, and a resume, with %s',
    async (holder, profile) => {
      const { baresip, bothHear, fleet, phone } = await call(profile);
      const perform = (command: 'hold' | 'resume') =>
        holder === 'phone' ? phone[command]() : baresip.command(command);
      const described = (way: string) =>
        baresip.messages
          .filter((each) => each.way === way && each.message.body !== '')
          .map(({ message }) => message.body);
      const isHeld = (): boolean => directionOf(phone.sdp.current()) !== 'sendrecv';
      const acks = (): number => baresip.requests('sent', 'ACK') + baresip.requests('received', 'ACK');
      await bothHear();
      await perform('hold');
      await until(() => isHeld() && acks() === 2, WITHIN_MS, 'the hold');
      await untilReplicated(fleet.pods);
      const reinvites = phone.ledger.reinvites().length;
      await fleet.pod(0).kill();
      await until(() => phone.ledger.reinvites().length > reinvites && acks() > 2, WITHIN_MS, 'the re-homes');
      expect([isHeld(), directionOf(described('sent').at(-1)) === 'sendrecv']).toEqual([true, false]);
      await perform('resume');
      await until(() => !isHeld(), WITHIN_MS, 'the resume');
      await bothHear();
      const got = described('received');
      expect(new Set(got.map((sdp) => /^m=audio \d+ (\S+)/m.exec(sdp)[1]))).toEqual(new Set([profile]));
      const versions = [...new Set(got)].map((sdp) => Number(/^o=\S+ \S+ (\d+)/m.exec(sdp)[1]));
      expect(versions).toEqual([...new Set(versions)].sort((one, other) => one - other));
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
