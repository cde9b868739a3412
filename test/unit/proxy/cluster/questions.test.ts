import { beforeEach, expect, test } from '@jest/globals';
import { Questions } from '../../../../src/proxy/cluster/questions.ts';
import { TimingWheel } from '../../../../src/runtime/timing-wheel.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

let clock: ManualClock;
let events: string[];

function newQuestions(everyMs?: number) {
  const note = (event) => (question) => events.push(`${event} ${question.name}`);
  const repeat = everyMs && { everyMs, ask: note('ask') };
  const questions = new Questions(new TimingWheel(clock), { expired: note('expired'), repeat });
  for (const name of ['a', 'b']) questions.open(name, { name, limitMs: 250 });
  return questions;
}

beforeEach(() => {
  clock = new ManualClock();
  events = [];
});

test('a question is given up after its time, unless it has been closed', () => {
  const questions = newQuestions();
  clock.advance(240);
  expect([questions.close('a').name, questions.close('a'), events]).toEqual(['a', undefined, []]);
  clock.advance(20);
  expect([events, questions.size]).toEqual([['expired b'], 0]);
});

test('a question is repeated in each round until it is closed or given up', () => {
  const questions = newQuestions(100);
  clock.advance(150);
  questions.close('a');
  clock.advance(1_000);
  expect(events).toEqual(['ask a', 'ask b', 'ask b', 'expired b']);
});

test('with a runtime, a stall of the pod does not age a question that is asked once', () => {
  const runtime = fakeRuntime(clock);
  const questions = new Questions(runtime.wheel, { expired: ({ name }) => events.push(name), runtime });
  for (const name of ['a', 'b']) questions.open(name, { name, limitMs: 250 });
  clock.sleep(2_000);
  clock.advance(10);
  expect([questions.close('a')?.name, events]).toEqual(['a', []]);
  clock.advance(3_000);
  expect(events).toEqual(['b']);
});

test('a stall of the pod does not age a question that is repeated', () => {
  const questions = newQuestions(100);
  clock.sleep(10_000);
  clock.advance(10);
  expect([events, questions.closeAll().length]).toEqual([['ask a', 'ask b'], 2]);
});
