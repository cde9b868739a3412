import { expect, test } from '@jest/globals';
import { licenceFiles } from '../../scripts/bundle-program.mjs';

test.each([
  ['yaml', 'LICENSE'],
  ['stream-buffers', 'UNLICENSE'],
  ['pg-types', 'README.md'],
  ['pgpass', 'README.md'],
])('the licence of %s is shipped from its %s', (name, file) => {
  expect(licenceFiles(`node_modules/${name}`)).toEqual([`node_modules/${name}/${file}`]);
});

test('a README without a licence text fails the build', () => {
  expect(() => licenceFiles('workbench')).toThrow('workbench has no licence text');
});
