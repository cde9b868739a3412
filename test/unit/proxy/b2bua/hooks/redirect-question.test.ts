import { expect, test } from '@jest/globals';
import { AskingPod, SIGNER } from './asking-pod.ts';

test('a redirect server is given up after 32 provisional responses', () => {
  const pod = new AskingPod({ ask: { target: 'signer' } }, {});
  pod.call();
  for (let count = 0; count < 32; count++) pod.respond(SIGNER, 183);
  expect(pod.sentTo(SIGNER, 'CANCEL')).toHaveLength(0);
  pod.respond(SIGNER, 183);
  expect(pod.sentTo(SIGNER, 'CANCEL')).toHaveLength(1);
});
