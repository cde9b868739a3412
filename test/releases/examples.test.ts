import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { runPlan } from '../../src/cli/plan/command.ts';
import { readProxyConfig } from '../../src/cli/config-file/proxy-config-file.ts';
import { runCommand } from '../../src/cli/run-command.ts';
import { LAST_RELEASE, pathOf } from './recordings.ts';

describe('the last release', () => {
  const files = readdirSync(pathOf(LAST_RELEASE, 'examples'), { recursive: true, encoding: 'utf8' });
  const examples = files.filter((file) => file.endsWith('.yaml'));
  const isManifest = (file) =>
    readFileSync(pathOf(LAST_RELEASE, `examples/${file}`), 'utf8').includes('apiVersion:');

  test.each(examples.filter((file) => !isManifest(file)))('has the valid config file %s', (file) => {
    const POD_NAME = file.startsWith('sites/') ? 'fra-0' : 'edge-0';
    expect(
      readProxyConfig(pathOf(LAST_RELEASE, `examples/${file}`), { POD_NAME, POD_IP: '127.0.0.11' }),
    ).toMatchObject({ ok: true });
  });

  test.each(examples.filter(isManifest))('has the valid manifest %s', async (file) => {
    let errors = '';
    const output = { stdout: { write: () => true }, stderr: { write: (text: string) => (errors += text) } };
    const argv = ['-f', pathOf(LAST_RELEASE, `examples/${file}`)];
    const code = await runCommand('plan', (line) => runPlan(line, output, 0), argv, output);
    expect([code, errors.replaceAll(/^warning: .*\n/gm, '')]).toEqual([0, '']);
  });
});
