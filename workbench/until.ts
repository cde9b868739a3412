const POLL_MS = 20;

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
    if (performance.now() - startMs > limitMs) throw new Error(`waited ${String(limitMs)} ms for ${what}`);
    await pause(POLL_MS);
  }
}

/** Waits for `ms`. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
