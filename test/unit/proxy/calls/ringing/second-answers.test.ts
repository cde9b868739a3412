import { expect, test } from '@jest/globals';
import { mayBeSecondAnswer } from '../../../../../src/proxy/calls/ringing/second-answer.ts';

test.each([
  [true, 'UDP', 10, true],
  [false, 'UDP', 10, false],
  [true, 'TCP', 10, false],
  [true, 'UDP', 2_000, false],
])(
  'a prompt answer (INVITE resumed: %s) over %s, with a BYE after %i ms, may be the second one: %s',
  (isResumed, transport, talkMs, expected) => {
    const record = { createdMs: 0, answeredMs: 10, hangUp: { by: 0 }, legs: [{ transport }] };
    expect(
      mayBeSecondAnswer({ ackDelayMs: 1, answerWaitMs: 0, isResumed, record }, 10 + talkMs, {
        hasOtherPod: () => true,
        wasPodSilent: () => false,
      }),
    ).toBe(expected);
  },
);
