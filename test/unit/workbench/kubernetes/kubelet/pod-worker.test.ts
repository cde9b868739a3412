import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { PODS } from '../../../../../src/kube/kinds.ts';
import { KubeletWorld } from './world.ts';

const REF = { namespace: 'default', name: 'edge-0' };

let world: KubeletWorld;
beforeEach(() => {
  world = new KubeletWorld();
});
afterEach(() => {
  world.close();
});

async function readiness(): Promise<string | undefined> {
  return (await world.status()).conditions?.find(({ type }) => type === 'Ready')?.status;
}

test('the kubelet restores a condition Ready that someone else has changed', async () => {
  await world.create();
  const value = [{ type: 'Ready', status: 'False' }];
  await world.api.patch(PODS, REF, [{ op: 'add', path: '/status/conditions', value }], {
    subresource: 'status',
  });
  await world.settle();
  expect(await readiness()).toBe('False');
  await world.pass(10_000);
  expect(await readiness()).toBe('True');
});
