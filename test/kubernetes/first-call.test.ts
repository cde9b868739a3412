import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { RunContacts, RunLedger } from '../../workbench/phones/program/run-type.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { kubectl, tryKubectl } from './kubectl.ts';
import { installOperator } from './operator-release.ts';
import { mustRun } from './run-command.ts';
import { imageParts, readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-first-call';
const START_MS = 300_000;
const TIMEOUT_MS = 600_000;

const INSTALL = 'docs/start/install-kubernetes.md';
const TUTORIAL = 'docs/start/try-it.md';
/** The suite has its own cluster and operator, so it leaves out the section that makes them. */
const STEPS = ['Start phones and proxies', 'Place a call', 'Kill its proxy'];

/** The code blocks of a section of a page, with the namespace and the image of the suite. */
function blocksOf(page: string, heading: string): string[] {
  const { image } = readSettings();
  const sections = readFileSync(page, 'utf8')
    .replaceAll('telephony', NAMESPACE)
    .replaceAll('rehome:0.10.0', image)
    .replaceAll('{ repository: rehome }', JSON.stringify(imageParts(image)))
    .split(/^#{2,3} /m);
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^```\w+\n([\s\S]*?)^```$/gm)].map(([, block = '']) => block);
}

/** Runs commands in one shell, which stops at the first that fails; resolves to the lines of JSON that they print. */
async function inShell(folder: string, commands: readonly string[]): Promise<unknown[]> {
  const settings = readSettings();
  const script = [
    'kubectl() { command "$program_kubectl" "$@"; }; helm() { command "$program_helm" "$@"; }',
    'cd "$1"; program_kubectl=$2; program_helm=$3',
    ...commands,
  ].join('\n');
  const args = ['-ec', script, 'sh', folder, settings.kubectl, settings.helm];
  const output = await mustRun('sh', args, { timeoutMs: TIMEOUT_MS });
  return output
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line): unknown => JSON.parse(line));
}

describe('the commands of the tutorial', () => {
  let folder = '';

  beforeAll(installOperator, START_MS);

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rehome-first-call-'));
    symlinkSync(resolve('helm'), join(folder, 'helm'));
    await removeNamespace(NAMESPACE);
    await kubectl('create', 'namespace', NAMESPACE);
    await kubectl('label', 'namespace', NAMESPACE, 'pod-security.kubernetes.io/enforce=restricted');
  }, START_MS);

  afterEach(async () => {
    rmSync(folder, { recursive: true, force: true });
    await tryKubectl('delete', 'sipclusters', '--all', '-n', NAMESPACE);
    await tryKubectl('delete', 'pods', '--all', '-n', NAMESPACE, '--grace-period=0', '--force');
    await removeNamespace(NAMESPACE);
  }, START_MS);

  test.each(['Helm', 'kubectl'])(
    'place a first call after an install with %s, and it survives a kill of its pod',
    async (tool) => {
      const kubectlInstall = blocksOf(INSTALL, 'With rendered charts').at(-1) ?? '';
      const commands = STEPS.flatMap((heading) => blocksOf(TUTORIAL, heading)).map((block) =>
        tool === 'kubectl' && block.startsWith('helm install') ? kubectlInstall : block,
      );
      const printed = await inShell(folder, commands);
      const [, before, after, ledger] = printed as [RunLedger, RunContacts, RunContacts, RunLedger];
      expect([before, after]).toMatchObject([{ up: 1 }, { up: 1 }]);
      expect(after.contacts).toEqual(before.contacts);
      const rehomed = { faults: [], reinvites: expect.arrayContaining([expect.anything()]) };
      const ends = { caller: rehomed, callee: rehomed };
      expect(ledger).toMatchObject({ ended: 1, failed: 0, calls: [{ ends, hangUpFaults: [] }] });
    },
    TIMEOUT_MS,
  );
});
