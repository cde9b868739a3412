import { expect, test } from '@jest/globals';
import { CallWorld } from '../../../../sim/calls/call-world.ts';
import { PBX } from '../../../../sim/calls/sip-network.ts';

test('each attempt counts at its own target, for a minute', async () => {
  const world = new CallWorld(1, 1, {
    routes: [{ from: 'public', to: 'silent', overflow: ['pbx'], via: 'trunk' }],
    targets: [
      { name: 'silent', addresses: ['10.9.9.9:5060'] },
      { name: 'pbx', addresses: [PBX] },
    ],
  });
  await world.run(4_000);
  for (const status of [200, 200, 403]) world.call('A', { status });
  await world.run(20_000);
  const { counts } = world.proxy('A').pod.diagnoses;
  expect(counts.traffic).toEqual([
    { target: 'silent', callsPerSecond: 3 / 60, failuresPerSecond: 3 / 60 },
    { target: 'pbx', callsPerSecond: 3 / 60, failuresPerSecond: 1 / 60 },
  ]);
  await world.run(60_000);
  expect(counts.traffic).toEqual([]);
});
