import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { SHARD, takenOver } from '../../fakes.ts';
import { CALLER, callersRequest, TestPod } from '../../test-pod.ts';

let pod: TestPod;
let prack: string;

beforeEach(() => {
  pod = new TestPod();
  for (const other of ['b', 'c']) pod.mesh.setAlive(other);
  pod.pod.stalled.tookOver(SHARD, takenOver([]).previous);
  prack = callersRequest({ record: pod.newRecord() }, 'PRACK', 2);
});

/** The ids of the offers that the former owner has got. */
function offers(): number[] {
  return pod.mesh.sent.flatMap(({ message, pod: to }) =>
    to === 'b' && message.kind === 'offer' ? [message.offerId] : [],
  );
}

describe('a request for an unknown call in a shard whose former owner lives', () => {
  test.each<[string, Flow]>([
    ['the owner', CALLER],
    ['a third pod', { ...CALLER, via: 'c' }],
  ])('goes to the pod where the call rings, if it has reached %s', (_case, flow) => {
    pod.receive(prack, flow);
    pod.pod.messenger.accepted('b', offers()[0] ?? 0);
    pod.clock.advance(20_000);
    const handled = pod.mesh.sent.filter(({ message }) => message.kind === 'handle');
    expect(handled).toMatchObject([{ pod: 'b', message: { text: prack } }]);
    expect(pod.finalStatuses).toEqual([]);
  });

  test('is offered once, and waits for the call if no pod has it', () => {
    pod.receive(prack);
    for (const other of ['b', 'c']) pod.pod.messenger.declined(other, offers()[0] ?? 0);
    pod.clock.advance(1_000);
    expect(pod.finalStatuses).toEqual([]);
    pod.clock.advance(20_000);
    expect(offers()).toHaveLength(1);
    expect(pod.finalStatuses).toEqual(['481']);
  });

  test('is not offered if it has come through the former owner', () => {
    pod.receive(prack, { ...CALLER, via: 'b' });
    expect(offers()).toEqual([]);
  });
});
