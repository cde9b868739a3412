import { expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from '../sample-spec.ts';

function problemsIn(changes: Record<string, unknown>): string[] {
  const parsed = parseSipClusterSpec(sampleSpec(changes));
  return parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`);
}

test.each(['labels', 'annotations'])('service.%s cannot have malformed or reserved keys', (field) => {
  const keys = ['example.org/a', 'a b', 'sip.rehome.dev/cluster'];
  expect(problemsIn({ service: { [field]: Object.fromEntries(keys.map((key) => [key, 'x'])) } })).toEqual(
    keys.slice(1).map((key) => `spec.service.${field}.${key} CONFIG_VALUE`),
  );
});

test('service.listeners must refer to existing listeners', () => {
  expect(problemsIn({ service: { listeners: ['none'] } })).toEqual([
    'spec.service.listeners[0] CONFIG_REFERENCE',
  ]);
});
