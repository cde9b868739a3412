import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { sipClusterSchema } from '../../src/schema/resources/sip-cluster-schema.ts';
import { chartValues } from '../../scripts/generate/chart-readme.ts';
import { readFile } from '../../scripts/repository.ts';

const { version } = JSON.parse(readFile('package.json')) as { version: string };

describe.each(['rehome-operator', 'rehome-cluster'])('helm/%s', (chart) => {
  const about = parse(readFile(`helm/${chart}/Chart.yaml`)) as { version: string; appVersion: string };

  test('has the version of the package', () => {
    expect([about.version, about.appVersion]).toEqual([version, version]);
  });

  test('describes every value', () => {
    const values = chartValues(chart);
    expect(values.length).toBeGreaterThan(0);
    expect(values.filter(({ doc }) => doc === '').map(({ path }) => path)).toEqual([]);
  });
});

interface ValuesSchema {
  properties?: Record<string, ValuesSchema>;
}

interface Rule {
  apiGroups: string[];
  resources: string[];
  resourceNames?: string[];
  verbs: string[];
}

/** Returns the RBAC rules of the operator for watched namespaces, with all options enabled. */
function operatorRules(): Rule[] {
  const template = readFile('helm/rehome-operator/templates/_helpers.tpl');
  const [, text = ''] = /define "rehome-operator.rules" -}}\n([\s\S]*?){{- end }}\n*$/.exec(template) ?? [];
  return parse(text.replaceAll(/^{{.*}}\n/gm, '')) as Rule[];
}

test('the schema of rehome-cluster has every value of the chart', () => {
  const schema = JSON.parse(readFile('helm/rehome-cluster/values.schema.json')) as ValuesSchema;
  const known = (path: string): boolean =>
    path.split('.').reduce<ValuesSchema | undefined>((within, key) => within?.properties?.[key], schema) !==
    undefined;
  const paths = chartValues('rehome-cluster').map(({ path }) => path);
  expect(paths.filter((path) => !known(path))).toEqual([]);
});

test('docs/start/install-kubernetes.md lists all permissions of the operator', () => {
  const page = readFile('docs/start/install-kubernetes.md');
  const [, table = ''] = /\n## Permissions\n([\s\S]*?)\n#+ /.exec(page) ?? [];
  const listed = table
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()))
    .flatMap(([, , , resources = '', verbs = '']) =>
      resources.split(', ').map((resource) => `${resource}: ${verbs}`),
    );
  const rules = operatorRules();
  expect(rules.length).toBeGreaterThan(8);
  const permissions = rules.flatMap(({ resources, resourceNames = [], verbs }) => {
    const names = resourceNames.map((name) => ` \`${name}\``).join();
    return resources.map((resource) => `${resource}${names}: ${verbs.join(', ')}`);
  });
  expect(permissions.filter((each) => !listed.includes(each))).toEqual([]);
});

test('the default image is the same in the charts, in SipClusters and in the Dockerfile', () => {
  const { image } = parse(readFile('helm/rehome-cluster/values.yaml')) as { image: { repository: string } };
  const { properties } = sipClusterSchema.json;
  expect(properties?.['image']?.default).toBe(`${image.repository}:${version}`);
  expect(readFile('Dockerfile')).toContain(`ARG VERSION=${version}\n`);
});
