import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { warningsAbout } from '../../src/proxy/base/config-warnings/config-warnings.ts';
import type { Parsed } from '../../src/schema/base/problem.ts';
import { facingListeners, parseProxyConfig, type ProxyConfig } from '../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { RECIPE_PAGES } from '../../scripts/generate/recipe-pages.ts';
import { readFile } from '../../scripts/repository.ts';
import { configsOfInit, withRecipe } from '../init-files.ts';
import { manifestsOfRecipe, RECIPES, specOfRecipe } from '../recipe-files.ts';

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

describe.each(RECIPES)('the recipe %s', (recipe) => {
  const file = `examples/recipes/${recipe}.yaml`;
  const spec = specOfRecipe(recipe);
  const setups = recipe === 'one-address' ? [BALANCER] : SETUPS;

  test('is shown on one page, which links to both of its files', () => {
    const pages = Object.keys(RECIPE_PAGES).filter((page) =>
      readFile(page).includes(`<!-- config of ${recipe}.yaml:`),
    );
    expect(pages).toHaveLength(1);
    for (const path of [file, manifestsOfRecipe(recipe)]) expect(readFile(pages[0])).toContain(`/${path})`);
  });

  test('has a valid SipCluster with the image of the docker push command', () => {
    valueOf(parseSipClusterSpec(spec));
    expect(spec.image).toMatch(/^registry\.example\/rehome/);
  });

  test('handles calls in the same way in a config file and in its SipCluster', () => {
    expect(behaviourOf(parse(readFile(file)), setups[0])).toEqual(behaviourOf(spec, setups[0]));
  });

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
