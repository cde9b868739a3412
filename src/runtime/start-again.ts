/** What a program returns to be started again. If that fails, it is the exit code, on which a supervisor can restart it. */
export const START_AGAIN = 4;

/** Node has `execve` since 22.15. */
interface Replaceable {
  readonly execPath: string;
  execve?(file: string, args: string[], env: NodeJS.ProcessEnv): never;
}

/** Replaces the process by a new one with the same command and process id. Returns only if the system cannot do that. */
export function startAgain(): void {
  const self: Replaceable = process;
  self.execve?.(self.execPath, [self.execPath, ...process.execArgv, ...process.argv.slice(1)], process.env);
}
