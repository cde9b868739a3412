import { beforeEach, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { SipMessage } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { CALLEE, TwoPhones } from '../../two-phones.ts';

let phones: TwoPhones;
let invite: SipMessage;
let answer: SipMessage;
let call: Call;

beforeEach(() => {
  phones = new TwoPhones();
  ({ invite, answer, call } = phones.talk());
});

/** Status of each response to an endpoint with this method in CSeq, but for the answer to the first INVITE. */
function statuses({ address }: { address: string }, method: string): number[] {
  const responses = phones.sentTo(address, 'SIP/2.0 ').filter(({ cseqMethod }) => cseqMethod === method);
  return responses.map(({ status }) => status).filter((status) => status > 100);
}

test.each([200, 481])(
  'two endpoints that hang up at once, and answer %i to each other, both get a final response',
  (status) => {
    phones.callerSends('BYE', 2, answer);
    phones.calleeSends('BYE', 1, invite);
    phones.calleeAnswers(phones.atCallee('BYE'), status);
    phones.callerAnswers(phones.atCaller('BYE'), status);
    expect([statuses(CALLER, 'BYE'), statuses(CALLEE, 'BYE')]).toEqual([[status], [status]]);
    expect(call.phase.name).toBe('ended');
  },
);

test('two endpoints that change the session at once refuse each other, and the first to try again succeeds', () => {
  phones.callerSends('INVITE', 2, answer, { sdp: 'hold by caller' });
  phones.calleeSends('INVITE', 1, invite, { sdp: 'hold by callee' });
  phones.calleeAnswers(phones.atCallee('INVITE'), 491);
  phones.callerAnswers(phones.atCaller('INVITE'), 491);
  expect([statuses(CALLER, 'INVITE').at(-1), statuses(CALLEE, 'INVITE').at(-1)]).toEqual([491, 491]);
  phones.calleeSends('INVITE', 2, invite, { sdp: 'hold by callee' });
  phones.callerAnswers(phones.atCaller('INVITE'), 200, { sdp: 'held' });
  expect(statuses(CALLEE, 'INVITE').at(-1)).toBe(200);
  expect(call.record.legs.map(({ sdpSent }) => sdpSent)).toEqual(['hold by callee', 'held']);
});

test('the 200 to a re-INVITE and its ACK are relayed, though the callee has hung up in the meantime', () => {
  phones.callerSends('INVITE', 2, answer, { sdp: 'hold' });
  const change = phones.atCallee('INVITE');
  phones.calleeSends('BYE', 1, invite);
  phones.callerAnswers(phones.atCaller('BYE'), 200);
  phones.calleeAnswers(change, 200, { sdp: 'held' });
  phones.callerSends('ACK', 2, answer);
  expect([phones.atCaller('SIP/2.0 200').cseq, phones.atCallee('ACK').cseq]).toEqual([2, 2]);
});
