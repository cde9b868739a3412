import { expect, test } from '@jest/globals';
import { uriAfter } from '../../../../src/dialog/rewriting/address-rewrite.ts';
import { H } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../../proxy/fakes.ts';
import { TwoPhones } from '../../proxy/two-phones.ts';

const VERIFIED = 'verstat=TN-Validation-Passed';

test('Date and all Identity headers pass unchanged when From and To are rewritten', () => {
  const rewrite = { from: { domain: 'carrier.example' }, to: { domain: 'carrier.example' } };
  const phones = new TwoPhones(proxyConfig({ targets: [{ name: 'pbx', addresses: ['10.0.0.9'], rewrite }] }));
  const lines = [
    ['Identity', `a.${'b'.repeat(4_000)}.c;info=<https://x/a,b.pem>;ppt=shaken`],
    ['y', '..d;info=<https://x/2.pem>;ppt="div"'],
    ['Date', 'Sat, 13 Nov 2010 23:29:00 GMT'],
  ] as const;
  const invite = phones.invite({ headers: lines });
  expect(invite.from).toContain('carrier.example');
  expect([...invite.all(H.Identity), invite.get(H.Date)]).toEqual(lines.map(([, value]) => value));
});

test.each([`sip:030111;${VERIFIED}@x`, `sip:030111@x;${VERIFIED}`, `tel:030111;${VERIFIED}`])(
  'verstat in %s stays with a new prefix, but not with another user',
  (uri) => {
    const prefixes = [{ strip: '0', add: '+49' }];
    expect(uriAfter(uri, [{ prefixes }], 'from')).toBe(uri.replace('030', '+4930'));
    expect(uriAfter(uri, [{ prefixes: [], user: '999' }], 'from')).toMatch(/^(sip:999@x|tel:999)$/);
  },
);
