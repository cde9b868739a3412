import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { TestPod } from '../test-pod.ts';

test('a pod has a handler for every kind of pod message', () => {
  const source = readFileSync(
    new URL('../../../../src/proxy/cluster/pod-message.ts', import.meta.url),
    'utf8',
  );
  const table = source.slice(source.indexOf('union({'));
  const declared = [...table.matchAll(/^ {2}(\w+): \[/gm)].map(([, kind]) => kind);
  expect(new TestPod().pod.inbox.kinds.sort()).toEqual(declared.sort());
});

test('a second handler for a kind is refused', () => {
  expect(() => new TestPod().pod.inbox.on('emit', () => undefined)).toThrow('two handlers');
});
