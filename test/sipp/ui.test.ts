import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { REHOME } from '../../workbench/rehome-command.ts';
import { Fleet, type HeldCall } from './fleet.ts';
import { openUi, saved, type UiPage } from './ui-page.ts';
import { findChromium } from './web-page.ts';

const NAME = '<img src=x onerror=alert(1)><b>Eve</b>';
const chromium = findChromium();

// The tests are the steps of one visit.
(chromium === undefined ? describe.skip : describe)('rehome ui in Chromium', () => {
  let fleet: Fleet;
  let ui: UiPage;
  let calls: HeldCall[];

  const pod = (name: string) => ui.page.getByRole('listitem', { name, exact: true });

  beforeAll(async () => {
    fleet = await Fleet.start();
    const from = `"${NAME}" <sip:+442079460123@example.com>`;
    calls = [...(await fleet.hold(1, fleet.pod(0), { from })), ...(await fleet.hold(2, fleet.pod(0)))];
    ui = await openUi(chromium ?? '', ['--url', fleet.pod(0).url]);
  });
  afterAll(async () => {
    await ui.close();
    await fleet.stop();
  });

  test('shows pods with their shards and calls, and targets', async () => {
    const { page } = ui;
    await page.getByText('edge · 3 of 3 pods ready · 3 calls').waitFor();
    expect(await pod('edge-0').innerText()).toContain('3 calls');
    expect(await page.locator('.pod .shards .acting').count()).toBe(12);
    expect(await page.getByRole('region', { name: 'Targets' }).innerText()).toContain('callees');
  });

  test('leads from a number to a message by the keyboard alone, and shows a name with HTML as text', async () => {
    const { page } = ui;
    await page.getByRole('status').getByText('3 results').waitFor();
    expect(await page.getByRole('region', { name: 'Changes' }).count()).toBe(0);
    await page.keyboard.press('/');
    await page.keyboard.type('+44 20 7946 0123\n');
    await page.getByRole('status').getByText('1 result ').waitFor();
    await page.locator('summary').first().waitFor();
    // The other fields, the button, the result, the links and the first arrow.
    for (let stop = 0; stop < 10; stop++) await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    expect(await page.locator('pre:visible').innerText()).toContain(`From: "${NAME}"`);
    expect(await page.getByRole('heading', { name: 'INVITE from' }).innerText()).toContain(NAME);
    expect(await page.locator('img').count()).toBe(0);
  });

  test('saves a file whose messages open without scripts', async () => {
    const { page } = ui;
    const file = await page.context().browser().newPage({ javaScriptEnabled: false });
    await file.setContent(await saved(page, 'Save as HTML'));
    await file.locator('summary').first().click();
    expect(await file.locator('pre:visible').innerText()).toContain(`From: "${NAME}"`);
    expect(await file.locator('img').count()).toBe(0);
    await file.close();
  });

  test('offers the pcap of a call, and a link that opens it within the width of a phone', async () => {
    const { page } = ui;
    expect(await saved(page, 'Save as pcap')).toContain(`From: "${NAME}"`);
    const phone = await page
      .context()
      .browser()
      .newPage({ viewport: { width: 390, height: 800 } });
    await phone.goto(await page.getByRole('link', { name: 'Link' }).evaluate((link) => link.href));
    expect(await phone.getByRole('heading', { name: 'INVITE from' }).innerText()).toContain(NAME);
    expect(await phone.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await phone.close();
  });

  test('rehome trace -o html writes the same ladder', async () => {
    const argv = ['trace', '--url', fleet.pod(0).url, '--party', '+442079460123', '-o', 'html'];
    const { stdout } = await promisify(execFile)(REHOME, argv);
    expect(stdout).toMatch(/^<!doctype html>.*<summary.*&lt;img src=x/s);
    expect(stdout).not.toContain('<img');
  });

  test('shows a kill -9, the calls at the other pods, and the end of the open call with all its messages', async () => {
    const { page } = ui;
    // The page has to notice this while its tab is hidden.
    await page.evaluate("Object.defineProperty(document, 'hidden', { value: true, configurable: true })");
    await fleet.pod(0).kill();
    await pod('edge-0').getByText('no answer', { exact: true }).waitFor();
    await page.getByText('edge · 2 of 3 pods ready · 3 calls').waitFor();
    expect(await page.getByRole('region', { name: 'Changes' }).innerText()).toContain('moved from edge-0 to');
    await page.waitForFunction(() => document.title.startsWith('⚠'));
    await page.evaluate('delete document.hidden');
    await fleet.allRehomed(calls);
    await calls[0].caller.bye();
    const outcome = page.locator('.outcome:not(.open, .warn)');
    expect(await outcome.innerText()).toMatch(/^The caller (hung up|has sent a BYE)/);
    expect(await outcome.getAttribute('class')).toBe('outcome ended');
    expect(await page.locator('.ladder summary').first().innerText()).toMatch(/INVITE[^]*to edge-0/);
    expect(await page.locator('.gap').count()).toBe(0);
    expect(ui.errors).toEqual([]);
  });

  test('lists new calls and ends by itself, and pages through them', async () => {
    const { page } = ui;
    await page.locator('.results').getByText('caller hung up').waitFor();
    await page.mouse.move(0, 0);
    await page.getByLabel('Search', { exact: true }).fill('');
    await page.keyboard.press('Enter');
    await fleet.hold(25, fleet.pod(1));
    // The rows are read as soon as the heading changes: those of the first page must never stand under it.
    await page.evaluate(`new MutationObserver(() => {
      if (document.querySelector('nav [role=status]').textContent.startsWith('Page 2'))
        window.lastRow ??= [...document.querySelectorAll('.results label')].at(-1).innerText;
    }).observe(document.body, { subtree: true, childList: true, characterData: true })`);
    await page.getByRole('button', { name: 'Older' }).click();
    await page.getByRole('status').getByText('Page 2').waitFor();
    expect(await page.evaluate('window.lastRow')).toMatch(/\+442079460123[^]*callees[^]*caller hung up/);
  });

  test('counts no calls when all pods are down', async () => {
    const { page } = ui;
    await Promise.all([1, 2].map((index) => fleet.pod(index).kill()));
    await page.getByText('0 of 3 pods answer · calls unknown').waitFor();
    await page.getByRole('status').getByText('No pod has answered').waitFor();
    expect(await page.locator('.badge:is(.good, .open)').count()).toBe(0);
  });

  test('says that it is out of date when the command has ended', async () => {
    expect(await ui.interrupt()).toBe(0);
    expect(await ui.page.getByRole('alert').innerText()).toContain('"rehome ui" does not answer');
    expect(await ui.page.locator('.verdict').count()).toBe(0);
  });
});
