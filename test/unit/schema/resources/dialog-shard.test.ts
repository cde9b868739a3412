import { describe, expect, test } from '@jest/globals';
import {
  checkDialogShardChange,
  checkDialogShardName,
  parseDialogShardSpec,
} from '../../../../src/schema/resources/dialog-shard.ts';

function problemsIn(spec: unknown): string[] {
  const parsed = parseDialogShardSpec(spec);
  return parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`);
}

test('a DialogShard has no group and no preferred pods by default', () => {
  expect(parseDialogShardSpec({ clusterRef: 'edge' })).toEqual({
    ok: true,
    value: { clusterRef: 'edge', group: '', preferredPods: [] },
  });
});

test.each<[object, string]>([
  [{}, 'spec.clusterRef CONFIG_REQUIRED'],
  [{ clusterRef: 'edge', group: 'a;b' }, 'spec.group CONFIG_VALUE'],
  [{ clusterRef: 'edge', preferredPods: 'edge-0' }, 'spec.preferredPods CONFIG_TYPE'],
  [{ clusterRef: 'edge', preferredPods: ['x', 'x'] }, 'spec.preferredPods[1] CONFIG_DUPLICATE'],
  [{ clusterRef: 'edge', preferedPods: [] }, 'spec.preferedPods CONFIG_UNKNOWN_KEY'],
])('the spec %j is rejected', (spec, problem) => {
  expect(problemsIn(spec)).toEqual([problem]);
});

test.each([undefined, null, 'text', []])('%j is not a spec', (spec) => {
  expect(problemsIn(spec)).toEqual(['spec CONFIG_TYPE']);
});

test('the name of a DialogShard has at most 63 characters', () => {
  expect(checkDialogShardName('a'.repeat(63))).toEqual([]);
  expect(checkDialogShardName('a'.repeat(64)).map(({ path }) => path)).toEqual(['metadata.name']);
});

describe('a change of a DialogShard', () => {
  const old = { clusterRef: 'edge', group: '', preferredPods: [] };

  test('can replace the preferred pods and the group', () => {
    expect(checkDialogShardChange(old, { ...old, group: 'premium', preferredPods: ['edge-1'] })).toEqual([]);
  });

  test('cannot replace the cluster', () => {
    const problems = checkDialogShardChange(old, { ...old, clusterRef: 'core' });
    expect(problems.map(({ path }) => path)).toEqual(['spec.clusterRef']);
  });
});
