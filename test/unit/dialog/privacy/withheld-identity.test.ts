import { expect, test } from '@jest/globals';
import { hideIdentities } from '../../../../src/dialog/privacy/withheld-identity.ts';
import { MessageEdit } from '../../../../src/sip/index.ts';
import { message, TO_CALLEE } from '../call-flow.ts';

const ASSERTED = 'P-Asserted-Identity: <sip:1@x>';
const PARTY = 'Remote-Party-ID: <sip:1@x>;party=calling';
const DIVERTED = 'Diversion: <sip:2@x>;reason=no-answer';
const HISTORY = 'History-Info: <sip:2@x?Reason=SIP%3Bcause%3D302>;index=1, <sip:3@x>;index=1.1';
const SIGNED = 'Identity: a.b.c;info=<https://x/1.pem>;ppt=shaken';
const SIGNED_DIVERSION = 'Identity: d.e.f;info=<https://x/2.pem>;ppt="div"';

/** The header lines that are left for an endpoint outside the trust domain. */
function shown(lines: readonly string[], isUntrusted = true): string[] {
  const request = message(['INVITE sip:b@x SIP/2.0', ...lines]);
  const edit = new MessageEdit(request);
  hideIdentities(edit, request, { ...TO_CALLEE, isUntrusted });
  return edit.toString().split('\r\n').slice(1, -3);
}

test.each([
  ['Privacy: id', [ASSERTED, PARTY, DIVERTED], []],
  ['Privacy: header;ID;critical', [ASSERTED], []],
  ['Privacy: none', [ASSERTED, PARTY, DIVERTED], [ASSERTED, PARTY, DIVERTED]],
  ['Privacy: id', [SIGNED, SIGNED_DIVERSION.replace('Identity', 'y')], []],
  ['Privacy: none', [ASSERTED, SIGNED, SIGNED_DIVERSION], [ASSERTED, SIGNED, SIGNED_DIVERSION]],
  ['Subject: hidden caller', [`${PARTY};privacy=full`, SIGNED], []],
  ['Subject: hidden diversion', [`${DIVERTED};privacy=full`, SIGNED, SIGNED_DIVERSION], [SIGNED]],
  ['Privacy: id', [HISTORY], [HISTORY]],
  ['Privacy: history', [ASSERTED, HISTORY], [ASSERTED]],
  ['Subject: one entry', [HISTORY.replace('302', '302&Privacy=history')], []],
  ['Subject: identity', [ASSERTED, PARTY], [ASSERTED, PARTY]],
  ['Subject: own parameters', [ASSERTED, `${PARTY};privacy=full`, `${DIVERTED};privacy="full"`], [ASSERTED]],
  ['Subject: own parameters', [`${PARTY};privacy=off`], [`${PARTY};privacy=off`]],
])('outside the trust domain, %s with %j shows %j', (privacy, lines, left) => {
  expect(shown([privacy, ...lines])).toEqual([privacy, ...left]);
});

test('inside the trust domain, a withheld identity is shown', () => {
  expect(shown(['Privacy: id', ASSERTED], false)).toEqual(['Privacy: id', ASSERTED]);
});
