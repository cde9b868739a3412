import { describe, expect, test } from '@jest/globals';
import { applyRequest } from '../../../../src/dialog/record/apply.ts';
import { nextCSeq } from '../../../../src/dialog/messages/epoch-cseq.ts';
import type { DialogRecord, LegIndex, OpenRequest } from '../../../../src/dialog/record/record.ts';
import { refusesPeer } from '../../../../src/policy/rehoming/next.ts';
import { callersInvite, callersRequest, calleesOk, CALLER_VIAS } from '../../dialog/call-flow.ts';
import { Conversation } from '../../dialog/conversation.ts';
import { ANSWER, OFFER, sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

/** A call whose owner died before or after it sent the 2xx to a re-INVITE. */
function answeredOnly(offer: string = OFFER): DialogRecord {
  const call = new Conversation();
  call.request(0, callersInvite(offer));
  call.response(1, calleesOk());
  return call.record;
}

function withOpen(from: LegIndex, change: Partial<OpenRequest> = {}): DialogRecord {
  const call = new Conversation();
  call.request(0, callersInvite());
  call.response(1, calleesOk());
  call.request(0, callersRequest('ACK', 102));
  call.record.open.push({
    method: 'INVITE',
    from,
    cseqIn: 103,
    cseqOut: 105,
    branchOut: 'z9hG4bKdead',
    vias: ['SIP/2.0/UDP 192.0.2.10:5062;branch=z9hG4bKopen;received=192.0.2.10;rport=5062'],
    recordRoutes: [],
    peer: { address: '192.0.2.10', port: 5062 },
    offer: OFFER,
    lateOffer: false,
    settled: false,
    answer: '',
    acked: false,
    credentials: undefined,
    ...change,
  });
  return call.record;
}

function relayAck(call: RehomedCall, cseq: number, body = ''): void {
  const ack = callersRequest('ACK', cseq, [], body);
  const { peer } = call.record.legs[0];
  applyRequest(call.record, 0, ack, { cseqOut: cseq, branch: 'z9hG4bKack', vias: [], peer });
  call.event({ type: 'time' });
}

describe('an inherited 2xx without ACK', () => {
  test('is retransmitted with the new Contact, at intervals from T1 to T2, for 64*T1', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    call.runUntil(40_000);
    const replies = call.replies(0);
    expect(replies.map(({ atMs }) => atMs)).toEqual([
      0, 500, 1_500, 3_500, 7_500, 11_500, 15_500, 19_500, 23_500, 27_500, 31_500,
    ]);
    const [first] = call.of('reply');
    expect(first?.peer).toEqual({ address: '192.0.2.9', port: 5060 });
    expect(first?.text).toContain(`Via: ${CALLER_VIAS[0] ?? ''}\r\n`);
    expect(first?.text).toContain('@203.0.113.2:5060;rh=');
    expect(first?.text).toContain(ANSWER);
  });

  test('is not retransmitted after the ACK', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    call.runUntil(600);
    relayAck(call, 102);
    call.runUntil(900);
    call.accept(0);
    call.accept(1);
    call.runUntil(60_000);
    expect(call.replies(0)).toHaveLength(2);
    expect(call.job.state).toBe('done');
  });

  test('is acknowledged at the other endpoint, which then gets the re-INVITE', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    const [ack] = call.acks(1);
    expect([ack?.cseq, ack?.body, ack?.requestUri]).toEqual([
      102,
      '',
      'sip:bob-phone@192.0.2.20:5071;transport=tcp',
    ]);
    expect(call.requests(1, 'INVITE')).toHaveLength(1);
  });

  test('delays the re-INVITE to its recipient until the ACK has arrived', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    expect(call.requests(0, 'INVITE')).toEqual([]);
    call.runUntil(300);
    relayAck(call, 102);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
  });

  test('delays the re-INVITE to its recipient by at most a second, because the ACK may have gone to the dead pod', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    call.runUntil(999);
    expect(call.requests(0, 'INVITE')).toEqual([]);
    call.runUntil(1_000);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    call.accept(0);
    call.accept(1);
    call.runUntil(60_000);
    expect(call.replies(0)).toHaveLength(2);
    expect(call.record.open).toMatchObject([{ acked: true, answer: '' }]);
    expect(call.job.state).toBe('done');
  });

  test('is not retransmitted after a request from its recipient', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    call.runUntil(100);
    call.event({ type: 'proved', leg: 0 });
    call.runUntil(60_000);
    expect(call.replies(0)).toHaveLength(1);
    expect(call.requests(0, 'INVITE')).toEqual([]);
  });

  test('is acknowledged when the other endpoint retransmits it to this pod', () => {
    const call = new RehomedCall(answeredOnly()).begin();
    const again = call.response(1, '200 OK', { cseq: '102 INVITE', body: ANSWER });
    call.event({ type: 'response', leg: 1, message: again, othersReached: true });
    expect(call.acks(1).map(({ cseq }) => cseq)).toEqual([102, 102]);
  });
});

describe('an inherited 2xx with a late offer', () => {
  test('is not acknowledged before the answer is known', () => {
    const call = new RehomedCall(answeredOnly('')).begin();
    call.runUntil(500);
    const again = call.response(1, '200 OK', { cseq: '102 INVITE', body: ANSWER });
    call.event({ type: 'response', leg: 1, message: again, othersReached: true });
    expect(call.acks(1)).toEqual([]);
    expect(call.requests(1, 'INVITE')).toEqual([]);
    relayAck(call, 102, OFFER);
    expect(call.last(1).message.body).toBe(OFFER);
    expect(call.last(0).message.body).toBe(ANSWER);
  });

  test('makes the pod reject an INVITE of its recipient until the ACK has arrived', () => {
    const call = new RehomedCall(answeredOnly('')).begin();
    expect([refusesPeer(call.job, 0, 'INVITE'), refusesPeer(call.job, 1, 'INVITE')]).toEqual([
      491,
      undefined,
    ]);
  });

  test('is offered again when no ACK arrives, and the answer goes into the ACK for the other endpoint', () => {
    const call = new RehomedCall(answeredOnly('')).begin();
    call.runUntil(1_000);
    expect(call.last(0).message.body).toBe(ANSWER);
    call.accept(0, OFFER);
    const [ack] = call.acks(1);
    expect([ack?.cseq, ack?.body]).toEqual([102, OFFER]);
    expect(call.last(1).message.body).toBe(OFFER);
    call.accept(1);
    expect(call.job.state).toBe('done');
    const [caller, callee] = call.record.legs;
    expect([caller.sdpSent, caller.sdpReceived]).toEqual([ANSWER, OFFER]);
    expect([callee.sdpSent, callee.sdpReceived]).toEqual([OFFER, ANSWER]);
  });
});

describe('an inherited INVITE without a final response', () => {
  test.each([0, 1] as const)(
    'from leg %i is rejected with 491, three times over UDP and once over TCP',
    (from) => {
      const call = new RehomedCall(withOpen(from)).begin();
      call.runUntil(10_000);
      const replies = call.replies(from);
      expect(replies.map(({ atMs }) => atMs)).toEqual(from === 0 ? [0, 500, 1_500] : [0]);
      expect(replies[0]?.message.status).toBe(491);
      expect(replies[0]?.message.cseq).toBe(103);
      expect(replies[0]?.message.branch).toBe('z9hG4bKopen');
      expect(call.record.open.filter(({ acked }) => !acked)).toEqual([]);
    },
  );

  test('is acknowledged blindly at the other endpoint, which is re-homed afterwards', () => {
    const call = new RehomedCall(withOpen(0)).begin();
    expect(call.acks(1)).toEqual([]);
    expect(call.requests(1, 'INVITE')).toEqual([]);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    call.runUntil(500);
    const [ack] = call.acks(1);
    expect([ack?.cseq, ack?.body]).toEqual([105, '']);
    expect(call.requests(1, 'INVITE')).toHaveLength(1);
    call.accept(1);
    call.accept(0);
    call.runUntil(60_000);
    expect(call.acks(1).filter(({ cseq }) => cseq === 105)).toHaveLength(1);
    expect(call.job.state).toBe('done');
  });

  test('is acknowledged repeatedly while the other endpoint is still busy with it', () => {
    const call = new RehomedCall(withOpen(0)).begin();
    call.chance = 0.999;
    call.runUntil(500);
    call.answer(1, '491 Request Pending');
    call.runUntil(2_000);
    expect(call.acks(1).length).toBeGreaterThan(1);
    call.runUntil(6_000);
    expect(call.requests(1, 'INVITE')).toHaveLength(2);
  });

  test('is acknowledged with the last agreed description when it had no offer', () => {
    const call = new RehomedCall(withOpen(0, { lateOffer: true, offer: '' })).begin();
    call.runUntil(500);
    expect(call.acks(1)[0]?.body).toBe(OFFER);
  });
});

describe('an INVITE that the dead owner relayed just before its death', () => {
  test('is acknowledged blindly at the other endpoint once its sender answers 491', () => {
    const record = sampleRecord();
    const unknown = nextCSeq(record.legs[1], record.epoch);
    const call = new RehomedCall(record).begin();
    expect(call.acks(1)).toEqual([]);
    call.answer(0, '491 Request Pending');
    call.runUntil(0);
    expect(call.acks(1).map(({ cseq, body }) => [cseq, body])).toEqual([
      [unknown - 1, ''],
      [unknown, ''],
    ]);
  });

  test('is not looked for in a call that the pod had before', () => {
    const call = new RehomedCall(sampleRecord(), { epoch: sampleRecord().epoch, refresh: 0 }).begin();
    call.answer(0, '491 Request Pending');
    call.runUntil(100);
    expect([...call.acks(0), ...call.acks(1)]).toEqual([]);
  });
});

describe('an inherited UPDATE without a final response', () => {
  test('is rejected with 491, and only the re-homing INVITE gets an ACK', () => {
    const call = new RehomedCall(withOpen(1, { method: 'UPDATE' })).begin();
    const [reply] = call.replies(1);
    expect([reply?.message.status, reply?.message.cseqMethod]).toEqual([491, 'UPDATE']);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    call.accept(0);
    call.accept(1);
    call.runUntil(60_000);
    expect(call.acks(0).map(({ cseq }) => cseq)).toEqual(call.requests(0, 'INVITE').map(({ cseq }) => cseq));
    expect(call.job.state).toBe('done');
  });
});

test('an acknowledged INVITE leaves nothing to finish', () => {
  const record = answeredOnly();
  const call = new RehomedCall(record);
  relayAck(call, 102);
  const fresh = new RehomedCall(record).begin();
  expect(fresh.of('reply')).toEqual([]);
  expect(fresh.requests(0, 'INVITE')).toHaveLength(1);
});
