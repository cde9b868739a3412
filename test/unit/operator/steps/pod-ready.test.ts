import { beforeEach, describe, expect, test } from '@jest/globals';
import type { KubeApi } from '../../../../src/kube/api.ts';
import { PODS } from '../../../../src/kube/kinds.ts';
import type { PodCondition } from '../../../../src/kube/objects.ts';
import { setPodReady } from '../../../../src/operator/steps/pod-ready.ts';
import { NAMESPACE, newKubernetes } from '../memory.ts';

const REF = { namespace: NAMESPACE, name: 'edge-0' };
const OTHER = { type: 'ContainersReady', status: 'True' };
const OUT = { status: 'False', reason: 'DeadForMesh' };
const UNREADY = { type: 'Ready', status: 'False', reason: 'ContainersNotReady' };

let api: KubeApi;
let uid: string;
let events: string[];

beforeEach(async () => {
  api = newKubernetes();
  events = [];
  const spec = { containers: [{ name: 'proxy', image: 'rehome' }] };
  uid = (await api.create(PODS, { apiVersion: 'v1', kind: 'Pod', metadata: REF, spec })).metadata.uid ?? '';
  await kubeletWrites({ type: 'Ready', status: 'True' });
});

async function kubeletWrites(ready: PodCondition, other: PodCondition = OTHER): Promise<void> {
  const value = { conditions: [other, ready] };
  await api.patch(PODS, REF, [{ op: 'add', path: '/status', value }], { subresource: 'status' });
}

async function conditions(): Promise<unknown> {
  return (await api.get(PODS, REF)).status?.conditions;
}

function setReady(ready: boolean): Promise<void> {
  return setPodReady(
    {
      api,
      namespace: NAMESPACE,
      wallMs: () => 0,
      writes: { record: () => undefined },
      event: ({ eventReason }) => events.push(eventReason),
    },
    { type: 'setPodReady', name: REF.name, uid, ready, reason: 'a test' },
  );
}

describe('writing the condition Ready', () => {
  test('takes a pod out and puts it back, each with an Event', async () => {
    await setReady(false);
    expect(await conditions()).toMatchObject([
      { type: 'ContainersReady', ...OUT },
      { type: 'Ready', ...OUT },
    ]);
    await setReady(true);
    expect(await conditions()).toMatchObject([OTHER, { type: 'Ready', status: 'True' }]);
    expect(events).toEqual(['PodTakenOut', 'PodPutBack']);
  });

  test.each([OTHER, { ...UNREADY, type: 'ContainersReady' }])(
    'keeps a ContainersReady of the kubelet that is $status when it puts a pod back',
    async (other) => {
      await kubeletWrites({ type: 'Ready', ...OUT }, other);
      await setReady(true);
      expect(await conditions()).toEqual([other, expect.objectContaining({ status: 'True' })]);
    },
  );

  test('happens once if two operators do it at the same time', async () => {
    await Promise.all([setReady(false), setReady(false)]);
    expect(events).toEqual(['PodTakenOut']);
  });

  test.each([true, false])('to %s leaves a pod alone that its kubelet has made unready', async (ready) => {
    await kubeletWrites(UNREADY);
    await setReady(ready);
    expect(await conditions()).toEqual([OTHER, UNREADY]);
    expect(events).toEqual([]);
  });

  test('leaves a new pod with the same name alone', async () => {
    uid = 'a-former-pod';
    await setReady(false);
    expect(await conditions()).toMatchObject([OTHER, { status: 'True' }]);
  });
});
