import { expect, test } from '@jest/globals';
import { ENTER } from '../../../../../src/proxy/base/edit-key.ts';
import { CALLER } from '../../test-pod.ts';
import { ONE, ReplacingPod, sdpAt } from './replacing-pod.ts';

test('a call is left to the next owner by a pod that only finishes an exchange, and gets a 481', () => {
  const pod = new ReplacingPod();
  const answer = pod.talk();
  pod.behaviours.set(ONE, ({ method }) => ({ status: method === 'INVITE' ? 100 : 481 }));
  pod.callerSends('INVITE', answer, { sdp: sdpAt(CALLER.address) });
  pod.run(100);
  pod.mesh.setAlive('b');
  pod.mesh.lose(pod.call.record.shard, 'b');
  pod.call[ENTER]({ name: 'finishing' });
  pod.callerSends('INFO', answer);
  pod.run(100);
  pod.callerSends('INFO', answer);
  expect(pod.mesh.sent.filter(({ message }) => message.kind === 'handle')).toHaveLength(1);
});
