import { expect, test } from '@jest/globals';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { AGENTS, AskingPod, PBX, SIGNER } from './asking-pod.ts';

const PAI = 'P-Asserted-Identity';

function asked(settings: object, ...lines: string[]): AskingPod {
  const pod = new AskingPod({ ask: { target: 'signer', ...settings } });
  pod.call(lines);
  return pod;
}

function headersAt(pod: AskingPod, address: string): string[] {
  return ['Identity', 'X-Rate', 'X-Other'].flatMap((name) => pod.inviteAt(address).allNamed(name));
}

test('each Contact of a service gives its own Identity and the allowed headers', () => {
  const pod = asked({ targets: ['pbx', 'agents'], copyHeaders: ['X-Rate'] });
  pod.respond(SIGNER, 302, [
    'Contact',
    `<sip:1@${PBX}?Identity=a%3Bppt%3Dshaken&x-rate=1&X-Other=1>, <sip:1@${AGENTS[0]}?Identity=b&X-Rate=2%0D%0AVia:x>`,
  ]);
  pod.respond(PBX, 503);
  expect([headersAt(pod, PBX), headersAt(pod, AGENTS[0])]).toEqual([['a;ppt=shaken', '1'], ['b']]);
});

test.each([
  [undefined, []],
  [['X-Rate'], ['1']],
])('a redirect of a target with copyHeaders %j gives %j', (copyHeaders, values) => {
  const pod = new AskingPod({}, { pbx: { redirects: { to: ['signer'], copyHeaders } } });
  pod.call();
  pod.respond(PBX, 302, ['Contact', `<sip:1@${SIGNER}?Identity=a&X-Rate=1&X-Other=1>`]);
  expect(headersAt(pod, SIGNER)).toEqual(values);
});

test.each([
  'sip:030123;npdi;rn=+4940;x=1@elsewhere',
  'sip:030123@elsewhere;npdi;rn=+4940',
  'tel:030123;npdi;rn=+4940',
])('a call that keeps its target gets the portability data in %s, and Call-Info', (uri) => {
  const pod = asked({});
  pod.respond(SIGNER, 302, ['Contact', `<${uri}>`], ['Call-Info', '<data:>;spam=80']);
  expect(pod.inviteAt(PBX).target.user).toBe('030123;npdi;rn=+4940');
  expect(pod.inviteAt(PBX).allNamed('Call-Info')).toEqual(['<data:>;spam=80']);
});

test.each([
  [[], ['"ACME" <sip:2@s>']],
  [[`${PAI}: sip:1@b`], ['"ACME" <sip:1@b>']],
  [[`${PAI}: "Own" <sip:1@b>`], ['"ACME" <sip:1@b>']],
  [[`${PAI}: <sip:1@b>`, 'Privacy: id'], ['<sip:1@b>']],
  [['Privacy: user'], []],
])("the service's name for a caller with %j makes %j", (lines, asserted) => {
  const pod = asked({}, ...lines);
  pod.respond(SIGNER, 302, [PAI, '"ACME" <sip:2@s>']);
  expect(pod.inviteAt(PBX).allNamed(PAI)).toEqual(asserted);
});

test("the caller's identity stays if copyHeaders names it and the service gives none", () => {
  const pod = asked({ copyHeaders: [PAI] }, `${PAI}: <sip:1@b>`);
  pod.respond(SIGNER, 503);
  expect([SIGNER, PBX].flatMap((address) => pod.inviteAt(address).allNamed(PAI))).toEqual([
    '<sip:1@b>',
    '<sip:1@b>',
  ]);
});

test('a blocked caller gets the phrase and Call-Info of the service', () => {
  const pod = asked({});
  const notice = {
    reason: 'Network Blocked',
    toTag: 's',
    headers: [['Call-Info', '<https://redress.example>']],
  };
  pod.receive(buildResponse(pod.inviteAt(SIGNER), 603, notice), {
    ...CALLER,
    listener: 'trunk',
    address: SIGNER,
  });
  expect(pod.sentTo(CALLER.address, 'SIP/2.0 603 Network Blocked')[0].allNamed('Call-Info')).toEqual([
    '<https://redress.example>',
  ]);
});
