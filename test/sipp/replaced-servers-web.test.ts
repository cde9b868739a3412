import { afterEach, describe, expect, test } from '@jest/globals';
import { AgentFarm } from '../../workbench/agents/agent-farm.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { isBaresipThere } from './baresip.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { ServerFarm } from './server-farm.ts';
import { findChromium, WebPage } from './web-page.ts';

const TIMEOUT_MS = 240_000;
const WITHIN_MS = 45_000;
/** Browsers refuse the ports of SIP. */
const LISTENER = { transports: ['WS'], port: 8080, endpoints: { media: 'WebRTC' } };

const chromium = IS_NIGHTLY && isBaresipThere() && relaysThere() ? findChromium() : undefined;
const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
}, TIMEOUT_MS);

async function callThrough({ place }: StaticPod): Promise<WebPage> {
  const page = await WebPage.open(chromium ?? '');
  closing.push(() => page.close());
  const host = `${place.public.address}:${String(LISTENER.port)}`;
  await page.call([`ws://${host}`], `sip:server@${host}`);
  await page.untilSound();
  return page;
}

(chromium === undefined ? describe.skip : describe)('after kill -9 of its server, a page in Chromium', () => {
  test(
    'plays another baresip, which names its RTP source in its description',
    async () => {
      const farm = await ServerFarm.start({ hasRelay: true, listener: LISTENER });
      closing.push(() => farm.stop());
      const page = await callThrough(farm.pods[0]);
      const first = await farm.serverOfCall();
      await first.phone.stop();
      await page.untilSilence();
      const { phone } = await farm.serverOfCall(first);
      await page.untilSound();
      await until(() => phone.output.includes('incoming rtp'), WITHIN_MS, 'the server to hear the page');
      expect(phone.output).toContain('X-Rehome-Cause: lost');
      await page.hangUp();
      await until(() => phone.messages.some(({ message }) => message.method === 'BYE'), WITHIN_MS, 'the BYE');
    },
    TIMEOUT_MS,
  );

  test(
    'plays another example agent, which names none',
    async () => {
      const network = await testNetwork();
      const relays = startRelays(network);
      for (const relay of relays) closing.push(() => relay.kill());
      const farm = new AgentFarm({
        network,
        stepSeconds: 3600,
        configure: (config) => {
          const [callers, ...others] = config['listeners'] as object[];
          config['listeners'] = [{ ...callers, ...LISTENER }, ...others];
          // A listener with only WebSocket cannot call the desk.
          config['routes'] = (config['routes'] as { to: string }[]).filter(({ to }) => to !== 'desk');
          useRelays(config, relays);
        },
      });
      closing.push(() => farm.stop());
      const [first, second] = await farm.start();
      const page = await callThrough(farm.pods[0]);
      await first.stop();
      await page.untilSilence();
      await page.untilSound();
      expect(second.steps).toEqual(first.steps);
    },
    TIMEOUT_MS,
  );
});
