import { createRequire } from 'node:module';
import { afterAll, describe, jest } from '@jest/globals';
import { filesOf, ROOT, type GROUPS } from './folders.mjs';

const load = createRequire(import.meta.url);

/** Declares the tests of each file of a group, in a block that is named by its path. Such a file cannot use `await` at its top level. */
export function declareGroup(name: keyof typeof GROUPS): void {
  describe.each(filesOf(name))('%s', (file) => {
    load(ROOT + file);

    afterAll(() => {
      jest.restoreAllMocks();
      jest.clearAllMocks();
      jest.useRealTimers();
    });
  });
}
