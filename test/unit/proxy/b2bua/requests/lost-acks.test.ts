import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { clientKey, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { CALLER, message } from '../../test-pod.ts';
import { CALLEE, TwoPhones } from '../../two-phones.ts';

test.each(['INVITE', 'UPDATE'])(
  'the ACK of a repeated 2xx has the CSeq of its INVITE, though the caller has sent an %s since (RFC 3261 §13.2.2.4)',
  (method) => {
    const phones = new TwoPhones();
    const { invite, answer } = phones.talk();
    phones.callerSends(method, 2, answer, { sdp: 'hold' });
    phones.calleeAnswers(phones.atCallee(method), 200, { sdp: 'held' });
    phones.calleeAnswers(invite, 200, { sdp: 'answer' });
    phones.callerSends('ACK', 1, answer);
    expect(phones.sentTo(CALLEE.address, 'ACK').map(({ cseq }) => cseq)).toEqual([1, 1]);
  },
);

test('the ACK of a repeated 2xx has the CSeq of its INVITE, though two others have followed', () => {
  const phones = new TwoPhones();
  const { invite, answer } = phones.talk();
  for (const cseq of [2, 3]) {
    phones.callerSends('INVITE', cseq, answer, { sdp: 'change' });
    phones.calleeAnswers(phones.atCallee('INVITE'), 200, { sdp: 'changed' });
    phones.callerSends('ACK', cseq, answer);
  }
  phones.callerSends('UPDATE', 4, answer, { sdp: 'hold' });
  phones.calleeAnswers(invite, 200, { sdp: 'answer' });
  phones.callerSends('ACK', 1, answer);
  expect(phones.atCallee('ACK').cseq).toBe(1);
});

test('an ACK that the caller repeats reaches the callee unchanged, so that it is recognised (RFC 3261 §16.11)', () => {
  const phones = new TwoPhones();
  const receive = jest.spyOn(phones, 'receive');
  const { answer } = phones.talk();
  const [text = '', flow = CALLER] = receive.mock.lastCall ?? [];
  phones.receive(text, flow);
  const acks = phones.sent.filter((sent) => sent.text.startsWith('ACK')).map((sent) => sent.text);
  expect(acks).toEqual([acks[0], acks[0]]);
  phones.callerSends('ACK', 1, answer);
  expect(phones.atCallee('ACK').branch).not.toBe(message(acks[0] ?? '').branch);
});

test.each([
  ['acknowledges a 2xx that is repeated seconds after its ACK', true, 1, 2],
  ['goes on relaying a 2xx that has had no ACK', false, 2, 0],
])('the pod %s', (_what, isAcknowledged, answers, acks) => {
  const phones = new TwoPhones();
  const invite = phones.invite({ sdp: 'offer' });
  phones.calleeAnswers(invite, 200, { sdp: 'answer' });
  if (isAcknowledged) phones.callerSends('ACK', 1, phones.atCaller('SIP/2.0 200'));
  phones.clock.advance(7_500);
  phones.calleeAnswers(invite, 200, { sdp: 'answer' });
  expect(phones.sent.filter(({ text }) => text.startsWith('SIP/2.0 200'))).toHaveLength(answers);
  expect(phones.sentTo(CALLEE.address, 'ACK')).toHaveLength(acks);
});

describe('if the callee has answered over TCP, and does not repeat its 200 (RFC 3261 §13.3.1.4)', () => {
  let phones: TwoPhones;

  beforeEach(() => {
    phones = new TwoPhones(
      proxyConfig({ targets: [{ name: 'pbx', addresses: [`${CALLEE.address};transport=tcp`] }] }),
    );
  });

  /** How often the caller has got an answer to an INVITE with this CSeq. */
  function answers(cseq: number): number {
    return phones.sent.filter(
      ({ text }) => text.startsWith('SIP/2.0 200') && text.includes(`CSeq: ${String(cseq)} INVITE`),
    ).length;
  }

  test('the pod repeats it over UDP until the caller acknowledges it', () => {
    phones.clock.advance(1);
    phones.calleeAnswers(phones.invite({ sdp: 'offer' }), 200, { sdp: 'answer' });
    phones.clock.advance(1_600);
    expect(answers(1)).toBe(3);
    phones.callerSends('ACK', 1, phones.atCaller('SIP/2.0 200'));
    phones.clock.advance(40_000);
    expect(answers(1)).toBe(3);
  });

  test('the pod also repeats the answer to a re-INVITE, for 32 s at most', () => {
    const { answer } = phones.talk();
    phones.callerSends('INVITE', 2, answer, { sdp: 'hold' });
    phones.calleeAnswers(phones.atCallee('INVITE'), 200, { sdp: 'held' });
    phones.clock.advance(60_000);
    expect([answers(1), answers(2)]).toEqual([1, 11]);
  });
});

describe.each(['BYE', 'UPDATE'])('a %s of the callee directly after its 200 (RFC 3261 §15)', (method) => {
  let phones: TwoPhones;

  beforeEach(() => {
    phones = new TwoPhones();
    phones.clock.advance(1);
    const invite = phones.invite({ sdp: 'offer' });
    phones.calleeAnswers(invite, 200, { sdp: 'answer' });
    phones.calleeSends('INFO', 1, invite);
    phones.calleeSends(method, 2, invite);
  });

  test('waits for the ACK of the caller, who gets the 200 again meanwhile', () => {
    phones.clock.advance(600);
    expect(phones.lines.slice(-2)).toEqual(['SIP/2.0 200 OK', 'SIP/2.0 200 OK']);
    phones.callerSends('ACK', 1, phones.atCaller('SIP/2.0 200'));
    expect(phones.lines.slice(-3).map((line) => line.split(' ')[0])).toEqual(['ACK', 'INFO', method]);
  });

  test('goes on without an ACK before the callee gives up', () => {
    phones.clock.advance(21_000);
    expect(phones.sentTo(CALLER.address, method)).toHaveLength(1);
  });
});

test('the ACK for a connection that another pod no longer has goes the other way', () => {
  const phones = new TwoPhones();
  const { call } = phones.talk();
  phones.mesh.setAlive('b');
  Object.assign(call.record.legs[1], { transport: 'TCP', connectedTo: 'b' });
  phones.pod.legService.acknowledge(call.record, 1, { cseq: 7 });
  const { text } = phones.mesh.sent.findLast((sent) => sent.message.kind === 'emit').message;
  phones.pod.inbox.deliver('b', { kind: 'unsent', key: clientKey(message(text)) });
  phones.clock.advance(10);
  expect(phones.atCallee('ACK').cseq).toBe(7);
});

test('a re-INVITE that a former owner has refused is not passed on when it is repeated', () => {
  const phones = new TwoPhones();
  const { answer, call } = phones.talk();
  call.record.formerPods = ['b'];
  call.record.legs[0].remoteCSeq = 2;
  phones.callerSends('INVITE', 2, answer, { sdp: 'hold' });
  expect(phones.finalStatuses).toEqual(['200', '491']);
});

test('a pod whose call was taken over stops repeating a re-INVITE, refuses it, and acknowledges a late 2xx', () => {
  const phones = new TwoPhones();
  const { answer } = phones.talk();
  phones.callerSends('INVITE', 2, answer, { sdp: 'hold' });
  const invite = phones.atCallee('INVITE');
  phones.mesh.lose(SHARD, 'b');
  phones.pod.records.of('').lost(SHARD);
  phones.sent.length = 0;
  phones.clock.advance(700);
  expect(phones.lines).toEqual(['SIP/2.0 100 Trying', 'SIP/2.0 491 Request Pending']);
  phones.calleeAnswers(invite, 200, { sdp: 'held' });
  expect(phones.atCallee('ACK').cseq).toBe(invite.cseq);
});

describe.each([100, 180])(
  'an UPDATE of a callee that has sent %i, in a dialog that the caller does not know,',
  (status) => {
    let phones: TwoPhones;
    let invite: SipMessage;

    beforeEach(() => {
      phones = new TwoPhones();
      invite = phones.invite({ sdp: 'offer' });
      phones.calleeAnswers(invite, status);
      phones.calleeSends('UPDATE', 1, invite);
      refuseUpdates();
      phones.clock.advance(500);
    });

    function refuseUpdates(): void {
      for (const update of phones.sentTo(CALLER.address, 'UPDATE')) phones.callerAnswers(update, 481);
    }

    test('follows the 200 that it has overtaken', () => {
      phones.calleeAnswers(invite, 200, { sdp: 'answer' });
      phones.callerSends('ACK', 1, phones.atCaller('SIP/2.0 200'));
      phones.clock.advance(200);
      phones.callerAnswers(phones.atCaller('UPDATE'), 200);
      expect(phones.finalStatuses).toEqual(['200', '200']);
    });

    test('gets 481 if no 200 comes', () => {
      phones.clock.advance(4_000);
      refuseUpdates();
      expect(phones.finalStatuses).toEqual(['481']);
    });
  },
);
