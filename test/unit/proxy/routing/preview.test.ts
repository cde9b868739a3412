import { expect, test } from '@jest/globals';
import { previewInvite } from '../../../../src/proxy/routing/preview.ts';
import { proxyConfig } from '../fakes.ts';
import { requestText } from '../test-pod.ts';

const config = proxyConfig({
  dnsNames: ['edge.example'],
  routes: [
    {
      from: 'public',
      to: 'pbx',
      via: 'trunk',
      match: { requestUri: '0*@*', source: ['192.0.2.0/24'] },
      rewrite: { requestUri: { prefixes: [{ strip: '0', add: '+49' }] } },
    },
  ],
  targets: [{ name: 'pbx', addresses: ['10.0.0.9:5070'], rewrite: { from: { user: 'account' } } }],
});
const INVITE = requestText('INVITE', 'sip:030123@edge.example');

test('shows what the target gets, also for a file with the line ends of an editor', () => {
  const from = { listener: 'public', address: '192.0.2.1' };
  const preview = previewInvite(INVITE.replaceAll('\r\n', '\n').trimEnd(), config, from);
  if (typeof preview === 'string') throw new Error(preview);
  expect(preview.target).toBe('pbx');
  expect(preview.sent).toMatch(/^INVITE sip:\+4930123@10\.0\.0\.9:5070 SIP\/2\.0\r\n/);
  expect(preview.sent).toContain('\r\nFrom: <sip:account@b>;tag=1\r\n');
});

test('shows the parameters that stay, and those that the rules set or remove', () => {
  const requestUri = { removeParameters: ['x-*'], setParameters: ['user=phone'] };
  const routing = proxyConfig({
    dnsNames: ['edge.example'],
    targets: [{ name: 'pbx', addresses: ['10.0.0.9'], rewrite: { requestUri } }],
  });
  const invite = requestText('INVITE', 'sip:1@edge.example;transport=tcp;cause=302;x-a=1');
  expect(previewInvite(invite, routing, { listener: 'public', address: '192.0.2.1' })).toMatchObject({
    sent: expect.stringContaining('INVITE sip:1@10.0.0.9:5060;cause=302;user=phone SIP/2.0'),
  });
});

test('leaves the tel URI of an INVITE as it is, or turns it into a SIP URI for a target with a domain', () => {
  const invite = requestText('INVITE', 'tel:+4930123');
  const from = { listener: 'public', address: '192.0.2.1' };
  const toTarget = (rewrite: object): unknown => {
    const routing = proxyConfig({
      routes: [{ from: 'public', to: 'carrier', via: 'trunk' }],
      targets: [{ name: 'carrier', addresses: ['10.0.0.9:5070'], rewrite }],
    });
    return previewInvite(invite, routing, from);
  };
  const starting = (line: string): unknown => ({
    target: 'carrier',
    chosenBy: 'routes[0] (from public)',
    sent: expect.stringContaining(`INVITE ${line} SIP/2.0\r\n`),
  });
  expect(toTarget({})).toEqual(starting('tel:+4930123'));
  const requestUri = { domain: 'carrier.example' };
  expect(toTarget({ requestUri })).toEqual(starting('sip:+4930123@carrier.example;user=phone'));
});

test.each([
  ['nonsense', 'public', 'this is not a SIP message: no-start-line'],
  [requestText('BYE', 'sip:030123@edge.example'), 'public', 'this is not an INVITE'],
  [INVITE, 'trunk', 'no route takes it from listener trunk; no route from listener trunk leads to a target'],
])('says why there is nothing to show', (text, listener, reason) => {
  expect(previewInvite(text, config, { listener, address: '192.0.2.1' })).toBe(reason);
});
