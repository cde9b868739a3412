import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { endedCallsText, newestCdrs } from '../../../../src/cli/calls/ended-calls-text.ts';
import { callsText } from '../../../../src/cli/calls/live-calls-text.ts';
import { askPods } from '../../../../src/cli/pods/ask-pods.ts';
import { findLadders } from '../../../../src/cli/trace/find-ladders.ts';
import { newestFirst } from '../../../../src/cli/ui/answers.ts';
import { listCalls } from '../../../../src/cli/ui/call-list.ts';
import { spoilsCall } from '../../../../src/schema/reports/diagnoses.ts';
import { toneOf } from '../../../../src/schema/reports/ladder.ts';
import { ORDINARY_FAULTS } from '../../../sim/calls/diagnosis/ordinary-faults.ts';
import { WatchedWorld } from '../../../sim/calls/diagnosis/watched-world.ts';
import { PHONES } from '../../../sim/calls/sip-network.ts';
import { sourceOf } from './sim-sources.ts';

const credentials = mkdtempSync(join(tmpdir(), 'rehome-trunk-'));
for (const name of ['username', 'password']) writeFileSync(join(credentials, name), 'trunk');
afterAll(() => rmSync(credentials, { recursive: true }));

const TRACED = { capture: { recent: '1Mi' } };
/** The notes that a ladder has in other words: with details from messages, or as a hint. */
const SHORTENED = /ACK|private media|^no_r|^large_/;
const RUNS = process.env.REHOME_NIGHTLY === 'true' ? 300 : 20;

function expectOfCdr({ answer, diagnosis, status }, { result, tone }, ladder): void {
  const isBroken = spoilsCall(diagnosis) || diagnosis === 'interrupted';
  expect([ladder.outcome.diagnosis ?? 'normal', ladder.status]).toEqual([diagnosis, status]);
  if (answer !== '') expect([result, tone === 'failed']).toEqual([result, isBroken]);
}

/** Checks that the row, the last line, `rehome calls` and the CDR of a call agree, and returns the first two. */
async function agreed({ calls }: WatchedWorld, callId: string) {
  const pods = calls.pods
    .filter((pod) => calls.world.node(pod).running)
    .map((pod) => sourceOf(calls.proxy(pod).pod));
  const [row] = newestFirst((await listCalls(pods, new URLSearchParams({ party: callId }))).rows);
  const [ladder] = (await findLadders(pods, new URLSearchParams({ callId }))).ladders;
  if (!row) return expect(ladder && toneOf(ladder.outcome)).not.toBe('open');
  const { outcome } = ladder;
  expect([toneOf(outcome), outcome.text]).toEqual([row.tone, outcome.text]);

  const [live, ended] = await Promise.all(
    ['dialogs', 'cdrs'].map(async (page) => (await askPods(pods, `/debug/${page}?callId=${callId}`)).reports),
  );
  const cdr = newestCdrs(ended).find((each) => each.cdr === row.id);
  const table = cdr ? endedCallsText(ended) : callsText(live);
  const notes = [...table.matchAll(/\^ (.+)/g)]
    .map(([, note]) => note)
    .filter((note) => !/may still send/.test(note));
  const said = [outcome.text, ...(outcome.hints ?? [])].join(' ');
  for (const note of notes.filter((each) => !SHORTENED.test(each))) expect(said).toContain(note);
  if (!row.isFinal && !row.isTraced)
    expect([table, notes.length === 0]).toEqual([table, row.tone === 'open']);
  if (cdr) expectOfCdr(cdr, row, ladder);
  return { row, line: outcome.text };
}

test.each(Object.entries(ORDINARY_FAULTS))(
  'all views of a call agree at each stage with %s',
  async (_, fault) => {
    const world = await new WatchedWorld(
      { ...fault.settings?.(credentials), ...TRACED },
      fault.layout,
    ).start();
    fault.plant(world);
    const ends = world.calls.call('C', fault.wishes);
    const steps = [
      [() => undefined, 1_000],
      [() => fault.act?.(ends), 3_000],
      [() => undefined, (fault.talkMs ?? 5_000) - 3_000],
      [() => ends[fault.first ?? 'caller']?.hangUp(), 3_000],
      [() => [ends.caller, ends.callee].map((end) => end?.hangUp()), 40_000],
    ] as const;
    let last;
    for (const [act, forMs] of steps) {
      act();
      await world.run(forMs);
      last = await agreed(world, ends.name);
    }
    expect(last.row.isFinal).toBe(true);
  },
);

/** Lets the caller ignore or refuse the INVITEs that it gets. */
function resist(world: WatchedWorld, how: 'follows' | 'ignores' | 481 | 488): void {
  const [host] = PHONES.split(':');
  world.tamper = (message, at) => {
    if (at.host !== host || message.method !== 'INVITE' || how === 'follows') return message.text;
    if (how === 'ignores') return message.isRequest && !at.isToPod ? undefined : message.text;
    return at.isToPod && message.isSuccess ? message.text.replace('200', String(how)) : message.text;
  };
}

test('all views of a call agree through crashes, moves, lost buffers and callers that do not follow', async () => {
  const step = fc.tuple(
    fc.constantFrom('crash', 'move', 'forget', 'hold', 'caller', 'callee', 'wait'),
    fc.constantFrom(100, 1_500, 5_000, 40_000),
  );
  const story = fc.record({
    how: fc.constantFrom('follows', 'ignores', 481, 488),
    wishes: fc.record({ ringMs: fc.constantFrom(0, 0, 4_000), status: fc.constantFrom(200, 200, 200, 486) }),
    steps: fc.array(step, { minLength: 2, maxLength: 5 }),
  });
  const property = fc.asyncProperty(story, async ({ how, steps, wishes }) => {
    const world = await new WatchedWorld(TRACED).start();
    const { calls } = world;
    const ends = calls.call('A', wishes);
    await world.run(1_000);
    resist(world, how);
    const acts = {
      crash: () => calls.world.node('A').running && calls.world.node('A').crash(),
      move: () => calls.move(ends, 'B'),
      forget: () => calls.configure({ capture: { recent: 0 } }),
      hold: () => ends.callee?.reinvite('sendonly'),
      caller: () => ends.caller?.hangUp(),
      callee: () => ends.callee?.hangUp(),
      wait: () => undefined,
    };
    for (const [act, forMs] of steps) {
      acts[act]();
      await world.run(forMs);
      await agreed(world, ends.name);
    }
  });
  await expect(fc.assert(property, { numRuns: RUNS, seed: 1 })).resolves.toBeUndefined();
});

test.each([
  ['follows', 40_000, 'open', /^The call is up on [BC]\. Pod/],
  ['ignores', 5_000, 'warn', /^The call is up on [BC]; the caller has not followed to [BC] yet\. Pod/],
  [
    'ignores',
    40_000,
    'failed',
    /^The call is up on [BC]; the caller cannot be reached, and has not followed to [BC]/,
  ],
  [488, 5_000, 'failed', /; the caller has not followed to [BC]: it has refused with 488/],
  [481, 40_000, 'failed', /Re-home refused.*; (?:bye_lost|interrupted): /],
] as const)(
  'a caller that meets a re-home with "%s" is, after %i ms, shown as %s',
  async (how, afterMs, tone, line) => {
    const world = await new WatchedWorld(TRACED).start();
    const { name } = world.calls.call('A');
    await world.run(2_000);
    resist(world, how);
    world.calls.world.node('A').crash();
    await world.run(afterMs);
    expect(await agreed(world, name)).toMatchObject({ row: { tone }, line: expect.stringMatching(line) });
  },
);
