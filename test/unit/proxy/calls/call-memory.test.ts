import { beforeAll, expect, test } from '@jest/globals';
import { fileURLToPath } from 'node:url';
import { execFileSync } from 'node:child_process';
import type { CallMemory, KeptByCalls } from './kept-by-calls.ts';

/** What an ordinary call takes besides its estimate, and its CDR, which the test pod keeps. */
const BESIDES = 3_000;

/** Compiled code would count as memory of the calls, at whatever time V8 compiles it. */
const INTERPRETED = ['--no-sparkplug', '--no-maglev', '--no-turbofan'];

let calls: CallMemory[];
let justEnded: KeptByCalls['justEnded'];

beforeAll(() => {
  const program = fileURLToPath(new URL('kept-by-calls.ts', import.meta.url));
  ({ calls, justEnded } = JSON.parse(
    execFileSync(process.execPath, ['--expose-gc', ...INTERPRETED, program], { encoding: 'utf8' }),
  ) as KeptByCalls);
});

test('an answered call takes about as much memory as the pod counts, whatever its INVITE has', () => {
  expect(calls.filter(({ taken, estimated }) => taken > 1.5 * estimated + BESIDES)).toEqual([]);
});

test('the INVITE of a call takes no memory after the BYE, though messages may still be repeated', () => {
  expect(justEnded.invite).toBeLessThan(12_000);
});

test("the caller's leg of a call takes no memory after the BYE", () => {
  expect(justEnded.record).toBeLessThan(12_000);
});

test('a call that has ended takes no memory', () => {
  expect(calls.filter(({ left }) => left > BESIDES)).toEqual([]);
});
