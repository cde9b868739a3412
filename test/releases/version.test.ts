import { expect, test } from '@jest/globals';
import { VERSION } from '../../src/runtime/version.ts';
import { recorded, RELEASES } from './recordings.ts';

// With the same version, the charts name the same image, and an upgrade replaces no pod.
test.each(RELEASES)('the version is higher than that of release %s', (release) => {
  expect(VERSION.localeCompare(recorded(release, 'version.json'), 'en', { numeric: true })).toBe(1);
});
