import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { CHAIN, CORE, FEATURES } from '../../.dependency-cruiser.mjs';
import { readFile, ROOT } from '../../scripts/repository.ts';

/** ARCHITECTURE.md: the folders that each may import, apart from itself and `common`. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  common: [],
  migrations: [],
  sip: [],
  dialog: ['sip'],
  'mesh/protocol': ['migrations'],
  'policy/rehoming': ['sip', 'dialog', 'mesh/protocol'],
  'policy/replacement': ['sip', 'dialog'],
  'policy/sites': ['dialog', 'mesh/protocol'],
  'policy/reach': [],
  schema: ['migrations'],
  runtime: [],
  'mesh/node': ['mesh/protocol', 'schema', 'runtime'],
  reconcile: ['schema'],
  kube: ['schema', 'runtime'],
  operator: ['schema', 'mesh/protocol', 'mesh/node', 'reconcile', 'kube', 'runtime', 'migrations'],
  proxy: [
    'sip',
    'dialog',
    'mesh/protocol',
    'policy/rehoming',
    'policy/replacement',
    'policy/sites',
    'policy/reach',
    'schema',
    'runtime',
    'mesh/node',
  ],
  cli: ['sip', 'policy/reach', 'schema', 'reconcile', 'kube', 'operator', 'proxy', 'runtime'],
};
const FOLDERS = Object.keys(MAY_IMPORT);
const PURE = [
  'common',
  'sip',
  'dialog',
  'mesh/protocol',
  'policy/rehoming',
  'policy/replacement',
  'policy/sites',
  'policy/reach',
  'schema',
  'reconcile',
  'migrations',
];
/** For each folder, the file that others import; the proxy may use only some of `schema`. */
const TARGETS: Readonly<Record<string, string>> = { schema: 'reports/pod-report' };

const PROXY = [...CORE, ...Object.keys(FEATURES)];
const UNLISTED = ['unlisted', 'b2bua/unlisted'];

/** What dependency-cruiser prints with the repository's rules, run in a folder. */
function depcruise(argv: readonly string[], folder: string): string {
  const command = [
    `${ROOT}node_modules/.bin/depcruise`,
    '--config',
    `${ROOT}.dependency-cruiser.mjs`,
    ...argv,
  ];
  // Its JSON exceeds the default of 1 MiB, beyond which Node cuts the output off.
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: Infinity } as const;
  const { error, stdout, stderr } = spawnSync(process.execPath, command, options);
  if (error !== undefined) throw error;
  return `${stdout}${stderr}`;
}

interface Violation {
  from: string;
  to: string;
}

let dir = '';
const broken = new Set<string>();
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'rehome-layers-'));
  writeFileSync(join(dir, 'tsconfig.json'), '{ "compilerOptions": { "allowImportingTsExtensions": true } }');
  for (const part of ['reports', 'resources']) mkdirSync(join(dir, 'src/schema', part), { recursive: true });
  for (const from of FOLDERS) {
    mkdirSync(join(dir, 'src', from), { recursive: true });
    writeFileSync(join(dir, 'src', from, `${TARGETS[from] ?? 'target'}.ts`), 'export const target = 1;\n');
    for (const to of FOLDERS) {
      const up = '../'.repeat(from.split('/').length);
      const text = `import { target } from '${up}${to}/${TARGETS[to] ?? 'target'}.ts';\nexport const copy = target;\n`;
      if (to !== from) writeFileSync(join(dir, 'src', from, `of-${basename(to)}.ts`), text);
    }
    writeFileSync(
      join(dir, 'src', from, 'of-fs.ts'),
      "import { readFileSync } from 'node:fs';\nexport const read = readFileSync;\n",
    );
  }
  writeFileSync(join(dir, 'src/schema/resources/crd.ts'), 'export const target = 1;\n');
  writeFileSync(join(dir, 'src/proxy/of-crd.ts'), "export { target } from '../schema/resources/crd.ts';\n");
  writeFileSync(
    join(dir, 'src/sip/here.ts'),
    "export { there } from './there.ts';\nexport const here = 1;\n",
  );
  writeFileSync(
    join(dir, 'src/sip/there.ts'),
    "export { here } from './here.ts';\nexport const there = 1;\n",
  );
  for (const from of [...PROXY, ...UNLISTED]) {
    const up = '../'.repeat(from.split('/').length);
    const write = (file, text) => writeFileSync(join(dir, 'src/proxy', from, file), text);
    mkdirSync(join(dir, 'src/proxy', from), { recursive: true });
    write('target.ts', 'export const target = 1;\n');
    write('editor.ts', `export { EDIT } from '${up}base/edit-key.ts';\n`);
    for (const to of [...PROXY, ...UNLISTED])
      write(`${importOf(to)}.ts`, `export type * from '${up}${to}/target.ts';\n`);
  }
  writeFileSync(join(dir, 'src/proxy/base/edit-key.ts'), 'export const EDIT = 1;\n');
  const { summary } = JSON.parse(depcruise(['src', '-T', 'json'], dir)) as {
    summary: { violations: Violation[] };
  };
  for (const { from, to } of summary.violations) broken.add(`${from} ${to}`);
});
afterAll(() => {
  rmSync(dir, { recursive: true });
});

/** The name of the file that imports a part of the proxy. */
function importOf(part: string): string {
  return `of-${part.replace('/', '-')}`;
}

function isRefused(file: string): boolean {
  return [...broken].some((violation) => violation.startsWith(`src/${file}.ts `));
}

describe.each(FOLDERS)('src/%s', (from) => {
  test('imports what ARCHITECTURE.md lets it import, and nothing else', () => {
    const others = FOLDERS.filter((to) => to !== from);
    expect(others.filter((to) => !isRefused(`${from}/of-${basename(to)}`))).toEqual(
      others.filter((to) => to === 'common' || MAY_IMPORT[from]?.includes(to)),
    );
  });

  test(`${PURE.includes(from) ? 'may not' : 'may'} import Node’s own modules`, () => {
    expect(isRefused(`${from}/of-fs`)).toBe(PURE.includes(from));
  });
});

function foldersIn(folder: string): string[] {
  const entries = readdirSync(ROOT + folder, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

function rowsOf(page: string, folder: string): string[] {
  const rows = readFile(page).matchAll(new RegExp(`^\\| \\[?\`${folder}/([\\w-]+)\``, 'gm'));
  return [...rows].map(([, name]) => name);
}

test('ARCHITECTURE.md lists the folders of src/proxy in the order of their chain', () => {
  expect(rowsOf('ARCHITECTURE.md', 'src/proxy')).toEqual(CHAIN);
  expect(foldersIn('src/proxy').sort()).toEqual(CHAIN.toSorted());
});

test.each([
  'policy',
  'proxy/routing',
  'proxy/cdr',
  'proxy/calls',
  'proxy/b2bua',
  'proxy/failover',
  'proxy/admin',
])('the README of src/%s lists its subfolders', (folder) => {
  expect(rowsOf(`src/${folder}/README.md`, `src/${folder}`).sort()).toEqual(
    foldersIn(`src/${folder}`).sort(),
  );
});

test.each([...PROXY, ...UNLISTED])(
  'src/proxy/%s imports only what its rule lists, even for types',
  (from) => {
    const allowed = [...PROXY, ...UNLISTED].filter((to) => !isRefused(`proxy/${from}/${importOf(to)}`));
    const listed = CORE.includes(from)
      ? CORE.slice(0, CORE.indexOf(from))
      : [...CORE, ...(FEATURES[from] ?? [])];
    const placeOf = (part) => CHAIN.indexOf(part.split('/')[0]);
    const others = listed.filter((to) => placeOf(from) < 0 || placeOf(to) <= placeOf(from));
    expect(new Set(allowed)).toEqual(new Set([from, ...others]));
  },
);

test('only the core gets the key to the editable record of a call', () => {
  const parts = ['calls', 'calls/keep-alive', 'calls/leg-swap', 'unlisted'];
  expect(parts.filter((from) => !isRefused(`proxy/${from}/editor`))).toEqual(['calls']);
});

test('no operation imports another one', () => {
  const operations = [
    'calls/keep-alive',
    'failover/relays',
    'failover/server-replacement',
    'b2bua/transfers',
  ];
  expect(operations.flatMap((name) => FEATURES[name]).filter((name) => operations.includes(name))).toEqual(
    [],
  );
});

test.each([
  'calls/rehoming',
  'calls/keep-alive',
  'failover/server-drain',
  'failover/relays',
  'failover/server-replacement',
])('the way of a plain call does not import %s', (feature) => {
  expect(isRefused(`proxy/b2bua/dispatch/${importOf(feature)}`)).toBe(true);
});

test('the proxy sees no custom resources', () => {
  expect(isRefused('proxy/of-crd')).toBe(true);
});

test('an import cycle is refused', () => {
  expect(isRefused('sip/here') || isRefused('sip/there')).toBe(true);
});

test('the repository itself follows the rules', () => {
  expect(depcruise(['src', 'workbench', '-T', 'err'], ROOT)).toContain('no dependency violations found');
});
