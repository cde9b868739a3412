import { expect, test } from '@jest/globals';
import { serverKey } from '../../../../../src/sip/index.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

test.each([
  ['itself', 'b'],
  ['through the owner of a binding', 'c'],
])(
  'a resumed INVITE does not go back to the pod that has claimed it, and passed it on %s',
  (_title, claimant) => {
    const pod = new TestPod();
    const text = requestText('INVITE', 'sip:c@d');
    for (const other of ['b', 'c', 'd']) pod.mesh.setAlive(other);
    pod.pod.remote.add(serverKey(message(text)), claimant);
    pod.pod.dispatcher.receiveForwarded('b', text, { ...CALLER, via: 'd' }, { isResumed: true });
    pod.clock.advance(300);
    const forwarded = pod.mesh.sent.filter((sent) => sent.message.kind === 'handle').map((sent) => sent.pod);
    expect([[...pod.pod.calls.values()].length, forwarded]).toEqual([1, []]);
  },
);

test('an INVITE that comes back from the pod to which it was passed on does not circle', () => {
  const pod = new TestPod();
  const text = requestText('INVITE', 'sip:c@d');
  for (const other of ['b', 'd']) pod.mesh.setAlive(other);
  pod.pod.remote.add(serverKey(message(text)), 'b');
  pod.pod.dispatcher.receiveForwarded('b', text, { ...CALLER, via: 'd' });
  pod.clock.advance(300);
  const forwarded = pod.mesh.sent.filter((sent) => sent.message.kind === 'handle');
  expect([[...pod.pod.calls.values()].length, forwarded]).toEqual([1, []]);
});
