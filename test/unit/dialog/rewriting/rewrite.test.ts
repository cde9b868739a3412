import { describe, expect, test } from '@jest/globals';
import type { AddressRewrite } from '../../../../src/dialog/rewriting/address-rewrite.ts';
import { startCall } from '../../../../src/dialog/record/call-start.ts';
import { takeCSeq } from '../../../../src/dialog/messages/epoch-cseq.ts';
import { buildLegRequest } from '../../../../src/dialog/messages/local-request.ts';
import { rewriteAddress, rewriteUri, type Rewrite } from '../../../../src/dialog/rewriting/rewrite.ts';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { H } from '../../../../src/sip/index.ts';
import { callersInvite, callersRequest, callStart, parsed, TO_CALLEE } from '../call-flow.ts';
import { Conversation } from '../conversation.ts';

const NONE: Rewrite = { removeHeaders: [], setHeaders: [] };
const E164 = [
  { strip: '+', add: '+' },
  { strip: '00', add: '+' },
  { strip: '0', add: '+49' },
];

function uriAfter(uri: string, requestUri: Partial<AddressRewrite>): string | undefined {
  return rewriteUri(uri, [{ ...NONE, requestUri: { prefixes: [], ...requestUri } }], 'requestUri');
}

describe('rewriteUri', () => {
  test.each([
    ['sip:+4930123@pod', 'sip:+4930123@pod'],
    ['sip:004930123@pod:5070;user=phone', 'sip:+4930123@pod:5070;user=phone'],
    ['sip:030123;phone-context=x@pod', 'sip:+4930123;phone-context=x@pod'],
    ['sip:030123:secret@pod', 'sip:+4930123@pod'],
    ['tel:030123;isub=1', 'tel:+4930123;isub=1'],
    ['tel:(030)-12.3', 'tel:+4930123'],
    ['sip:%300%349-30@pod', 'sip:+4930@pod'],
    ['sip:%30%304930123@pod', 'sip:+4930123@pod'],
    ['sip:112@pod', 'sip:112@pod'],
    ['sip:0alice@pod', 'sip:0alice@pod'],
    ['sip:pod', 'sip:pod'],
  ])('turns national numbers into E.164: %s', (uri, expected) => {
    expect(uriAfter(uri, { prefixes: E164 })).toBe(expected);
  });

  test.each([
    ['sip:12@pod:5070;x=y', { domain: 'carrier.example' }, 'sip:12@carrier.example;x=y'],
    ['sip:pod', { domain: '2001:db8::1' }, 'sip:[2001:db8::1]'],
    ['tel:+4930123', { domain: 'carrier.example' }, 'sip:+4930123@carrier.example;user=phone'],
    ['sip:12@pod', { user: 'account' }, 'sip:account@pod'],
    ['sip:pod', { user: 'account' }, 'sip:account@pod'],
    ['sip:anonymous@anonymous.invalid', { user: 'account', domain: 'c' }, 'sip:account@c'],
    ['sip:account:110@pod', { user: 'account' }, 'sip:account@pod'],
    ['sip:12@pod;MAddr=192.0.2.9;x', { domain: 'c' }, 'sip:12@c;x'],
    ['tel:110;phone-context=+1', { user: '12', domain: 'c' }, 'sip:12@c;user=phone'],
    ['urn:x:110', { user: '12', domain: 'c' }, 'sip:12@c'],
    ['urn:x:110', { domain: 'c' }, undefined],
    ['urn:x:110', { prefixes: E164 }, 'urn:x:110'],
    ['urn:service:sos', { domain: 'c' }, 'urn:service:sos'],
  ])('changes user and domain of %s', (uri, rules, expected) => {
    expect(uriAfter(uri, rules)).toBe(expected);
  });

  test.each([
    ['sip:1@pod', { setParameters: ['user=phone', 'npdi'] }, 'sip:1@pod;user=phone;npdi'],
    ['sip:1;user=x@pod;USER=ip;a', { setParameters: ['user=phone'] }, 'sip:1;user=x@pod;a;user=phone'],
    ['sip:pod', { setParameters: ['user=phone', 'a=1'] }, 'sip:pod;a=1'],
    ['tel:+1', { setParameters: ['user=phone', 'npdi'] }, 'tel:+1;npdi'],
    ['sip:1@pod;%55ser=phone;users;user', { removeParameters: ['User'] }, 'sip:1@pod;users'],
    ['sip:1@pod;x-a=1;b;X-c', { removeParameters: ['x-*'] }, 'sip:1@pod;b'],
    ['sip:1@pod;a;b', { removeParameters: ['*'], setParameters: ['c'] }, 'sip:1@pod;c'],
    ['tel:+1', { domain: 'c', removeParameters: ['user'] }, 'sip:+1@c'],
    ['urn:x:1', { user: '1', domain: 'c', setParameters: ['a'] }, 'sip:1@c;a'],
    ['urn:service:sos', { setParameters: ['a'] }, 'urn:service:sos'],
  ])('changes the parameters of %s by %j', (uri, rules, expected) => {
    expect(uriAfter(uri, rules)).toBe(expected);
  });

  test('gives a tel URI the user of the route and the domain of the target', () => {
    const rules = [{ user: 'trunk' }, { domain: 'c' }].map((rule): Rewrite => ({
      ...NONE,
      from: { prefixes: [], ...rule },
    }));
    expect(rewriteUri('tel:110', rules, 'from')).toBe('sip:trunk@c;user=phone');
  });

  test('applies the rules of the route before those of the target', () => {
    const rules = [
      { strip: '9', add: '' },
      { strip: '00', add: '+' },
    ].map((prefix): Rewrite => ({ ...NONE, requestUri: { prefixes: [prefix] } }));
    expect(rewriteUri('sip:90049@pod', rules, 'requestUri')).toBe('sip:+49@pod');
  });
});

test.each([
  ['"Alice" <sip:12@pod>;x=1', '"Alice" <sip:12@c>;x=1'],
  ['sip:12@pod;x=1', '<sip:12@c>;x=1'],
  ['"sip:12@pod" <sip:12@pod>', '"sip:12@pod" <sip:12@c>'],
  ['"<sip:12@pod>" <sip:12@pod>', '"<sip:12@pod>" <sip:12@c>'],
  ['sip:12@pod, <sip:12@pod>', '"sip:12@pod," <sip:12@c>'],
])('rewriteAddress changes only the URI of %s', (value, expected) => {
  const from = { prefixes: [], domain: 'c' };
  expect(rewriteAddress(value, [{ ...NONE, from }], 'from')).toBe(expected);
});

test.each([
  ['"Anonymous" <sip:Anonymous@anonymous.invalid>', '"Anonymous" <sip:Anonymous@anonymous.invalid>'],
  ['<sip:110@Anonymous.Invalid>', '<sip:anonymous@anonymous.invalid>'],
  ['<sip:a@b> <sip:110@b>', '<sip:anonymous@anonymous.invalid>'],
])('with a rule for its user, the From %s becomes %s', (value, expected) => {
  const from = { prefixes: [], user: 'account' };
  expect(rewriteAddress(value, [{ ...NONE, from }], 'from')).toBe(expected);
});

describe('a call to a target with rules', () => {
  const RULES: Rewrite = {
    from: { prefixes: [], user: 'account', domain: 'carrier.example' },
    to: { prefixes: [], domain: 'carrier.example' },
    assertedIdentity: { prefixes: [{ strip: '+49', add: '0' }] },
    removeHeaders: ['User-Agent', 'X-*', 'Via'],
    setHeaders: [
      { name: 'X-Account', value: '17' },
      { name: 'Privacy', value: 'none' },
    ],
  };
  const FROM = /^"Alice" <sip:account@carrier\.example>;tag=alice-tag$/;
  const TO = /^"Bob" <sip:bob@carrier\.example>;tag=bob-tag$/;

  function newConversation(): Conversation {
    return new Conversation(startCall({ ...callStart(callersInvite()), rewrites: [RULES] }));
  }

  test('shows the target the changed headers, and the caller its own', () => {
    const call = newConversation();
    const invite = call.request(0, callersInvite());
    expect(invite.from).toMatch(FROM);
    expect(invite.to).toBe('"Bob" <sip:bob@carrier.example>');
    expect(invite.get(H.PAssertedIdentity)).toBe('<sip:030123@example.com>');
    expect(invite.get(H.UserAgent)).toBeUndefined();
    expect(invite.text).toContain('\r\nX-Account: 17\r\n');
    expect(invite.get(H.Privacy)).toBe('none');
    expect(invite.list(H.Via)).toHaveLength(1);
  });

  test('leaves out the asserted identities of a later request that cannot be rewritten', () => {
    const call = newConversation();
    call.record.legs[0].localTag = 'bob-tag';
    const asserted = 'P-Asserted-Identity: <sip:a@b> <sip:110@b>, <tel:+4930>';
    const text = callersRequest('BYE', 103).text.replace('\r\nCSeq', `\r\n${asserted}\r\nCSeq`);
    expect(call.request(0, parsed(text)).list(H.PAssertedIdentity)).toEqual(['<tel:030>']);
  });

  test('goes on after a failover as it began', () => {
    const { record } = newConversation();
    const [caller, callee] = record.legs;
    callee.remoteTag = 'bob-tag';
    caller.localTag = 'bob-tag';
    const copy = decodeRecord(encodeRecord(record));
    if (!copy) throw new Error('no copy');
    expect(copy.rewrites).toEqual(record.rewrites);
    const info = new Conversation(copy).request(0, callersRequest('INFO', 103));
    expect([info.from, info.to]).toEqual([expect.stringMatching(FROM), expect.stringMatching(TO)]);
    const request = {
      method: 'INVITE',
      hop: TO_CALLEE,
      cseq: takeCSeq(copy.legs[1], 1),
      sdp: 'v=0',
    } as const;
    const reinvite = parsed(buildLegRequest(copy, 1, request));
    expect([reinvite.from, reinvite.to]).toEqual([expect.stringMatching(FROM), expect.stringMatching(TO)]);
    expect(reinvite.get(H.PAssertedIdentity)).toBe('<sip:030123@example.com>');
    expect(reinvite.text).toContain('\r\nX-Account: 17\r\n');
    expect(reinvite.body).toBe('v=0');
  });
});

test('rules for parameters survive a takeover, and put a bare URI in brackets', () => {
  const from = { prefixes: [], removeParameters: ['a', 'b'], setParameters: ['user=phone', 'c'] };
  const record = startCall({ ...callStart(), rewrites: [{ ...NONE, from }] });
  const { rewrites = [] } = decodeRecord(encodeRecord(record)) ?? {};
  expect(rewriteAddress('<sip:1@pbx;a;b>', rewrites, 'from')).toBe('<sip:1@pbx;user=phone;c>');
  expect(rewriteAddress('sip:1@pbx;tag=2', rewrites, 'from')).toBe('<sip:1@pbx;user=phone;c>;tag=2');
});
