import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { TraceReports } from '../../../../../src/proxy/admin/trace/trace-reports.ts';

/** The reports of a pod with 1,000 subscriptions to look at, each of which takes a whole slice. */
function slowReports() {
  const work = { steps: 0, size: 1_000 };
  let nowMs = 0;
  function* values() {
    for (let left = work.size; left > 0; left--) {
      work.steps++;
      yield { record: { subscription: {} } };
    }
  }
  const reports = new TraceReports({
    calls: { values },
    mesh: { pod: 'a' },
    recent: { flush: () => undefined, buffer: { blocksOf: () => [], callsLostMs: 0, bytes: 1 } },
    runtime: { wallMs: () => 0, monotonicMs: () => (nowMs += 10), clock: { offsetMs: () => 0 } },
  });
  return { reports, work };
}

test('a short search does not wait for a long one, and a search that nobody waits for is dropped', async () => {
  const { reports, work } = slowReports();
  const client = new AbortController();
  const long = reports.search(new URLSearchParams(), client.signal);
  while (work.steps === 0) await setImmediate();
  work.size = 3;
  expect(await reports.search(new URLSearchParams())).toMatchObject({ matches: [] });
  const { steps } = work;
  expect(steps).toBeLessThan(20);
  client.abort();
  await expect(long).rejects.toThrow('aborted');
  expect(work.steps).toBe(steps);
});
