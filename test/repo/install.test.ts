import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { fieldsOf } from '../../src/schema/base/field-names.ts';
import { sipClusterSchema } from '../../src/schema/resources/sip-cluster-schema.ts';
import { chartValues } from '../../scripts/generate/chart-readme.ts';
import { RECIPE_PAGES } from '../../scripts/generate/recipe-pages.ts';
import { readFile } from '../../scripts/repository.ts';

const PAGES = [
  'docs/start/install-kubernetes.md',
  'docs/start/clouds.md',
  'helm/rehome-operator/README.md',
  'helm/rehome-cluster/README.md',
];

/** A YAML document on a page: a SipCluster, or values for its chart. */
interface Shown {
  kind?: string;
  image?: { repository: string };
  spec: Record<string, unknown>;
}

// A block that begins with `listeners` or `targets` is from a config file, which static-recipes.test.ts checks.
// One with `patches` is for Kustomize, one with `data` for Argo CD, and a Certificate for cert-manager.
const shown = PAGES.flatMap((page) =>
  [
    ...readFile(page).matchAll(
      /^```yaml\n(?!listeners:|targets:|patches:|data:|apiVersion: cert-manager)([\s\S]*?)^```$/gm,
    ),
  ].map(([, text = '']): [page: string, document: Shown] => [page, parse(text) as Shown]),
);

test('the installation on Kubernetes shows examples/helm-values.yaml as it is', () => {
  const values = readFile('examples/helm-values.yaml').replace(/^#.*\n/gm, '');
  expect(readFile('docs/start/install-kubernetes.md')).toContain(`\`\`\`yaml\n${values}\`\`\`\n`);
});

describe('the YAML on the installation pages', () => {
  test('is a valid SipCluster, or valid values for its chart', () => {
    expect(shown.length).toBeGreaterThan(2);
    for (const [page, { spec }] of shown) {
      const parsed = parseSipClusterSpec(spec);
      expect([page, parsed.ok ? [] : parsed.problems]).toEqual([page, []]);
    }
  });

  test('uses the image of the docker push command', () => {
    for (const [page, { kind, image, spec }] of shown) {
      const named = kind === 'SipCluster' ? spec['image'] : image?.repository;
      expect([page, named]).toEqual([page, expect.stringMatching(/^registry\.example\/rehome/)]);
    }
  });

  test.each([...new Set([...PAGES, ...Object.keys(RECIPE_PAGES)])])(
    '%s sets only existing values of the charts',
    (page) => {
      const known = ['rehome-operator', 'rehome-cluster'].flatMap(chartValues).map(({ path }) => path);
      const set = [...readFile(page).matchAll(/--set ([\w.]+)=/g)].map(([, path = '']) => path);
      // The chart passes all of `spec` on, also the fields that its values leave out.
      const fields = fieldsOf(sipClusterSchema.json).map((path) => `spec.${path}`);
      expect(set.filter((path) => !known.includes(path) && !fields.includes(path))).toEqual([]);
    },
  );
});
