import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandLine } from '../../src/cli/command-line.ts';
import type { CommandName } from '../../src/cli/command-table.ts';
import type { ConsoleContext } from '../../src/cli/console-context.ts';
import { runCommand } from '../../src/cli/run-command.ts';

type Run = (line: CommandLine, context: ConsoleContext) => Promise<number>;

/** Runs a command in this process. With a `tester`, who acts on what it writes to standard error, the command has a terminal. */
export async function commandAt(
  url: string,
  [name, run, ...argv]: [CommandName, Run, ...string[]],
  tester?: (prompt: string) => Promise<void>,
): Promise<{ code: number; stdout: string; stderr: string }> {
  const output = { stdout: '', stderr: '' };
  const acts: Promise<void>[] = [];
  const prompt = (text: string): void => {
    output.stderr += text;
    if (tester) acts.push(tester(text));
  };
  const context: ConsoleContext = {
    stdout: { write: (text) => (output.stdout += String(text)) },
    stderr: { write: prompt },
    connect: () => Promise.reject(new Error('there is no Kubernetes')),
    pause: sleep,
    confirm: tester && (() => Promise.resolve(true)),
    interrupted: new AbortController().signal,
  };
  const code = await runCommand(name, (line) => run(line, context), [...argv, '--url', url], context);
  await Promise.all(acts);
  return { code, ...output };
}
