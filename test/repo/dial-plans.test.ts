import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import { readProxyConfig } from '../../src/cli/config-file/proxy-config-file.ts';
import { tablesOfConfig } from '../../src/cli/plan/offline-tables.ts';
import { warningsAbout } from '../../src/proxy/base/config-warnings/config-warnings.ts';
import { previewInvite } from '../../src/proxy/routing/preview.ts';
import { configsOfInit } from '../init-files.ts';
import { CALLER, message, requestText } from '../unit/proxy/test-pod.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-dial-plans-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The sections of the page that have a table of test numbers. */
const PLANS = readFile('docs/configure/dial-plans.md')
  .split(/^## /m)
  .filter((section) => section.includes('| listener | dialled |'))
  .map((section) => ({
    name: section.split('\n', 1)[0],
    yaml: /```yaml\n(.*?)```/s.exec(section)[1],
    files: [...section.matchAll(/`([\w-]+\.csv)`[^`]*```csv\n(.*?)```/gs)],
    rows: [...section.matchAll(/^\| (\w+) \| `(.+?)` \| (.+?) \|/gm)].map((row) => row.slice(1)),
  }));

/** A preview in the words of the page. A call without a route has only a sentence. */
function resultOf(preview): string {
  if (typeof preview === 'string') return preview.includes('no route') ? '404' : preview;
  const { isRequest, status, target } = message(preview.sent);
  return isRequest ? `${preview.target} gets \`${decodeURIComponent(target.user)}\`` : String(status);
}

test('the page has four plans, each with an emergency number, a feature code and a block', () => {
  expect(PLANS).toHaveLength(4);
  for (const { rows } of PLANS)
    expect(rows.join('\n')).toMatch(/^(?=.*,(?:112|911|999),\w+ gets)(?=.*,\*\d)(?=.*,403)/s);
});

describe.each(PLANS)('the dial plan "$name"', ({ files, rows, yaml }) => {
  let config, tables;

  beforeAll(async () => {
    const path = join(folder, 'config.yaml');
    for (const [, name, text] of files) writeFileSync(join(folder, name), text);
    writeFileSync(
      path,
      JSON.stringify({ ...configsOfInit()[0], ...parse(yaml.replaceAll('$(POD_IP)', '10.0.0.11')) }),
    );
    const read = readProxyConfig(path, {});
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    tables = await tablesOfConfig(read.value, path);
    config = { ...read.value, routes: tables.routes };
  });

  test('loads without a warning', () => {
    expect([tables.problems, tables.warnings, warningsAbout(config)]).toEqual([[], [], []]);
  });

  test.each(rows)('at %s, %s has the result: %s', (listener, dialled, result) => {
    const [address] = config.listeners.find(({ name }) => name === listener).sources[0].split('/');
    const invite = requestText('INVITE', `sip:${dialled.replace('#', '%23')}@10.0.0.11`);
    const preview = previewInvite(invite, config, { ...CALLER, address, listener });
    expect(resultOf(preview)).toBe(result);
  });
});
