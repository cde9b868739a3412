import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { FinalByes } from '../../../../../src/proxy/failover/handover/final-byes.ts';
import { ALICE, BOB, TestPod } from '../../test-pod.ts';

const STEP_MS = 50;

let pod: TestPod;
let call: Call;
let byes: FinalByes;

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
  byes = new FinalByes(pod.pod);
  byes.add(call);
});

function pass(ms: number): void {
  for (let passed = 0; passed < ms; passed += STEP_MS) {
    pod.clock.advance(STEP_MS);
  }
}

function answer(address: string): void {
  pod.answer(pod.sentTo(address, 'BYE')[0], 200);
}

describe('FinalByes', () => {
  test('waits until both sides have answered', async () => {
    pass(STEP_MS);
    answer(ALICE);
    expect([byes.left, pod.pod.calls.size]).toEqual([1, 0]);
    answer(BOB);
    expect([byes.left, pod.pod.calls.size]).toEqual([0, 0]);
    expect(await pod.metric('rehome_calls_ended_total{cause="shutdown"}')).toBe(1);
    expect(pod.sentTo(ALICE, 'BYE')[0]?.text).toContain(
      'Reason: SIP;cause=503;text="Service Unavailable"\r\n',
    );
  });

  test('ends a call with one side that is silent and one that no listener of this pod reaches', () => {
    call.record.legs[1].listener = 'of another pod';
    pass(60_000);
    expect([pod.sentTo(ALICE, 'BYE').length, pod.sentTo(BOB, 'BYE').length]).toEqual([1, 0]);
    expect([byes.left, pod.pod.calls.size]).toEqual([0, 0]);
  });

  test('sends nothing without the lease, and continues when it is back', () => {
    pod.mesh.hasLease = false;
    pass(1_000);
    expect(pod.sent).toEqual([]);
    pod.mesh.hasLease = true;
    pass(1_000);
    expect([pod.sentTo(ALICE, 'BYE').length, pod.sentTo(BOB, 'BYE').length]).toEqual([1, 1]);
  });
});
