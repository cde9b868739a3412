import { describe, expect, test } from '@jest/globals';
import { startCall } from '../../../../src/dialog/record/call-start.ts';
import { legOfRequest } from '../../../../src/dialog/messages/in-dialog-check.ts';
import { H } from '../../../../src/sip/index.ts';
import {
  calleesOk,
  calleesRequest,
  calleesResponse,
  CALLEES_CONTACT,
  CALLER_VIAS,
  callersInvite,
  callersRequest,
  callStart,
  parsed,
} from '../call-flow.ts';
import { answeredCall, Conversation } from '../conversation.ts';
import { ANSWER, SAMPLE_ID } from '../sample-record.ts';

function ringing(): Conversation {
  const call = new Conversation();
  call.request(0, callersInvite());
  return call;
}

describe('forwardResponse', () => {
  test('repeats Via and Record-Route of the request in a response that creates a dialog, with the Contact of the pod', () => {
    const ok = ringing().response(1, calleesOk());
    expect(ok.list(H.Via)).toEqual(CALLER_VIAS);
    expect(ok.list(H.RecordRoute)).toEqual(['<sip:edge.example.com;lr>', '<sip:core.example.com;lr>']);
    expect(ok.to).toBe('"Bob" <sip:bob@example.com>;tag=bob-tag');
    expect(ok.all(H.Contact)).toEqual([`<sip:bob-phone@203.0.113.1:5060;rh=${SAMPLE_ID}b>`]);
    expect(ok.body).toBe(ANSWER);
    expect(ok.text).toContain('\r\nServer: Bob/2\r\n');
    expect(ok.text).not.toMatch(/callee;lr|192\.0\.2\.20:5071|10\.0\.0\.1/);
  });

  test('adds no To tag to a provisional response without one', () => {
    const progress = ringing().response(1, calleesResponse('180 Ringing', [], { tag: '' }));
    expect(progress.to).toBe('"Bob" <sip:bob@example.com>');
  });

  test('gives the caller a To tag if the 2xx has none, so that both ends can send requests', () => {
    const call = ringing();
    const ok = call.response(1, calleesResponse('200 OK', CALLEES_CONTACT, { tag: '', body: ANSWER }));
    expect(ok.toTag).not.toBe('');
    const bye = callersRequest('BYE', 103).text.replace('tag=bob-tag', `tag=${ok.toTag}`);
    expect(legOfRequest(call.record, parsed(bye))).toBe(0);
    expect(call.request(0, parsed(bye)).to).toBe('"Bob" <sip:bob@example.com>');
    const hold = parsed(calleesRequest('INVITE', 1).text.replace(';tag=bob-tag', ''));
    expect(legOfRequest(call.record, hold)).toBe(1);
    expect(call.request(1, hold).fromTag).toBe(ok.toTag);
  });

  test('adds the Contact of the pod to a response that refreshes the target and has none', () => {
    const call = answeredCall();
    call.request(0, callersRequest('UPDATE', 103, ['Contact: <sip:alice@192.0.2.10:5062>']));
    const ok = call.response(1, calleesResponse('200 OK', [], { cseq: '103 UPDATE' }));
    expect(ok.all(H.Contact)).toHaveLength(1);
    expect(ok.list(H.RecordRoute)).toEqual([]);
  });

  test('keeps the header parameters of the Contact, which describe the callee', () => {
    const focus = ['Contact: <sip:conf@192.0.2.20>;isfocus;+sip.instance="<urn:uuid:1>"'];
    const call = ringing();
    const ok = call.response(1, calleesResponse('200 OK', focus, { body: ANSWER }));
    expect(ok.get(H.Contact)).toMatch(/b>;isfocus;\+sip\.instance="<urn:uuid:1>"$/);
    expect(call.record.legs[1].contactParams).toBe(';isfocus;+sip.instance="<urn:uuid:1>"');
  });

  test.each(['302 Moved Temporarily', '485 Ambiguous'])(
    'keeps the Contacts of a %s, which name other user agents',
    (line) => {
      const contacts = ['Contact: <sip:carol@192.0.2.77>, <sip:dave@192.0.2.78>'];
      const moved = ringing().response(1, calleesResponse(line, contacts));
      expect(moved.list(H.Contact)).toEqual(['<sip:carol@192.0.2.77>', '<sip:dave@192.0.2.78>']);
    },
  );

  test('replaces a Contact of the callee in any other response', () => {
    const busy = ringing().response(1, calleesResponse('486 Busy Here', CALLEES_CONTACT));
    expect(busy.text).not.toContain('192.0.2.20');
    expect(busy.toTag).toBe('bob-tag');
  });

  test('restores the Call-ID and From of the caller when the call is masked', () => {
    const call = new Conversation(startCall({ ...callStart(), mask: { callId: 'masked', tag: 'mtag' } }));
    call.request(0, callersInvite());
    const ids = { callId: 'masked', fromTag: 'mtag' };
    const first = call.response(1, calleesResponse('180 Ringing', [], { ...ids, tag: 'fork-1' }));
    const second = call.response(1, calleesResponse('180 Ringing', [], { ...ids, tag: 'fork-2' }));
    const ok = call.response(1, calleesResponse('200 OK', CALLEES_CONTACT, { ...ids, tag: 'fork-1' }));
    expect(ok.callId).toBe('call-1@192.0.2.10');
    expect(ok.fromTag).toBe('alice-tag');
    expect([first.toTag === second.toTag, ok.toTag === first.toTag]).toEqual([false, true]);
    expect(first.text + second.text + ok.text).not.toMatch(/fork-|masked/);
  });
});
