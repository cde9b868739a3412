import { expect, test } from '@jest/globals';
import { H, parseMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, TestPod } from '../../test-pod.ts';

const PASSED = 'verstat=TN-Validation-Passed';

/** The INVITE that the PBX gets for one with these lines. */
function forwarded(lines, listener = {}, settings = {}) {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources: ['any'], trusted: undefined, ...listener },
    { name: 'trunk', bind: '10.0.0.1' },
  ];
  const pod = new TestPod(proxyConfig({ listeners, ...settings }));
  const head = ['INVITE sip:100@203.0.113.1 SIP/2.0', `Via: SIP/2.0/UDP ${CALLER.address};branch=z9hG4bKa`];
  const tail = ['To: <sip:100@a>', 'Call-ID: c', 'CSeq: 1 INVITE', `Contact: <sip:${CALLER.address}>`];
  pod.receive([...head, ...lines, ...tail, 'Max-Forwards: 70', 'Content-Length: 0', '', ''].join('\r\n'));
  return parseMessage(pod.sent.find(({ text }) => text.startsWith('INVITE')).text);
}

test.each([
  [`From: <sip:+1555;${PASSED}@a;user=phone>;tag=1`, '<sip:+1555@a;user=phone>;tag=1'],
  [`f: "A, B" <sip:+1555@a;VerStat=x>;${PASSED};tag=1`, '"A, B" <sip:+1555@a>;tag=1'],
  ['From : <tel:+1555;%76erstat=x>\r\n ;tag=1', '<tel:+1555> ;tag=1'],
  ['From: "a;verstat=x" <sip:%2A1@a>;tag=1', '"a;verstat=x" <sip:%2A1@a>;tag=1'],
])('the PBX gets no verstat from a stranger who sends %j', (line, from) => {
  expect(forwarded([line]).from.replace(' ;', ';')).toBe(from.replace(' ;', ';'));
});

test('an asserted identity that the listener lets pass loses its verstat', () => {
  const lines = [
    'From: <sip:1@a>;tag=1',
    `P-Asserted-Identity: <sip:+1555@a>;${PASSED},<tel:+1555;${PASSED}>`,
  ];
  const invite = forwarded(lines, {}, { topologyHiding: { untrustedHeaders: [] } });
  expect(invite.list(H.PAssertedIdentity)).toEqual(['<sip:+1555@a>', '<tel:+1555>']);
});

test.each([{ sources: [CALLER.address] }, { trusted: true }])(
  'the verstat passes a listener with %j',
  (listener) => {
    expect(forwarded([`From: <sip:+1555;${PASSED}@a>;tag=1`], listener).from).toContain(PASSED);
  },
);
