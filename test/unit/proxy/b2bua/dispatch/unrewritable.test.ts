import { describe, expect, test } from '@jest/globals';
import { buildResponse, H, uriOf, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, requestText, TestPod } from '../../test-pod.ts';

const [TRUNK, SECOND] = ['10.0.0.9', '10.0.0.10'];
const OWN = { user: '+4930100', domain: 'trunk.example' };
const DOMAIN = { domain: OWN.domain };
const OWN_URI = 'sip:+4930100@trunk.example';

function podWith(rule: object): TestPod {
  const rewrite = { requestUri: rule, from: rule, to: rule, assertedIdentity: rule, diversion: rule };
  return new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: [TRUNK], rewrite }] }));
}

/** A request with these header lines, instead of its From or To if they begin with that. */
function requestWith(lines: string, method = 'INVITE', uri = 'sip:c@d'): string {
  const text = requestText(method, uri);
  if (/^(?:From|f):/.test(lines)) return text.replace('From: <sip:a@b>;tag=1', () => lines);
  if (lines.startsWith('To:')) return text.replace('To: <sip:c@d>', () => lines);
  return text.replace('Content-Length', () => `${lines}\r\nContent-Length`);
}

function urisIn(request: SipMessage | undefined): Set<string> {
  const headers = [H.From, H.To, H.PAssertedIdentity, H.Diversion];
  return new Set([request?.requestUri ?? '', ...headers.flatMap((id) => request?.list(id) ?? []).map(uriOf)]);
}

describe.each(['INVITE', 'MESSAGE'])('a %s to a target with rules for all addresses', (method) => {
  test.each([
    'From: "sip:110@x" <sip:110@x>;tag=1',
    'f: SIPS:%31%31%30@x;tag=1',
    'From: Doe, John <sip:110@x>;tag=1',
    'From: <mailto:110@x>;tag=1',
    'To: <sip:110@anonymous.invalid>',
    'P-Asserted-Identity: <sip:110@anonymous.invalid>',
    'P-Asserted-Identity: Doe, John <sip:110@x>',
    'P-Asserted-Identity: <sip:1@x>, "a, <sip:2@x>" <sip:2@x>\r\np-asserted-identity :\r\n <fax:110>',
    'Diversion: "<sip:110@x>" <sip:110@x>;reason=unconditional',
  ])('has only the URI of the rules after %j', (lines) => {
    const pod = podWith(OWN);
    pod.receive(requestWith(lines, method));
    const uris = [...urisIn(pod.sentTo(TRUNK, method)[0])].map((uri) => uri.replace(/^SIPS/, 'sip'));
    expect(new Set(uris)).toEqual(new Set([OWN_URI]));
  });

  test.each([
    ['From', 'From: <mailto:110@x>;tag=1'],
    ['From', 'From: <sip:110%zz@x>;tag=1'],
    ['From', 'From: sip:a@x;y <sip:110@x>;tag=1'],
    ['From', 'From: <sip:a@x>;tag="1, <sip:110@x>"'],
    ['From', 'From: <urn:service:sos>;tag=1'],
    ['To', 'To: <tel:%31%31%30>'],
    ['P-Asserted-Identity', 'P-Asserted-Identity: <sip:a@x> <sip:110@x>'],
    ['P-Asserted-Identity', 'P-Asserted-Identity: <sip:a@x>\r\nP-Asserted-Identity: "a <sip:110@x>'],
    ['Diversion', 'Diversion: <sip:110@x'],
  ])('is refused and counted for its %s in %j', async (header, lines) => {
    const pod = podWith(DOMAIN);
    pod.receive(requestWith(lines, method));
    expect(pod.lines).toEqual(['SIP/2.0 400 Bad Request']);
    expect(pod.sent[0]?.text).toContain(`\r\nWarning: 399 proxy "${header} needs a valid SIP or tel URI"`);
    expect(await pod.metric('rehome_drops_total{reason="unrewritable"}')).toBe(1);
  });
});

test('a Request-URI of another scheme gets 416, unless it names a service', () => {
  const pod = podWith(DOMAIN);
  pod.receive(requestText('INVITE', 'urn:x:110'));
  expect(pod.lines).toEqual(['SIP/2.0 416 Unsupported URI Scheme']);
  pod.receive(requestWith('To: <urn:service:sos>', 'INVITE', 'urn:service:sos'));
  expect(pod.sentTo(TRUNK, 'INVITE')[0]?.requestUri).toBe('urn:service:sos');
});

test('a further target does not get a request that its rules cannot be applied to', () => {
  const routes = [{ from: 'public', to: 'pbx', overflow: ['second'], via: 'trunk' }];
  const targets = [
    { name: 'pbx', addresses: [TRUNK] },
    { name: 'second', addresses: [SECOND], rewrite: { from: DOMAIN } },
  ];
  const pod = new TestPod(proxyConfig({ routes, targets }));
  pod.receive(requestWith('From: <mailto:110@x>;tag=1'));
  const [invite] = pod.sentTo(TRUNK, 'INVITE');
  if (!invite) throw new Error('the first target got no INVITE');
  pod.receive(buildResponse(invite, 500, { toTag: 't' }), { ...CALLER, listener: 'trunk', address: TRUNK });
  expect(pod.sentTo(SECOND, 'INVITE')).toEqual([]);
  expect(pod.sentTo(CALLER.address, 'SIP/2.0 5')).toHaveLength(1);
});

test('a new INVITE to the token of a callee has the number of that call, and the From of its own route', () => {
  const pod = podWith(OWN);
  const { record } = pod.addCall({ requestUri: 'sip:030@203.0.113.1', target: 'pbx' });
  const requestUri = { prefixes: [{ strip: '0', add: '+49' }] };
  record.rewrites = [
    { requestUri, from: { user: '+4930999', prefixes: [] }, removeHeaders: [], setHeaders: [] },
  ];
  record.legs[1].remoteTarget = `sip:${BOB}`;
  pod.receive(requestText('INVITE', `sip:030@203.0.113.1;rh=${record.id}b`));
  const [invite] = pod.sentTo(BOB, 'INVITE');
  expect([invite?.requestUri, uriOf(invite?.from ?? '')]).toEqual([`sip:+4930@${BOB}`, OWN_URI]);
});
