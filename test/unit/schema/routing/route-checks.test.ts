import { expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../sample-document.ts';

const REJECT = { reject: { status: 403 } };

test.each([
  [{}, 'to', 'a route needs one of'],
  [{ ...REJECT, redirect: { contacts: ['sip:a'] } }, 'redirect', 'cannot be combined with reject'],
  [{ ...REJECT, maxCalls: 1 }, 'maxCalls', 'cannot be combined with reject'],
  [{ reject: 403 }, 'reject', 'known settings are status, reason; write it as { status: ... }'],
  [{ redirect: ['sip:a'] }, 'redirect', 'write it as { contacts: ... }'],
  [{ numbers: 'n.csv', via: 'public' }, 'numbers', 'write it as { file: ... }'],
  [{ hook: { url: 'http://a/' }, via: 'public' }, 'to', 'needs to or numbers'],
  [{ ...REJECT, match: { headers: { name: 'A', value: 'b' } } }, 'match.headers', '{ X-Tenant: acme }'],
  [{ ...REJECT, match: { headers: { A: ['a', '^b.*'] } } }, 'match.headers.A', 'regular expression'],
  [{ reject: { status: 401 } }, 'reject.status', 'use 403'],
  [{ reject: { status: 403, reason: 'a\r\nVia: b' } }, 'reject.reason', 'a line of text'],
  [{ redirect: { contacts: ['pbx.example'] } }, 'redirect.contacts[0]', 'sip:pbx.example'],
  [{ ...REJECT, match: { requestUri: ['1', '2'] } }, 'match.requestUri', 'write a list as requestUris'],
  [{ ...REJECT, match: { from: 4930 } }, 'match.from', 'put it in quotes'],
  [{ ...REJECT, match: { requestUris: ['1', 24] } }, 'match.requestUris[1]', 'put it in quotes'],
  [{ ...REJECT, match: { to: [] } }, 'match.to', 'at least 1'],
  [
    { ...REJECT, match: { assertedIdentity: ['1', '^49.*'] } },
    'match.assertedIdentity[1]',
    'regular expression',
  ],
  [{ ...REJECT, match: { headers: { 'X-*': 'a' } } }, 'match.headers.X-*', 'whole name of a header'],
  [{ ...REJECT, match: { headers: { A: null } } }, 'match.headers.A', 'is empty'],
])('a route with %j is refused at %s with "%s"', (route, path, message) => {
  const parsed = parseProxyConfig(sampleDocument({ routes: [{ from: 'public', ...route }] }));
  expect(parsed.ok ? undefined : parsed.problems[0]).toMatchObject({
    path: `routes[0].${path}`,
    message: expect.stringContaining(message),
  });
});

test.each(['http://user:s3cret@a/', 'a/route?key=s3cret'])(
  'the message about the hook %s keeps its secret',
  (url) => {
    const parsed = parseProxyConfig(sampleDocument({ routes: [{ from: 'public', hook: { url } }] }));
    expect(JSON.stringify(parsed)).toContain('must be a URL');
    expect(JSON.stringify(parsed)).not.toContain('s3cret');
  },
);
