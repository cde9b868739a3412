import { expect, test } from '@jest/globals';
import { Phones } from '../endpoints/phones.ts';
import { addressOf, PHONES } from '../sip-network.ts';
import { ROUTE, TARGET, WatchedWorld } from './watched-world.ts';

const SECOND_CARRIER = '192.0.2.44:5060';

/** Calls `place` twice a second, with each pod in turn. */
async function steadily(world, seconds, place) {
  for (let at = 0; at < 2 * seconds; at++) {
    place('ABC'[at % 3], at);
    await world.run(500);
  }
}

async function afterGoodCalls(settings, layout) {
  const world = await new WatchedWorld(settings, layout).start();
  for (const pod of 'ABC') world.calls.call(pod);
  await world.run(3_000);
  return world;
}

test.each([404, 480, 401])(
  'a target that has worked, and now answers each call with %i, is critical within 70 s',
  async (status) => {
    const world = await afterGoodCalls();
    await steadily(world, 70, (pod) => world.calls.call(pod, { status, provisional: [100], ringMs: 0 }));
    expect(world.problems).toMatchObject([{ kind: 'CallsFailing', severity: 'critical' }]);
    world.calls.call('B');
    await world.run(8_000);
    expect(world.problems).toEqual([]);
  },
);

test('a dialler with one right number in a hundred is no problem', async () => {
  const world = await afterGoodCalls();
  const seen = [];
  await steadily(world, 300, (pod, at) => {
    world.calls.call(pod, at % 100 === 99 ? { status: 486 } : { status: 404, provisional: [100] });
    seen.push(...world.problems);
  });
  expect(seen).toEqual([]);
});

test('a few wrong numbers after a pause are no problem, however many came before the last good call', async () => {
  const world = await afterGoodCalls();
  const wrong = (pod) => world.calls.call(pod, { status: 404, provisional: [100] });
  await steadily(world, 40, wrong);
  for (const pod of 'ABC') world.calls.call(pod);
  await world.run(90_000);
  await steadily(world, 10, wrong);
  expect(world.problems).toEqual([]);
});

test('a carrier whose calls no longer match a route is a note at first, and critical within 70 s', async () => {
  const world = await afterGoodCalls({ targets: [TARGET, { name: 'carrier', addresses: [PHONES] }] });
  world.calls.configure({ routes: [{ ...ROUTE, match: { to: '+4930*' } }] });
  await steadily(world, 20, (pod) => world.calls.call(pod));
  expect([world.problems, world.notes.length]).toEqual([[], 1]);
  await steadily(world, 50, (pod) => world.calls.call(pod));
  expect(world.problems).toMatchObject([{ kind: 'CallsRefused', subject: 'no_route', severity: 'critical' }]);
});

test('the refusals of a small carrier are named beside a busy one', async () => {
  const carriers = [PHONES, SECOND_CARRIER].map((address, at) => ({
    name: `carrier${at}`,
    addresses: [address],
  }));
  const world = await afterGoodCalls({ targets: [TARGET, ...carriers] });
  const { calls } = world;
  const small = new Phones(calls.sip.surroundings(SECOND_CARRIER), calls.people.planOf.bind(calls.people));
  calls.sip.connect(SECOND_CARRIER, small);
  await steadily(world, 30, (pod, at) => {
    for (const each of 'ABC') calls.call(each, { ringMs: 0 });
    if (at % 5 === 0) calls.people.call({ to: addressOf(pod, SECOND_CARRIER), isQuiet: true }, small);
  });
  expect(world.problems).toMatchObject([
    { subject: 'forbidden_source', severity: 'critical', what: expect.stringContaining('target carrier1') },
  ]);
});
