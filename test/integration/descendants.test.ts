import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { watchDescendants } from '../descendants.mjs';

test('processes that a test leaves are killed with their children, and earlier ones are not', async () => {
  const earlier = spawn('cat');
  const killLeftovers = watchDescendants();
  const left = spawn('sh', ['-c', 'sleep 1000 & echo started; wait']);
  await once(left.stdout, 'data');

  killLeftovers();

  // The output stays open as long as `sleep` lives.
  expect(await once(left, 'close')).toEqual([null, 'SIGKILL']);
  earlier.stdin.end();
  expect(await once(earlier, 'close')).toEqual([0, null]);
});
