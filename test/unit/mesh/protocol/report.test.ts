import { expect, test } from '@jest/globals';
import type { MeshReport } from '../../../../src/mesh/protocol/index.ts';
import { settled } from '../../../sim/settled-world.ts';

test('the report shows the role, phase and position of each pod', () => {
  const world = settled();
  const report = (pod: string): MeshReport | undefined =>
    world.node(pod).mesh?.report(world.node(pod).clockMs);
  world.put('A', 'call');
  world.run(50);
  expect(report('A')).toMatchObject({
    voter: true,
    majorityAlive: true,
    shards: [{ role: 'owner', phase: 'active', sequence: 1, acknowledged: 1, records: 1 }],
  });
  expect(report('B')).toMatchObject({
    shards: [{ role: 'standby', phase: 'none', inSync: true, sequence: 1 }],
  });
  world.node('B').crash();
  world.node('C').crash();
  world.run(2000);
  expect(report('A')).toMatchObject({
    majorityAlive: false,
    shards: [{ role: 'owner', phase: 'isolated' }],
  });
});
