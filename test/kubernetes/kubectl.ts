import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import { mustRun, runCommand, type CommandResult } from './run-command.ts';
import { readSettings } from './settings.ts';

const COMMAND_MS = 60_000;

/** Runs kubectl; resolves to its output. Rejects if it fails. */
export function kubectl(...args: string[]): Promise<string> {
  return mustRun(readSettings().kubectl, args, { timeoutMs: COMMAND_MS });
}

/** Runs a command of kubectl that may take as long as `timeoutMs`, or reads `input`; resolves to its output. */
export function kubectlWith(
  options: { timeoutMs?: number; input?: string },
  ...args: string[]
): Promise<string> {
  return mustRun(readSettings().kubectl, args, { timeoutMs: COMMAND_MS, ...options });
}

/** Runs `kubectl wait` with this time limit. Rejects if the condition was not met in time. */
export async function kubectlWait(seconds: number, ...args: string[]): Promise<void> {
  await kubectlWith({ timeoutMs: seconds * 1000 + COMMAND_MS }, 'wait', `--timeout=${seconds}s`, ...args);
}

/** Runs kubectl; resolves even if it fails. */
export function tryKubectl(...args: string[]): Promise<CommandResult> {
  return runCommand(readSettings().kubectl, args, { timeoutMs: COMMAND_MS });
}

/** Applies objects as JSON. */
export async function applyObjects(...objects: object[]): Promise<void> {
  const list = { apiVersion: 'v1', kind: 'List', items: objects };
  await kubectlWith({ input: JSON.stringify(list) }, 'apply', '-f', '-');
}

/** Objects of a kind in a namespace. */
export async function listObjects<T extends KubeObject>(kind: string, namespace: string): Promise<T[]> {
  const text = await kubectl('get', kind, '-n', namespace, '-o', 'json');
  return (JSON.parse(text) as { items: T[] }).items;
}

/** Runs helm; resolves to its output. Rejects if it fails. */
export function helm(...args: string[]): Promise<string> {
  return mustRun(readSettings().helm, args, { timeoutMs: 5 * COMMAND_MS });
}
