import { expect, test } from '@jest/globals';
import { deadRelayProblems } from '../../../src/proxy/admin/problems/relay-problems.ts';
import { NEW, OLD, RelayWorld } from './relay-world.ts';
import { PBX } from './sip-network.ts';

const findingsAt = ({ run }: RelayWorld, pod: string) => deadRelayProblems(run.calls.proxy(pod).pod);

test('the loss of one of two relays is no further problem once its calls have moved', async () => {
  const world = await RelayWorld.with({ A: 3 });
  world.list(OLD, NEW);
  world.kill(OLD);
  await world.pass(4_000);
  expect([world.callsAt(NEW), findingsAt(world, 'A')]).toEqual([3, []]);
});

test('the calls that stay at a dead relay are counted', async () => {
  const world = await RelayWorld.with({ A: 3 });
  world.list(OLD, NEW);
  world.run.calls.proxy('A').pod.mediaMoves.check = () => undefined;
  world.kill(OLD);
  await world.pass(4_000);
  expect(findingsAt(world, 'A')).toMatchObject([{ kind: 'CallsMute', what: expect.stringMatching(/: 3$/) }]);
});

test.each([
  ['whose only relay has died', [`${OLD}:2223`], {}, undefined],
  ['that may be bypassed', [`${OLD}:2223`], { whenUnavailable: 'Bypass' }, 'warning'],
])('a target %s has no relay', async (_title, addresses, mediaRelays, severity) => {
  const world = await RelayWorld.with({ A: 1 });
  world.run.calls.configure({
    targets: [
      { name: 'pbx', addresses: [PBX] },
      { name: 'relays', addresses, mediaRelays },
    ],
  });
  world.kill(OLD);
  await world.pass(4_000);
  expect(findingsAt(world, 'A').map((each) => [each.kind, each.subject, each.severity])).toEqual([
    ['NoRelay', 'relays', severity],
  ]);
});
