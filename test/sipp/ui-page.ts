import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { chromium, type Page } from 'playwright-core';
import { REHOME } from '../../workbench/rehome-command.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { OFFLINE } from './web-page.ts';

/** `rehome ui`, and its page in Chromium. */
export interface UiPage {
  page: Page;
  /** What the page has reported as errors, which includes all that its Content-Security-Policy has stopped. */
  errors: string[];
  /** Sends the command SIGINT, and resolves to its exit code. */
  interrupt: () => Promise<number>;
  close: () => Promise<void>;
}

/** Starts `rehome ui` for these pods, and opens the URL that it prints. */
export async function openUi(chromiumPath: string, pods: readonly StaticPod[]): Promise<UiPage> {
  const browser = await chromium.launch({ executablePath: chromiumPath, args: OFFLINE });
  const command = spawn(REHOME, ['ui', '--url', pods.map(({ url }) => url).join()], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  const exited = once(command, 'exit');
  const [url] = await once(createInterface(command.stdout), 'line');
  const page = await (await browser.newContext()).newPage();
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
