import { setTimeout as sleep } from 'node:timers/promises';
import { SEARCH_WITHIN_MS } from '../../schema/reports/trace-report.ts';
import type { PodSource } from './ask-pods.ts';

/** The pause between two checks that a pod which has not answered yet is still there, in ms. */
const CHECK_PAUSE_MS = 1_000;

type Check = () => Promise<unknown>;

/**
 * A pod for a search, which takes long if the pod is busy. A question waits for as long as the pod answers health checks, so a
 * frozen pod still fails soon. `signal` ends all questions, and the pod then drops them.
 */
export function patientPod(pod: PodSource, signal?: AbortSignal): PodSource {
  // All questions share their checks, since a pod limits the connections of a client.
  let open: Promise<unknown> | undefined;
  const check: Check = () => (open ??= pod.read('/livez').finally(() => (open = undefined)));
  return { ...pod, read: (path) => readPatiently(pod, path, check, signal) };
}

export function patientPods(pods: readonly PodSource[]): PodSource[] {
  return pods.map((pod) => patientPod(pod));
}

async function readPatiently(
  pod: PodSource,
  path: string,
  check: Check,
  given: AbortSignal | undefined,
): Promise<string> {
  given?.throwIfAborted();
  const over = new AbortController();
  const signal = AbortSignal.any(given ? [given, over.signal] : [over.signal]);
  try {
    return await Promise.race([
      pod.read(path, { signal, withinMs: SEARCH_WITHIN_MS }),
      untilGone(check, signal),
    ]);
  } finally {
    over.abort();
  }
}

async function untilGone(check: Check, signal: AbortSignal): Promise<never> {
  for (;;) {
    await sleep(CHECK_PAUSE_MS, undefined, { signal });
    await check();
  }
}
