import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { endedCallsCsv } from '../../../../src/cli/calls/calls-csv.ts';
import { endedCallsText, wideEndedCallsText } from '../../../../src/cli/calls/ended-calls-text.ts';
import { reportEndedCalls } from '../../../../src/proxy/admin/ended-call-reports.ts';
import { cdrsIn, RecentCdrs } from '../../../../src/proxy/cdr/recent-cdrs.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { answeredLine, junkLine } from './sample-lines.ts';

const MAX_BYTES = 2 * 2 ** 20;

const clock = new ManualClock();
const runtime = fakeRuntime(clock);

function write(recent: RecentCdrs, count: number, line: (index: number) => string): void {
  for (let index = 0; index < count; index++) {
    clock.sleep(10);
    recent.write(line(index));
  }
}

function idsIn(recent: RecentCdrs, wanted: 'answered' | 'junk'): string[] {
  const ids = recent.blocks.flatMap((block) => cdrsIn(block)).map(({ cdr }) => cdr);
  return ids.filter((id) => (id === 'junk') === (wanted === 'junk')).sort();
}

function longLine(index: number): string {
  return answeredLine(String(index), { to: `"answer":"" ${randomBytes(1_000).toString('base64')}` });
}

test.each([1, 3_000])(
  'a flood of unanswered calls displaces none of %i answered ones, and stays bounded',
  (count) => {
    const recent = new RecentCdrs(runtime, MAX_BYTES);
    write(recent, count, longLine);
    const before = idsIn(recent, 'answered');
    write(recent, 4_000, junkLine);
    expect(idsIn(recent, 'answered')).toEqual(before);
    expect(idsIn(recent, 'junk').length).toBeGreaterThan(count === 1 ? 1_500 : 100);
    expect(recent.blocks.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(1.25 * MAX_BYTES);
  },
);

test('answered calls take back the room that unanswered ones have used', () => {
  const recent = new RecentCdrs(runtime, MAX_BYTES);
  write(recent, 4_000, junkLine);
  write(recent, 1_200, longLine);
  expect(idsIn(recent, 'answered')).toHaveLength(1_200);
});

test('blocks of 0.4, which mix both kinds, bring their answered calls and displace none', () => {
  const recent = new RecentCdrs(runtime, MAX_BYTES);
  write(recent, 1_000, longLine);
  for (let block = 0; block < 60; block++) {
    const lines = [answeredLine(`old${block}`), ...Array.from({ length: 80 }, junkLine)];
    const given = {
      id: runtime.random.hex(16),
      lastMs: 1e12 + block,
      bytes: gzipSync(`${lines.join('\n')}\n`),
    };
    expect([recent.add(given), recent.add(given)]).toEqual([true, true]);
  }
  expect(idsIn(recent, 'answered')).toHaveLength(1_060);
});

test('no changed character of a line breaks a search or a list', async () => {
  const line = answeredLine('damaged');
  const lines = [...line].flatMap((_, at) =>
    ['x', '7', '"'].map((character) => line.slice(0, at) + character + line.slice(at + 1)),
  );
  const recent = new RecentCdrs(runtime, MAX_BYTES);
  for (const each of [...lines, answeredLine('whole')]) recent.write(each);
  for (const query of ['', 'from=zz', 'to=1', 'callId=z', 'source=192.0.2.1', 'status=2xx', 'until=1']) {
    const report = await reportEndedCalls('a', recent, new URLSearchParams(`limit=10000&${query}`));
    const each = report.cdrs.map((cdr, index) => ({ ...cdr, cdr: String(index) }));
    for (const text of [endedCallsText, wideEndedCallsText, endedCallsCsv])
      expect(text([{ ...report, cdrs: each }])).not.toContain('Invalid Date');
  }
  expect(idsIn(recent, 'answered')).toContain('whole');
});
