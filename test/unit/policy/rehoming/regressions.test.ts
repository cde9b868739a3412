import { describe, expect, test } from '@jest/globals';
import type { DialogRecord } from '../../../../src/dialog/record/record.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { H } from '../../../../src/sip/index.ts';
import { calleesRequest, calleesResponse, callersRequest } from '../../dialog/call-flow.ts';
import { answeredCall, Conversation } from '../../dialog/conversation.ts';
import { ANSWER, OFFER } from '../../dialog/sample-record.ts';
import { NEW_OWNER, RehomedCall } from './rehomed-call.ts';

const HOLD = `${OFFER}a=sendonly\r\n`;
const HELD = `${ANSWER}a=recvonly\r\n`;

/** A record as a standby received it. */
function copyOf(record: DialogRecord): DialogRecord {
  const copy = decodeRecord(encodeRecord(record));
  if (copy === undefined) throw new Error('unreadable snapshot');
  return copy;
}

function takenOver(record: DialogRecord, epoch = 4): RehomedCall {
  return new RehomedCall(copyOf(record), { pod: `edge-${String(epoch)}`, epoch, homeSince: epoch }).begin();
}

function movedBoth(record: DialogRecord, epoch = 4): RehomedCall {
  const call = takenOver(record, epoch);
  call.accept(0);
  call.accept(1);
  return call;
}

/** Faults that other SIP servers are known for. */
describe('unlike in other implementations,', () => {
  test('the new owner uses CSeq numbers above all that the dead owner may have used', () => {
    const before = answeredCall();
    const record = copyOf(before.record);
    for (let cseq = 103; cseq < 603; cseq++) before.request(0, callersRequest('INFO', cseq));
    expect(takenOver(record).last(1).cseq).toBeGreaterThan(before.record.legs[1].localCSeq);
  });

  test('each endpoint gets its own From and To tags', () => {
    const call = takenOver(answeredCall().record);
    expect([call.last(0).message.fromTag, call.last(0).message.toTag]).toEqual(['bob-tag', 'alice-tag']);
    expect([call.last(1).message.fromTag, call.last(1).message.toTag]).toEqual(['alice-tag', 'bob-tag']);
  });

  test('a re-INVITE has no Record-Route and only the Via of the new pod', () => {
    const call = takenOver(answeredCall().record);
    for (const leg of [0, 1] as const) {
      const { message } = call.last(leg);
      expect(message.list(H.RecordRoute)).toEqual([]);
      expect(message.list(H.Via)).toHaveLength(1);
      expect(message.text).not.toMatch(/203\.0\.113\.1|10\.0\.0\.1:/);
    }
  });

  test('Via and Contact name the transport of the leg', () => {
    const call = takenOver(answeredCall().record);
    expect(call.last(0).message.via?.transport).toBe('UDP');
    expect(call.last(1).message.via?.transport).toBe('TCP');
    expect(call.last(1).message.get(H.Contact)).toContain(';transport=tcp;');
    expect(call.last(0).message.get(H.Contact)).not.toContain('transport');
  });

  test('two sides that both send a re-INVITE do not answer 491 endlessly', () => {
    const call = takenOver(answeredCall().record);
    const waits = ([0, 1] as const).map((leg) => {
      call.chance = leg === 0 ? 0.999 : 0;
      const startMs = call.nowMs;
      call.answer(leg, '491 Request Pending');
      call.runUntil(startMs + 5_000);
      return call.requests(leg, 'INVITE').length;
    });
    expect(waits).toEqual([2, 2]);
  });

  test('a rejected request changes neither target nor description and does not end the call', () => {
    const before = answeredCall();
    const { legs } = structuredClone(before.record);
    const sent = before.request(0, callersRequest('INVITE', 103, ['Contact: <sip:alice@192.0.2.99>'], HOLD));
    before.response(
      1,
      calleesResponse('503 No', ['Contact: <sip:other@192.0.2.98>'], { cseq: `${String(sent.cseq)} INVITE` }),
    );
    expect(before.record.state).toBe('confirmed');
    for (const leg of [0, 1] as const) {
      const { remoteTarget, sdpSent, sdpReceived } = legs[leg];
      expect(before.record.legs[leg]).toMatchObject({ remoteTarget, sdpSent, sdpReceived });
    }
  });

  test('a 180 to a re-INVITE does not hide its 200', () => {
    const call = takenOver(answeredCall().record);
    call.answer(0, '180 Ringing');
    call.accept(0);
    expect(call.acks(0)).toHaveLength(1);
    expect(call.record.legs[0].home.epoch).toBe(4);
  });

  test('a re-INVITE that is repeated after a 491 is relayed', () => {
    const call = movedBoth(answeredCall().record);
    const after = new Conversation(call.record);
    expect(after.request(0, callersRequest('INVITE', 104, [], HOLD)).body).toBe(HOLD);
  });

  test('a 2xx without Session-Expires restarts the session timer', () => {
    const { record } = answeredCall();
    record.legs[0].session = { intervalSeconds: 90, refresher: 'endpoint', refreshedAtMs: 5 };
    expect(movedBoth(record).record.legs[0].session?.refreshedAtMs).toBe(0);
  });

  test('an ACK does not change the target, and reaches the endpoint', () => {
    const before = new Conversation(answeredCall().record);
    before.request(0, callersRequest('INVITE', 103, ['Contact: <sip:alice@192.0.2.10:5062;ob>'], HOLD));
    before.response(1, calleesResponse('200 OK', [], { cseq: '103 INVITE', body: HELD }));
    const ack = before.request(0, callersRequest('ACK', 103, ['Contact: <sip:wrong@203.0.113.1>']));
    expect(ack.requestUri).toBe('sip:bob-phone@192.0.2.20:5071;transport=tcp');
    expect(before.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.10:5062;ob');
  });

  test('a 2xx without a Contact keeps the target', () => {
    const call = takenOver(answeredCall().record);
    call.answer(0, '200 OK', { body: OFFER });
    expect(call.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.10:5062;ob');
    expect(call.acks(0)[0]?.requestUri).toBe('sip:alice@192.0.2.10:5062;ob');
  });

  test('the leg of a request is found by its tags, whatever its source address', () => {
    const call = new Conversation(answeredCall().record);
    call.record.legs[1].peer = { address: '192.0.2.10', port: 5062 };
    expect(call.request(1, calleesRequest('INFO', 1)).requestUri).toBe('sip:alice@192.0.2.10:5062;ob');
  });

  test('an UPDATE that gets a 100 ends with its final response', () => {
    const { record } = answeredCall();
    record.legs[0].allow = 'INVITE, UPDATE';
    const call = new RehomedCall(record, {}, { method: 'Update' }).begin();
    call.answer(0, '100 Trying', { method: 'UPDATE' });
    expect(call.job.legs[0].phase).toBe('inFlight');
    call.answer(0, '200 OK', { method: 'UPDATE' });
    expect(call.job.legs[0].phase).toBe('home');
  });

  test('an ACK without a description changes none', () => {
    const call = movedBoth(answeredCall().record);
    const { sdpSent, sdpReceived } = structuredClone(call.record.legs[0]);
    new Conversation(call.record).request(0, callersRequest('ACK', 102));
    expect(call.record.legs[0]).toMatchObject({ sdpSent, sdpReceived });
  });

  test('an endpoint that is held is offered the description of the hold, not the first one', () => {
    const before = answeredCall();
    const sent = before.request(0, callersRequest('INVITE', 103, ['Contact: <sip:alice@192.0.2.10>'], HOLD));
    before.response(1, calleesResponse('200 OK', [], { cseq: `${String(sent.cseq)} INVITE`, body: HELD }));
    before.request(0, callersRequest('ACK', 103));
    const call = takenOver(before.record);
    expect(call.last(1).message.body).toBe(HOLD);
  });

  test('a request that could not be sent does not end the call', () => {
    const call = takenOver(answeredCall().record);
    call.silence(1);
    expect(call.record.state).toBe('confirmed');
    expect(call.of('kept')).toMatchObject([{ leg: 1, rehomeResult: { state: 'unreached' } }]);
  });

  test('a call remains usable after 488 and 491', () => {
    const call = takenOver(answeredCall().record);
    call.chance = 0.5;
    call.answer(0, '491 Request Pending');
    call.runUntil(5_000);
    call.answer(0, '488 No');
    call.runUntil(40_000);
    call.accept(0);
    call.accept(1);
    expect(call.job.state).toBe('done');
  });
});

describe('after a failover', () => {
  test('a BYE from either side, a hold and a transfer reach the endpoints with numbers of the new epoch', () => {
    const call = movedBoth(answeredCall().record);
    const after = new Conversation(call.record);
    const hold = after.request(
      1,
      calleesRequest('INVITE', 1, ['Contact: <sip:bob-phone@192.0.2.20:5071>'], HELD),
    );
    expect([hold.requestUri, hold.cseq]).toEqual(['sip:alice@192.0.2.10:5062;ob', call.last(0).cseq + 1]);
    const refer = after.request(0, callersRequest('REFER', 103, ['Refer-To: <sip:carol@example.com>']));
    expect(refer.cseq).toBe(call.last(1).cseq + 1);
    expect(after.request(1, calleesRequest('NOTIFY', 2)).cseq).toBe(hold.cseq + 1);
    after.request(0, callersRequest('BYE', 104));
    after.response(1, calleesResponse('200 OK', [], { cseq: `${String(refer.cseq + 1)} BYE` }));
    expect(after.applied.ends).toBe(true);
  });

  test('a second and a third failover of the same call work, and no CSeq number is used twice', () => {
    let { record } = answeredCall();
    const seen = [[0], [102]];
    for (const epoch of [4, 5, 9]) {
      const call = movedBoth(record, epoch);
      expect(call.job.state).toBe('done');
      for (const leg of [0, 1] as const) {
        expect(call.last(leg).cseq).toBeGreaterThan(Math.max(...(seen[leg] ?? [])));
        seen[leg]?.push(call.last(leg).cseq);
        expect(call.record.legs[leg].home).toEqual({ pod: `edge-${String(epoch)}`, epoch });
      }
      ({ record } = call);
    }
  });

  test('another takeover re-homes only the legs that had not been proven to be home', () => {
    const first = takenOver(answeredCall().record, 4);
    first.accept(0);
    const second = new RehomedCall(copyOf(first.record), {
      ...NEW_OWNER,
      pod: 'edge-4',
      epoch: 5,
      homeSince: 4,
    }).begin();
    expect(second.requests(0, 'INVITE')).toEqual([]);
    expect(second.requests(1, 'INVITE')).toHaveLength(1);
    const other = new RehomedCall(copyOf(first.record), {
      ...NEW_OWNER,
      pod: 'edge-0',
      epoch: 5,
      homeSince: 5,
    }).begin();
    expect(other.requests(0, 'INVITE')).toHaveLength(1);
    expect(other.requests(1, 'INVITE')).toHaveLength(1);
  });
});
