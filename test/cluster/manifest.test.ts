import { cpSync, appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { MANIFEST, renderedManifest } from '../../scripts/generate/manifest.ts';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, KUBECTL, objectsIn, outputOf, runTool, untilCrdsEstablished } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

const EXAMPLE = 'examples/kustomize';
const { version } = JSON.parse(readFile('package.json'));

const ofKind = (objects, kind) => objects.filter((object) => object.kind === kind);
const operatorIn = (objects) => ofKind(objects, 'Deployment')[0].spec.template.spec.containers[0];
const policyIn = (objects) =>
  JSON.parse(operatorIn(objects).env.find(({ name }) => name === 'REHOME_POLICY').value);

async function built(folder) {
  return objectsIn(await outputOf(runTool(KUBECTL, ['kustomize', folder])));
}

describe('deploy/install.yaml', () => {
  test('is what scripts/manifest.mjs writes', () => {
    expect(readFile(MANIFEST)).toBe(renderedManifest(HELM));
  });

  test('has the recommended labels on all objects, and none of Helm', () => {
    const keys = ['component', 'instance', 'name', 'part-of', 'version'];
    for (const { kind, metadata } of objectsIn(readFile(MANIFEST))) {
      const labels = Object.keys(metadata.labels).filter((key) => !key.startsWith('rbac.'));
      expect([kind, labels.sort()]).toEqual([kind, keys.map((key) => `app.kubernetes.io/${key}`)]);
    }
  });
});

describe('examples/kustomize', () => {
  let objects;
  beforeAll(async () => {
    objects = await built(EXAMPLE);
  });

  test('sets the image of operator and proxies with one entry', () => {
    const image = `registry.example/rehome:${version}`;
    expect([operatorIn(objects).image, ofKind(objects, 'SipCluster')[0].spec.image]).toEqual([image, image]);
  });

  test('allows hostNetwork as the chart does, and nothing else', async () => {
    const release = ['rehome-operator', 'helm/rehome-operator', '-n', 'rehome-system'];
    const values = ['--set', 'policy.hostNetwork=true', '--set', 'crds.enabled=false'];
    const chart = objectsIn(await outputOf(runTool(HELM, ['template', ...release, ...values])));
    // Kustomize adds blank lines to folded text.
    const compact = (spec) => JSON.parse(JSON.stringify(spec).replaceAll('\\n\\n', '\\n'));
    const admission = (all) =>
      Object.fromEntries(
        ofKind(all, 'ValidatingAdmissionPolicy').map(({ metadata, spec }) => [metadata.name, compact(spec)]),
      );
    expect(admission(objects)).toEqual(admission(chart));
    expect(policyIn(objects)).toEqual({ hostNetwork: true });
  });

  test('allows a Secret with the patches of the manual', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rehome-manifest-'));
    try {
      for (const each of ['deploy', EXAMPLE])
        cpSync(join(ROOT, each), join(folder, each), { recursive: true });
      const [patches] = /^patches:\n[^`]*/m.exec(readFile('docs/start/install-kubernetes.md'));
      appendFileSync(join(folder, EXAMPLE, 'kustomization.yaml'), patches);
      const patched = await built(join(folder, EXAMPLE));
      expect(policyIn(patched)).toEqual({ hostNetwork: true, secrets: ['telephony/trunk'] });
      const actions = ofKind(patched, 'ValidatingAdmissionPolicyBinding').map(({ spec }) => [
        spec.policyName,
        spec.validationActions,
      ]);
      expect(Object.fromEntries(actions)).toEqual({
        'rehome-system.rehome-operator': ['Audit'],
        'rehome-system.rehome-operator.own': ['Deny'],
      });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

describe('a client-side apply', () => {
  const api = new ChartApi();
  beforeAll(() => api.start());
  afterAll(() => api.stop());

  test('installs the manifest in one command, and the base then restarts no operator', async () => {
    expect(await outputOf(api.kubectl(['apply', '-f', MANIFEST]))).toContain('rehome-operator created');
    await untilCrdsEstablished((args) => api.kubectl(args));
    const template = [
      'get',
      'deployment/rehome-operator',
      '-n',
      'rehome-system',
      '-o=jsonpath={.spec.template}',
    ];
    const before = await outputOf(api.kubectl(template));
    await outputOf(api.kubectl(['apply', '-k', 'deploy']));
    expect(await outputOf(api.kubectl(template))).toBe(before);
  });
});
