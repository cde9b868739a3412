import { beforeEach, describe, expect, test } from '@jest/globals';
import { H, type SipMessage } from '../../../../../src/sip/index.ts';
import { reliable, TwoPhones } from '../../two-phones.ts';

let phones: TwoPhones;

beforeEach(() => {
  phones = new TwoPhones();
});

/** The descriptions that a new owner would repeat to the caller and the callee. */
function descriptions(): string[] {
  const [call] = phones.pod.calls.values();
  return call?.record.legs.map(({ sdpSent }) => sdpSent) ?? [];
}

describe('in a call that rings', () => {
  let invite: SipMessage;
  let ringing: SipMessage;

  beforeEach(() => {
    invite = phones.invite({ sdp: 'first of caller' });
    phones.calleeAnswers(invite, 183, { headers: reliable(1), sdp: 'first of callee' });
    ringing = phones.atCaller('SIP/2.0 183');
  });

  function acknowledge(sdp = ''): void {
    phones.callerSends('PRACK', 2, ringing, { headers: [[H.RAck, '1 1 INVITE']], sdp });
    phones.calleeAnswers(phones.atCallee('PRACK'), 200, { sdp: sdp && 'second of callee' });
  }

  test('the PRACK may have an offer, and its 200 the answer (RFC 3262 §5)', () => {
    acknowledge('second of caller');
    expect(phones.atCaller('SIP/2.0 200').body).toBe('second of callee');
    phones.calleeAnswers(invite, 200);
    expect(descriptions()).toEqual(['second of callee', 'second of caller']);
  });

  test('the caller reports that its preconditions are met, and the 200 has no description (RFC 3312)', () => {
    acknowledge();
    phones.callerSends('UPDATE', 3, ringing, { sdp: 'caller is ready' });
    phones.calleeAnswers(phones.atCallee('UPDATE'), 200, { sdp: 'callee is ready' });
    phones.calleeAnswers(invite, 180);
    phones.calleeAnswers(invite, 200);
    expect(phones.atCaller('SIP/2.0 200').body).toBe('');
    expect(descriptions()).toEqual(['callee is ready', 'caller is ready']);
  });

  test('the callee may send an UPDATE, too (RFC 3311 §5.1)', () => {
    acknowledge();
    phones.calleeSends('UPDATE', 1, invite, { sdp: 'music of callee' });
    phones.callerAnswers(phones.atCaller('UPDATE'), 200, { sdp: 'second of caller' });
    expect(phones.atCallee('SIP/2.0 200').body).toBe('second of caller');
    phones.calleeAnswers(invite, 200);
    expect(descriptions()).toEqual(['music of callee', 'second of caller']);
  });
});

describe('in a call', () => {
  let invite: SipMessage;
  let answer: SipMessage;

  beforeEach(() => {
    ({ invite, answer } = phones.talk());
  });

  test('a re-INVITE to T.38 that is refused changes nothing, and the other endpoint may offer audio next', () => {
    phones.calleeSends('INVITE', 1, invite, { sdp: 'fax' });
    phones.callerAnswers(phones.atCaller('INVITE'), 488);
    expect([phones.atCallee('SIP/2.0 488').cseq, descriptions()]).toEqual([1, ['answer', 'offer']]);
    phones.callerSends('INVITE', 2, answer, { sdp: 'audio' });
    phones.calleeAnswers(phones.atCallee('INVITE'), 200, { sdp: 'audio, too' });
    expect(descriptions()).toEqual(['audio, too', 'audio']);
  });

  test('a re-INVITE without a description gets the offer in its 200, and its ACK has the answer', () => {
    phones.calleeSends('INVITE', 1, invite);
    phones.callerAnswers(phones.atCaller('INVITE'), 200, { sdp: 'offer of caller' });
    phones.calleeSends('ACK', 1, invite, { sdp: 'answer of callee' });
    expect(phones.atCaller('ACK').body).toBe('answer of callee');
    expect(descriptions()).toEqual(['answer of callee', 'offer of caller']);
  });
});
