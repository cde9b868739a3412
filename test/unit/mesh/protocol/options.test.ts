import { expect, test } from '@jest/globals';
import { compileOptions, type MeshOptions } from '../../../../src/mesh/protocol/options.ts';

const MEMBERS = ['A', 'B', 'C'].map((pod) => ({ pod, role: 'proxy' as const }));

function compile(changes: Partial<MeshOptions>): () => void {
  const source = { read: () => undefined };
  return () =>
    compileOptions({
      self: { pod: 'A', bootId: 'a1' },
      roster: { number: 1, members: MEMBERS },
      shards: ['T'],
      source,
      protectTimeoutMs: 50,
      ...changes,
    });
}

test('compileOptions rejects a lease that is too long for suspectAfter', () => {
  expect(compile({ isolationAfterMs: 900 })).toThrow(/isolationAfterMs/);
  expect(compile({ isolationAfterMs: 800 })).not.toThrow();
});

test('compileOptions rejects a roster that names a pod twice', () => {
  expect(compile({ roster: { number: 1, members: [...MEMBERS, ...MEMBERS.slice(0, 1)] } })).toThrow(/twice/);
});
