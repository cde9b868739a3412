import { describe, expect, test } from '@jest/globals';
import { dialogShardDefinition, sipClusterDefinition } from '../../../../src/schema/resources/crd.ts';
import { parseDialogShardSpec } from '../../../../src/schema/resources/dialog-shard.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { fullShardSpec, fullSpec } from '../../../cluster/full-spec.ts';
import { breaksOf } from '../../../cluster/schema-breaks.ts';

// The same documents are sent to a real API server in test/cluster/crd-forms.test.ts.
describe.each([
  ['SipCluster', sipClusterDefinition, fullSpec(), parseSipClusterSpec],
  ['DialogShard', dialogShardDefinition, fullShardSpec(), parseDialogShardSpec],
] as const)('a %s with every field', (_kind, definition, spec, parse) => {
  const schema = definition.spec.versions[0]?.schema.openAPIV3Schema.properties?.['spec'] ?? {};

  test('covers the schema and is valid', () => {
    expect(() => breaksOf(schema, spec)).not.toThrow();
    expect(parse(spec)).toMatchObject({ ok: true });
  });

  test('is rejected at every field whose bound it exceeds', () => {
    const breaks = breaksOf(schema, spec);
    expect(breaks.length).toBeGreaterThan(10);
    const unnoticed = breaks.filter(({ document, place }) => {
      const parsed = parse(document);
      return parsed.ok || !parsed.problems.some(({ path }) => path.startsWith(`spec${place}`));
    });
    expect(unnoticed.map(({ field, bound }) => `${field}: ${bound}`)).toEqual([]);
  });
});
