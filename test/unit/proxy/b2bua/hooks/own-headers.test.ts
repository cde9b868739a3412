import { expect, test } from '@jest/globals';
import { AskingPod, HOOK } from './asking-pod.ts';

const rewrite = { setHeaders: [{ name: 'x-REHOME-State', value: 'other' }] };

test.each([{ headers: { 'X-Rehome-Attempt': '9' } }, { rewrite }])(
  'the answer %j of a hook is invalid',
  (answer) => {
    const pod = new AskingPod({ hook: { ...HOOK, onFailure: 'Reject' } });
    pod.call();
    pod.posted[0].answer(answer);
    expect(pod.finalStatuses).toEqual(['503']);
  },
);

test('a config that sets or copies X-Rehome-State is refused', () => {
  const ask = { target: 'signer', copyHeaders: ['X-Rehome-State'] };
  expect(() => new AskingPod({ rewrite, ask })).toThrow(/setHeaders.*never sent.*copyHeaders.*never sent/);
});
