import { beforeEach, describe, expect, test } from '@jest/globals';
import { ReportFeed } from '../../../../../src/proxy/admin/control/control-reports.ts';
import { fakeRuntime, ManualClock } from '../../fakes.ts';

let clock: ManualClock;
let report: string;
let feed: ReportFeed;

/** Whether a promise has resolved by now. */
async function isDone(promise: Promise<void>): Promise<boolean> {
  let done = false;
  void promise.then(() => {
    done = true;
  });
  await Promise.resolve();
  await Promise.resolve();
  return done;
}

beforeEach(() => {
  clock = new ManualClock();
  report = 'first';
  feed = new ReportFeed(fakeRuntime(clock).wheel, 'boot');
  feed.follow(() => report);
  feed.refresh();
});

describe('a client that waits for the next version of a report', () => {
  test('gets it soon after a change', async () => {
    const next = feed.next(feed.version, 10_000);
    report = 'second';
    feed.touch();
    expect(await isDone(next)).toBe(false);
    clock.advance(30);
    expect(await isDone(next)).toBe(true);
  });

  test('goes on waiting if nothing has changed', async () => {
    const { version } = feed;
    const next = feed.next(version, 10_000);
    feed.touch();
    clock.advance(100);
    expect(await isDone(next)).toBe(false);
    expect(feed.version).toBe(version);
  });

  test('waits as long as it wants to, and not at all if its version is old', async () => {
    const next = feed.next(feed.version, 1000);
    clock.advance(1020);
    expect(await isDone(next)).toBe(true);
    expect(await isDone(feed.next('other', 1000))).toBe(true);
  });
});
