import { expect, it } from '@jest/globals';
import type { SipMessage } from '../../../../src/sip/index.ts';
import { CALLER, requestText } from '../test-pod.ts';
import { CALLEE, TwoPhones } from '../two-phones.ts';

let calls = 0;

/** A new call that gets these responses from its callee; returns the caller's INVITE. */
function call(pod: TwoPhones, statuses: readonly number[], from = CALLER): string {
  const text = requestText('INVITE', 'sip:c@203.0.113.1', { branch: 'b' }).replace(
    /(Call-ID: |branch=z9hG4bK)/g,
    `$1${String(++calls)}`,
  );
  pod.receive(text, from);
  const invite: SipMessage = pod.atCallee('INVITE');
  for (const status of statuses) pod.calleeAnswers(invite, status);
  return text;
}

/** How often the final response of a new call is sent if nobody acknowledges it. */
function copiesOf(pod: TwoPhones, statuses: readonly number[], from = CALLER): number {
  pod.sent.length = 0;
  call(pod, statuses, from);
  pod.clock.advance(40_000);
  return pod.sent.filter(({ text }) => text.startsWith(`SIP/2.0 ${String(statuses.at(-1))}`)).length;
}

it('a source that has never answered gets a rejection three times', () => {
  expect(copiesOf(new TwoPhones(), [401])).toBe(3);
});

it('a caller whose callee has rung gets every repeat', () => {
  expect(copiesOf(new TwoPhones(), [180, 486])).toBe(11);
});

it('a source that the config names gets every repeat', () => {
  expect(copiesOf(new TwoPhones(), [401], { ...CALLER, address: CALLEE.address })).toBeGreaterThanOrEqual(11);
});

it('a repeated INVITE gets the rejection again', () => {
  const pod = new TwoPhones();
  const invite = call(pod, [401]);
  pod.clock.advance(10_000);
  pod.sent.length = 0;
  pod.receive(invite);
  expect(pod.finalStatuses).toHaveLength(1);
});

it.each([
  ['the tag of the response', 11, true],
  ['a guessed tag', 3, false],
])('after an ACK with %s, a source gets a rejection %d times', (_, copies, isReal) => {
  const pod = new TwoPhones();
  const invite = call(pod, [401]);
  const tag = isReal ? pod.atCaller('SIP/2.0 401').toTag : 'guessed';
  pod.receive(invite.replaceAll('INVITE', 'ACK').replace(/\r\nTo: [^\r]*/, `$&;tag=${tag}`));
  expect(copiesOf(pod, [401])).toBe(copies);
});

it('each 2xx that the callee repeats reaches a source that has never answered', () => {
  expect(copiesOf(new TwoPhones(), new Array<number>(8).fill(200))).toBeGreaterThanOrEqual(8);
});
