import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { EPOCH, POD } from '../../fakes.ts';
import { ALICE, type TestPod } from '../../test-pod.ts';

const nothing = (): void => undefined;

/** The pod begins to re-home the caller of a call, whose phone refuses that for now. */
export function refuseToMove(pod: TestPod, call: Call): void {
  call.record.legs[0].home = { pod: 'c', epoch: EPOCH - 1 };
  const owner = { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false };
  const observer = { requestSent: nothing, leg: nothing, ended: nothing, settled: nothing };
  const before = pod.sentTo(ALICE, 'INVITE').length;
  pod.pod.rehoming.begin(call, owner, observer);
  pod.clock.advance(50);
  pod.answer(pod.sentTo(ALICE, 'INVITE')[before], 403);
}
