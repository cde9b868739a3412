import { describe, expect, test } from '@jest/globals';
import { buildCancel } from '../../../../src/dialog/messages/cancel.ts';
import { forwardInvite } from '../../../../src/dialog/messages/forward-request.ts';
import { buildLegRequest } from '../../../../src/dialog/messages/local-request.ts';
import { buildLegResponse, repeatAnswer } from '../../../../src/dialog/messages/local-response.ts';
import { H } from '../../../../src/sip/index.ts';
import { calleesOk, callersInvite, parsed, ringingCall, TO_CALLEE, TO_CALLER } from '../call-flow.ts';
import { Conversation } from '../conversation.ts';
import {
  ANSWER,
  SAMPLE_ID,
  sampleRecord,
  sampleWithFocus,
  sampleWithOpenInvite,
  sampleWithPrivacy,
} from '../sample-record.ts';

describe('buildLegRequest for a re-INVITE', () => {
  test('writes this text for the caller', () => {
    const text = buildLegRequest(sampleRecord(), 0, {
      method: 'INVITE',
      hop: TO_CALLER,
      cseq: 1_000,
      sdp: ANSWER,
    });
    expect(text).toBe(
      [
        'INVITE sip:alice@192.0.2.10:5062;ob SIP/2.0',
        'Via: SIP/2.0/UDP 203.0.113.1:5060;branch=z9hG4bKpod-caller;rport',
        'Max-Forwards: 70',
        'Route: <sip:edge.example.com;lr>',
        'Route: <sip:core.example.com;lr>',
        'From: "Bob" <sip:bob@example.com>;tag=bob-tag',
        'To: "Alice" <sip:alice@example.com>;tag=alice-tag',
        'Call-ID: call-1@192.0.2.10',
        'CSeq: 1000 INVITE',
        `Contact: <sip:bob@203.0.113.1:5060;rh=${SAMPLE_ID}b>`,
        'Allow: INVITE, ACK, BYE',
        'Supported: timer',
        'Session-Expires: 1800;refresher=uas',
        'Content-Type: application/sdp',
        `Content-Length: ${String(ANSWER.length)}`,
        '',
        ANSWER,
      ].join('\r\n'),
    );
  });

  test('writes this text for the callee', () => {
    const record = sampleRecord();
    const text = buildLegRequest(record, 1, {
      method: 'INVITE',
      hop: TO_CALLEE,
      cseq: 1_102,
      sdp: record.legs[1].sdpSent,
    });
    expect(text).toBe(
      [
        'INVITE sip:bob@192.0.2.20:5070;transport=tcp SIP/2.0',
        'Via: SIP/2.0/TCP 10.0.0.1:5070;branch=z9hG4bKpod-callee;rport',
        'Max-Forwards: 70',
        'From: "Alice" <sip:alice@example.com>;tag=alice-tag',
        'To: "Bob" <sip:bob@example.com>;tag=bob-tag',
        'Call-ID: call-1@192.0.2.10',
        'CSeq: 1102 INVITE',
        `Contact: <sip:alice@10.0.0.1:5070;transport=tcp;rh=${SAMPLE_ID}a>`,
        'Allow: INVITE, ACK, CANCEL, OPTIONS, BYE, UPDATE',
        'Supported: timer, replaces',
        'Session-Expires: 1800;refresher=uac',
        'P-Asserted-Identity: <sip:+4930123@example.com>',
        'Content-Type: application/sdp',
        `Content-Length: ${String(record.legs[1].sdpSent.length)}`,
        '',
        record.legs[1].sdpSent,
      ].join('\r\n'),
    );
  });

  test('puts a strict router into the Request-URI (RFC 3261 §12.2.1.1)', () => {
    const record = sampleRecord();
    record.legs[0].routeSet = ['<sip:strict.example.com>', '<sip:core.example.com;lr>'];
    const sent = parsed(buildLegRequest(record, 0, { method: 'UPDATE', hop: TO_CALLER, cseq: 5 }));
    expect(sent.requestUri).toBe('sip:strict.example.com');
    expect(sent.list(H.Route)).toEqual(['<sip:core.example.com;lr>', '<sip:alice@192.0.2.10:5062;ob>']);
  });

  test('keeps IPv6 addresses in the target and in the address of the pod', () => {
    const record = sampleRecord();
    record.legs[0].remoteTarget = 'sip:alice@[2001:db8::10]:5062';
    const hop = { ...TO_CALLER, sentBy: '[2001:db8::1]:5060', contact: '[2001:db8::1]:5060' };
    const text = buildLegRequest(record, 0, { method: 'INVITE', hop, cseq: 5, sdp: ANSWER });
    expect(text).toContain(
      'INVITE sip:alice@[2001:db8::10]:5062 SIP/2.0\r\nVia: SIP/2.0/UDP [2001:db8::1]:5060;',
    );
    expect(text).toContain(`Contact: <sip:bob@[2001:db8::1]:5060;rh=${SAMPLE_ID}b>`);
    expect(text.endsWith(ANSWER)).toBe(true);
  });

  test('shows the header parameters of the far endpoint in the Contact', () => {
    const sent = buildLegRequest(sampleWithFocus(), 0, { method: 'INVITE', hop: TO_CALLER, cseq: 5 });
    expect(parsed(sent).get(H.Contact)).toMatch(/b>;isfocus;\+sip\.instance="<urn:uuid:1>"$/);
  });

  test('repeats the identity of the far endpoint with its Privacy', () => {
    const text = buildLegRequest(sampleWithPrivacy(), 1, { method: 'INVITE', hop: TO_CALLEE, cseq: 5 });
    const sent = parsed(text);
    expect([sent.get(H.PAssertedIdentity), sent.get(H.RemotePartyId), sent.get(H.Privacy)]).toEqual([
      '<sip:+4930123@example.com>',
      '<sip:+4930123@example.com>;party=calling;privacy=full',
      'id',
    ]);
  });

  test('does not show a withheld identity outside the trust domain', () => {
    const hop = { ...TO_CALLEE, isUntrusted: true };
    const withheld = parsed(buildLegRequest(sampleWithPrivacy(), 1, { method: 'INVITE', hop, cseq: 5 }));
    expect(withheld.all(H.PAssertedIdentity).concat(withheld.all(H.RemotePartyId))).toEqual([]);
    expect(withheld.get(H.Privacy)).toBe('id');
    const open = parsed(buildLegRequest(sampleRecord(), 1, { method: 'INVITE', hop, cseq: 5 }));
    expect(open.get(H.PAssertedIdentity)).toBe('<sip:+4930123@example.com>');
  });

  test('omits the header fields for which nothing is known', () => {
    const record = sampleRecord();
    Object.assign(record.legs[0], { contactUser: '', session: undefined });
    Object.assign(record.legs[1], { allow: '' });
    const sent = parsed(buildLegRequest(record, 0, { method: 'UPDATE', hop: TO_CALLER, cseq: 5 }));
    expect(sent.all(H.Contact)).toEqual([`<sip:203.0.113.1:5060;rh=${SAMPLE_ID}b>`]);
    expect([sent.get(H.Allow), sent.get(H.Supported), sent.get(H.SessionExpires)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect([sent.get(H.ContentType), sent.body]).toEqual([undefined, '']);
  });
});

describe('requests other than re-INVITE', () => {
  test.each(['ACK', 'BYE', 'PRACK'] as const)('%s has neither Contact nor Session-Expires', (method) => {
    const sent = parsed(
      buildLegRequest(sampleRecord(), 1, {
        method,
        hop: TO_CALLEE,
        cseq: 5,
        extraHeaders: [[H.Reason, 'SIP;cause=481']],
      }),
    );
    expect([sent.get(H.Contact), sent.get(H.SessionExpires), sent.get(H.Allow)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(sent.get(H.Reason)).toBe('SIP;cause=481');
    expect([sent.cseq, sent.cseqMethod]).toEqual([5, method]);
  });

  test('CANCEL has the Via, Route and CSeq number of its INVITE (RFC 3261 §9.1)', () => {
    const invite = parsed(forwardInvite(ringingCall(), callersInvite(), TO_CALLEE).text);
    const cancel = parsed(buildCancel(invite, ['SIP;cause=200;text="Call completed elsewhere"']));
    expect(cancel.requestUri).toBe(invite.requestUri);
    expect(cancel.list(H.Via)).toEqual(invite.list(H.Via));
    expect([cancel.from, cancel.to, cancel.callId, cancel.cseq]).toEqual([
      invite.from,
      invite.to,
      invite.callId,
      invite.cseq,
    ]);
    expect(cancel.cseqMethod).toBe('CANCEL');
    expect(cancel.all(H.Reason)).toEqual(['SIP;cause=200;text="Call completed elsewhere"']);
  });
});

describe('responses to inherited requests', () => {
  test('buildLegResponse writes this text', () => {
    const record = sampleWithOpenInvite();
    const [open] = record.open;
    if (open === undefined) throw new Error('no open request');
    expect(buildLegResponse(record, open, { status: 491, reason: 'Request Pending' })).toBe(
      [
        'SIP/2.0 491 Request Pending',
        ...open.vias.map((via) => `Via: ${via}`),
        'From: "Alice" <sip:alice@example.com>;tag=alice-tag',
        'To: "Bob" <sip:bob@example.com>;tag=bob-tag',
        'Call-ID: call-1@192.0.2.10',
        'CSeq: 103 INVITE',
        'Content-Length: 0',
        '',
        '',
      ].join('\r\n'),
    );
  });

  test('repeatAnswer repeats the stored 2xx with a new Contact', () => {
    const call = new Conversation();
    call.request(0, callersInvite());
    const ok = call.response(1, calleesOk());
    const [open] = call.record.open;
    if (open === undefined) throw new Error('no open request');
    const hop = { ...TO_CALLER, contact: '203.0.113.2:5060' };
    const repeated = repeatAnswer(call.record, open, hop);
    expect(repeated).toBe(ok.text.replace('203.0.113.1:5060;rh', '203.0.113.2:5060;rh'));
    expect(repeated).toContain('203.0.113.2');
  });
});
