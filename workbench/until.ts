/** A wait that lasts polls less often, because many conditions ask a pod or an API server, which takes CPU time from what is awaited. */
const POLL = { leastMs: 20, mostMs: 250, shareOfWait: 0.1 };

let stretch = (): number => 1;

/** Multiplies the limits of all waits in this process by a factor, which may change while they last. */
export function stretchWaits(factor: () => number): void {
  stretch = factor;
}

/** Waits until `condition` returns true; rejects with an error that names `what` after `timeoutMs`. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  timeoutMs: number,
  what: string,
): Promise<void> {
  const startMs = performance.now();
  while (!(await condition())) {
    const limitMs = Math.round(timeoutMs * stretch());
    const waitedMs = performance.now() - startMs;
    if (waitedMs > limitMs) throw new Error(`waited ${String(limitMs)} ms for ${what}`);
    await pause(Math.min(POLL.mostMs, Math.max(POLL.leastMs, POLL.shareOfWait * waitedMs)));
  }
}

/** Waits for `ms`. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
