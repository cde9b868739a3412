import { expect, test } from '@jest/globals';
import { differingPackages } from '../../../bench/against/packages.ts';

function lockFile(kind, versions) {
  const entries = Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }]);
  return { packages: { '': { [kind]: versions }, ...Object.fromEntries(entries) } };
}

const PRESENT = lockFile('devDependencies', { node: '24.1.0', ws: '8.0.0', yaml: '2.0.0' });

test('a commit can share packages that have the same versions, however they are declared', () => {
  expect(differingPackages(lockFile('dependencies', { node: '24.1.0', ws: '8.0.0' }), PRESENT)).toEqual([]);
});

test.each(['dependencies', 'devDependencies'])(
  '%s that are missing or have another version are named',
  (kind) => {
    const wanted = lockFile(kind, { node: '24.0.0', ws: '8.0.0', winston: '3.0.0' });
    expect(differingPackages(wanted, PRESENT)).toEqual(['node', 'winston']);
  },
);
