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

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Runs `work` again and again, with a pause after each run, while the page is visible. Returns a function that ends this. */
export function repeat(work: (signal: AbortSignal) => Promise<void>, pauseMs: number): () => void {
  const ending = new AbortController();
  const run = async (): Promise<void> => {
    while (!ending.signal.aborted) {
      if (!document.hidden) await work(ending.signal);
      await pause(pauseMs);
    }
  };
  void run();
  return () => {
    ending.abort();
  };
}
