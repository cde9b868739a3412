import { describe, expect, it, jest } from '@jest/globals';
import { RouteTable } from '../../../../../src/proxy/routing/routes/routes.ts';
import type { RouteConfig } from '../../../../../src/schema/config/proxy-config.ts';
import { parseMessage, SipMessage } from '../../../../../src/sip/index.ts';
import { SipUri } from '../../../../../src/sip/uri.ts';
import { requestText, TestPod } from '../../test-pod.ts';

function route(to: string, match?: RouteConfig['match']): RouteConfig {
  return { from: 'public', to, via: 'trunk', ...(match && { match }) };
}

/** The target of a request, '' if no route matches. */
function targetOf(
  routes: RouteConfig[],
  uri: string,
  { address = '192.0.2.7', listener = 'public', method = 'INVITE' } = {},
): string {
  const invite = parseMessage(
    `${method} ${uri} SIP/2.0\r\nVia: SIP/2.0/UDP b;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n` +
      'To: <sip:a@b>\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n',
  );
  if (!(invite instanceof SipMessage)) throw new Error('no message');
  const flow = { listener, transport: 'UDP' as const, address, port: 5060 };
  return new RouteTable({ routes, targets: [] }).find(invite, flow)?.target ?? '';
}

describe('a route', () => {
  it.each([
    ['*@example.com', 'sip:bob@example.com', true],
    ['*@example.com', 'sips:bob@EXAMPLE.com:5061;transport=tcp?Subject=x', true],
    ['*@example.com', 'sip:bob@exampleXcom', false],
    ['*@example.com', 'sip:bob@example.com.evil.org', false],
    ['+49*@*', 'sip:+4930@192.0.2.1', true],
    ['+49*@*', 'sip:004930@192.0.2.1', false],
    ['+49*5*0*@*', 'sip:+49150@192.0.2.1', true],
    ['+49*5*0*@*', 'sip:+49105@192.0.2.1', false],
    ['ab*ba', 'sip:aba', false],
    ['ab*b*ba', 'sip:ab-ba', false],
    ['ab**BA', 'sip:abba', true],
    ['*', 'sip:example.com', true],
    ['bob@*', 'sip:bob', false],
    ['+49*', 'sip:%2B%3493@b', true],
    ['a.c@*', 'sip:abc@b', false],
    ['bob@[2001:db8::1]', 'sip:bob@[2001:db8::1]:5070', true],
    ['bob@2001:db8::1', 'sip:bob@[2001:db8::1]', true],
    ['*@[2001:db8:*', 'sip:bob@[2001:db8::1]', true],
    ['*:1*', 'sip:bob@[2001:db8::1]', true],
    ['+4930123', 'sip:+4930123@b:5060;user=phone', true],
    ['+4930123', 'sip:+49301234@b', false],
    ['+4930123', 'tel:+49-30-123;ext=1', true],
    ['+4930123@b', 'sip:+49-30-123;npdi@b', true],
    ['+49 (30) 12*', 'sip:+4930123@b', true],
    ['100-*', 'sip:1001@b', false],
    ['*0123', 'sip:+4930123@b', true],
    ['+*23', 'sip:+4930123@b', true],
    ['*97', 'sip:+4930123497@b', false],
    ['*97', 'sip:197@b', false],
    ['*97', 'sip:*97@b', true],
    ['*97', 'sip:%2A97@b', true],
    ['*97@b', 'sip:+4930123497@b', false],
    ['sip:*97@b', 'sip:*97@b', true],
    ['*72*', 'sip:*72030123456@b', true],
    ['*72*', 'sip:030723456@b', false],
    ['**1*', 'sip:**101@b', true],
    ['*31#*', 'sip:*31%23030123456@b', true],
    ['%2A97', 'sip:*97@b', true],
    ['%2A97', 'sip:197@b', false],
    ['#31*', 'sip:%2331030@b', true],
    ['jörg', 'sip:j%C3%B6rg@b', true],
    ['*.example.com', 'sip:bob@a.example.com', true],
    ['example.com', 'sip:example.com', true],
    ['@example.com', 'sip:bob@example.com', true],
    ['@example.com', 'sip:bob@example.org', false],
    ['bob@', 'sip:bob@b', true],
    ['+4930*@*', 'tel:+4930123', true],
    ['+4930*@b', 'tel:+4930123', false],
    ['*@*', 'sip:example.com', false],
    ['sip:+4930*@*', 'sip:+4930123@b', true],
    [' <SIP:+4930*@B> ', 'sip:+4930123@b', true],
    ['sip:example.com', 'sip:example.com', true],
    ['sips:*', 'sips:bob@b', true],
    ['sips:*', 'sip:bob@b', false],
    ['tel:030-*', 'tel:(030)123;phone-context=+49', true],
    ['tel:*', 'sip:+4930@b', false],
    ['urn:service:sos*', 'urn:service:SOS.fire', true],
    ['urn:service:sos*', 'urn:service:counseling', false],
    ['*', 'urn:service:sos', true],
    ['*@*', 'urn:service:sos', false],
    ['+4930@b:5060', 'sip:+4930@b:5060', true],
    ['+4930@b:5060', 'sip:+4930@b', true],
    ['+4930@b:5060', 'sip:+4930@b;transport=tls', false],
    ['*@[::1]:507*', 'sip:a@[::1]:5070', true],
    ['b:5070', 'sip:a@b:5070', true],
    ['b:5070', 'sip:a@b:5060', false],
  ])('for %s and %s: %s', (requestUri, uri, matches) => {
    expect(targetOf([route('t', { requestUri })], uri)).toBe(matches ? 't' : '');
  });

  it.each([
    ['192.0.2.0/24', '192.0.2.255', true],
    ['192.0.2.0/24', '192.0.3.0', false],
    ['192.0.2.7', '192.0.2.7', true],
    ['192.0.2.7', '192.0.2.8', false],
    ['0.0.0.0/0', '::1', false],
    ['2001:db8::/32', '2001:db8:1::9', true],
    ['2001:db8::/32', '2001:db9::9', false],
    ['::1', '::1', true],
  ])('for senders in %s and %s: %s', (network, address, matches) => {
    expect(targetOf([route('t', { source: [network] })], 'sip:a@b', { address })).toBe(matches ? 't' : '');
  });

  it('takes only the methods that it names, or else INVITE', () => {
    expect(targetOf([route('t', { methods: ['PUBLISH'] })], 'sip:a@b')).toBe('');
    expect(targetOf([route('t', { methods: ['PUBLISH', 'INVITE'] })], 'sip:a@b')).toBe('t');
    expect(targetOf([route('t', { requestUri: '*' })], 'sip:a@b')).toBe('t');
  });

  it('for all users of a domain takes the REGISTER for that domain', () => {
    const routes = [route('t', { methods: ['REGISTER'], requestUri: '*@example.com' })];
    expect(targetOf(routes, 'sip:example.com', { method: 'REGISTER' })).toBe('t');
    expect(targetOf(routes, 'sip:example.org', { method: 'REGISTER' })).toBe('');
  });

  it('is the first of its listener that matches', () => {
    const routes = [route('one', { requestUri: 'x@*' }), route('two'), route('three')];
    expect(targetOf(routes, 'sip:a@b')).toBe('two');
    expect(targetOf(routes, 'sip:x@b')).toBe('one');
    expect(targetOf(routes, 'sip:x@b', { listener: 'trunk' })).toBe('');
  });
});

it('the Request-URI is read once, however many routes have a pattern', () => {
  const routes = Array.from({ length: 256 }, (_, index) =>
    route('t', { requestUri: `+49${String(index)}*` }),
  );
  const reads = jest.spyOn(SipUri.prototype, 'user', 'get');
  expect(targetOf(routes, `sip:${'%41'.repeat(600)}@b`)).toBe('');
  expect(reads).toHaveBeenCalledTimes(1);
  reads.mockRestore();
});

it.each([
  [2_048, 'SIP/2.0 100 Trying', 0],
  [2_049, 'SIP/2.0 414 Request-URI Too Long', 1],
])('a new call with a Request-URI of %i bytes gets %s', async (bytes, line, drops) => {
  const pod = new TestPod();
  pod.receive(requestText('INVITE', 'sip:c@d;'.padEnd(bytes, 'x')));
  expect(pod.lines[0]).toBe(line);
  expect(await pod.metric('rehome_drops_total{reason="invalid_request"}')).toBe(drops);
});
