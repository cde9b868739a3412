/** Resolves to the JSON that the command serves at this path. Rejects with a reason for the user. */
export async function ask<T>(path: string, signal: AbortSignal | null = null): Promise<T> {
  const response = await fetch(path, { signal }).catch((cause: unknown) => {
    throw new Error('The command "rehome ui" does not answer. If you start it again, open its new URL.', {
      cause,
    });
  });
  if (!response.ok) throw new Error((await response.text()).trim());
  return (await response.json()) as T;
}

/** The pause between two questions about calls, in ms. It is longer after a slow answer, so that a busy pod gets a rest. */
const SEARCH_PAUSE_MS = { least: 2000, most: 10_000 };

/** Resolves after a time, or as soon as `early` is aborted. */
export function pause(ms: number, early?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      early?.removeEventListener('abort', end);
      resolve();
    };
    setTimeout(end, early?.aborted ? 0 : ms);
    early?.addEventListener('abort', end);
  });
}

/** Ends the pauses of all repeated questions. */
let hurry = new AbortController();

/** Repeats all questions at once, because their answers are known to have changed. */
export function askAgain(): void {
  hurry.abort();
  hurry = new AbortController();
}

type Work = (signal: AbortSignal) => Promise<void>;

/** Runs `work` again and again, with a pause after each run that may depend on its duration. Returns a function that ends this. */
export function repeat(work: Work, pauseAfter: (tookMs: number) => number): () => void {
  const ending = new AbortController();
  const run = async (): Promise<void> => {
    while (!ending.signal.aborted) {
      const [beganMs, { signal: early }] = [performance.now(), hurry];
      await work(ending.signal);
      await pause(pauseAfter(performance.now() - beganMs), early);
    }
  };
  void run();
  return () => {
    ending.abort();
  };
}

/** Repeats a question that makes the pods search, while the page is visible. */
export function repeatSearch(work: Work): () => void {
  return repeat(
    (signal) => (document.hidden ? Promise.resolve() : work(signal)),
    (tookMs) => Math.min(SEARCH_PAUSE_MS.most, Math.max(SEARCH_PAUSE_MS.least, tookMs)),
  );
}
