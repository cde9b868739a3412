import { describe, expect, test } from '@jest/globals';
import { H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { ONE, PLAIN, ReplacingPod, sdpAt, STATE, takingCalls, TWO, type Behaviour } from './replacing-pod.ts';

const timer = (value: string): HeaderLine[] => [
  [H.SessionExpires, value],
  [H.Supported, 'timer'],
];
/** Accepts the timer that it is offered. */
const AGREEING: Behaviour = (request) => ({
  status: 200,
  headers: timer(request.get(H.SessionExpires) ?? ''),
});

let pod: ReplacingPod;

/** A call with a timer of 120 s, whose first server has been replaced. Returns the caller's 2xx. */
function replaced(refresher: string, next: Behaviour): SipMessage {
  pod = new ReplacingPod();
  pod.behaviours.set(
    ONE,
    takingCalls({ status: 200, headers: [[STATE, 'key'], ...timer(`120;refresher=${refresher}`)] }),
  );
  pod.behaviours.set(TWO, next).set(CALLER.address, AGREEING);
  const answer = pod.talk({ headers: timer('120') });
  pod.drain(ONE);
  pod.run(300);
  return answer;
}

describe('after a replacement, the caller keeps its session timer', () => {
  test('when it refreshes, and the new server has none', () => {
    const answer = replaced('uac', PLAIN);
    pod.callerSends('UPDATE', answer, { headers: timer('120;refresher=uac') });
    pod.run(10);
    const success = pod.sentTo(CALLER.address, 'SIP/2.0 200').at(-1);
    expect([success?.get(H.SessionExpires), success?.get(H.Require)]).toEqual(['120;refresher=uac', 'timer']);
    expect(pod.sentTo(TWO, 'UPDATE').map((update) => update.has(H.SessionExpires))).toEqual([false]);
  });

  test('when the new server holds the call without naming one', () => {
    replaced('uac', PLAIN);
    pod.serverSends(TWO, 'INVITE', { sdp: sdpAt(TWO, 'a=sendonly') });
    expect(pod.sentTo(CALLER.address, 'INVITE').at(-1)?.get(H.SessionExpires)).toBe('120;refresher=uas');
    expect(pod.sentTo(TWO, 'SIP/2.0 200').map((success) => success.has(H.SessionExpires))).toEqual([false]);
  });

  test('which the pod refreshes if the old server did', () => {
    replaced('uas', PLAIN);
    pod.run(130_000);
    expect([pod.sentTo(CALLER.address, 'INVITE').length, pod.reasons]).toEqual([3, []]);
  });

  test('although the new server requires a longer one', () => {
    const tooShort = { status: 422, headers: [[H.MinSE, '1800']] } as const;
    const answer = replaced('uac', (request) =>
      request.get(H.SessionExpires)?.startsWith('120') ? tooShort : AGREEING(request),
    );
    pod.callerSends('UPDATE', answer, { headers: timer('120;refresher=uac') });
    pod.run(10);
    expect(pod.call.record.legs.map(({ session }) => session?.intervalSeconds)).toEqual([120, 1_800]);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0').at(-1)?.get(H.SessionExpires)).toBe('120;refresher=uac');
  });
});
