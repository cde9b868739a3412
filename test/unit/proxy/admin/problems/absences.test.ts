import { expect, test } from '@jest/globals';
import { Absences } from '../../../../../src/proxy/admin/problems/absences.ts';
import { CallWorld } from '../../../../sim/calls/call-world.ts';

/** Kills a pod with 30 calls, and adds up what the other pods say about them. */
async function afterDeath({ before = () => undefined, after = () => undefined }) {
  const world = new CallWorld(1, 3);
  await world.run(4_000);
  const absences = ['B', 'C'].map((name) => new Absences(world.proxy(name).pod));
  const calls = Array.from({ length: 30 }, () => world.call('A'));
  await world.run(2_000);
  world.world.node('A').crash();
  before(calls);
  await world.run(3_000);
  after(calls);
  await world.run(4_000);
  const [first, second] = absences.map((each) => each.callsTakenFrom('A'));
  return Object.fromEntries(Object.keys(first).map((key) => [key, first[key] + second[key]]));
}

test('calls that follow have moved, also if some of them end soon afterwards', async () => {
  const after = (calls) => calls.slice(0, 10).forEach(({ caller }) => caller.hangUp());
  expect(await afterDeath({ after })).toEqual({ count: 30, dropped: 0, unmoved: 0 });
});

test('calls whose endpoints accept the re-INVITE, and then all hang up, have dropped', async () => {
  const after = (calls) => calls.forEach(({ callee }) => callee.hangUp());
  expect(await afterDeath({ after })).toEqual({ count: 0, dropped: 30, unmoved: 0 });
});

test('calls that an endpoint has left while their pod was dead have not moved', async () => {
  const before = (calls) => calls.slice(0, 4).forEach(({ callee }) => callee.hangUp());
  expect(await afterDeath({ before })).toEqual({ count: 26, dropped: 4, unmoved: 0 });
});
