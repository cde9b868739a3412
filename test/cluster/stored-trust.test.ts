import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { trimOwn } from '../../src/operator/trimmed-objects.ts';
import { sipClusterDefinition } from '../../src/schema/resources/crd.ts';
import { API_VERSION, parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { until } from '../../workbench/until.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf, untilCrdsEstablished } from './chart-tools.ts';

const TIMEOUT_MS = 120_000;
const api = new ChartApi();
beforeAll(() => api.start(), TIMEOUT_MS);
afterAll(() => api.stop());

/** Gives a manifest to kubectl, and returns what the operator makes of the stored one. Only the one named `meant` has `trusted`. */
async function trustAfter(name, ...command) {
  const trusted = name === 'meant' ? true : undefined;
  const spec = { listeners: [{ name: 'phones', accounts: { secretName: 'accounts' }, trusted }] };
  const manifest = JSON.stringify({ apiVersion: API_VERSION, kind: 'SipCluster', metadata: { name }, spec });
  const printed = JSON.parse(
    await outputOf(api.kubectl([...command, '-o=json', '--show-managed-fields', '-f', '-'], manifest)),
  );
  const [stored] = printed.items ?? [printed];
  return parseSipClusterSpec(trimOwn(stored).spec).value.listeners[0].trusted;
}

async function install(definition, trusted) {
  await outputOf(api.kubectl(['apply', '--server-side', '-f', '-'], JSON.stringify(definition)));
  await untilCrdsEstablished((args) => api.kubectl(args));
  const isInForce = async () => (await trustAfter('new', 'create', '--dry-run=server')) === trusted;
  await until(isInForce, TIMEOUT_MS, 'the definition');
}

test(
  'a stored listener loses the default of release 0.8 after a server-side apply, and otherwise when its manifest is written again',
  async () => {
    await outputOf(api.kubectl(['apply', '--server-side', '-f', 'crds']));
    const former = structuredClone(sipClusterDefinition);
    const { spec } = former.spec.versions[0].schema.openAPIV3Schema.properties;
    spec.properties.listeners.items.properties.trusted.default = true;
    await install(former, true);
    await trustAfter('applied', 'apply');
    await trustAfter('created', 'create');
    await trustAfter('unowned', 'apply', '--server-side');
    await trustAfter('meant', 'apply', '--server-side');

    await install(sipClusterDefinition, false);
    expect(await trustAfter('applied', 'get')).toBe(true);
    expect(await trustAfter('applied', 'apply')).toBe(false);
    expect(await trustAfter('unowned', 'get')).toBe(false);
    expect(await trustAfter('meant', 'get')).toBe(true);
    expect(await trustAfter('created', 'get')).toBe(true);
    expect(await trustAfter('created', 'replace')).toBe(false);
  },
  TIMEOUT_MS,
);
