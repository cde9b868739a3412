import { beforeEach, expect, jest, test } from '@jest/globals';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { SHARD } from '../fakes.ts';
import { BOB, callersRequest, TestPod } from '../test-pod.ts';

const HOUR_MS = 3_600_000;

let pod: TestPod;
let call: Call;

beforeEach(() => {
  pod = new TestPod();
  pod.clock.advance(1_000);
  call = pod.addCall({ answeredMs: pod.runtime.wallMs(), clock: undefined, hangUp: undefined });
  call.takenFrom = { epoch: 1, version: 1 };
});

test.each(['left', 'lost', 'max_duration', 'session_expired', 'keep_alive', 'shutdown'] as const)(
  'a call that ends with %s after an outage of a day has a guessed end, at calls.maxDuration',
  (cause) => {
    pod.clock.advance(24 * HOUR_MS);
    pod.pod.lateByes.note(call, 0);
    pod.pod.closer.close(call, cause);
    expect(pod.cdrs).toMatchObject([{ durationMs: 12 * HOUR_MS, endGuessed: true, revision: 1 }]);
    expect(Date.parse(pod.cdrs[0].end) - Date.parse(pod.cdrs[0].answer)).toBe(12 * HOUR_MS);
  },
);

test('the end of a call that the pod hangs up in time is no guess', () => {
  pod.clock.advance(12 * HOUR_MS + 500);
  pod.pod.closer.close(call, 'max_duration');
  expect(pod.cdrs).toMatchObject([{ endGuessed: false, revision: 3 }]);
});

test('a guess is followed by the true end that another pod reports, once', () => {
  pod.pod.closer.close(call, 'left');
  const line = JSON.stringify({ ...pod.cdrs[0], cause: 'bye', revision: 3 });
  for (const from of 'bb') pod.pod.owners.endedElsewhere(from, { shard: SHARD, id: call.record.id, line });
  expect(pod.cdrs.map(({ cause }) => cause)).toEqual(['left', 'bye']);
});

test.each([
  [481, HOUR_MS, true],
  [200, HOUR_MS, false],
  [481, 0, false],
])(
  'a BYE that gets %i while another site is awaited for %i ms makes a guess: %s',
  (status, awaitedMs, endGuessed) => {
    jest.spyOn(pod.pod.siteReach, 'awaitedFor').mockReturnValue(awaitedMs);
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.answer(pod.sentTo(BOB, 'BYE')[0], status);
    expect(pod.cdrs).toMatchObject([{ cause: 'bye', endGuessed }]);
  },
);
