import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { podsIn, sitePlaces } from '../../workbench/static/site-places.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { staticConfig } from '../../workbench/static/static-config.ts';
import { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';
import { ladderOf, openUi, saved, search } from './ui-page.ts';
import { findChromium } from './web-page.ts';

const TOKEN = 'the-token-of-those-who-only-read-01';
const WITHIN = { timeout: 90_000 };
const chromium = findChromium();

(chromium === undefined ? describe.skip : describe)('rehome ui finds the members of a cluster', () => {
  const closing: (() => unknown)[] = [];

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  async function open(url: string, env = {}) {
    const ui = await openUi(chromium ?? '', ['--url', url], env);
    closing.push(ui.close);
    return ui;
  }

  nightlyTest('with sites, a witness and http.token, also after the site of --url has died', async () => {
    const network = await testNetwork();
    const [callers, callees] = await Promise.all([1, 2].map((host) => Phone.open(at(network, host, 5060))));
    const cluster = await StaticCluster.start({
      network,
      callees: [hostPort(callees.local)],
      places: sitePlaces(network),
      configure: (config) => {
        Object.assign(config.http, { token: TOKEN });
        config.failover = { suspectAfter: '3s', warmUp: false };
      },
    });
    closing.push(() => Promise.all([cluster.stop(), callers.close(), callees.close()]));
    const [fra, ams] = ['fra-0', 'ams-0'].map((name) => cluster.pod(name));

    const stranger = await open(fra.url, { REHOME_TOKEN: 'wrong' });
    expect(await stranger.page.locator('.pod').innerText()).toMatch(/no answer[^]*HTTP 40[13].*token/);
    await stranger.close();

    const { errors, page } = await open(fra.url, { REHOME_TOKEN: TOKEN });
    expect(await page.locator('.top p:not(:empty)').innerText()).toMatch(/ of 5 pods ready/);
    await page.getByText('5 of 5 pods ready').waitFor(WITHIN);
    expect(await page.getByRole('listitem', { name: 'par-0' }).innerText()).toContain('witness');
    expect(await page.getByRole('region', { name: 'Sites' }).locator('b').allInnerTexts()).toEqual([
      'ams',
      'fra',
      'par',
    ]);
    expect(await callers.place(ams.place.public, '+31201234567').established).toBe(200);
    await search(page, '+31 20 1234567');
    await ladderOf(page, '+31201234567');
    expect(await page.locator('.notice').count()).toBe(0);

    await Promise.all(podsIn('fra', cluster.pods).map((pod) => pod.kill()));
    await page.getByRole('region', { name: 'Changes' }).getByText('site fra: no answer').waitFor(WITHIN);
    await page.getByText('3 of 5 pods ready').waitFor(WITHIN);
    expect((await page.content()) + (await saved(page, 'Save as HTML'))).not.toContain(TOKEN);
    expect(errors).toEqual([]);
  });

  nightlyTest('when machines are added while it runs', async () => {
    const network = await testNetwork();
    const failover = { suspectAfter: '3s', warmUp: false };
    const fleet = await Fleet.start({ network, configure: (config) => (config.failover = failover) });
    closing.push(() => fleet.stop());
    const { page } = await open(fleet.pod(0).url);
    await page.getByText('3 of 3 pods ready').waitFor();

    const places = [0, 1, 2, 3, 4].map((index) => placeOf(network, index));
    const { dataDir, shards } = JSON.parse(readFileSync(fleet.pod(0).files.config, 'utf8'));
    const folder = dataDir.replace(/\/edge-0$/, '');
    const plan = { name: 'edge', places, callees: [hostPort(fleet.callees.local)], shards, dataDir: folder };
    const all = places.map((place) => {
      const files = { config: `${folder}/${place.pod}.json`, log: `${folder}/${place.pod}.log` };
      const config = staticConfig(plan, place);
      writeFileSync(
        files.config,
        JSON.stringify({ ...config, failover, roster: { ...config.roster, number: 2 } }),
      );
      return fleet.pods.find(({ name }) => name === place.pod) ?? new StaticPod(place, files);
    });
    const [fourth, fifth] = all.slice(3);
    closing.push(() => Promise.all([fourth.kill(), fifth.kill()]));
    const isReady = (pod: StaticPod) =>
      until(async () => (await pod.status())?.ready, WITHIN.timeout, pod.name);
    fourth.start();
    for (const pod of fleet.pods) {
      await pod.kill();
      pod.start();
      await isReady(pod);
    }
    fifth.start();

    await page.getByText('5 of 5 pods ready').waitFor(WITHIN);
    expect(await fleet.ring(fifth, { from: '<sip:newcomer@callers.test>' }).established).toBe(200);
    await search(page, 'newcomer');
    await ladderOf(page, 'newcomer');
    expect(await page.locator('.parties').innerText()).toContain('edge-4');
  });
});
