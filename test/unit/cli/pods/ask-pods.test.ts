import { expect, test } from '@jest/globals';
import { askPods, memberAt, PageError, podAt } from '../../../../src/cli/pods/ask-pods.ts';

const failing = (error: Error) => ({ name: 'edge-0', read: () => Promise.reject(error) });

test.each([
  ['refuses the token', failing(new PageError(403, 'forbidden')), true],
  ['has no known address', memberAt('edge-1', undefined, podAt('127.0.0.1', null)), true],
  ['is busy, whatever its words', failing(new PageError(503, 'HTTP 403 --url')), false],
])('it is known whether waiting helps with a pod that %s', async (_what, pod, isBarred) => {
  expect(await askPods([pod], '/debug/status')).toMatchObject({ isBarred });
});
