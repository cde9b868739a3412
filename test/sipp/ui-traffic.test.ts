import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { H } from '../../src/sip/index.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';
import { slowPod } from './slow-pod.ts';
import { ladderOf, openUi, saved, search, ZONE, type UiPage } from './ui-page.ts';
import { findChromium } from './web-page.ts';

const [BERLIN, HAMBURG] = ['+4930123456', '+4940987654'];
const WITHIN_MS = 60_000;
const chromium = findChromium();

(chromium === undefined ? describe.skip : describe)('rehome ui while ten calls a second arrive', () => {
  let network: number;
  let fleet: Fleet;
  let carrier: Phone;
  let ui: UiPage;
  let page: Page;
  let traffic: NodeJS.Timeout;
  let talkMs = 500;
  const calls: Promise<unknown>[] = [];

  const rows = () => page.locator('.results label');
  const chosen = () => page.locator('.results label:has(:checked)');
  const status = (text: string | RegExp) => page.getByRole('status').getByText(text).waitFor();
  const refused = (from: string, pod = 0, options = {}) =>
    fleet.callers.place(fleet.pod(pod).place.public, 'blocked', { from, ...options }).established;

  async function listAll(): Promise<void> {
    await page.mouse.move(0, 0);
    await search(page, '');
    await status('Page 1 at');
  }

  /** Sends an INVITE from an address outside `sources`, and answers no challenge. */
  async function inviteOnce(user: string, callId: string, cseq = 1, host = 77): Promise<void> {
    const [own, pod] = [at(network, host, 5060), fleet.pod(0).place.public];
    const socket = createSocket('udp4');
    await new Promise((resolve) => socket.bind(own.port, own.address, resolve));
    const lines = [
      `INVITE sip:blocked@${hostPort(pod)} SIP/2.0`,
      `Via: SIP/2.0/UDP ${hostPort(own)};branch=z9hG4bK${user}${cseq}`,
      `From: <sip:${user}@carrier.test>;tag=1`,
      'To: <sip:blocked@edge.test>',
      `Call-ID: ${callId}`,
      `CSeq: ${cseq} INVITE`,
      `Contact: <sip:${hostPort(own)}>`,
      'Max-Forwards: 70',
      'Content-Length: 0\r\n\r\n',
    ];
    socket.send(lines.join('\r\n'), pod.port, pod.address);
    await new Promise((resolve) => socket.once('message', resolve));
    await new Promise((resolve) => socket.close(resolve));
  }

  beforeAll(async () => {
    network = await testNetwork();
    const outsideRule = (request) =>
      request.method === 'REGISTER'
        ? { status: 200, parts: { headers: [['Contact', `${request.get(H.Contact)};expires=3600`]] } }
        : undefined;
    carrier = await Phone.open({ ...at(network, 4, 5060), outsideRule });
    fleet = await Fleet.start({
      network,
      configure: (config) => {
        const file = `${config.dataDir}/accounts.csv`;
        writeFileSync(file, 'username,password\nalice,a-long-password-of-alice\n', { mode: 0o600 });
        const sources = [1, 78].map((host) => at(network, host, 0).address);
        Object.assign(config.listeners[0], {
          sources,
          trusted: true,
          accounts: { file, realm: 'edge.test' },
        });
        config.routes.unshift(
          { from: 'public', match: { requestUri: 'blocked' }, reject: { status: 403 } },
          { from: 'public', match: { requestUri: 'trunk' }, to: 'trunk', via: 'internal' },
          {
            from: 'public',
            match: { requestUri: 'large*' },
            to: 'carrier',
            via: 'internal',
            admitFirst: true,
          },
        );
        config.targets.push({
          name: 'trunk',
          addresses: [hostPort(at(network, 3, 5060))],
          probe: { intervalSeconds: 1 },
        });
        config.targets.push({
          name: 'carrier',
          addresses: [hostPort(carrier.local)],
          register: { address: 'office@carrier.test', via: 'internal' },
        });
        config.failover = { suspectAfter: '3s', warmUp: false };
      },
    });
    traffic = setInterval(() => {
      const call = fleet.ring(fleet.pod(2), { from: `<sip:+4961100${100_000 + calls.length}@callers.test>` });
      calls.push(
        call.established.then(() => pause(talkMs)).then(() => call.state === 'answered' && call.bye()),
      );
    }, 100);
    for (const number of [BERLIN, HAMBURG]) await refused(`<sip:${number}@callers.test>`);
    ui = await openUi(chromium ?? '', ['--url', fleet.pod(0).url]);
    page = ui.page;
  });
  afterAll(async () => {
    clearInterval(traffic);
    await Promise.all(calls);
    await ui.close();
    await Promise.all([fleet.stop(), carrier.close()]);
  });

  test('Back and a reload restore the search, the page and the selection', async () => {
    await search(page, '030 123456', { Status: '403' });
    await ladderOf(page, BERLIN);
    await search(page, '040 987654');
    await ladderOf(page, HAMBURG);
    for (const step of [() => page.goBack(), () => page.reload()]) {
      await step();
      await ladderOf(page, BERLIN);
      expect(await chosen().innerText()).toContain(BERLIN);
      expect(await page.getByLabel('Search', { exact: true }).inputValue()).toBe('030 123456');
      expect(await page.getByLabel('Status', { exact: true }).inputValue()).toBe('403');
    }
    await listAll();
    await page.getByRole('button', { name: 'Older' }).click();
    await status('Page 2');
    const first = await rows().first().locator('.party').first().innerText();
    await page.reload();
    await status('Page 2');
    expect(await rows().first().innerText()).toContain(first);
  });

  test('the list holds still under the pointer and the keys, and goes on afterwards', async () => {
    await listAll();
    await rows().nth(3).hover();
    const callers = () => page.locator('.results label :nth-child(3)').allInnerTexts();
    const before = await callers();
    await status('Newer calls wait');
    await page.mouse.down();
    await page.mouse.up();
    await ladderOf(page, before[3]);
    await page.mouse.move(0, 0);
    await page.waitForResponse(/calls\?/);
    const entries = await page.evaluate('history.length');
    for (let press = 0; press < 8; press++) await page.keyboard.press('ArrowDown');
    await ladderOf(page, before[11]);
    expect([await callers(), await page.evaluate('history.length')]).toEqual([before, entries]);
    await page.keyboard.press('/');
    await status('Page 1 at');
    expect((await callers())[0]).not.toBe(before[0]);
  });

  test.each([390, 600, 640, 900, 960, 1024, 1280])('at %i px, numbers and ports are whole', async (width) => {
    await page.setViewportSize({ width, height: 800 });
    const broken = await page.evaluate(`[...document.querySelectorAll('.party, .shaft b')].filter((each) => {
      const { height, right } = each.getBoundingClientRect();
      return each.scrollWidth > each.offsetWidth + 1 || height > 24 || right > innerWidth;
    }).map((each) => each.innerText)`);
    const brokenPorts =
      await page.evaluate(`[...document.querySelectorAll('.mark bdi, .parties small')].flatMap(({ firstChild: text }) => {
      const { 0: address, index } = /\\S+:\\d+/.exec(text.data) ?? { 0: '', index: 0 };
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + address.length);
      return range.getClientRects().length > 1 ? address : [];
    })`);
    expect(brokenPorts).toEqual([]);
    expect([broken, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([[], width]);
  });

  test('in a narrow window, the state of the cluster and the search both begin on the first screen', async () => {
    await page.setViewportSize({ width: 700, height: 800 });
    await listAll();
    await page.evaluate('scrollTo(0, 0)');
    for (const part of [page.getByRole('region', { name: 'Targets' }), page.getByRole('search')])
      expect((await part.boundingBox()).y).toBeLessThan(600);
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  test('rows that are held show the ends of their calls, although far more than a page of calls has begun since', async () => {
    talkMs = 7_000;
    await listAll();
    await rows().nth(9).locator('.open').waitFor();
    await rows().nth(3).click();
    talkMs = 500;
    await status('Newer calls wait');
    await page.mouse.move(0, 0);
    const callers = () => page.locator('.results label :nth-child(3)').allInnerTexts();
    const before = await callers();
    await until(
      async () => (await rows().getByText('caller hung up').count()) === 25,
      WITHIN_MS,
      'all rows to end',
    );
    expect(await callers()).toEqual(before);
    await page.locator('.outcome.ended').waitFor();
  });

  test('Enter opens the first row, and Back after the arrow keys leads to the search', async () => {
    await search(page, '+4961100');
    await status('Page 1 at');
    await rows().first().getByRole('radio').focus();
    await page.keyboard.press('Enter');
    await ladderOf(page, await rows().first().locator('.party').first().innerText());
    for (let press = 0; press < 3; press++) await page.keyboard.press('ArrowDown');
    await page.goBack();
    await page.locator('.ladder').waitFor({ state: 'detached' });
    expect(await page.getByLabel('Search', { exact: true }).inputValue()).toBe('+4961100');
  });

  test('a pod that takes 6 s is asked once and waited for, blocks no ladder, and loses a search that is given up', async () => {
    const slow = await slowPod(fleet.pod(0).url, 6_000, (path) => /cdrs.*party=/.test(path));
    const { close, page: other } = await openUi(chromium ?? '', ['--url', slow.url]);
    try {
      await search(page, BERLIN);
      await ladderOf(page, BERLIN);
      await search(other, HAMBURG);
      await until(() => slow.counts.begun === 1, WITHIN_MS, 'the first search');
      await other.goto(other.url().split('#')[0] + new URL(page.url()).hash);
      await ladderOf(other, BERLIN);
      expect(await other.getByRole('status').innerText()).toBe('Asking the pods…');
      await other.getByRole('status').getByText('1 result ').waitFor();
      expect([slow.counts, await other.locator('.notice').count()]).toEqual([{ begun: 2, dropped: 1 }, 0]);
    } finally {
      await close();
      slow.close();
    }
  });

  test('a search finds an INVITE whose challenge was not answered, by all that is known of it', async () => {
    await inviteOnce('+4989111222', 'new-address@carrier.test');
    const { address } = at(network, 77, 0);
    const searches = [
      ['089 111222'],
      ['new-address@carrier.test'],
      [address],
      [`${address}:5060`],
      ['', { Status: '407' }],
    ];
    for (const [text, fields] of searches) {
      await search(page, text, fields);
      await status('1 result ');
      expect(await rows().innerText()).toMatch(/\d \w+ \d\d:\d\d:\d\d\s+\+4989111222[^]*INVITE · 407/);
    }
  });

  test('a name is found in any case, and with escapes', async () => {
    await refused('"Kunde" <sip:j%C3%BCrgen@callers.test>');
    for (const text of ['kunde', 'Jürgen']) {
      await search(page, text);
      await status('1 result ');
      expect(await rows().innerText()).toContain('j%C3%BCrgen');
    }
  });

  test('Since and Until are read in the time zone in which the page shows times', async () => {
    const inMinutes = (minutes: number) =>
      new Date(Date.now() + minutes * 60_000).toLocaleTimeString('en-GB', { timeZone: ZONE }).slice(0, 5);
    for (const fields of [
      { Since: inMinutes(-10), Until: inMinutes(2) },
      { Until: inMinutes(2) },
      { Until: 'now' },
    ]) {
      await search(page, BERLIN, fields);
      await status('1 result ');
    }
    const time = (await rows().locator('time').innerText()).slice(-8);
    expect(await page.locator('.ladder > .dim').innerText()).toContain(time);
    const began = await rows().locator('time').innerText();
    await search(page, BERLIN, { Since: began, Until: time });
    await status('1 result ');
    await search(page, BERLIN, { Since: inMinutes(-50), Until: inMinutes(-40) });
    await status('0 results');
  });

  test('an open ladder gets a second attempt with its Call-ID, and each of the two rows selects itself', async () => {
    await inviteOnce('twice', 'twice-ü@carrier.test', 1, 78);
    await search(page, 'twice');
    await page.locator('.outcome.failed').waitFor();
    await inviteOnce('twice', 'twice-ü@carrier.test', 2, 78);
    await page.locator('.arrow.request b', { hasText: 'INVITE' }).nth(1).waitFor();
    await page.mouse.move(0, 0);
    await status('2 results');
    for (const index of [0, 1, 0]) {
      await rows().nth(index).click();
      await page.getByText('2 rows have this Call-ID').waitFor();
      expect(await rows().nth(index).getByRole('radio').isChecked()).toBe(true);
    }
  });

  // Two of the pods send through the third one, which has registered.
  test.each([0, 1, 2])(
    'a large INVITE from pod %i to a carrier without a TCP port is one arrow',
    async (index) => {
      const [pod, name] = [fleet.pod(index), `large-${index}`];
      await until(
        async () => (await page.getByText('registered by').count()) > 0,
        WITHIN_MS,
        'the registration',
      );
      const headers = [['X-Padding', 'x'.repeat(1400)]];
      expect(await fleet.callers.place(pod.place.public, name, { headers }).established).toBe(200);
      await search(page, name);
      await ladderOf(page, name);
      expect(await page.locator('.arrow.request b', { hasText: 'INVITE' }).count()).toBe(2);
      expect(await saved(page, 'Save as pcap')).not.toContain('SIP/2.0/TCP');
    },
  );

  test('a saved file masks keys and PINs, as the page says', async () => {
    const headers = ['X-Auth-Key', 'X-Access-Key', 'X-Access-Code', 'X-Auth', 'X-Conference-PIN'].map(
      (name) => [name, 'hush1234'],
    );
    headers.push(['X-Tenant', 'Bearer hush1234'], ['Call-Info', '<https://crm.test/?id=1&key=hush1234>']);
    await refused('<sip:secretive@callers.test>', 0, { headers });
    await search(page, 'secretive');
    await page.getByText('Saved files mask').waitFor();
    for (const button of ['Save as pcap', 'Save as HTML']) {
      const file = await saved(page, button);
      expect([file.includes('X-Conference-PIN'), file.includes('hush1234')]).toEqual([true, false]);
    }
  });

  nightlyTest(
    'Changes shows a trunk that goes down and comes back, and Status 200 no call that only rings',
    async () => {
      const changes = page.getByRole('region', { name: 'Changes' });
      const trunk = await Phone.open({ ...at(network, 3, 5060), rule: () => 'silence' });
      try {
        await changes.getByText(/trunk at .*: up/).waitFor({ timeout: WITHIN_MS });
        expect((await changes.boundingBox()).y).toBeLessThan(600);
        fleet.callers.place(fleet.pod(0).place.public, 'trunk', { from: '<sip:patient@callers.test>' });
        await search(page, 'patient');
        await rows().getByText('ringing').waitFor();
        await search(page, 'patient', { Status: '200' });
        await status('0 results');
      } finally {
        await trunk.close();
      }
      await changes
        .locator('li:first-child')
        .getByText(/trunk at .*no answer/)
        .waitFor({ timeout: WITHIN_MS });
    },
  );

  nightlyTest('nothing is asked of a frozen pod, and the arrow keys get no refusal', async () => {
    const failures: string[] = [];
    page.on('response', async (response) => {
      if (/ladders|calls/.test(response.url()) && response.ok())
        failures.push(...(await response.json().catch(() => ({ failures: [] }))).failures);
    });
    fleet.pod(1).signal('SIGSTOP');
    try {
      await listAll();
      await rows().first().click();
      for (let press = 0; press < 12; press++) await page.keyboard.press('ArrowDown', { delay: 50 });
      await ladderOf(page, await chosen().locator('.party').first().innerText());
      await page.getByRole('listitem', { name: 'edge-1' }).getByText('no answer', { exact: true }).waitFor();
      await search(page, BERLIN);
      await ladderOf(page, BERLIN);
      // A pod that was asked in vain has the time of its wait in this line.
      expect(failures.at(-1)).toBe('edge-1: no answer');
      expect(ui.errors).toEqual([]);
    } finally {
      fleet.pod(1).signal('SIGCONT');
    }
  });

  nightlyTest(
    'Save saves the ladder on the screen after its pod has died, and a link waits for that pod',
    async () => {
      await search(page, HAMBURG);
      await ladderOf(page, HAMBURG);
      await fleet.pod(0).kill();
      await page.getByRole('listitem', { name: 'edge-0' }).getByText('no answer', { exact: true }).waitFor();
      for (const button of ['Save as pcap', 'Save as HTML'])
        expect(await saved(page, button)).toMatch(/INVITE sip:blocked[^]*SIP\/2.0 403/);
      const other = await openUi(chromium ?? '', ['--url', fleet.pod(2).url]);
      try {
        await other.page.goto(other.page.url() + new URL(page.url()).hash);
        await other.page.getByText('No pod that has answered knows this call').waitFor();
        fleet.pod(0).start();
        await until(() => fleet.pod(0).ready(), WITHIN_MS, 'the pod');
        await ladderOf(other.page, HAMBURG);
      } finally {
        await other.close();
      }
    },
  );
});
