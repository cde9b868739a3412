import { readFileSync } from 'node:fs';
import { WARM_UP_FINISHED } from '../../src/proxy/warm-up/warm-up.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';

/** Busy pods simulate takeovers once. That takes minutes, and longer while the machine is short of CPU time. */
const WARM_WITHIN_MS = 300_000;
const POLL_MS = 1000;

/** Whether the standbys of the first pod, which gets the calls, have finished their warm-up. A witness needs none. */
export function areWarm([, ...standbys]: readonly StaticPod[]): boolean {
  return standbys.every(({ files }) => {
    const { role } = JSON.parse(readFileSync(files.config, 'utf8')) as ConfigDocument;
    return role === 'witness' || readFileSync(files.log).includes(WARM_UP_FINISHED);
  });
}

/** Repeats `meanwhile` until a warm-up is over, so that it does not count as the cost of calls. Warns and goes on if that takes too long. */
export async function untilWarm(
  isWarm: () => boolean,
  meanwhile: () => Promise<unknown> = () => pause(POLL_MS),
): Promise<void> {
  const untilMs = performance.now() + WARM_WITHIN_MS;
  while (!isWarm() && performance.now() < untilMs) await meanwhile();
  if (!isWarm()) process.stderr.write('  the pods still simulate takeovers, which raises their figures\n');
}
