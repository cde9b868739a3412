import { expect, test } from '@jest/globals';
import { Descriptors } from '../../../src/runtime/descriptors.ts';

const limitsWith = (soft) => `Max processes  63  63  processes\nMax open files  ${soft}  524288  files\n`;

test.each([
  [200, 100],
  [1024, 768],
  [65_536, 63_536],
  ['unlimited', Infinity],
])('a limit of %s open files leaves %d for connections', (soft, connections) => {
  expect(new Descriptors(() => limitsWith(soft)).forConnections).toBe(connections);
});

test.each([
  ['EMFILE', true],
  ['ENOENT', false],
])('after a reading that fails with %s, the limit stays, and being used up is %s', (code, isUsedUp) => {
  const readings = [limitsWith(1024)];
  const descriptors = new Descriptors(() => {
    if (readings.length === 0) throw Object.assign(new Error(), { code });
    return readings.pop();
  });
  descriptors.read();
  expect(descriptors).toMatchObject({ limit: 1024, isUsedUp });
});
