import { beforeEach, expect, test } from '@jest/globals';
import type { SipMessage } from '../../../../src/sip/index.ts';
import { CALLER, requestText } from '../test-pod.ts';
import { TwoPhones } from '../two-phones.ts';

const TRANSLATED_PORT = 31_287;
const IN_CLUSTER = '10.244.1.13';

let pod: TwoPhones;

beforeEach(() => {
  pod = new TwoPhones();
});

/** The caller's INVITE arrives from another port than its Via names; returns the INVITE that the callee gets. */
function invite(sentBy = IN_CLUSTER, address = sentBy): SipMessage {
  const text = requestText('INVITE', 'sip:c@203.0.113.1').replace(`${CALLER.address};`, `${sentBy};rport;`);
  pod.receive(text, { ...CALLER, address, port: TRANSLATED_PORT });
  return pod.atCallee('INVITE');
}

/** The ports to which responses with this status were sent. */
function portsOf(status: number): number[] {
  return pod.sent.filter(({ text }) => text.startsWith(`SIP/2.0 ${status}`)).map(({ flow }) => flow.port);
}

test('a 2xx that the callee repeats is also sent to the port of the Via', () => {
  const request = invite();
  pod.calleeAnswers(request, 180);
  pod.calleeAnswers(request, 180);
  pod.calleeAnswers(request, 200);
  expect([...portsOf(180), ...portsOf(200)]).toEqual(Array(3).fill(TRANSLATED_PORT));
  pod.calleeAnswers(request, 200);
  expect(portsOf(200)).toEqual([TRANSLATED_PORT, TRANSLATED_PORT, CALLER.port]);
});

test('so is a rejection that is not acknowledged', () => {
  pod.calleeAnswers(invite(), 486);
  expect(portsOf(486)).toEqual([TRANSLATED_PORT]);
  pod.clock.advance(600);
  expect(portsOf(486)).toEqual([TRANSLATED_PORT, TRANSLATED_PORT, CALLER.port]);
});

test.each([
  ['10.1.1.1', IN_CLUSTER],
  [CALLER.address, CALLER.address],
])(
  'a caller that names %s and is behind a NAT at %s gets responses only at its source port',
  (sentBy, address) => {
    pod.calleeAnswers(invite(sentBy, address), 486);
    pod.clock.advance(600);
    expect(portsOf(486)).toEqual([TRANSLATED_PORT, TRANSLATED_PORT]);
  },
);
