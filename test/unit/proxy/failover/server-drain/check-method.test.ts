import { describe, expect, test } from '@jest/globals';
import { targetProblems } from '../../../../../src/cli/status/target-summaries.ts';
import { DEAD, ONE, ServerFarm } from './server-farm.ts';

/** Longer than a probe interval and the wait for a late BYE. */
const CHECKED_MS = 8_000;

/** The statuses with which a server answers a method in a dialog that it knows, and in any other. */
type Answers = Record<string, [known: number, unknown: number]>;

const STRICT: Answers = { OPTIONS: [200, 481] };
const BLIND: Answers = { OPTIONS: [200, 200], INFO: [405, 405] };

let farm: ServerFarm;

function restart(answers: Answers): void {
  const known = new Set<string>();
  farm.behaviours.set(ONE, ({ callId, method, toTag }) => {
    if (toTag !== '') return answers[method]?.[known.has(callId) ? 0 : 1];
    known.add(callId);
    return 200;
  });
}

function start(answers: Answers): void {
  farm = new ServerFarm({ whenServerLost: 'HangUp' });
  restart(answers);
  farm.call();
}

function problems(): string[] {
  return targetProblems({ targets: farm.pod.targets.reports }).map(({ why }) => why);
}

describe('a server that answers every OPTIONS with 200', () => {
  test.each([200, 415, 488])('is found restarted by an empty INFO, which gets %i in a call', (status) => {
    const answers: Answers = { ...BLIND, INFO: [status, 481] };
    start(answers);
    farm.run(CHECKED_MS);
    expect([farm.byes, problems()]).toEqual([[], []]);
    restart(answers);
    farm.call();
    farm.run(CHECKED_MS);
    expect(farm.byes.map(({ callId }) => callId)).toEqual(['call-1']);
    expect(farm.sentTo(ONE, 'INFO').filter(({ body }) => body !== '')).toEqual([]);
  });

  test('is shown in the status if INFO tells nothing either, and its calls get only OPTIONS', () => {
    start(BLIND);
    farm.run(70_000);
    expect(problems()).toEqual([
      `a restart of ${ONE}:5060 cannot be noticed: OPTIONS gets 200 and INFO gets 405 in an unknown call`,
    ]);
    expect(farm.sentTo(ONE, 'INFO').filter(({ callId }) => callId === 'call-1')).toEqual([]);
    expect([farm.byes, farm.sentTo(ONE, 'INVITE').length]).toEqual([[], 1]);
  });

  test('keeps its calls if it answers every INFO with 481', () => {
    start({ ...BLIND, INFO: [481, 481] });
    farm.run(2 * CHECKED_MS);
    expect([farm.byes, problems()]).toEqual([[], [expect.stringContaining('INFO gets 481 within a call')]]);
  });

  test('gets no INFO if its Allow lacks that', () => {
    start(BLIND);
    for (const { record } of farm.pod.calls.values()) record.legs[1].allow = 'INVITE, BYE';
    farm.run(CHECKED_MS);
    expect([farm.sentTo(ONE, 'INFO'), problems().length]).toEqual([[], 1]);
  });

  test('leaves the status when another program takes its address', () => {
    start(BLIND);
    farm.run(CHECKED_MS);
    restart(STRICT);
    farm.call();
    farm.run(70_000);
    expect(problems()).toEqual([]);
  });
});

describe('a server that refuses an OPTIONS in an unknown call', () => {
  test('gets no INFO, and its death is no reason for a warning', () => {
    start(STRICT);
    farm.run(58_000);
    farm.behaviours.set(ONE, DEAD);
    farm.run(40_000);
    expect([farm.sentTo(ONE, 'INFO'), problems()]).toEqual([[], []]);
  });

  test('is found restarted before its first check, once it has a new call', () => {
    start(STRICT);
    restart(STRICT);
    farm.call();
    farm.run(2 * CHECKED_MS);
    expect(farm.byes.map(({ callId }) => callId)).toEqual(['call-1']);
  });
});
