import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { directionOf } from '../../workbench/phones/phone-sdp.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { relayOf, startRelays, useRelays, type MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { untilReplicated } from './replication.ts';
import { findChromium, WebPage } from './web-page.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
/** Browsers refuse the ports of SIP. */
const WEB_PORT = 8080;
const NAME = 'web-1';
/** Half a second of speech. */
const SOME_PACKETS = 25;

const chromium = relaysThere() ? findChromium() : undefined;
const closing: (() => unknown)[] = [];

/** A call of a page, and what carries it. */
interface WebCall {
  fleet: Fleet;
  relays: MediaRelay[];
  page: WebPage;
  phone: PhoneCall;
}

/** The call of a page that knows all pods. */
async function callFromPage(path: string): Promise<WebCall> {
  const network = await testNetwork();
  const relays = startRelays(network);
  for (const relay of relays) closing.push(() => relay.kill());
  const fleet = await Fleet.start({
    network,
    configure: (config) => {
      const [callers, ...others] = config['listeners'] as object[];
      const web = { transports: ['WS'], port: WEB_PORT, endpoints: { media: 'WebRTC' } };
      config['drain'] = { relayWait: '2s' };
      config['listeners'] = [{ ...callers, ...web }, ...others];
      useRelays(config, relays);
    },
  });
  closing.push(() => fleet.stop());
  const page = await WebPage.open(path);
  closing.push(() => page.close());
  const hosts = fleet.pods.map(({ place }) => `${place.public.address}:${String(WEB_PORT)}`);
  await page.call(
    hosts.map((host) => `ws://${host}`),
    `sip:${NAME}@${hosts[0] ?? ''}`,
  );
  const phone = fleet.callees.named(NAME);
  if (!phone) throw new Error('the phone has no call');
  return { fleet, relays, page, phone };
}

(chromium === undefined ? describe.skip : describe)('a page in Chromium and a phone', () => {
  let call: WebCall;
  let voice: Voice;

  beforeEach(async () => {
    call = await callFromPage(chromium ?? '');
    voice = await Voice.start(call.phone);
  }, TIMEOUT_MS);

  afterEach(async () => {
    voice.stop();
    for (const close of closing.splice(0).reverse()) await close();
  }, TIMEOUT_MS);

  async function bothHear(): Promise<void> {
    const [byPhone, byPage] = [voice.heard, await call.page.heard()];
    const hears = async (): Promise<boolean> =>
      voice.heard >= byPhone + SOME_PACKETS && (await call.page.heard()) >= byPage + SOME_PACKETS;
    await until(hears, WITHIN_MS, 'page and phone to hear each other');
  }

  async function hangUp(): Promise<void> {
    await call.page.hangUp();
    await until(() => call.phone.state === 'ended', WITHIN_MS, 'the BYE of the page');
  }

  test.each(['SIGKILL', 'SIGTERM'] as const)(
    'go on hearing each other after a %s of their pod, and the page connects again',
    async (signal) => {
      const { fleet, phone } = call;
      await bothHear();
      const pod = fleet.pods.find(({ place }) => hostPort(place.internal) === phone.farContact);
      pod?.signal(signal);
      await bothHear();
      // The next pod sends one re-INVITE, and the page another one.
      const isBack = (): boolean => phone.ledger.reinvites().length >= 2;
      await until(isBack, WITHIN_MS, 'the re-INVITE of the page');
      await bothHear();
      await hangUp();
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'hear each other again when their pod and their media relay die together',
    async () => {
      const { fleet, phone, relays } = call;
      await bothHear();
      const pod = fleet.pods.find(({ place }) => hostPort(place.internal) === phone.farContact);
      const relay = relayOf(phone, relays);
      await Promise.all([pod?.kill(), relay?.kill()]);
      await until(() => relayOf(phone, relays) !== relay, WITHIN_MS, 'another relay');
      await bothHear();
      await hangUp();
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );

  nightlyTest.each(['page', 'phone'] as const)(
    'hear each other after a hold by the %s, a kill of their pod, and a resume',
    async (side) => {
      const { fleet, page, phone } = call;
      const holder = { page, phone }[side];
      const isHeld = (): boolean => directionOf(phone.sdp.current()) !== 'sendrecv';
      await bothHear();
      await holder.hold();
      await until(isHeld, WITHIN_MS, 'the hold');
      await untilReplicated(fleet.pods);
      const before = phone.ledger.reinvites().length;
      await fleet.pods.find(({ place }) => hostPort(place.internal) === phone.farContact).kill();
      const isBack = (): boolean => phone.ledger.reinvites().length >= before + 2;
      await until(isBack, WITHIN_MS, 'the re-INVITEs of the next pod and of the page');
      expect(isHeld()).toBe(true);
      await holder.resume();
      await until(() => !isHeld(), WITHIN_MS, 'the resume');
      await bothHear();
      await hangUp();
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'hear each other through another media relay when theirs dies',
    async () => {
      const { phone, relays } = call;
      await bothHear();
      const relay = relayOf(phone, relays);
      await relay?.kill();
      await until(() => relayOf(phone, relays) !== relay, WITHIN_MS, 'another relay');
      await bothHear();
      const before = phone.ledger.reinvites().length;
      await call.page.renew();
      await until(() => phone.ledger.reinvites().length > before, WITHIN_MS, 'the re-INVITE of the page');
      await bothHear();
      await hangUp();
      expect(phone.ledger.errors).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
