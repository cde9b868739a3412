import process from 'node:process';
import { describe, test } from '@jest/globals';

/** Whether this run has time for the long tests. `.ci/nightly` sets the variable. */
export const IS_NIGHTLY = process.env['REHOME_NIGHTLY'] === 'true';

/** Declares a test that takes too long for each change. Other runs count it as skipped. */
export const nightlyTest = IS_NIGHTLY ? test : test.skip;

/** The same for a block of tests. */
export const nightlyDescribe = IS_NIGHTLY ? describe : describe.skip;
