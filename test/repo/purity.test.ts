import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';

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
const GIVEN_TIME = 'export const at = (ms: number): Date => new Date(ms);';
const SPREAD_LITERALS = [
  'export const point = { ...{ x: 1, y: 2 }, z: 3 };',
  'export const list = [...[1, 2], 3];',
  'export const list = [...([1, 2] as const), 3];',
];
const SPREAD_RESULTS = [
  'export const point = (flat: boolean) => ({ x: 1, ...(flat ? {} : { z: 3 }) });',
  'export const list = [...[1, 2].map(String), 3];',
];
const PURE_FOLDERS = [
  'src/common',
  'src/dialog',
  'src/mesh/protocol',
  'src/policy/rehoming',
  'src/policy/replacement',
  'src/schema',
];
const USERS_OF_SIP = ['src/dialog', 'src/policy/rehoming', 'src/policy/replacement', 'src/proxy'];
const FOLDERS_OF_EACH_KIND = ['src/sip', 'src/proxy', 'workbench', 'test'];

/** A function with 20 branches, which is more than the complexity limit. */
function branching(branch: (value: number) => string, around = (branches: string) => branches): string {
  const branches = Array.from({ length: 20 }, (_, value) => branch(value)).join('\n');
  return `export function square(value: number): number {\n${around(branches)}\nreturn 0;\n}`;
}
const MANY_IFS = branching((value) => `if (value === ${value}) return ${value ** 2};`);
const MANY_CASES = branching(
  (value) => `case ${value}: return ${value ** 2};`,
  (cases) => `switch (value) {\n${cases}\n}`,
);

// Rules that need types are off, because the judged text belongs to no project.
const PROGRAM = `import { ESLint } from '${ROOT}node_modules/eslint/lib/api.js';
import ts from '${ROOT}node_modules/typescript-eslint/dist/index.js';
const parserOptions = { projectService: false, program: null, project: false };
const untyped = { ...ts.configs.disableTypeChecked, languageOptions: { parserOptions } };
const eslint = new ESLint({ cwd: '${ROOT}', overrideConfig: [untyped] });
const rules = [];
for (const [folder, text] of JSON.parse(process.argv[2])) {
  const [result] = await eslint.lintText(text, { filePath: '${ROOT}' + folder + '/offence.ts' });
  rules.push(result.messages.map((message) => message.ruleId));
}
process.stdout.write(JSON.stringify(rules));
`;

type Snippet = readonly [folder: string, text: string];

const snippets: readonly Snippet[] = [
  ...OFFENCES.map((text): Snippet => ['src/sip', text]),
  ...PURE_FOLDERS.map((folder): Snippet => [folder, CLOCK]),
  ['src/sip', GIVEN_TIME],
  ['src/proxy', CLOCK],
  ...['src/sip', ...USERS_OF_SIP].map((folder): Snippet => [folder, HEADER_EXPRESSION]),
  ...FOLDERS_OF_EACH_KIND.flatMap((folder) => SPREAD_LITERALS.map((text): Snippet => [folder, text])),
  ...SPREAD_RESULTS.map((text): Snippet => ['src/proxy', text]),
  ['src/proxy', MANY_IFS],
  ['src/proxy', MANY_CASES],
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
    expect(rulesBroken('src/sip', text).join()).toMatch(/no-restricted-(globals|properties|syntax)/);
  });

  test.each(PURE_FOLDERS)('%s is one', (folder) => {
    expect(rulesBroken(folder, CLOCK)).toContain('no-restricted-properties');
  });

  test('it accepts a time that is passed as an argument, and a clock in src/proxy', () => {
    expect(rulesBroken('src/sip', GIVEN_TIME)).toEqual([]);
    expect(rulesBroken('src/proxy', CLOCK)).toEqual([]);
  });
});

describe('lint keeps the parsing of header values in src/sip:', () => {
  test.each(USERS_OF_SIP)('it rejects a regular expression on a header in %s', (folder) => {
    expect(rulesBroken(folder, HEADER_EXPRESSION)).toEqual(['sip/no-header-expression']);
  });

  test('it accepts one in src/sip', () => {
    expect(rulesBroken('src/sip', HEADER_EXPRESSION)).toEqual([]);
  });
});

describe('lint keeps lines from being packed:', () => {
  test.each(FOLDERS_OF_EACH_KIND)('it rejects the spread of a literal in %s', (folder) => {
    for (const text of SPREAD_LITERALS) expect(rulesBroken(folder, text)).toEqual(['no-restricted-syntax']);
  });

  test.each(SPREAD_RESULTS)('it accepts %s', (text) => {
    expect(rulesBroken('src/proxy', text)).toEqual([]);
  });
});

test('the complexity limit counts each if, but a switch only once', () => {
  expect(rulesBroken('src/proxy', MANY_IFS)).toEqual(['complexity']);
  expect(rulesBroken('src/proxy', MANY_CASES)).toEqual([]);
});
