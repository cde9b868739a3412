import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Lets all who ask at about the same time share one run of `work`, and pauses between two runs, so that no number of clients can keep the
 * process busy. Each gets the result of a run that began after it asked.
 */
export function sharedWork<T>(work: () => Promise<T>, pauseMs: number): () => Promise<T> {
  let paused: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  const pause = (): Promise<void> => sleep(pauseMs, undefined, { ref: false });
  return () => {
    if (next) return next;
    next = paused.then(() => {
      next = undefined;
      return work();
    });
    paused = next.then(pause, pause);
    return next;
  };
}
