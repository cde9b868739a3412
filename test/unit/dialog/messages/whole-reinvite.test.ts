import { expect, test } from '@jest/globals';
import { wholeReinvite } from '../../../../src/dialog/messages/whole-reinvite.ts';
import { buildRequest, H, parseMessage } from '../../../../src/sip/index.ts';

const CALLED = 'sip:+4930123@agents.example';
const BODY = { type: 'application/sdp', text: 'v=0\r\n' };

function invite(uri, cseq, further) {
  const headers = [
    [H.Via, `SIP/2.0/UDP 192.0.2.1:5060;branch=z9hG4bK${cseq}`],
    [H.From, '<sip:caller@example.com>;tag=a'],
    [H.To, `<${CALLED}>`],
    [H.CallId, 'call'],
    [H.CSeq, `${cseq} INVITE`],
    ...further,
  ];
  return buildRequest({ method: 'INVITE', uri, headers, body: BODY });
}

function whole(uri, first, own = []) {
  return parseMessage(wholeReinvite(invite(uri, 2, own), parseMessage(invite(CALLED, 1, first)), CALLED));
}

test('the re-INVITE gets each further header of the first INVITE, and keeps its own', () => {
  const first = [
    ['User-to-User', '31'],
    ['User-to-User', '$&32'],
    [H.Privacy, 'none'],
  ];
  const made = whole('sip:192.0.2.9', first, [[H.Privacy, 'id']]);
  expect([made.allNamed('User-to-User'), made.all(H.Privacy)]).toEqual([['31', '$&32'], ['id']]);
  expect([made.cseq, made.vias.length, made.body]).toEqual([2, 1, BODY.text]);
});

test('the re-INVITE gets no credentials, route or requirement of the first INVITE, and asks for no PRACK', () => {
  const first = [
    [H.Authorization, 'Digest username="a"'],
    [H.Route, '<sip:edge;lr>'],
    [H.Require, '100rel'],
    [H.Replaces, 'x'],
  ];
  const made = whole('sip:192.0.2.9', first, [[H.Supported, '100rel, timer']]);
  expect([first.filter(([id]) => made.has(id)), made.list(H.Supported)]).toEqual([[], ['timer']]);
});

test.each([
  ['sip:192.0.2.9;transport=tcp', 'sip:+4930123@192.0.2.9;transport=tcp'],
  ['sip:dialog-7@192.0.2.9', 'sip:dialog-7@192.0.2.9'],
])('the re-INVITE to the Contact %s goes to %s', (contact, expected) => {
  expect(whole(contact, []).requestUri).toBe(expected);
});
