import { expect, test } from '@jest/globals';
import { rereadConfig } from '../../../../src/cli/config-file/reread-config.ts';

const FILE = 'examples/two-pods-and-witness/witness.yaml';
const MIB = 2 ** 20;

/** Reloads in a pod of 512 MiB that takes so much of it at first, and so much afterwards. */
function reread(firstMib: number, laterMib = firstMib): ReturnType<typeof rereadConfig> {
  const readings = [firstMib];
  const residentBytes = (): number => (readings.pop() ?? laterMib) * MIB;
  return rereadConfig(FILE, { limitBytes: 512 * MIB, residentBytes, nowMs: () => 0 });
}

test('a pod that is full of calls reloads a small file', async () => {
  expect(await reread(420)).toMatchObject({ ok: true });
});

test('the memory that a reload has just left behind counts as free for the next', async () => {
  const memory = { limitBytes: 512 * MIB, residentBytes: () => 200 * MIB, nowMs: () => 0 };
  await rereadConfig(FILE, memory);
  memory.residentBytes = () => 470 * MIB;
  expect(await rereadConfig(FILE, memory)).toMatchObject({ ok: true });
});

test.each([
  ['no memory is left', 470, 470, /does not fit/],
  ['the memory runs out meanwhile', 200, 490, /does not fit/],
  ['the file needs more than is left', 457.25, 457.25, /too large for .*witness\.yaml:\d+/],
])('a reload is refused if %s', async (_when, first, later, problem) => {
  expect(await reread(first, later)).toEqual({ ok: false, problems: [expect.stringMatching(problem)] });
});
