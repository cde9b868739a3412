/** What a program returns to be started again. If that fails, it is the exit code, on which a supervisor can restart it. */
export const START_AGAIN = 4;

/** Replaces the process by a new one with the same command and process id. Returns only if the system cannot do that. */
export function startAgain(): void {
  // Node has this function since 22.15.
  process.execve?.(
    process.execPath,
    [process.execPath, ...process.execArgv, ...process.argv.slice(1)],
    process.env,
  );
}
