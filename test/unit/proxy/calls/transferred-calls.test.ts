import { beforeEach, describe, expect, test } from '@jest/globals';
import { H, type HeaderLine, type SipMessage } from '../../../../src/sip/index.ts';
import { CALLER } from '../test-pod.ts';
import { CALLEE, TwoPhones } from '../two-phones.ts';

let phones: TwoPhones;
let invite: SipMessage;
let answer: SipMessage;

beforeEach(() => {
  phones = new TwoPhones();
  ({ invite, answer } = phones.talk());
});

const REFER = { headers: [[H.ReferTo, '<sip:carol@example.com>']] satisfies HeaderLine[] };

/** How an endpoint reports on the transfer that a REFER with this CSeq has asked for. */
function report(refer: number): { headers: HeaderLine[] } {
  return {
    headers: [
      [H.Event, `refer;id=${String(refer)}`],
      [H.SubscriptionState, 'terminated;reason=noresource'],
    ],
  };
}

describe('after the endpoint that has transferred a call has hung up', () => {
  beforeEach(() => {
    phones.callerSends('REFER', 2, answer, REFER);
    phones.calleeAnswers(phones.atCallee('REFER'), 202);
    phones.callerSends('BYE', 3, answer);
    phones.calleeAnswers(phones.atCallee('BYE'), 200);
  });

  test('it still gets the NOTIFYs about the transfer (RFC 5589 §6.1)', () => {
    phones.mesh.lose('t', 'b');
    phones.pod.owners.lost('t');
    phones.calleeSends('NOTIFY', 1, invite, report(2));
    const notify = phones.atCaller('NOTIFY');
    expect(notify.get(H.Event)).toBe('refer;id=2');
    phones.callerAnswers(notify, 200);
    expect(phones.atCallee('SIP/2.0 ').status).toBe(200);
    expect(phones.mesh.sent).toEqual([]);
    expect(phones.pod.calls.size).toBe(0);
  });

  test('any other request gets 481, and so does a report after the transfer has been given up', () => {
    phones.calleeSends('INFO', 1, invite);
    phones.clock.advance(200_000);
    phones.calleeSends('NOTIFY', 2, invite, report(2));
    expect(phones.sentTo(CALLEE.address, 'SIP/2.0 ').map(({ status }) => status)).toEqual([481, 481]);
    expect(phones.sentTo(CALLER.address, 'NOTIFY')).toEqual([]);
  });
});

test('the reports on several REFERs name each by the CSeq that its sender gave it (RFC 3515 §2.4.6)', () => {
  for (const cseq of [50, 60]) phones.calleeSends('REFER', cseq, invite, REFER);
  const refers = phones.sentTo(CALLER.address, 'REFER').map(({ cseq }) => cseq);
  expect(refers).not.toContain(50);
  for (const [at, refer] of refers.entries()) phones.callerSends('NOTIFY', 2 + at, answer, report(refer));
  const events = phones.sentTo(CALLEE.address, 'NOTIFY').map((notify) => notify.get(H.Event));
  expect(events).toEqual(['refer;id=50', 'refer;id=60']);
});

test('the last report on a transfer does not end the call, nor does a 481 to it', () => {
  phones.callerSends('REFER', 2, answer, REFER);
  phones.calleeSends('NOTIFY', 1, invite, report(2));
  phones.callerAnswers(phones.atCaller('NOTIFY'), 481);
  phones.callerSends('INFO', 3, answer);
  expect(phones.sentTo(CALLEE.address, 'INFO')).toHaveLength(1);
});

test('nothing is kept of a call that ends after its transfer', () => {
  phones.callerSends('REFER', 2, answer, REFER);
  phones.calleeSends('NOTIFY', 1, invite, report(2));
  phones.callerAnswers(phones.atCaller('NOTIFY'), 200);
  phones.callerSends('BYE', 3, answer);
  phones.calleeAnswers(phones.atCallee('BYE'), 200);
  phones.calleeSends('NOTIFY', 2, invite, report(2));
  expect(phones.atCallee('SIP/2.0 ').status).toBe(481);
});
