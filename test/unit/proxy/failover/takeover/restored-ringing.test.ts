import { expect, test } from '@jest/globals';
import { SHARD, takenOver } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const PBX = '10.0.0.9';
const COPIED_MS = 550;

/** A call rings at a pod, and another one gets its copy as a stale record. */
function takeOver(restored: boolean): { dead: TestPod; next: TestPod } {
  const [dead, next] = [new TestPod(), new TestPod()];
  dead.receive(requestText('INVITE', 'sip:c@203.0.113.1'), CALLER);
  dead.answer(dead.sentTo(PBX, 'INVITE').at(-1), 180, 'ringing');
  dead.clock.advance(COPIED_MS);
  const records = [...new Set(dead.mesh.records.flatMap((entry) => entry.split('put ')[1] ?? []))].map(
    (key) => {
      const bytes = dead.pod.records.read(SHARD, key) ?? new Uint8Array();
      return { key, epoch: 1, version: 1, bytes, isStale: true };
    },
  );
  next.events.dispatch(takenOver([], { reason: 'vacant', previous: undefined, records, restored }));
  next.clock.advance(100);
  return { dead, next };
}

test('a call that rang when all pods died is ended on both sides, and has a CDR', async () => {
  const { dead, next } = takeOver(true);
  expect(next.sentTo(PBX, 'CANCEL').map(({ branch }) => branch)).toEqual([
    dead.sentTo(PBX, 'INVITE')[0]?.branch,
  ]);
  expect(next.sentTo(PBX, 'INVITE')).toEqual([]);
  expect(next.sentTo(CALLER.address, 'SIP/2.0 ').map(({ status }) => status)).toEqual([503]);
  expect(next.cdrs).toMatchObject([{ cause: 'lost', status: 503 }]);
  expect(await next.metric('rehome_calls_lost_total{reason="ringing"}')).toBe(1);
});

test('a stale copy of a ringing call that does not come from disk is ignored', () => {
  const { next } = takeOver(false);
  expect([next.sent, next.cdrs]).toEqual([[], []]);
});
