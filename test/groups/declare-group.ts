import { globSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, jest } from '@jest/globals';
import { FOLDERS, testsIn } from './folders.mjs';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const load = createRequire(import.meta.url);

/** Declares the tests of each file of a group, in a block that is named by its path. Such a file cannot use `await` at its top level. */
export function declareGroup(name: keyof typeof FOLDERS): void {
  describe.each(globSync(FOLDERS[name].map(testsIn), { cwd: ROOT }).sort())('%s', (file) => {
    load(ROOT + file);

    afterAll(() => {
      jest.restoreAllMocks();
      jest.clearAllMocks();
      jest.useRealTimers();
    });
  });
}
