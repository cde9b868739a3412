import { beforeEach, describe, expect, test } from '@jest/globals';
import { H } from '../../../../src/sip/index.ts';
import { legsAway } from '../../../../src/policy/rehoming/job.ts';
import { refusesPeer } from '../../../../src/policy/rehoming/next.ts';
import { buildLegRequest } from '../../../../src/dialog/messages/local-request.ts';
import { openRequest } from '../../../../src/dialog/record/open-request.ts';
import { calleesRequest } from '../../dialog/call-flow.ts';
import { ANSWER, OFFER, sampleRecord } from '../../dialog/sample-record.ts';
import { NEW_OWNER, RehomedCall } from './rehomed-call.ts';

function moved(): RehomedCall {
  const call = new RehomedCall().begin();
  call.accept(0);
  call.accept(1);
  return call;
}

describe('re-homing a call', () => {
  test('offers each leg its last description in a re-INVITE with a CSeq number of the new epoch', () => {
    const call = new RehomedCall().begin();
    for (const leg of [0, 1] as const) {
      const [sent, ...more] = call.requests(leg, 'INVITE');
      expect(more).toEqual([]);
      const hop = { ...NEW_OWNER.hops[leg], branch: sent?.branch ?? '' };
      const { sdpSent } = call.record.legs[leg];
      const cseq = leg === 0 ? 1_000 : 1_102;
      expect(sent?.text).toBe(
        buildLegRequest(call.record, leg, { method: 'INVITE', hop, cseq, sdp: sdpSent }),
      );
      expect(sent?.cseq).toBe(cseq);
      expect(sent?.branch).toMatch(/^z9hG4bK[0-9a-f]{24}$/);
    }
    expect(call.last(0).branch).not.toBe(call.last(1).branch);
  });

  test('acknowledges the 2xx at its Contact, along the route set', () => {
    const call = new RehomedCall().begin();
    call.answer(0, '200 OK', {
      extra: ['Contact: <sip:alice@192.0.2.44:5064>', 'Record-Route: <sip:evil;lr>'],
      body: OFFER,
    });
    const [ack] = call.acks(0);
    expect([ack?.requestUri, ack?.cseq, ack?.cseqMethod, ack?.body]).toEqual([
      'sip:alice@192.0.2.44:5064',
      1_000,
      'ACK',
      '',
    ]);
    expect(ack?.list(H.Route)).toEqual(['<sip:edge.example.com;lr>', '<sip:core.example.com;lr>']);
    expect(ack?.list(H.Via)).toHaveLength(1);
    expect(call.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.44:5064');
    expect(call.record.legs[0].routeSet).toHaveLength(2);
  });

  test('replicates the record before it reports a leg as home', () => {
    const call = new RehomedCall().begin();

    const types = call.accept(1).map(({ type }) => type);
    expect(types).toEqual(['ack', 'changed', 'home', 'release']);

    expect(call.record.legs[1].home).toEqual({ pod: 'edge-1', epoch: 4 });
    expect(call.record.legs[1].rehomeResult).toMatchObject({ state: 'settled', status: 0, attempts: 0 });
    expect(legsAway(call.record, NEW_OWNER)).toEqual([0]);
  });

  test('is done when both legs are home', () => {
    const call = moved();
    expect([call.job.state, call.job.wakeAtMs, call.inFlight]).toEqual(['done', Infinity, 0]);
    expect(call.of('done')).toHaveLength(1);
    expect(legsAway(call.record, NEW_OWNER)).toEqual([]);
  });

  test('restarts the session timer', () => {
    const call = new RehomedCall().begin();
    call.nowMs = 70;
    call.answer(0, '200 OK', { extra: ['Session-Expires: 1200;refresher=uas'], body: OFFER });
    expect(call.record.legs[0].session).toEqual({
      intervalSeconds: 1_200,
      refresher: 'endpoint',
      refreshedAtMs: 70,
    });
  });

  test('answers every retransmission of a 2xx with the same ACK, even after the end', () => {
    const call = moved();
    const { cseq } = call.last(0);
    const repeat = call.response(0, '200 OK', { cseq: `${String(cseq)} INVITE`, body: OFFER });
    call.event({ type: 'response', leg: 0, message: repeat, othersReached: true });
    const acks = call.acks(0);
    expect(acks).toHaveLength(2);
    expect(acks[1]?.text).toBe(acks[0]?.text);
    expect(call.of('done')).toHaveLength(1);
  });

  test('skips legs that are home, unless the copy is stale', () => {
    const record = sampleRecord();
    record.legs[0].home = { pod: 'edge-1', epoch: 4 };
    const call = new RehomedCall(structuredClone(record)).begin();
    expect(call.requests(0, 'INVITE')).toEqual([]);
    expect(call.requests(1, 'INVITE')).toHaveLength(1);
    const isStale = new RehomedCall(record, { isStale: true }).begin();
    expect(isStale.requests(0, 'INVITE')).toHaveLength(1);
  });

  test('trusts a home only if no other pod has owned the shard since', () => {
    const record = sampleRecord();
    record.legs[0].home = { pod: 'edge-1', epoch: 2 };
    expect(legsAway(record, NEW_OWNER)).toEqual([0, 1]);
    expect(legsAway(record, { ...NEW_OWNER, homeSince: 2 })).toEqual([1]);
  });

  test('skips a million CSeq numbers when the owner was not in sync', () => {
    const call = new RehomedCall(sampleRecord(), { inSync: false }).begin();
    expect(call.last(1).cseq).toBe(1_001_103);
  });

  test('starts with the leg whose session timer is due first', () => {
    const call = new RehomedCall().begin();
    const [caller, callee] = call.of('queue');
    expect(caller?.dueAtMs).toBeLessThan(callee?.dueAtMs ?? 0);
  });

  test('does nothing for a ringing call', () => {
    const record = sampleRecord();
    record.state = 'early';
    const call = new RehomedCall(record).begin();
    expect(call.effects).toEqual([]);
    expect(call.job.state).toBe('over');
  });
});

describe('re-homing by UPDATE', () => {
  test('sends an UPDATE without a description to endpoints that allow it, and a re-INVITE to others', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Update' }).begin();
    expect(call.last(0, 'UPDATE').message.body).toBe('');
    expect(call.last(0, 'UPDATE').message.get(H.Contact)).toContain('203.0.113.2:5060');
    expect(call.requests(1, 'INVITE')).toHaveLength(1);
    call.answer(0, '200 OK', { method: 'UPDATE', extra: ['Contact: <sip:alice@192.0.2.12>'] });
    expect(call.acks(0)).toEqual([]);
    expect(call.record.legs[0].home.pod).toBe('edge-1');
    expect(call.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.12');
  });

  test.each(['JsSIP 3.13', 'SIP.js/0.21', 'drachtio', 'Linphone/5.2', 'App/1 (belle-sip/5.1)'])(
    'uses a re-INVITE for %s, which ignores the Contact of an UPDATE',
    (agent) => {
      for (const method of ['Auto', 'Update'] as const) {
        const record = sampleRecord();
        record.legs[0].userAgent = agent;
        const call = new RehomedCall(record, {}, { method }).begin();
        expect(call.requests(0, 'UPDATE')).toEqual([]);
        expect(call.requests(0, 'INVITE')).toHaveLength(1);
        call.answer(0, '488 Not Acceptable Here');
        expect(call.requests(0, 'UPDATE')).toEqual([]);
      }
    },
  );

  describe('under Auto', () => {
    let call: RehomedCall;

    beforeEach(() => {
      call = new RehomedCall(sampleRecord(), {}, { method: 'Auto' }).begin();
      call.accept(1);
      call.answer(0, '200 OK', { method: 'UPDATE' });
    });

    test('is followed by a re-INVITE, which makes the leg home', () => {
      expect(call.record.legs[0].home.pod).toBe('edge-0');
      call.runUntil(4_999);
      expect(call.requests(0, 'INVITE')).toEqual([]);
      call.runUntil(5_000);
      expect(call.requests(0, 'INVITE')).toHaveLength(1);
      call.accept(0);
      expect(call.record.legs[0].home.pod).toBe('edge-1');
      expect(call.job.state).toBe('done');
    });

    test('is followed by nothing if the endpoint sends something to the new pod', () => {
      call.event({ type: 'proved', leg: 0 });
      expect([call.job.state, call.record.legs[0].home.pod]).toEqual(['done', 'edge-1']);
      call.runUntil(60_000);
      expect(call.requests(0, 'INVITE')).toEqual([]);
    });

    test('is not repeated if the endpoint refuses the re-INVITE', () => {
      call.runUntil(5_000);
      call.answer(0, '603 Decline');
      call.runUntil(60_000);
      expect(call.requests(0, 'UPDATE')).toHaveLength(1);
      expect(call.requests(0, 'INVITE')).toHaveLength(2);
    });
  });

  test('under Auto makes a leg home at once if there is no description to offer', () => {
    const record = sampleRecord();
    record.legs[0].sdpSent = '';
    const call = new RehomedCall(record, {}, { method: 'Auto' }).begin();
    call.answer(0, '200 OK', { method: 'UPDATE' });
    expect(call.record.legs[0].home.pod).toBe('edge-1');
  });

  test('tries the other method once under Auto after a rejection', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Auto' }).begin();
    call.answer(0, '405 Method Not Allowed', { method: 'UPDATE' });
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    call.answer(0, '488 Not Acceptable Here');
    expect(call.of('kept')).toMatchObject([{ leg: 0, rehomeResult: { state: 'refused', status: 488 } }]);
    expect(call.requests(0, 'UPDATE')).toHaveLength(1);
  });

  test('does not try an UPDATE under Auto when Allow lacks it', () => {
    const call = new RehomedCall(sampleRecord(), {}, { method: 'Auto' }).begin();
    call.answer(1, '500 Server Internal Error');
    expect(call.requests(1, 'UPDATE')).toEqual([]);
    expect(call.of('kept')).toHaveLength(1);
  });
});

describe('the answer to a re-INVITE', () => {
  const other = OFFER.replace('4000', '4100').replace('1 1 IN', '1 2 IN');

  test('is stored and not forwarded when only its o= line differs', () => {
    const call = new RehomedCall().begin();
    const bumped = OFFER.replace('1 1 IN', '1 2 IN');
    call.accept(1);
    call.accept(0, bumped);
    expect(call.record.legs[0].sdpReceived).toBe(bumped);
    expect(call.job.state).toBe('done');
  });

  test('is offered to the other leg when it differs, even if that leg is home', () => {
    const call = new RehomedCall().begin();
    call.accept(1);
    call.accept(0, other);
    expect(call.requests(1, 'INVITE')).toHaveLength(2);
    expect(call.last(1).message.body).toBe(other);
    expect(call.record.legs[1].sdpSent).toBe(other);
    call.accept(1);
    expect(call.job.state).toBe('done');
  });

  test('is offered to the other leg after the request that is in flight there', () => {
    const call = new RehomedCall().begin();
    call.accept(0, other);
    expect(call.requests(1, 'INVITE')).toHaveLength(1);
    call.accept(1);
    expect(call.last(1).message.body).toBe(other);
    call.accept(1);
    expect(call.job.state).toBe('done');
  });

  test('is offered to the other leg at most twice', () => {
    const call = new RehomedCall().begin();
    call.accept(1);
    call.accept(0, other);
    call.accept(1, ANSWER.replace('5000', '5100'));
    call.accept(0, other.replace('4100', '4200'));
    expect([call.requests(0, 'INVITE').length, call.requests(1, 'INVITE').length]).toEqual([2, 2]);
    expect(call.job.state).toBe('done');
  });

  test('leaves the stored descriptions unchanged when it is missing', () => {
    const call = new RehomedCall().begin();
    call.accept(0, '');
    expect(call.record.legs[0].sdpReceived).toBe(OFFER);
  });

  test('may arrive in a reliable provisional response, which is acknowledged once', () => {
    const call = new RehomedCall().begin();
    const extra = ['RSeq: 44', 'Require: 100rel'];
    call.answer(0, '183 Session Progress', { extra, body: other });
    call.answer(0, '183 Session Progress', { extra, body: other });
    const pracks = call.requests(0, 'PRACK');
    expect(pracks).toHaveLength(1);
    expect(pracks[0]?.message.get(H.RAck)).toBe('44 1000 INVITE');
    expect(pracks[0]?.cseq).toBe(1_001);
    call.accept(0, '');
    expect(call.record.legs[0].sdpReceived).toBe(other);
    expect(call.acks(0)[0]?.cseq).toBe(1_000);
  });
});

describe('requests of endpoints during re-homing', () => {
  test('are rejected with 491 if they are INVITE or UPDATE and a request is in flight on either leg', () => {
    const call = new RehomedCall().begin();
    call.accept(0);
    expect(['INVITE', 'UPDATE', 'INFO', 'BYE'].map((method) => refusesPeer(call.job, 0, method))).toEqual([
      491,
      491,
      undefined,
      undefined,
    ]);
    call.accept(1);
    expect(refusesPeer(call.job, 0, 'INVITE')).toBeUndefined();
  });

  test('prove that a leg is home, which then gets no re-INVITE', () => {
    const record = sampleRecord();
    const call = new RehomedCall(record);
    call.event({ type: 'proved', leg: 0 });
    call.begin();
    expect(call.requests(0, 'INVITE')).toEqual([]);
    expect(call.of('home')).toEqual([expect.objectContaining({ leg: 0, by: 'endpoint' })]);
    expect(call.record.legs[0].home).toEqual({ pod: 'edge-1', epoch: 4 });
    call.accept(1);
    expect(call.job.state).toBe('done');
  });

  test('prove that a leg is home even if it rejects the re-INVITE', () => {
    const call = new RehomedCall().begin();
    call.event({ type: 'proved', leg: 0 });
    call.answer(0, '491 Request Pending');
    call.runUntil(10_000);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    expect(call.of('kept')).toEqual([]);
    expect(call.of('home')).toHaveLength(1);
  });

  test('delay the re-INVITE while their offer is in progress', () => {
    const record = sampleRecord();
    const call = new RehomedCall(record);
    const invite = calleesRequest('INVITE', 1, [], OFFER);
    openRequest(record, 1, invite, {
      cseqOut: 1_000,
      branch: 'z9hG4bKx',
      vias: [],
      peer: record.legs[1].peer,
    });
    call.begin();
    expect(call.requests(0, 'INVITE')).toEqual([]);
    call.runUntil(2_000);
    record.open = [];
    call.runUntil(2_500);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
    expect(call.inFlight).toBe(2);
  });

  test('end the job if they are BYE, after which only a late 2xx is still acknowledged', () => {
    const call = new RehomedCall().begin();
    call.answer(1, '491 Request Pending');
    call.event({ type: 'stop' });
    expect([call.job.state, call.job.wakeAtMs, call.inFlight]).toEqual(['over', Infinity, 0]);
    call.runUntil(10_000);
    call.accept(0);
    expect(call.acks(0)).toHaveLength(1);
    expect(call.of('home')).toEqual([]);
    expect(call.inFlight).toBe(0);
  });

  test('are followed by nothing when the pod must not act any more', () => {
    const call = new RehomedCall().begin();
    call.chance = 0.5;
    call.answer(0, '491 Request Pending');
    call.event({ type: 'stop' });
    call.runUntil(100_000);
    expect(call.requests(0, 'INVITE')).toHaveLength(1);
  });
});
