import { beforeEach, expect, test } from '@jest/globals';
import { Outbox } from '../../../../src/proxy/transactions/outbox.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

let outbox: Outbox;
let sent: string[];
/** What ends each wait. */
let waits: (() => void)[];

function hold(run: () => void): void {
  outbox.after((done) => waits.push(done), run);
}

beforeEach(() => {
  outbox = new Outbox(fakeRuntime(new ManualClock()));
  sent = [];
  waits = [];
});

test('a message whose wait ends first does not overtake an earlier one', () => {
  hold(() => sent.push('first'));
  hold(() => sent.push('second'));
  waits[1]();
  expect(sent).toEqual([]);
  waits[0]();
  expect([sent, outbox.isWaiting]).toEqual([['first', 'second'], false]);
});

test('a message that waits for a second thing keeps its place', () => {
  hold(() => {
    hold(() => sent.push('200'));
  });
  outbox.add(() => sent.push('BYE'));
  waits[0]();
  expect(sent).toEqual([]);
  waits[1]();
  expect(sent).toEqual(['200', 'BYE']);
});

test('a message is sent even if the one before it causes an error', () => {
  hold(() => {
    throw new Error('broken');
  });
  outbox.add(() => sent.push('INFO'));
  waits[0]();
  expect(sent).toEqual(['INFO']);
});
