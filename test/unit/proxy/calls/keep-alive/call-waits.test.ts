import { describe, expect, test } from '@jest/globals';
import { DEAD, ONE, ReplacingPod, sdpAt } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';

const HOLD = { sdp: sdpAt(CALLER.address, 'a=sendonly') };
const KEEP = { whenServerLost: 'Keep' };

describe.each([
  ['an agent', { ...KEEP, endpoints: { offers: 'FirstOnly' } }, 1],
  ['a server', KEEP, 2],
])('32 s after a 2xx without an ACK in a call with %s', (_name, target, acks) => {
  function holdWithoutAck(): ReplacingPod {
    const pod = new ReplacingPod(target, true);
    pod.callerSends('INVITE', pod.talk(), HOLD, 5);
    pod.run(31_000);
    return pod;
  }

  test('the caller is checked, and its call goes on with all operations', () => {
    const pod = holdWithoutAck();
    expect([pod.call.isFreeFor('newRelay'), pod.sentTo(CALLER.address, 'OPTIONS')]).toEqual([false, []]);
    pod.run(4_000);
    expect(pod.sentTo(CALLER.address, 'OPTIONS').map(({ callId }) => callId)).toContain('call-1');
    expect([pod.call.isFreeFor('newRelay'), pod.sentTo(ONE, 'ACK').length]).toEqual([true, acks]);
  });

  test('a caller that is silent keeps its call, and the server gets no ACK in its place', () => {
    const pod = holdWithoutAck();
    pod.behaviours.set(CALLER.address, DEAD);
    pod.run(90_000);
    expect([pod.cdrs, pod.sentTo(ONE, 'ACK').length]).toEqual([[], 1]);
  });

  test('the call of a caller that has restarted ends', () => {
    const pod = holdWithoutAck();
    pod.behaviours.set(CALLER.address, () => ({ status: 481 }));
    pod.run(6_000);
    expect(pod.cdrs).toMatchObject([{ cause: 'keep_alive' }]);
  });
});

test('a REFER without a last NOTIFY holds a replacement up for ten minutes', () => {
  const pod = new ReplacingPod(KEEP);
  pod.talk();
  pod.call.record.refers = [{ from: 0, cseqIn: 2, cseqOut: 2, isOver: false }];
  pod.call.noteChange();
  pod.run(599_000);
  expect(pod.call.isFreeFor('replacement')).toBe(false);
  pod.run(4_000);
  expect(pod.call.isFreeFor('replacement')).toBe(true);
});

test('a caller that pings all the time does not put off the check of a server that has lost the call', () => {
  const pod = new ReplacingPod(KEEP);
  const success = pod.talk();
  pod.behaviours.set(ONE, ({ toTag }) => ({ status: toTag === '' ? 200 : 481 }));
  for (let cseq = 2; cseq < 20 && pod.cdrs.length === 0; cseq++) {
    pod.callerSends('OPTIONS', success, {}, cseq);
    pod.run(20_000);
  }
  expect(pod.cdrs).toMatchObject([{ cause: 'keep_alive' }]);
});
