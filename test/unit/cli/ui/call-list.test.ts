import { expect, test } from '@jest/globals';
import { findLadders } from '../../../../src/cli/trace/find-ladders.ts';
import { ROWS_PER_PAGE } from '../../../../src/cli/ui/answers.ts';
import { listCalls } from '../../../../src/cli/ui/call-list.ts';
import { KeptCall } from '../../../../src/cli/ui/kept-call.ts';
import {
  edgeIn,
  edgeText,
  heldStill,
  NEW_FEED,
  newsQuery,
  withNews,
} from '../../../../src/cli/ui/page/call-feed.ts';
import { toneOf } from '../../../../src/schema/reports/ladder.ts';
import { requestText } from '../../proxy/test-pod.ts';
import { TracedPhones } from '../trace/traced-pods.ts';
import { sourceOf } from './sim-sources.ts';

let sent = 0;

/** Sends an INVITE, which the callee answers with this status. */
function call(phones: TracedPhones, callId: string, status: number, header = 'Subject: x'): void {
  const invite = requestText('INVITE', 'sip:+4930123456@example.com', { branch: `b${sent++}` });
  phones.receive(
    invite.replace(/Call-ID: .*/, `Call-ID: ${Buffer.from(callId).toString('latin1')}\r\n${header}`),
  );
  phones.calleeAnswers(phones.atCallee('INVITE'), status);
}

async function rowsOf({ pod }: TracedPhones, search: Record<string, string>, options = {}) {
  return (await listCalls([sourceOf(pod)], new URLSearchParams(search), options)).rows;
}

async function ladderOf(pods, callId: string, options = {}) {
  return (await findLadders(pods, new URLSearchParams({ callId, limit: '1' }), options)).ladders[0];
}

test.each([
  ["'+4930123456", 1],
  ["'030 123456", 1],
  ['PBX', 1],
  ['carrier', 0],
])('a search for %s finds %i calls', async (party, count) => {
  const phones = new TracedPhones();
  call(phones, 'one', 486);
  expect(await rowsOf(phones, { party }, { targets: ['pbx', 'carrier'] })).toHaveLength(count);
});

test.each([200, 486])(
  'a call with %i and a Call-ID that is not ASCII is found, and has its ladder',
  async (status) => {
    const phones = new TracedPhones();
    call(phones, 'grüße-电话@h', status);
    const [row, ...others] = await rowsOf(phones, { party: 'grüße-电话@h' });
    const ladder = await ladderOf([sourceOf(phones.pod)], row.callId);
    expect([row.isTraced, others]).toEqual([undefined, []]);
    expect([ladder.callId, ladder.rows[0].label, toneOf(ladder.outcome)]).toEqual([
      row.callId,
      'INVITE',
      row.tone,
    ]);
  },
);

test('the last line is about the newest attempt with a Call-ID, even if that follows at once', async () => {
  const phones = new TracedPhones();
  const lines: string[] = [];
  for (const status of [486, 403, 180]) {
    call(phones, 'same', status);
    const { outcome } = await ladderOf([sourceOf(phones.pod)], 'same');
    lines.push(`${outcome.state} ${outcome.diagnosis}`);
    phones.clock.advance(1);
  }
  expect(lines).toEqual(['failed busy', 'failed forbidden', 'open undefined']);
});

test('an open ladder keeps its last line when the pod with the CDR has died', async () => {
  const phones = new TracedPhones();
  call(phones, 'one', 403);
  const memory = new KeptCall();
  const before = await ladderOf([sourceOf(phones.pod)], 'one', { memory });
  const dead = { name: 'a', read: () => Promise.reject(new Error('no answer')) };
  expect((await ladderOf([dead], 'one', { memory })).outcome).toEqual(before.outcome);
});

test('an answered call that no pod lists, and that has no CDR, is as doubtful in its ladder as in its row', async () => {
  const phones = new TracedPhones();
  const { invite } = phones.talk();
  phones.calleeSends('BYE', 1, invite);
  phones.callerAnswers(phones.atCaller('BYE'), 200);
  const { name, read } = sourceOf(phones.pod);
  const pods = [{ name, read: (path) => read(path.includes('cdrs') ? `${path}&shard=none` : path) }];
  const [row] = (await listCalls(pods, new URLSearchParams({ status: '200' }))).rows;
  const { outcome } = await ladderOf(pods, row.callId);
  expect([row.result, row.tone, toneOf(outcome)]).toEqual(['INVITE · 200 · state unknown', 'warn', 'warn']);
  expect(outcome.text).toMatch(
    /^The callee hung up .*; no pod that could be asked lists the call or has its CDR/,
  );
});

test('a ladder masks the credentials that a pod of the last release has left', async () => {
  const phones = new TracedPhones();
  call(phones, 'one', 486, 'X-Access-Code: 31415926');
  const { name, read } = sourceOf(phones.pod);
  const former = { name, read: (path) => read(path.includes('events') ? `${path}&secrets=true` : path) };
  expect((await ladderOf([former], 'one')).rows[0].text).toContain('X-Access-Code: xxxxxxxx\r\n');
});

test('each call is on exactly one page, although many begin in the same millisecond', async () => {
  const phones = new TracedPhones();
  for (let index = 0; index < 110; index++) {
    call(phones, `call-${index}`, index % 2 === 0 ? 486 : 180);
    if (index % 11 === 0) phones.clock.advance(1);
  }
  const seen: string[] = [];
  for (let edge, isLast = false; !isLast;) {
    const rows = await rowsOf(phones, { party: '+4930', ...(edge && { until: String(edge.startMs) }) });
    const feed = withNews(NEW_FEED, { rows, answered: [], failures: [], atMs: 1 }, edge);
    const page = feed.rows.slice(0, ROWS_PER_PAGE);
    seen.push(...page.map(({ callId }) => callId));
    [edge, isLast] = [edgeIn(edgeText(page.at(-1))), feed.rows.length <= ROWS_PER_PAGE];
  }
  expect([seen.length, new Set(seen).size]).toEqual([110, 110]);
});

test('a search does not read the messages of the calls that it lists anyway', async () => {
  const phones = new TracedPhones();
  for (const status of [486, 180]) call(phones, `call-${status}`, status);
  const asked: string[] = [];
  await listCalls([sourceOf(phones.pod, asked)], new URLSearchParams({ party: '+4930' }));
  expect(asked.filter((path) => path.includes('events'))).toEqual([]);
});

test('the ladders of the newest calls are judged with one question for live calls, and one for CDRs', async () => {
  const phones = new TracedPhones();
  for (let index = 0; index < 10; index++) call(phones, `call-${index}`, index % 2 === 0 ? 486 : 180);
  const asked: string[] = [];
  const pods = [sourceOf(phones.pod, asked)];
  const { ladders } = await findLadders(pods, new URLSearchParams());
  expect(asked.filter((path) => !path.includes('trace'))).toHaveLength(2);
  for (const { callId, outcome } of ladders) expect(outcome).toEqual((await ladderOf(pods, callId)).outcome);
});

test('a pod that has missed a question is asked for all news since its last answer', () => {
  const news = { rows: [], failures: [] };
  const first = withNews(NEW_FEED, { ...news, atMs: 1000, answered: ['a', 'b'] });
  const second = withNews(first, { ...news, atMs: 3000, answered: ['a'] });
  expect(newsQuery(second, new URLSearchParams()).getAll('known')).toEqual(['3000 a', '1000 b']);
});

test('a held row that no pod confirms is not shown as live', () => {
  const shown = [
    { id: 'a', callId: 'one', tone: 'open', isFinal: false },
    { id: 'b', callId: 'two', tone: 'ended', isFinal: true },
  ];
  expect(heldStill(shown, NEW_FEED)).toMatchObject([{ result: 'state unknown', tone: 'warn' }, shown[1]]);
});
