import { expect, test } from '@jest/globals';
import { streamOf } from '../../random.ts';
import type { CallWishes } from '../endpoints/people.ts';
import { Phones } from '../endpoints/phones.ts';
import { addressOf, PBX } from '../sip-network.ts';
import { ROUTE, TARGET, WatchedWorld } from './watched-world.ts';

const SECOND_PBX = '10.0.9.10:5060';
const RINGS_IN_VAIN = { ringMs: 60_000, cancelAfterMs: 20_000 };

/** Places a call that one side ends after `talkMs`. */
function talk({ calls }: WatchedWorld, pod: string, talkMs: number, side = 'caller'): void {
  const ends = calls.call(pod);
  calls.world.network.after(talkMs, () => ends[side]?.hangUp());
}

/** Calls `place` at this interval, with each pod in turn. Returns the levels of all problems that were listed meanwhile. */
async function during(
  world: WatchedWorld,
  seconds: number,
  everyMs: number,
  place: (pod: string) => unknown,
) {
  const levels = new Set<string>();
  for (let at = 0; at * everyMs < seconds * 1_000; at++) {
    place('ABC'[at % 3]);
    await world.run(everyMs);
    for (const { severity } of world.problems) levels.add(severity);
  }
  return [...levels];
}

/** A cluster that has had 30 calls, which last until long after a fault has begun. */
async function afterGoodCalls(settings?: object, layout?: object): Promise<WatchedWorld> {
  const world = await new WatchedWorld(settings, layout).start();
  let talkMs = 20_000;
  await during(world, 15, 500, (pod) => talk(world, pod, (talkMs += 4_000)));
  return world;
}

test.each<[string, CallWishes]>([
  ['rings until the callers give up', RINGS_IN_VAIN],
  ['rings, while the callers hold on', { ringMs: 170_000, cancelAfterMs: 175_000 }],
  ['rings, and then gives up itself', { status: 480, ringMs: 15_000 }],
  ['plays an announcement, and then refuses', { status: 603, provisional: [100, 183], ringMs: 5_000 }],
  ['is busy', { status: 486, provisional: [100] }],
])('a target that has answered, and now always %s, is critical until it answers again', async (_, wishes) => {
  const world = await afterGoodCalls();
  await during(world, 100, 1_000, (pod) => world.calls.call(pod, wishes));
  expect(world.problems).toMatchObject([
    {
      kind: 'TargetFailing',
      subject: 'pbx',
      severity: 'critical',
      what: expect.stringMatching(/^target pbx has answered none of its last \d+ calls.* 100 %$/),
      action: expect.stringContaining('rehome trace'),
    },
  ]);
  world.calls.call('B');
  await world.run(8_000);
  expect(world.problems).toEqual([]);
});

test('a queue that hangs in the morning is compared with the day before', async () => {
  const world = await afterGoodCalls();
  await world.run(900_000);
  await during(world, 80, 1_000, (pod) => world.calls.call(pod, RINGS_IN_VAIN));
  expect(world.problems).toMatchObject([{ kind: 'TargetFailing' }]);
});

test('one server of two that only rings is named', async () => {
  const targets = [{ ...TARGET, addresses: [PBX, SECOND_PBX], balance: 'Hash' }];
  const world = await afterGoodCalls({ targets }, { pbxs: [{ address: SECOND_PBX }] });
  world.tamper = ({ isSuccess, method, text }, { host }) =>
    PBX.startsWith(`${host}:`) && isSuccess && method === 'INVITE' ? undefined : text;
  await during(world, 115, 500, (pod) => world.calls.call(pod, { ringMs: 500, cancelAfterMs: 5_000 }));
  expect(world.problems).toMatchObject([
    {
      severity: 'critical',
      what: expect.stringMatching(/^server 10\.0\.9\.9:5060 of target pbx has answered none/),
    },
  ]);
});

test.each([
  ['callee', { kind: 'CallsBroken', subject: 'target pbx short', severity: 'critical' }],
  ['caller', { kind: 'CallsFailing', subject: 'listener public caller short', severity: 'warning' }],
])(
  'calls that the %s cuts after their answer are named, although older calls end well',
  async (side, problem) => {
    const world = await afterGoodCalls();
    await during(world, 75, 1_000, (pod) => talk(world, pod, 300, side));
    expect(world.problems).toMatchObject([problem]);
    world.calls.call('A');
    await world.run(16_000);
    expect(world.problems).toEqual([]);
  },
);

test('a dialler with one answer in forty calls is no problem, although it has long runs', async () => {
  const world = await new WatchedWorld().start();
  const random = streamOf(1, 'dialler');
  let [run, longest] = [0, 0];
  const levels = await during(world, 900, 1_000, (pod) => {
    run = random() < 1 / 40 ? 0 : run + 1;
    longest = Math.max(longest, run);
    if (run === 0) talk(world, pod, 30_000);
    else world.calls.call(pod, { status: 480, ringMs: 1_000 });
  });
  expect(longest).toBeGreaterThan(80);
  expect(levels).toEqual([]);
}, 60_000);

test('a dialler that begins a bad list at a good carrier is only a warning', async () => {
  const world = await afterGoodCalls();
  let at = 0;
  const levels = await during(world, 90, 1_000, (pod) =>
    world.calls.call(pod, at++ % 4 === 0 ? { status: 486 } : { status: 480, ringMs: 5_000 }),
  );
  expect(levels).toEqual(['warning']);
});

test('the busy signals at the start of a campaign are no problem', async () => {
  const world = await afterGoodCalls();
  await world.run(120_000);
  for (const pod of 'ABC'.repeat(20)) world.calls.call(pod, { status: 486 });
  expect(await during(world, 40, 1_000, (pod) => world.calls.call(pod, { ringMs: 15_000 }))).toEqual([]);
});

test('a queue that lets each caller wait for 50 s is no problem', async () => {
  const world = await afterGoodCalls();
  expect(
    await during(world, 100, 500, (pod) => world.calls.call(pod, { ringMs: 50_000, cancelAfterMs: 60_000 })),
  ).toEqual([]);
});

test('a queue after hours, which lets its few calls ring, is no problem', async () => {
  const world = await afterGoodCalls();
  expect(await during(world, 700, 10_000, (pod) => world.calls.call(pod, RINGS_IN_VAIN))).toEqual([]);
});

test('a target whose calls have always been short, or unanswered, gets only a note', async () => {
  const world = await new WatchedWorld().start();
  const levels = await during(world, 70, 1_000, (pod) => world.calls.call(pod, { status: 486 }));
  expect([levels, world.notes.length]).toEqual([[], 1]);
  expect(await during(world, 70, 1_000, (pod) => talk(world, pod, 300, 'callee'))).toEqual([]);
  expect(world.notes).toMatchObject([{ subject: 'target pbx short' }]);
});

test('many short calls are no problem while a few calls last, even if none of those has ended yet', async () => {
  const world = await afterGoodCalls();
  let at = 0;
  const levels = await during(world, 120, 500, (pod) =>
    talk(world, pod, at++ % 80 === 0 ? 600_000 : 500, 'callee'),
  );
  expect(levels).toEqual([]);
});

test.each<[string, CallWishes]>([
  ['lets ring', RINGS_IN_VAIN],
  ['answers and cuts', {}],
])('a scanner whose calls a quiet PBX %s is no problem', async (_, wishes) => {
  const world = await afterGoodCalls({}, { forPhones: { sources: ['any'] } });
  const { people, sip, world: sim } = world.calls;
  const address = '198.51.100.66:5060';
  const scanner = new Phones(sip.surroundings(address), people.planOf.bind(people));
  sip.connect(address, scanner);
  const levels = await during(world, 100, 1_000, (pod) => {
    const plain = { to: addressOf(pod, address), isQuiet: true, ringMs: 0, status: 200, provisional: [180] };
    const ends = people.call({ ...plain, ...wishes }, scanner);
    sim.network.after(500, () => ends.callee?.hangUp());
  });
  expect(levels).toEqual([]);
  expect(world.calls.cdrs.filter(({ source }) => source === address).length).toBeGreaterThan(70);
});

test('a block that has begun to refuse every call of a peer is a warning, and one that refuses most is not', async () => {
  const world = await afterGoodCalls();
  const block = { from: 'public', match: { headers: { 'X-Blocked': 'yes' } }, reject: { status: 603 } };
  world.calls.configure({ routes: [block, ROUTE] });
  const blocked = (pod: string) => world.calls.call(pod, { fields: [['X-Blocked', 'yes']] });
  let at = 0;
  expect(
    await during(world, 90, 500, (pod) => (at++ % 80 === 0 ? world.calls.call(pod) : blocked(pod))),
  ).toEqual([]);
  await during(world, 70, 500, blocked);
  expect(world.problems).toMatchObject([
    { kind: 'CallsRefused', subject: 'route_reject', severity: 'warning' },
  ]);
});
