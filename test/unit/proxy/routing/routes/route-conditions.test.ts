import { describe, expect, test } from '@jest/globals';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { routeKey } from '../../../../../src/proxy/routing/routes/route-key.ts';
import type { RouteMatch } from '../../../../../src/schema/routing/match-settings.ts';
import type { ProxyConfig } from '../../../../../src/schema/config/proxy-config.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const REJECTED = 603;

function configWith(match: RouteMatch, changes: Record<string, unknown> = {}): ProxyConfig {
  const routes = [
    { from: 'public', match, reject: { status: REJECTED } },
    { from: 'public', to: 'pbx', via: 'trunk' },
  ];
  return proxyConfig({ routes, ...changes });
}

/** These lines take the place of a From or To, and are added otherwise. */
function inviteWith(lines: string): string {
  const own = /^(?:From|f):/.test(lines) ? /From:.*/ : /^(?:To|t):/.test(lines) ? /To:.*/ : undefined;
  const invite = requestText('INVITE', 'sip:030123@b');
  const bytes = Buffer.from(lines).toString('latin1');
  return own ? invite.replace(own, bytes) : invite.replace('Contact:', `${bytes}\r\nContact:`);
}

function statusOf(config: ProxyConfig, lines: string): number | undefined {
  const pod = new TestPod(config);
  pod.receive(inviteWith(lines));
  return pod.sentTo(CALLER.address)[0]?.status;
}

test.each<[RouteMatch, string, boolean]>([
  [{ requestUris: ['040*', '030*'] }, 'A: 1', true],
  [{ requestUris: ['040*', '089*'] }, 'A: 1', false],
  [{ requestUri: '030*', requestUris: ['040*'] }, 'A: 1', true],
  [{ from: '+4930*' }, 'From: "x" <sip:+49-30-1@b;user=phone>;tag=1', true],
  [{ from: '+4930*' }, 'f: tel:+49301;tag=1', true],
  [{ from: '+4930*' }, 'From: "<sip:+49301@b>" <sip:1@b>;tag=1', false],
  [{ from: ['1', 'anonymous@*'] }, 'From: <sip:Anonymous@anonymous.invalid>;tag=1', true],
  [{ to: '*@example.com' }, 'To: sip:bob@EXAMPLE.com', true],
  [{ to: '030*' }, 'To: <sip:040@b>', false],
  [{ from: 'a', to: 'x' }, 'A: 1', false],
  [{ assertedIdentity: '+49*' }, 'P-Asserted-Identity: "Doe, J." <sip:j@b>, <tel:+49-30>', true],
  [
    { assertedIdentity: 'tel:+49*' },
    'P-Asserted-Identity: <sip:j@b>\r\np-asserted-identity: tel:+4930',
    true,
  ],
  [{ assertedIdentity: '*' }, 'A: 1', false],
  [{ headers: { 'x-tenant': 'Acme' } }, 'X-TENANT :  aCME ', true],
  [{ headers: { 'X-Tenant': 'acme' } }, 'X-Tenant: acme2', false],
  [{ headers: { 'X-Tenant': ['b', 'acme'] } }, 'X-Tenant: a\r\nX-Tenant: acme', true],
  [{ headers: { Supported: 'timer' } }, 'k: 100rel, timer', true],
  [{ headers: { s: 'a, b' } }, 'Subject: a, b', true],
  [{ headers: { Subject: 'grüße an *' } }, 'Subject: Grüße\r\n  an alle', true],
  [{ headers: { Diversion: '*reason=no-answer*' } }, 'Diversion: <sip:1@b>;reason=no-answer;counter=1', true],
  [{ headers: { 'X-Flag': '*' } }, 'X-Flag:', true],
  [{ headers: { 'X-Flag': '*' } }, 'X-Flags: 1', false],
  [{ headers: { A: '1', B: '2' } }, 'A: 1', false],
])('a route with %j and an INVITE with %j: %s', (match, lines, matches) => {
  expect(statusOf(configWith(match), lines)).toBe(matches ? REJECTED : 100);
});

describe('at a listener that is not trusted', () => {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources: ['any'], trusted: false },
    { name: 'trunk', bind: '10.0.0.1' },
  ];

  /** The checks refuse such a route, but a SipCluster that was accepted before may still have one. */
  function acceptedWith(match: RouteMatch, changes: object = {}): ProxyConfig {
    const trusted = listeners.map((each) => ({ ...each, trusted: true }));
    const { routes } = configWith(match, { listeners: trusted });
    return { ...proxyConfig({ listeners, ...changes }), routes };
  }

  test('an asserted identity does not match, even if its header is kept', () => {
    const config = acceptedWith({ assertedIdentity: '*' }, { topologyHiding: { untrustedHeaders: [] } });
    expect(statusOf(config, 'P-Asserted-Identity: <tel:+4930>')).toBe(100);
  });

  test('a header that is removed does not match, in a preview either', () => {
    const config = acceptedWith({ headers: { 'X-Tenant': '*' } });
    expect(statusOf(config, 'X-Tenant: acme')).toBe(100);
    expect(previewInvite(inviteWith('X-Tenant: acme'), config, CALLER)).toMatchObject({ target: 'pbx' });
  });
});

test.each([
  [`A: ${'x,'.repeat(63)}bad`, REJECTED],
  [`A: ${'x,'.repeat(64)}bad`, 400],
  [`A: ${'x'.repeat(4_096)}\r\nA: bad`, 400],
  [`B: ${'x'.repeat(5_000)}`, 100],
])('a header that is too long to be compared cannot slip past a route (%#)', (lines, status) => {
  expect(statusOf(configWith({ headers: { A: 'bad' } }), lines)).toBe(status);
});

describe('the key of a route', () => {
  test('is the one that release 0.2 has stored', () => {
    expect(routeKey({ from: 'public', match: { requestUri: '+49*' } })).toBe('#1vu97ta');
  });

  test('differs with each condition, but not with the order of headers', () => {
    const matches = [
      {},
      { requestUris: 'a' },
      { from: 'a' },
      { to: 'a' },
      { assertedIdentity: 'a' },
      { headers: { A: 'a' } },
    ];
    const keyOf = (match: RouteMatch): string => routeKey({ from: 'public', match });
    expect(new Set(matches.map(keyOf)).size).toBe(matches.length);
    expect(keyOf({ headers: { A: '1', B: '2' } })).toBe(keyOf({ headers: { B: '2', A: '1' } }));
  });
});
