import { beforeEach, describe, expect, test } from '@jest/globals';
import { H, type SipMessage } from '../../../../../src/sip/index.ts';
import { CALLEE, reliable, TwoPhones } from '../../two-phones.ts';

let phones: TwoPhones;

beforeEach(() => {
  phones = new TwoPhones();
});

/** A phone rings and sends a description reliably, which the caller acknowledges; returns the response that the caller got. */
function ring(invite: SipMessage, tag: string, rseq: number, answer = ''): SipMessage {
  phones.calleeAnswers(invite, 183, { tag, headers: reliable(rseq), sdp: `of ${tag}` });
  const ringing = phones.atCaller('SIP/2.0 183');
  phones.callerSends('PRACK', 1 + rseq, ringing, {
    headers: [[H.RAck, `${String(rseq)} 1 INVITE`]],
    sdp: answer,
  });
  phones.calleeAnswers(phones.atCallee('PRACK'), 200, { tag });
  return ringing;
}

/** The descriptions that a new owner would repeat to the caller and the callee. */
function descriptions(): string[] {
  const [call] = phones.pod.calls.values();
  return call?.record.legs.map(({ sdpSent }) => sdpSent) ?? [];
}

describe('a call for which two phones ring reliably (RFC 3262)', () => {
  test('has the descriptions of the phone that answers, though its 200 repeats none', () => {
    const invite = phones.invite({ sdp: 'of the caller' });
    for (const [rseq, tag] of ['one', 'two'].entries()) ring(invite, tag, rseq + 1);
    phones.calleeAnswers(invite, 200, { tag: 'two' });
    expect(descriptions()).toEqual(['of two', 'of the caller']);
  });

  test('has the descriptions of a phone that answers at once, though another phone has sent its own before', () => {
    const invite = phones.invite({ sdp: 'of the caller' });
    ring(invite, 'one', 1);
    phones.calleeAnswers(invite, 200, { tag: 'two', sdp: 'of two' });
    expect(descriptions()).toEqual(['of two', 'of the caller']);
  });

  test('has the descriptions of the phone that answers, though each phone has made an offer', () => {
    const invite = phones.invite();
    for (const [rseq, tag] of ['one', 'two'].entries()) ring(invite, tag, rseq + 1, `for ${tag}`);
    phones.calleeAnswers(invite, 200, { tag: 'one' });
    expect(descriptions()).toEqual(['of one', 'for one']);
  });
});

describe('an UPDATE to one phone of several that ring (RFC 3311)', () => {
  let invite: SipMessage;

  beforeEach(() => {
    invite = phones.invite({ sdp: 'of the caller' });
    const ringing = ring(invite, 'one', 1);
    phones.callerSends('UPDATE', 3, ringing, { sdp: 'second of the caller' });
  });

  test('changes the descriptions of that phone, though another one rings before its answer', () => {
    phones.calleeAnswers(invite, 180, { tag: 'two' });
    phones.calleeAnswers(phones.atCallee('UPDATE'), 200, { sdp: 'second of one' });
    phones.calleeAnswers(invite, 200, { tag: 'one' });
    expect(descriptions()).toEqual(['second of one', 'second of the caller']);
  });

  test.each([200, 481])('changes nothing with a %i that comes after another phone has answered', (status) => {
    phones.calleeAnswers(invite, 200, { tag: 'two', sdp: 'of two' });
    phones.calleeAnswers(phones.atCallee('UPDATE'), status, { sdp: 'second of one' });
    expect(phones.atCaller('SIP/2.0 ').status).toBe(status);
    expect(descriptions()).toEqual(['of two', 'of the caller']);
    expect(phones.sentTo(CALLEE.address, 'BYE')).toEqual([]);
  });
});
