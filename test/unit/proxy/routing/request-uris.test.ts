import { describe, expect, test } from '@jest/globals';
import { uriAtEndpoint, uriAtPhone } from '../../../../src/proxy/routing/request-uris.ts';
import { METHODS, RoutedPod } from '../routed-pod.ts';
import { TestPod } from '../test-pod.ts';

const ID = new TestPod().newToken();

describe.each(METHODS)('the Request-URI of %s', (method) => {
  test.each([
    ['sip:+1555@203.0.113.1;user=phone', 'sip:+1555@10.0.0.9:5060;user=phone'],
    ['sip:vm@203.0.113.1:5060;target=sip:b%40c;cause=486', 'sip:vm@10.0.0.9:5060;target=sip:b%40c;cause=486'],
    ['sip:%2B1;npdi@203.0.113.1;Transport=TCP;x;maddr=192.0.2.7;ttl=1;lr', 'sip:%2B1;npdi@10.0.0.9:5060;x'],
    ['sip:203.0.113.1;rh=1;x=1', 'sip:10.0.0.9:5060;x=1'],
    ['sip:1@example.com:5060;maddr=203.0.113.1;transport=tcp;x', 'sip:1@example.com;x'],
    ['sip:1@example.com;maddr=192.0.2.7;transport=tcp', 'sip:1@example.com;maddr=192.0.2.7;transport=tcp'],
  ])('loses only what leads to the pod: %s', (uri, expected) => {
    const pod = new RoutedPod([{ name: 'pbx', addresses: ['10.0.0.9'] }]);
    pod.begin(method, uri);
    expect(pod.last.requestUri).toBe(expected);
  });

  test('names each address that it is sent to, and follows the rules of that target alone', () => {
    const phone = { setParameters: ['user=phone'] };
    const targets = [
      { name: 'first', addresses: ['10.0.0.9', '10.0.0.10:5070'], rewrite: { requestUri: phone, to: phone } },
      { name: 'second', addresses: ['10.0.0.11'] },
    ];
    const pod = new RoutedPod(targets, { overflow: ['second'] });
    pod.begin(method);
    pod.reply(503);
    expect(pod.last.to).toBe('<sip:c@d;user=phone>');
    pod.reply(503);
    expect(pod.last.to).toBe('<sip:c@d>');
    expect(pod.attempts).toEqual([
      '10.0.0.9 sip:100@10.0.0.9:5060;user=phone',
      '10.0.0.10 sip:100@10.0.0.10:5070;user=phone',
      '10.0.0.11 sip:100@10.0.0.11:5060',
    ]);
  });
});

test('a late answer is ended as its own target knows the call', () => {
  const targets = ['10.0.0.9', '10.0.0.10'].map((address, index) => ({
    name: `pbx-${String(index)}`,
    addresses: [address],
    rewrite: { from: { user: `account-${String(index)}` } },
  }));
  const pod = new RoutedPod(targets, { overflow: ['pbx-1'] });
  pod.begin('INVITE');
  const first = pod.last;
  pod.clock.advance(4_100);
  pod.answer(first, 200);
  expect(pod.sentTo('10.0.0.9', 'BYE').map(({ from }) => from)).toEqual([first.from]);
});

test.each([
  [`sip:office@pod;transport=tcp;user=ip;rh=${ID}c`, 'sip:office@192.168.0.2;line=7;ob'],
  [`sip:pod;rh=${ID}c;line=7`, 'sip:office@192.168.0.2;line=7;ob'],
  [`sip:+1555@pod;user=ip;rh=${ID}c`, 'sip:+1555@192.168.0.2;line=7;ob'],
  [`sip:+1555@pod;user=ip;rh=${ID}c;user=phone`, 'sip:+1555@192.168.0.2;line=7;ob;user=phone'],
  ['sip:+1555@192.168.0.2', 'sip:+1555@192.168.0.2'],
])('a registered phone gets the user and the parameters that the registrar chose in %s', (uri, expected) => {
  expect(uriAtPhone({ id: ID, contact: 'sip:office@192.168.0.2;line=7;ob' }, uri)).toBe(expected);
});

test.each([
  ['sip:10.0.0.9;transport=tcp', 'sip:+1555@10.0.0.9;transport=tcp;user=phone;cause=302'],
  ['sip:bob@10.0.0.9', 'sip:bob@10.0.0.9;cause=302'],
])('the endpoint of a call at %s gets the parameters of a new request to its token', (contact, expected) => {
  expect(uriAtEndpoint(contact, `sip:+1555@pod;transport=tls;rh=${ID}b;user=phone;cause=302`)).toBe(expected);
});
