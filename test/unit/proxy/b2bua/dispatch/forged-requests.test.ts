import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const TARGET = '10.0.0.9';
/** An address of the caller that the pod does not know. */
const ELSEWHERE: Flow = { ...CALLER, address: '198.51.100.7' };

let pod: TestPod;
/** The pod's Contacts, as the caller and the callee know them. */
let callersUri: string;
let calleesUri: string;

/** The end of the call as the callee would send it. */
function byeOfCallee(uri: string, flow: Flow): void {
  const bye = requestText('BYE', uri, { toTag: '1' }).replace('<sip:a@b>;tag=1', '<sip:c@d>;tag=far');
  pod.receive(bye, flow);
}

function targetOf(text: string | undefined): string {
  return /^Contact: <(.+?)>/m.exec(text ?? '')?.[1] ?? '';
}

beforeEach(() => {
  pod = new TestPod();
  pod.receive(requestText('INVITE', 'sip:c@203.0.113.1'));
  const [invite] = pod.sentTo(TARGET, 'INVITE');
  calleesUri = targetOf(invite?.text);
  pod.answer(invite, 200);
  callersUri = targetOf(pod.sentTo(CALLER.address, 'SIP/2.0 200')[0]?.text);
  pod.sent.length = 0;
});

describe('a BYE of the caller in the name of the callee', () => {
  test.each([
    ['its own token', (): string => callersUri],
    ['its own token with the letter of the other one', (): string => callersUri.replace(/b(\w{8})$/, 'a$1')],
    ['the common part of the tokens', (): string => callersUri.replace(/b\w{8}$/, 'a')],
    ['no token', (): string => callersUri.replace(/;rh=.*/, '')],
  ])('gets 481 with %s', (_, uri) => {
    for (const flow of [CALLER, ELSEWHERE]) byeOfCallee(uri(), flow);
    expect(pod.lines.map((line) => line.slice(0, 11))).toEqual(Array(2).fill('SIP/2.0 481'));
    expect(pod.pod.calls.size).toBe(1);
  });
});

test('an endpoint that has moved is known by its token', () => {
  pod.receive(requestText('ACK', callersUri, { toTag: 'far' }));
  byeOfCallee(calleesUri, ELSEWHERE);
  expect(pod.sentTo(CALLER.address, 'BYE')).toHaveLength(1);
});
