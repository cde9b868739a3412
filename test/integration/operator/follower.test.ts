import { expect, test } from '@jest/globals';
import { LEASES } from '../../../src/kube/kinds.ts';
import { World } from './world.ts';

const LIMIT_MS = 300_000;
const LEASE = { namespace: 'rehome-system', name: 'rehome-operator' };

test(
  'an operator that waits for the Lease takes a dead pod out of the Service, and puts it back',
  async () => {
    const world = new World();
    await world.start();
    await world.untilSettled(3);
    await world.operator?.stop();
    // As if the leader had died with the Lease, which does not expire during the test.
    const spec = { holderIdentity: 'dead', leaseDurationSeconds: 3600 };
    await world.api.patch(LEASES, LEASE, [{ op: 'add', path: '/spec', value: spec }]);
    await world.startFollower();
    const { statesTaken } = world.fleet;
    const pod = world.fleet.named('edge-0');

    pod.mesh.members.delete(pod.member);
    await world.untilSaid('PodTakenOut');
    expect((await world.pod('edge-0')).status?.conditions).toMatchObject([{ status: 'False' }]);

    pod.mesh.members.set(pod.member, pod);
    await world.untilSaid('PodPutBack');
    expect((await world.pod('edge-0')).status?.conditions).toMatchObject([{ status: 'True' }]);
    expect(world.fleet.statesTaken).toBe(statesTaken);
  },
  LIMIT_MS,
);
