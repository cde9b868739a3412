import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { warningsAbout } from '../../src/proxy/base/config-warnings/config-warnings.ts';
import type { Parsed } from '../../src/schema/base/problem.ts';
import { facingListeners, parseProxyConfig, type ProxyConfig } from '../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';
import { configsOfInit, withRecipe } from '../init-files.ts';

/** Fields that say where something is, which differs between Kubernetes and machines. */
const PLACES = [
  'addresses',
  'service',
  'contact',
  'contactTransports',
  'directory',
  'tls',
  'bind',
  'port',
  'sources',
  'advertise',
  'hostPort',
  'file',
  'configMaps',
  'configMap',
  'secretName',
  'services',
  'image',
  'replicas',
];

/** These are about Kubernetes itself. The static form of the second is docs/configure/sites.md, with a test of its own. */
const ABOUT_KUBERNETES = ['billing.md', 'clouds.md', 'gitops.md', 'two-sites.md'];

/** This has no SipCluster. test/sipp/cdr-postgres.test.ts runs its queries. */
const ABOUT_SQL = 'billing.md';

const recipes = readdirSync(`${ROOT}docs/configure/recipes`).filter(
  (page) => !ABOUT_KUBERNETES.includes(page) && page !== ABOUT_SQL,
);
const pages = recipes.map((page) => {
  const text = readFile(`docs/configure/recipes/${page}`);
  const blocks = [...text.matchAll(/^```yaml\n(apiVersion: .*\nkind: SipCluster\n[\s\S]*?)^```$/gm)];
  const links = [...text.matchAll(/\]\(\.\.\/\.\.\/\.\.\/(examples\/recipes\/[\w-]+\.yaml)\)/g)];
  return {
    page,
    specs: blocks.map(([, yaml = '']) => (parse(yaml) as { spec: unknown }).spec),
    files: links.map(([, file = '']) => file),
  };
});

function valueOf<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

const BALANCER = { balancer: '198.51.100.1,10.0.0.1', 'balancer-tls': 'sip.example' };
const SETUPS = [{}, { floating: '10.0.0.10' }, { balancer: BALANCER.balancer }];

function configOf(file: string, options = {}): ProxyConfig {
  return valueOf(parseProxyConfig(withRecipe(configsOfInit(options)[0], parse(readFile(file)))));
}

/** What decides how calls are handled, once these settings are added to a file of `rehome init`. */
function behaviourOf(settings, options): object {
  const { listeners, routes, targets, registrations } = withRecipe(configsOfInit(options)[0], settings);
  const byListener = routes.toSorted((one, other) => one.from.localeCompare(other.from));
  const text = JSON.stringify({ listeners, routes: byListener, targets, registrations }, (field, value) =>
    PLACES.includes(field) ? undefined : value,
  );
  return JSON.parse(text);
}

describe.each(pages)('docs/configure/recipes/$page', ({ files, page, specs }) => {
  const setups = page === 'one-address.md' ? [BALANCER] : SETUPS;

  test('links to a file for each of its SipClusters, which handles calls in the same way', () => {
    expect(files).not.toEqual([]);
    for (const spec of specs) valueOf(parseSipClusterSpec(spec));
    expect(files.map((file) => behaviourOf(parse(readFile(file)), setups[0]))).toEqual(
      specs.map((spec) => behaviourOf(spec, setups[0])),
    );
  });

  describe.each(files)('%s', (file) => {
    test('repeats nothing about the cluster and its machines', () => {
      expect(readFile(file)).not.toMatch(/\b(?:roster|mesh|http|dataDir|bind|advertise):/);
    });

    test.each(setups)('fits the files of "rehome init" with %j, without a warning', (options) => {
      const config = configOf(file, options);
      const ports = config.listeners.map(({ port }) => port);
      expect([warningsAbout(config), [...new Set(ports)]]).toEqual([[], ports]);
    });

    test('lets each of its targets call the listener that faces it', () => {
      const config = configOf(file, setups[0]);
      const facing = facingListeners(config);
      const refused = config.targets.flatMap(({ addresses, name, sources }) => {
        const callers = sources ?? addresses.map(({ address }) => address);
        const listeners = config.listeners.filter((each) => each.sources && facing.get(name)?.has(each.name));
        return callers.filter((caller) => listeners.some((each) => !each.sources.includes(caller)));
      });
      expect(refused).toEqual([]);
    });
  });
});

test('each file in examples/recipes belongs to a recipe', () => {
  const files = readdirSync(`${ROOT}examples/recipes`).filter((file) => file.endsWith('.yaml'));
  expect(files.map((file) => `examples/recipes/${file}`).sort()).toEqual(
    pages.flatMap((page) => page.files).sort(),
  );
});
