import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from './repository.ts';

const CLOCK = 'export const now = Date.now();';
const OFFENCES = [
  CLOCK,
  'export const now = new Date();',
  'export const chance = Math.random();',
  'setTimeout(() => 1, 1);',
  'export const id = process.pid;',
  "console.log('');",
  'export async function later() {}',
  'export const later = await 1;',
];
const HEADER_EXPRESSION = 'export const tag = /;\\s*tag=/;';
const ASSIGNED_FUNCTION = 'export const call = { left: () => 1 };\ncall.left = () => 2;';
const GIVEN_TIME = 'export const at = (ms: number): Date => new Date(ms);';

// Rules that need types are off, because the judged text belongs to no project.
const PROGRAM = `import { ESLint } from '${ROOT}node_modules/eslint/lib/api.js';
import ts from '${ROOT}node_modules/typescript-eslint/dist/index.js';
const parserOptions = { projectService: false, program: null, project: false };
const untyped = { ...ts.configs.disableTypeChecked, languageOptions: { parserOptions } };
const eslint = new ESLint({ cwd: '${ROOT}', overrideConfig: [untyped] });
const rules = [];
for (const [folder, text] of JSON.parse(process.argv[2])) {
  const [result] = await eslint.lintText(text, { filePath: '${ROOT}src/' + folder + '/offence.ts' });
  rules.push(result.messages.map((message) => message.ruleId));
}
process.stdout.write(JSON.stringify(rules));
`;

type Snippet = readonly [folder: string, text: string];

const snippets: readonly Snippet[] = [
  ...OFFENCES.map((text): Snippet => ['sip', text]),
  ...['common', 'dialog', 'mesh/protocol', 'rehoming', 'schema'].map((folder): Snippet => [folder, CLOCK]),
  ['sip', GIVEN_TIME],
  ['proxy', CLOCK],
  ['proxy/calls', ASSIGNED_FUNCTION],
  ...['sip', 'dialog', 'rehoming', 'proxy'].map((folder): Snippet => [folder, HEADER_EXPRESSION]),
];
const broken = new Map<string, readonly string[]>();

beforeAll(() => {
  const dir = mkdtempSync(join(tmpdir(), 'rehome-purity-'));
  writeFileSync(join(dir, 'lint.mjs'), PROGRAM);
  const { stdout, stderr } = spawnSync(process.execPath, [join(dir, 'lint.mjs'), JSON.stringify(snippets)], {
    encoding: 'utf8',
  });
  rmSync(dir, { recursive: true });
  if (stdout === '') throw new Error(stderr);
  for (const [index, rules] of (JSON.parse(stdout) as string[][]).entries())
    broken.set(String(snippets[index]), rules);
}, 60_000);

const rulesBroken = (...snippet: Snippet): readonly string[] => broken.get(String(snippet)) ?? ['not linted'];

describe('lint keeps the folders without I/O pure:', () => {
  test.each(OFFENCES)('it refuses %s', (text) => {
    expect(rulesBroken('sip', text).join()).toMatch(/no-restricted-(globals|properties|syntax)/);
  });

  test.each(['common', 'dialog', 'mesh/protocol', 'rehoming', 'schema'])('src/%s is one', (folder) => {
    expect(rulesBroken(folder, CLOCK)).toContain('no-restricted-properties');
  });

  test('it accepts a time that is passed as an argument, and a clock in src/proxy', () => {
    expect(rulesBroken('sip', GIVEN_TIME)).toEqual([]);
    expect(rulesBroken('proxy', CLOCK)).toEqual([]);
  });
});

describe('lint keeps the parsing of header values in src/sip:', () => {
  test.each(['dialog', 'rehoming', 'proxy'])(
    'it rejects a regular expression on a header in src/%s',
    (folder) => {
      expect(rulesBroken(folder, HEADER_EXPRESSION)).toEqual(['sip/no-header-expression']);
    },
  );

  test('it accepts one in src/sip', () => {
    expect(rulesBroken('sip', HEADER_EXPRESSION)).toEqual([]);
  });
});

test('lint rejects a function literal that is assigned to a property in the code of calls', () => {
  expect(rulesBroken('proxy/calls', ASSIGNED_FUNCTION)).toEqual(['no-restricted-syntax']);
});
