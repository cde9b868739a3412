import { execFile } from 'node:child_process';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import { until } from '../../workbench/until.ts';
import { ROOT } from '../../scripts/repository.ts';

/** From PATH by default. */
export const HELM: string = process.env['REHOME_HELM'] ?? 'helm';
export const KUBECTL: string = process.env['REHOME_KUBECTL'] ?? 'kubectl';

/** Long, because the machine may be busy. */
const COMMAND_LIMIT_MS = 120_000;
const MOST_OUTPUT_BYTES = 64 * 1024 * 1024;

/** Exit code and output of a command. */
export interface Ended {
  code: number;
  stdout: string;
  stderr: string;
}

/** A rendered object. */
export type Rendered = KubeObject & { spec?: unknown } & Record<string, unknown>;

/** Runs a program with `input` on its standard input. */
export function runTool(
  program: string,
  args: readonly string[],
  { env = {}, input = '' }: { env?: Readonly<Record<string, string>>; input?: string } = {},
): Promise<Ended> {
  return new Promise((resolve) => {
    const options = { timeout: COMMAND_LIMIT_MS, maxBuffer: MOST_OUTPUT_BYTES, cwd: ROOT };
    const child = execFile(
      program,
      [...args],
      { ...options, env: { ...process.env, ...env } },
      (error, stdout, stderr) => {
        const code = error === null ? 0 : Number(error.code ?? -1);
        // A program that could not be started or was killed has a string instead of a number.
        if (Number.isNaN(code)) resolve({ code: -1, stdout, stderr: `${String(error?.message)}\n${stderr}` });
        else resolve({ code, stdout, stderr });
      },
    );
    // A program may end without reading its input.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/** The output of a command that must succeed. */
export async function outputOf(ended: Promise<Ended>): Promise<string> {
  const { code, stdout, stderr } = await ended;
  if (code !== 0) throw new Error(`exit code ${code}: ${stderr}${stdout}`);
  return stdout;
}

/** The objects in a string with YAML documents. */
export function objectsIn(text: string): Rendered[] {
  return parseAllDocuments(text)
    .map((document) => document.toJS() as Rendered | null)
    .filter((object) => object !== null);
}

/** Resolves when the API server serves all its CRDs. `kubectl wait` would fail for one that has no conditions yet. */
export async function untilCrdsEstablished(kubectl: (args: string[]) => Promise<Ended>): Promise<void> {
  const areEstablished = async (): Promise<boolean> => {
    const { items } = JSON.parse(await outputOf(kubectl(['get', 'crds', '--output=json'])));
    return items.every(({ status }) =>
      status?.conditions?.some((each) => each.type === 'Established' && each.status === 'True'),
    );
  };
  await until(areEstablished, COMMAND_LIMIT_MS, 'all CRDs to be established');
}
