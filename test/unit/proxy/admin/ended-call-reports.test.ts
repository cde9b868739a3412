import { beforeEach, expect, test } from '@jest/globals';
import { endedCallsText } from '../../../../src/cli/calls/ended-calls-text.ts';
import { reportEndedCalls } from '../../../../src/proxy/admin/ended-call-reports.ts';
import { cdrLine, cdrOfCall } from '../../../../src/proxy/cdr/cdr.ts';
import { RecentCdrs } from '../../../../src/proxy/cdr/recent-cdrs.ts';
import type { Cdr } from '../../../../src/schema/reports/cdr.ts';
import type { CdrsReport } from '../../../../src/schema/reports/pod-report.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const MAX_BYTES = 300 * 1024;

let nowMs: number;
let recent: RecentCdrs;

beforeEach(() => {
  nowMs = 0;
  recent = new RecentCdrs({ ...fakeRuntime(new ManualClock()), wallMs: () => nowMs }, MAX_BYTES);
});

/** A call ends a second after the last one. */
function end(id: string, changes: Partial<Cdr> = {}): void {
  nowMs += 1_000;
  const context = { cluster: 'edge', pod: 'edge-0', nowMs, offsetMs: 0 };
  const cdr = cdrOfCall(sampleRecord(), { cause: 'bye', status: 200 }, context);
  recent.write(cdrLine({ ...cdr, cdr: id, end: new Date(nowMs).toISOString(), ...changes }));
}

async function report(query: string): Promise<CdrsReport> {
  const found = await reportEndedCalls('edge-0', recent, new URLSearchParams(query));
  if (typeof found === 'string') throw new Error(found);
  return found;
}

test.each([
  ['', ['one', 'two', 'three']],
  ['status=4xx', ['one']],
  ['until=500', ['one']],
  ['limit=2', ['two', 'three']],
  ['since=2000', ['two', 'three']],
  ['from=030 123456', ['two']],
  ['to=0049 89 7654321', ['three']],
  ['endpoint=2001:db8::7', ['three']],
])('ended calls are selected by "%s"', async (query, ids) => {
  end('one', { status: 403, start: new Date(500).toISOString() });
  end('two', { from: '<sip:+4930123456@example.com>' });
  end('three', { requestUri: 'sip:0897654321@edge', destination: '[2001:db8::7]:5060' });
  expect((await report(query)).cdrs.map(({ cdr }) => cdr)).toEqual(ids);
});

test.each(['since=10m', 'state=early', 'status=4', 'limit=10001'])(
  'ended calls cannot be selected by %s',
  async (query) => {
    await expect(report(query)).rejects.toThrow(query.split('=')[0]);
  },
);

test('the oldest CDRs are forgotten when their memory is full, and the report says until when', async () => {
  for (let count = 1; count <= 5_000; count++) end(String(count));
  const { cdrs, keptSince, total } = await report('limit=10000');
  expect(recent.blocks.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThanOrEqual(MAX_BYTES);
  expect(await report('limit=5')).toMatchObject({ total, cdrs: cdrs.slice(-5) });
  expect(total).toBeGreaterThan(300);
  expect(cdrs.at(-1)?.cdr).toBe('5000');
  expect(keptSince).toBe(cdrs[0]?.end);
});

test('the table of ended calls fits 120 columns, has each call once, and escapes what a carrier says', async () => {
  end('one', { cause: 'rejected', statusLine: `403 \u001b[2J${'x'.repeat(200)}` });
  const found = await report('');
  const lines = endedCallsText([found, found]).split('\n');
  expect(lines.filter((line) => /403 \\x1b\[2Jx+… +rejected$/.test(line))).toHaveLength(1);
  expect(Math.max(...lines.map(({ length }) => length))).toBe(120);
});

test.each(['plain@h', 'quo"te\\@h', 'grüße@h'])('the CDR with the Call-ID %s is found', async (callId) => {
  end('one', { callId });
  end('two', { callId: `${callId}.more` });
  expect((await report(new URLSearchParams({ callId }).toString())).cdrs).toMatchObject([{ cdr: 'one' }]);
});

test('a search that nobody waits for is dropped', async () => {
  end('one');
  await expect(
    reportEndedCalls('edge-0', recent, new URLSearchParams(), AbortSignal.abort()),
  ).rejects.toThrow('aborted');
});
