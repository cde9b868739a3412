import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, expect, test } from '@jest/globals';
import { kubectlArguments } from '../../../src/compat/kubectl.ts';
import { ROOT } from '../../../scripts/repository.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-kubectl-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function rehome(path: string, ...argv: string[]) {
  const env = { PATH: path, REHOME_LOCAL_DIR: folder };
  return spawnSync(process.execPath, ['--no-warnings', `${ROOT}src/main.ts`, ...argv], {
    env,
    encoding: 'utf8',
  });
}

test.each([
  ['get sipc,dsh -A -w -o wide', 'get sipc,dsh -A -w -o wide'],
  ['get pods -o table', 'get pods'],
  ['annotate dsh a b=c', 'annotate --overwrite dsh a b=c'],
  ['delete pod a --wait false --grace-period 5s', 'delete pod a --wait=false --grace-period=5'],
  ['drain a --timeout 60', 'drain --ignore-daemonsets --delete-emptydir-data --force a --timeout=60s'],
])('"rehome %s" is "kubectl %s"', (given, expected) => {
  const [command = '', ...argv] = given.split(' ');
  expect(kubectlArguments(command, argv, undefined).join(' ')).toBe(expected);
});

test('a running "rehome local" is used unless the command line names a cluster', () => {
  expect(kubectlArguments('get', ['pods'], 'local')).toEqual(['get', '--kubeconfig=local', 'pods']);
  expect(kubectlArguments('get', ['pods', '--context=a'], 'local')).toEqual(['get', 'pods', '--context=a']);
});

test('a command passes on its arguments as they are, and has the output and exit code of kubectl', () => {
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/kubectl'), '#!/bin/sh\nprintf "[%s]" "$@"\nexit 7\n', { mode: 0o755 });
  expect(rehome(join(folder, 'bin'), 'logs', 'a b', '$x')).toMatchObject({
    status: 7,
    stdout: '[logs][a b][$x]',
    stderr: 'warning: "rehome logs" is deprecated: use "kubectl logs"\n',
  });
});

test('a command says that kubectl is missing', () => {
  const { status, stderr } = rehome(folder, 'get', 'pods');
  expect(status).toBe(127);
  expect(stderr).toContain('rehome get: this command needs kubectl, which is not on PATH');
});
