import { afterEach, expect, jest, test } from '@jest/globals';
import { ProxyMetrics } from '../../../../src/proxy/base/metrics.ts';
import { newRuntime } from '../../../../src/proxy/base/runtime.ts';
import { newLogger } from '../../../../src/runtime/logger.ts';

afterEach(() => {
  jest.restoreAllMocks();
});

test('the lines of one task are written together as soon as it has ended', async () => {
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const { writeLine } = newRuntime(newLogger('silent', {}), new ProxyMetrics());
  for (const lines of [['first', 'second'], ['third']]) {
    for (const line of lines) writeLine(line);
    await new Promise((resolve) => {
      process.nextTick(resolve);
    });
  }
  expect(write.mock.calls).toEqual([['first\nsecond\n'], ['third\n']]);
});
