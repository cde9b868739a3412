import { describe, expect, test } from '@jest/globals';
import { applyAck, applyNoResponse, applyRequest } from '../../../../src/dialog/record/apply.ts';
import { isBusy } from '../../../../src/dialog/record/open-request.ts';
import {
  calleesOk,
  calleesRequest,
  calleesResponse,
  CALLEES_CONTACT,
  CALLER_VIAS,
  callersInvite,
  callersRequest,
} from '../call-flow.ts';
import { answeredCall, Conversation } from '../conversation.ts';
import { ANSWER, OFFER } from '../sample-record.ts';

const CALLERS_CONTACT = ['Contact: <sip:alice@192.0.2.11:5062>'];
const HOLD = OFFER.replace('1 1 IN', '1 2 IN') + 'a=sendonly\r\n';
const HELD = ANSWER.replace('7 7 IN', '7 8 IN') + 'a=recvonly\r\n';

describe('applying the messages that set up a call', () => {
  test('stores the early offer and its answer with the 2xx, which must wait for a standby', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    expect(call.record.legs[0].sdpReceived).toBe('');
    call.nowMs = 5_000;
    const ok = call.response(1, calleesOk());
    expect(call.applied).toEqual({ changed: true, completesOfferAnswer: true, ends: false });
    const [caller, callee] = call.record.legs;
    expect([caller.sdpReceived, caller.sdpSent]).toEqual([OFFER, ANSWER]);
    expect([callee.sdpSent, callee.sdpReceived]).toEqual([OFFER, ANSWER]);
    expect([call.record.state, call.record.answeredMs]).toEqual(['confirmed', 5_000]);
    expect(call.record.open).toHaveLength(1);
    expect(call.record.open[0]).toMatchObject({
      answer: ok.text,
      vias: CALLER_VIAS,
      cseqIn: 102,
      acked: false,
      credentials: undefined,
    });
    expect([callee.allow, callee.userAgent, caller.userAgent]).toEqual([
      'INVITE, ACK, BYE',
      'Bob/2',
      'Alice Phone 1.0',
    ]);
  });

  test.each([
    ['the 183 if the 2xx has none', '', ANSWER],
    ['the 2xx if both have one', HELD, HELD],
  ])('stores the answer in %s', (_, body, answer) => {
    const call = new Conversation();
    call.request(0, callersInvite());
    call.response(1, calleesResponse('183 Session Progress', CALLEES_CONTACT, { body: ANSWER }));
    call.response(1, calleesOk(body));
    const [caller, callee] = call.record.legs;
    expect([callee.sdpReceived, caller.sdpSent]).toEqual([answer, answer]);
    expect([callee.sdpSent, caller.sdpReceived]).toEqual([OFFER, OFFER]);
  });

  test('finishes the INVITE with the ACK and keeps only its numbers', () => {
    const call = answeredCall();
    expect(call.applied).toEqual({ changed: true, completesOfferAnswer: false, ends: false });
    expect(call.record.open).toEqual([
      expect.objectContaining({ cseqIn: 102, cseqOut: 102, acked: true, answer: '', vias: [], offer: '' }),
    ]);
    expect(isBusy(call.record)).toBe(false);
  });

  test('ignores retransmissions of the 2xx and of the ACK', () => {
    const call = answeredCall();
    const { version } = call.record;
    call.response(1, calleesOk());
    call.request(0, callersRequest('ACK', 102));
    expect(call.record.version).toBe(version);
    expect(call.applied.changed).toBe(false);
  });

  test('stores a late offer and its answer with the ACK, which must wait for a standby', () => {
    const call = new Conversation();
    call.request(0, callersInvite(''));
    call.response(1, calleesOk(ANSWER));
    expect(call.record.open[0]).toMatchObject({ lateOffer: true, offer: ANSWER, settled: false });
    expect(call.record.legs[0].sdpSent).toBe('');
    call.request(0, callersRequest('ACK', 102, [], OFFER));
    expect(call.applied.completesOfferAnswer).toBe(true);
    const [caller, callee] = call.record.legs;
    expect([callee.sdpReceived, callee.sdpSent]).toEqual([ANSWER, OFFER]);
    expect([caller.sdpSent, caller.sdpReceived]).toEqual([ANSWER, OFFER]);
  });

  test('takes the answer in a reliable provisional response instead of one in an unreliable response', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    call.response(1, calleesResponse('183 Progress', [], { body: HELD }));
    call.response(1, calleesResponse('183 Progress', ['RSeq: 1', 'Require: 100rel'], { body: ANSWER }));
    expect(call.record.legs[1].sdpReceived).toBe(ANSWER);
    call.response(1, calleesOk(ANSWER));
    expect(call.record.legs[1].sdpReceived).toBe(ANSWER);
  });

  test('accepts the answer to an offer in a reliable provisional response from the PRACK', () => {
    const call = new Conversation();
    call.request(0, callersInvite(''));
    call.response(1, calleesResponse('183 Progress', ['RSeq: 1', 'Require: 100rel'], { body: ANSWER }));
    call.request(0, callersRequest('PRACK', 103, ['RAck: 1 102 INVITE'], OFFER));
    expect(call.applied.completesOfferAnswer).toBe(true);
    expect(call.record.legs[1].sdpSent).toBe(OFFER);
    call.response(1, calleesResponse('200 OK', CALLEES_CONTACT));
    call.request(0, callersRequest('ACK', 102));
    expect(call.applied.completesOfferAnswer).toBe(false);
  });

  test('stores an offer in a PRACK with its 2xx', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    call.response(1, calleesResponse('183 Progress', ['RSeq: 1', 'Require: 100rel'], { body: ANSWER }));
    const prack = call.request(0, callersRequest('PRACK', 103, ['RAck: 1 102 INVITE'], HOLD));
    call.response(1, calleesResponse('200 OK', [], { cseq: `${String(prack.cseq)} PRACK`, body: HELD }));
    expect(call.applied.completesOfferAnswer).toBe(true);
    expect(call.record.legs[1].sdpReceived).toBe(HELD);
  });

  test('ends the call when the INVITE is rejected', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    call.response(1, calleesResponse('486 Busy Here'));
    expect(call.applied.ends).toBe(true);
    expect(call.record).toMatchObject({ state: 'ended', open: [] });
  });
});

describe('applying messages to an established call', () => {
  test('updates targets and descriptions with the 2xx to a re-INVITE and not before', () => {
    const call = answeredCall();
    const sent = call.request(0, callersRequest('INVITE', 103, CALLERS_CONTACT, HOLD));
    expect(call.applied).toEqual({ changed: true, completesOfferAnswer: false, ends: false });
    expect(call.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.10:5062;ob');
    expect(call.record.open.map(({ acked, cseqIn }) => [cseqIn, acked])).toEqual([
      [102, true],
      [103, false],
    ]);
    expect(isBusy(call.record)).toBe(true);
    const moved = ['Contact: <sip:bob-phone@192.0.2.21:5071>'];
    call.response(1, calleesResponse('200 OK', moved, { cseq: `${String(sent.cseq)} INVITE`, body: HELD }));
    expect(call.record.legs[0].remoteTarget).toBe('sip:alice@192.0.2.11:5062');
    expect(call.record.legs[1].remoteTarget).toBe('sip:bob-phone@192.0.2.21:5071');
    expect(call.record.legs[0].sdpSent).toBe(HELD);
  });

  test.each([488, 491, 500, 408])(
    'leaves the session unchanged when a re-INVITE is rejected with %i',
    (status) => {
      const call = answeredCall();
      const sent = call.request(1, calleesRequest('INVITE', 1, ['Contact: <sip:bob@192.0.2.99>'], HOLD));
      const before = structuredClone(call.record.legs);
      call.response(
        0,
        calleesResponse(`${String(status)} No`, CALLERS_CONTACT, { cseq: `${String(sent.cseq)} INVITE` }),
      );
      expect(call.record.legs).toEqual(before.map((leg) => ({ ...leg, aliveMs: expect.any(Number) })));
      expect(call.record.open.filter(({ from }) => from === 1)).toEqual([]);
      expect(call.applied).toMatchObject({ ends: false, changed: true });
    },
  );

  test('ends the call when a re-INVITE is answered with 481', () => {
    const call = answeredCall();
    const sent = call.request(0, callersRequest('INVITE', 103, CALLERS_CONTACT, HOLD));
    call.response(1, calleesResponse('481 Gone', [], { cseq: `${String(sent.cseq)} INVITE` }));
    expect(call.applied.ends).toBe(true);
  });

  test('updates targets, descriptions and session timer with the 2xx to an UPDATE', () => {
    const call = answeredCall();
    call.nowMs = 9_000;
    const sent = call.request(1, calleesRequest('UPDATE', 1, ['Contact: <sip:bob@192.0.2.99>'], HOLD));
    expect(call.record.open.some(({ method }) => method === 'UPDATE')).toBe(true);
    const extra = [...CALLERS_CONTACT, 'Session-Expires: 600;refresher=uas'];
    call.response(0, calleesResponse('200 OK', extra, { cseq: `${String(sent.cseq)} UPDATE`, body: HELD }));
    const [caller, callee] = call.record.legs;
    expect([caller.remoteTarget, callee.remoteTarget]).toEqual([
      'sip:alice@192.0.2.11:5062',
      'sip:bob@192.0.2.99',
    ]);
    expect([callee.sdpReceived, callee.sdpSent]).toEqual([HOLD, HELD]);
    expect(caller.session).toEqual({ intervalSeconds: 600, refresher: 'endpoint', refreshedAtMs: 9_000 });
    expect(callee.session).toEqual({ intervalSeconds: 600, refresher: 'pod', refreshedAtMs: 9_000 });
    expect(call.record.open.some(({ method }) => method === 'UPDATE')).toBe(false);
    expect(call.applied.completesOfferAnswer).toBe(true);
  });

  test('ends the session timer with a 2xx that has none', () => {
    const call = answeredCall();
    call.record.legs[0].session = { intervalSeconds: 90, refresher: 'pod', refreshedAtMs: 0 };
    const sent = call.request(0, callersRequest('INVITE', 103, CALLERS_CONTACT, HOLD));
    call.response(1, calleesResponse('200 OK', [], { cseq: `${String(sent.cseq)} INVITE`, body: HELD }));
    expect(call.record.legs[0].session).toBeUndefined();
  });

  test('updates the CSeq number and source address of the sender with each request', () => {
    const call = answeredCall();
    call.record.legs[1].peer = { address: '192.0.2.20', port: 40_000 };
    call.request(1, calleesRequest('INFO', 7));
    expect(call.record.legs[1].remoteCSeq).toBe(7);
    expect(call.applied).toEqual({ changed: true, completesOfferAnswer: false, ends: false });
  });

  test('closes an INVITE or UPDATE that gets no response', () => {
    const call = answeredCall();
    for (const [method, cseq] of [
      ['INVITE', 103],
      ['UPDATE', 104],
    ] as const) {
      const request = callersRequest(method, cseq, CALLERS_CONTACT, HOLD);
      call.request(0, request);
      expect(isBusy(call.record)).toBe(true);
      expect(applyNoResponse(call.record, 0, request).changed).toBe(true);
      expect(isBusy(call.record)).toBe(false);
    }
    expect(call.record.legs[1].sdpSent).toBe(OFFER);
    expect(applyNoResponse(call.record, 0, callersRequest('INFO', 105)).changed).toBe(false);
  });

  test('keeps an answered INVITE open until its ACK', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    call.response(1, calleesOk());
    expect(applyNoResponse(call.record, 0, callersInvite()).changed).toBe(false);
    expect(call.record.open).toHaveLength(1);
  });

  test('ignores an ACK that belongs to no INVITE', () => {
    const call = answeredCall();
    expect(applyAck(call.record, 0, callersRequest('ACK', 99)).changed).toBe(false);
    expect(applyAck(call.record, 1, calleesRequest('ACK', 102)).changed).toBe(false);
  });
});

test('the identity of an endpoint is stored with its Privacy, and replaced only as a whole', () => {
  const call = answeredCall();
  const [caller] = call.record.legs;
  const identity = (): string[] => [caller.assertedIdentity, caller.remotePartyId, caller.privacy];
  call.request(0, callersRequest('UPDATE', 103, ['Remote-Party-ID: <sip:1@a>;privacy=full', 'Privacy: id']));
  expect(identity()).toEqual(['', '<sip:1@a>;privacy=full', 'id']);
  call.request(0, callersRequest('UPDATE', 104));
  expect(identity()).toEqual(['', '<sip:1@a>;privacy=full', 'id']);
  call.request(0, callersRequest('UPDATE', 105, ['P-Asserted-Identity: <sip:2@a>']));
  expect(identity()).toEqual(['<sip:2@a>', '', '']);
});

describe('applying the response to a BYE', () => {
  test.each([
    [200, true],
    [481, true],
    [408, true],
    [503, true],
    [401, false],
    [407, false],
    [100, false],
  ])('after a %i, the call has ended: %s', (status, ends) => {
    const call = answeredCall();
    call.request(0, callersRequest('BYE', 103));
    expect(call.applied.ends).toBe(false);
    call.response(1, calleesResponse(`${String(status)} X`, [], { cseq: '103 BYE' }));
    expect(call.applied.ends).toBe(ends);
    expect(call.record.state).toBe(ends ? 'ended' : 'confirmed');
  });
});

test.each([
  ['keeps its flow while it sends through the load balancer', {}, 'b'],
  ['needs no flow once it sends from another address', { address: '192.0.2.99' }, ''],
])('a leg that has lost its lasting Contact %s', (_title, source, balancedTo) => {
  const { record } = answeredCall();
  const [leg] = record.legs;
  leg.balancedTo = 'b';
  const peer = { ...leg.peer, ...source };
  const context = { cseqOut: 9, branch: 'z9hG4bK9', vias: CALLER_VIAS, peer, receiver: 'b' };
  applyRequest(record, 0, callersRequest('INVITE', 103, CALLERS_CONTACT), context);
  expect(leg.balancedTo).toBe(balancedTo);
});
