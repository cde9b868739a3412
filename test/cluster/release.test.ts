import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { HELM, KUBECTL, objectsIn, outputOf, runTool } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

const { version } = JSON.parse(readFile('package.json')) as { version: string };
const FILES = [
  'SHA256SUMS',
  'crds.yaml',
  'install.yaml',
  'kustomize',
  `kustomize-${version}.tgz`,
  `rehome-cluster-${version}.tgz`,
  `rehome-operator-${version}.tgz`,
  'sbom.spdx.json',
];

let folder = '';

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-release-'));
  await outputOf(runTool(join(ROOT, 'scripts/release'), [folder]));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe('a release', () => {
  test('has all files, with their checksums', async () => {
    // Where docker is, there is an image, too.
    expect(
      readdirSync(folder)
        .filter((file) => file !== 'image.tar')
        .sort(),
    ).toEqual([...FILES].sort());
    const check = `cd ${folder} && sha256sum --check --strict SHA256SUMS`;
    expect(await outputOf(runTool('bash', ['-c', check]))).toContain('install.yaml: OK');
  });

  test('has a kustomize base with the same objects as the plain manifest', async () => {
    const built = objectsIn(await outputOf(runTool(KUBECTL, ['kustomize', join(folder, 'kustomize')])));
    const plain = objectsIn(await outputOf(runTool('cat', [join(folder, 'install.yaml')])));
    const namesOf = (objects: typeof built): string[] =>
      objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`).sort();
    expect(namesOf(built)).toEqual(namesOf(plain));
    expect(namesOf(plain)).toEqual(
      expect.arrayContaining(['Namespace rehome-system', 'Deployment rehome-operator']),
    );
  });

  test('has charts that can be rendered', async () => {
    for (const chart of ['rehome-operator', 'rehome-cluster']) {
      const file = join(folder, `${chart}-${version}.tgz`);
      expect(objectsIn(await outputOf(runTool(HELM, ['template', 'calls', file]))).length).toBeGreaterThan(0);
    }
  });

  test('lists the packages that the program uses', async () => {
    const { packages } = JSON.parse(await outputOf(runTool('cat', [join(folder, 'sbom.spdx.json')]))) as {
      packages: { name: string }[];
    };
    const names = packages.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['prom-client', 'winston', 'yaml']));
    expect(names).not.toContain('jest');
  });
});
