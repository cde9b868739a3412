import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { VERSION } from '../../src/runtime/version.ts';
import { recorded, RELEASES } from './recordings.ts';

// With the same version, the charts name the same image, and an upgrade replaces no pod.
test.each(RELEASES)('the version is higher than that of release %s', (release) => {
  expect(VERSION.localeCompare(recorded(release, 'version.json'), 'en', { numeric: true })).toBe(1);
});

test('the sources have no check that this release was to remove', () => {
  const release = VERSION.split('.').slice(0, 2).join('\\.');
  const { status, stdout } = spawnSync('grep', ['-rniE', `release ${release} (removes|can)`, 'src'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  expect([status, stdout]).toEqual([1, '']);
});
