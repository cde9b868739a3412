import { expect, test } from '@jest/globals';
import { isSameDestination, isSameUri } from '../../../src/sip/index.ts';

test.each([
  ['sip:%61nn@a.example;transport=TCP', 'SIP:ann@A.Example;Transport=tcp'],
  ['sip:ann@a;rinstance=ab;transport=tls', 'sip:ann@a;transport=tls;rinstance=AB'],
  ['sip:ann@a;line=1', 'sip:ann@a;ob'],
  ['sip:ann@a;%74ransport=%74cp', 'sip:ann@a;transport=tcp'],
  ['sip:a%3bb@a', 'sip:a%3Bb@a'],
  ['sip:ann@a?Subject=x%20y&priority=1', 'sip:ann@a?priority=1&subject=%78%20y'],
  ['sip:ann@[2001:DB8::1]:5060', 'sip:ann@[2001:0db8:0:0:0:0:0:1]:5060'],
  ['sip:[::ffff:192.0.2.1]', 'sip:[::ffff:c000:201]'],
  ['tel:+49-30-1;ext=2;isub=A', 'TEL:+49301;isub=a;ext=2'],
  ['urn:service:sos', 'urn:service:sos'],
])('%s and %s are the same URI', (one, other) => {
  expect([isSameUri(one, other), isSameUri(other, one)]).toEqual([true, true]);
});

test.each([
  ['sip:ann@a', 'sip:Ann@a'],
  ['sip:ann@a', 'sips:ann@a'],
  ['sip:ann@a', 'sip:a'],
  ['sip:ann@a', 'sip:ann@b'],
  ['sip:ann@a', 'sip:ann:secret@a'],
  ['sip:ann@a', 'sip:ann@a:5060'],
  ['sip:ann@a', 'sip:ann@a;transport=udp'],
  ['sip:ann@a', 'sip:ann@a;user=ip'],
  ['sip:ann@a', 'sip:ann@a;ttl=1'],
  ['sip:ann@a', 'sip:ann@a;method=INVITE'],
  ['sip:ann@a', 'sip:ann@a;maddr=192.0.2.1'],
  ['sip:ann@a', 'sip:ann@a?subject=x'],
  ['sip:ann@a;line=1', 'sip:ann@a;line=2'],
  ['sip:a;b@a', 'sip:a%3Bb@a'],
  ['sip:%2541@a', 'sip:%41@a'],
  ['tel:+49301', 'tel:+49301;ext=2'],
  ['urn:service:sos', 'urn:service:sos.fire'],
])('%s and %s are different URIs', (one, other) => {
  expect([isSameUri(one, other), isSameUri(other, one)]).toEqual([false, false]);
});

test.each([
  ['sip:%61lice@atlanta.com;transport=TCP', 'sip:alice@AtLanTa.CoM;Transport=tcp', true],
  ['sip:carol@chicago.com', 'sip:carol@chicago.com;newparam=5', true],
  ['sip:carol@chicago.com;security=on', 'sip:carol@chicago.com;newparam=5', true],
  [
    'sip:biloxi.com;transport=tcp;method=REGISTER?to=sip:bob%40biloxi.com',
    'sip:biloxi.com;method=REGISTER;transport=tcp?to=sip:bob%40biloxi.com',
    true,
  ],
  [
    'sip:alice@atlanta.com?subject=project%20x&priority=urgent',
    'sip:alice@atlanta.com?priority=urgent&subject=project%20x',
    true,
  ],
  ['SIP:ALICE@AtLanTa.CoM;Transport=udp', 'sip:alice@AtLanTa.CoM;Transport=UDP', false],
  ['sip:bob@biloxi.com', 'sip:bob@biloxi.com:5060', false],
  ['sip:bob@biloxi.com', 'sip:bob@biloxi.com;transport=udp', false],
  ['sip:bob@biloxi.com', 'sip:bob@biloxi.com:6000;transport=tcp', false],
  ['sip:carol@chicago.com', 'sip:carol@chicago.com?Subject=next%20meeting', false],
  ['sip:bob@phone21.boxesbybob.com', 'sip:bob@192.0.2.4', false],
  ['sip:carol@chicago.com;security=on', 'sip:carol@chicago.com;security=off', false],
])('%s and %s compare as in the examples of RFC 3261 §19.1.4', (one, other, isSame) => {
  expect([isSameUri(one, other), isSameUri(other, one)]).toEqual([isSame, isSame]);
});

test.each([
  ['sip:ann@a', 'sip:ANN@a:5060;transport=UDP;user=phone', true],
  ['sip:+49@a', 'sip:%2B49@a', true],
  ['sips:ann@a', 'sip:ann@a:5061;transport=tls', true],
  ['sip:ann@a', 'sip:bob@a', false],
  ['sip:ann@a', 'sip:ann@a:5062', false],
  ['sip:ann@a', 'sip:ann@a;transport=tcp', false],
  ['*', 'x', false],
])('whether %s and %s have the same destination is %s', (one, other, expected) => {
  expect(isSameDestination(one, other)).toBe(expected);
});
