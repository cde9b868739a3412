import { expect, test } from '@jest/globals';
import { ONE, sdpAt, takingCalls } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';
import { HOOK, TransferringPod } from './transferring-pod.ts';

test.each([
  ['needs no route', [], '200'],
  ['is stopped by a block', [{ from: 'trunk', match: { requestUri: 'a' }, reject: { status: 603 } }], '603'],
  ['is put to the hook of its route', [{ from: 'trunk', to: 'carrier', via: 'public', hook: HOOK }], '402'],
])('an attended transfer to another caller %s', (_name, routes, status) => {
  const pod = new TransferringPod({ routes, answer: () => ({ reject: { status: 402 } }) });
  pod.behaviours.set(CALLER.address, takingCalls({ status: 200, sdp: sdpAt('192.0.2.77') }));
  pod.talk();
  pod.talk();
  const [{ callId, fromTag }] = pod.callsAt(ONE);
  pod.refer(`<sip:x@x?Replaces=${callId}%3Bto-tag%3D${fromTag}%3Bfrom-tag%3Dfar>`);
  expect(pod.told).toContain(status);
});
