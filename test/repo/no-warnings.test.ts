import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ROOT, readFile } from '../../scripts/repository.ts';
import { readProxyConfig } from '../../src/cli/config-file/proxy-config-file.ts';
import { warningsAbout } from '../../src/proxy/base/config-warnings/config-warnings.ts';
import { routingWarnings } from '../../src/proxy/base/config-warnings/routing-warnings.ts';
import { defaultCallers, listenersByTarget } from '../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { parseAllDocuments } from 'yaml';
import { configsOfInit } from '../init-files.ts';
import { LAST_RELEASE } from '../releases/recordings.ts';

// static-recipes.test.ts adds each recipe to the files of `rehome init`, and the tests of the chart read its values.

const folder = mkdtempSync(join(tmpdir(), 'rehome-shipped-'));
afterAll(() => rmSync(folder, { recursive: true }));

function filesIn(path) {
  const names = readdirSync(`${ROOT}${path}`, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.yaml')).map((name) => `${path}/${name}`);
}

function complaintsAbout(path, environment = {}) {
  const read = readProxyConfig(path, environment);
  return read.ok ? warningsAbout(read.value) : read.problems;
}

const EXAMPLES = filesIn('examples');
const CONFIG_FILES = [...EXAMPLES, ...filesIn(`test/releases/${LAST_RELEASE}/init`)].filter((file) =>
  /^roster:/m.test(readFile(file)),
);
const SPECS = EXAMPLES.flatMap((file) =>
  parseAllDocuments(readFile(file))
    .map((document) => document.toJS())
    .flatMap(({ kind, spec }) => (kind === 'SipCluster' ? [[file, parseSipClusterSpec(spec)]] : [])),
);

test.each(CONFIG_FILES)('%s loads without a warning', (file) => {
  expect(complaintsAbout(`${ROOT}${file}`, { POD_NAME: 'fra-0', POD_IP: '127.0.0.11' })).toEqual([]);
});

test.each([
  {},
  { country: 'no' },
  { machines: '10.0.0.11,10.0.0.12', witness: '10.0.0.13', floating: '10.0.0.10' },
  { 'trunk-sources': '192.0.2.0/24', relays: '10.0.0.31:2223' },
  { 'trunk-user': '4930123', 'trunk-password-file': `${ROOT}examples/recipes/carrier/password` },
  { balancer: '198.51.100.1,10.0.0.1', 'balancer-tls': 'sip.example' },
])('the files of "rehome init" with %j load without a warning', (options) => {
  const file = join(folder, 'config.yaml');
  for (const config of configsOfInit(options)) {
    writeFileSync(file, JSON.stringify(config));
    expect(complaintsAbout(file)).toEqual([]);
  }
});

test.each(SPECS)('the SipCluster of %s loads without a warning', (_file, parsed) => {
  expect(parsed.ok ? routingWarnings(parsed.value) : parsed.problems).toEqual([]);
});

test.each(SPECS)(
  'in %s, no target may call at a listener whose routes lead to it',
  (_file, { value: spec }) => {
    const callers = defaultCallers(spec);
    const loops = spec.listeners.flatMap(({ name, sources }) => {
      const routes = spec.routes.filter(
        ({ from, match }) => from === name && !match?.account && !match?.source,
      );
      const called = sources ? [] : [...listenersByTarget({ routes, targets: spec.targets }).keys()];
      return called.filter((target) => callers.get(name)?.admitted.has(target) !== false);
    });
    expect(loops).toEqual([]);
  },
);
