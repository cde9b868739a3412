let signalled: Promise<void> | undefined;
let hasCome = false;

/** Whether a SIGTERM or SIGINT has come since `untilShutdownSignal` was first called. */
export function isShutdownSignalled(): boolean {
  return hasCome;
}

/**
 * Resolves at the first SIGTERM or SIGINT. Call it early: process 1 of a container has no default action for signals, so a signal
 * without a handler is lost, and the container runs until its grace period ends. A second signal ends the process at once, if the
 * system has that default action.
 */
export function untilShutdownSignal(): Promise<void> {
  signalled ??= new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const)
      process.once(signal, () => {
        hasCome = true;
        resolve();
      });
  });
  return signalled;
}
