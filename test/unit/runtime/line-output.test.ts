import { beforeEach, expect, test } from '@jest/globals';
import { LineOutput, type LineKind, type Losses } from '../../../src/runtime/line-output.ts';
import { ManualClock } from '../proxy/fakes.ts';

const MAX_BYTES = 200_000;
const PADDING = 'ü'.repeat(500);

let clock: ManualClock;
let reader: { room: number; error: string; writes: Buffer[] };
let output: LineOutput;
let reports: Losses[];

beforeEach(() => {
  clock = new ManualClock();
  reader = { room: Infinity, error: 'EAGAIN', writes: [] };
  reports = [];
  const sink = (bytes: Uint8Array): number => {
    const taken = Math.min(bytes.length, reader.room);
    if (taken === 0) throw Object.assign(new Error(reader.error), { code: reader.error });
    reader.room -= taken;
    reader.writes.push(Buffer.from(bytes.subarray(0, taken)));
    return taken;
  };
  output = new LineOutput(sink, MAX_BYTES, clock);
  output.onLosses = (losses) => {
    reports.push(losses);
    output.write('log', 'report');
  };
});

async function write(kind: LineKind, count: number): Promise<void> {
  for (let index = 0; index < count; index++) output.write(kind, `${kind} ${index} ${PADDING}`);
  await new Promise((resolve) => {
    process.nextTick(resolve);
  });
}

/** The whole lines of a kind that the reader has got. */
function read(kind: string): string[] {
  const lines = Buffer.concat(reader.writes).toString().split('\n');
  return lines.filter((line) => new RegExp(`^${kind}( \\d+ ${PADDING})?$`).test(line));
}

test('the lines of one task are written together as soon as it has ended', async () => {
  await write('cdr', 2);
  await write('cdr', 1);
  expect(reader.writes).toHaveLength(2);
  expect(read('cdr')).toHaveLength(3);
});

test('a task may write more than the limit to a reader that keeps up', async () => {
  await write('cdr', 2_000);
  expect(read('cdr')).toHaveLength(2_000);
});

test.each(['EAGAIN', 'ENOSPC'])(
  'after %s, lines wait within the limit, and each one is written or counted',
  async (error) => {
    Object.assign(reader, { room: 777, error });
    await write('cdr', 1_000);
    expect(output.waitingBytes).toBeLessThan(1.2 * MAX_BYTES);
    expect(reports).toEqual([]);
    reader.room = Infinity;
    clock.advance(100);
    expect(read('cdr').length).toBeGreaterThan(250);
    expect(read('cdr').length + output.lost.cdr).toBe(1_000);
    expect(reports).toMatchObject([{ cdr: output.lost.cdr, log: 0 }]);
    expect(read('report')).toHaveLength(1);
    expect(output.waitingBytes).toBe(0);
  },
);

test('log lines give way to CDRs', async () => {
  reader.room = 0;
  await write('log', 1_000);
  await write('cdr', 240);
  await write('log', 1_000);
  reader.room = Infinity;
  clock.advance(100);
  expect(read('cdr')).toHaveLength(240);
  expect(read('log').length + output.lost.log).toBe(2_000);
});

test('lines for a closed pipe are counted at once, and one that is cut off spoils no other', async () => {
  Object.assign(reader, { room: 10, error: 'EPIPE' });
  await write('cdr', 3);
  await write('log', 2);
  expect([output.lost, output.waitingBytes]).toEqual([{ cdr: 3, log: 2 }, 0]);
  reader.room = Infinity;
  await write('cdr', 1);
  expect(read('cdr')).toHaveLength(1);
  expect(reports).toEqual([{ cdr: 3, log: 2, error: 'EPIPE' }]);
});

test('the trouble of the reader is known only as long as it lasts', async () => {
  reader.room = 0;
  await write('cdr', 1);
  expect(output.trouble).toBe('the reader is too slow');
  reader.room = Infinity;
  clock.advance(100);
  expect(output.trouble).toBe('');
});
