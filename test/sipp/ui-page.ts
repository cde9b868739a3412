import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { chromium, type Page } from 'playwright-core';
import { REHOME } from '../../workbench/rehome-command.ts';
import { OFFLINE } from './web-page.ts';

export const ZONE = 'Europe/Berlin';

/** `rehome ui`, and its page in Chromium. */
export interface UiPage {
  page: Page;
  /** What the page has reported as errors, which includes all that its Content-Security-Policy has stopped. */
  errors: string[];
  /** Sends the command SIGINT, and resolves to its exit code. */
  interrupt: () => Promise<number>;
  close: () => Promise<void>;
}

/** Starts `rehome ui` in UTC with these arguments, and opens the URL that it prints in a browser in Berlin. */
export async function openUi(chromiumPath: string, args: readonly string[], env = {}): Promise<UiPage> {
  const browser = await chromium.launch({ executablePath: chromiumPath, args: OFFLINE });
  const command = spawn(REHOME, ['ui', ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, NODE_OPTIONS: '', TZ: 'UTC', ...env },
  });
  const exited = once(command, 'exit');
  const [url] = await once(createInterface(command.stdout), 'line');
  const page = await (await browser.newContext({ timezoneId: ZONE })).newPage();
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (line) => line.type() === 'error' && errors.push(line.text()));
  await page.goto(url);
  const interrupt = async (): Promise<number> => {
    command.kill('SIGINT');
    return (await exited)[0];
  };
  const close = async (): Promise<void> => {
    await Promise.all([browser.close(), interrupt()]);
  };
  return { page, errors, interrupt, close };
}

/** Fills in all fields of the search, and sends it. */
export async function search(page: Page, text: string, fields: Record<string, string> = {}): Promise<void> {
  for (const [label, value] of Object.entries({ Status: '', Since: '', Until: '', ...fields, Search: text }))
    await page.getByLabel(label, { exact: true }).fill(value);
  await page.keyboard.press('Enter');
}

/** Resolves when the page shows the ladder of a call from or to this party. */
export function ladderOf(page: Page, party: string): Promise<void> {
  return page.locator('.ladder h2', { hasText: party }).waitFor();
}

/** The bytes of the file that a button saves. */
export async function saved(page: Page, button: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText(button).click()]);
  return readFileSync(await download.path(), 'latin1');
}
