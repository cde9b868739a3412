import { expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { AskingPod, HOOK, PBX, SIGNER } from './asking-pod.ts';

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

test('a config that sets or copies X-Rehome-State gets warnings, and the header is not sent', () => {
  const pod = new AskingPod({ rewrite, ask: { target: 'signer', copyHeaders: ['X-Rehome-State'] } });
  pod.call();
  pod.respond(SIGNER, 302, ['X-Rehome-State', 'other']);
  expect(pod.inviteAt(PBX).text).not.toMatch(/x-rehome/i);
  expect(warningsAbout(pod.config).filter((each) => each.includes('never sent'))).toHaveLength(2);
});
