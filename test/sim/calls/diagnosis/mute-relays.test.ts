import { expect, test } from '@jest/globals';
import { RELAYS, WatchedWorld, WITH_RELAYS } from './watched-world.ts';

const [BAD, GOOD] = RELAYS;
const [SOUND, SILENT] = [
  { caller: 500, callee: 500 },
  { caller: 0, callee: 0 },
];

/** Places a short call every second, and returns how many of them went to the first relay. */
async function callsAtBad(world: WatchedWorld, count: number): Promise<number> {
  const { calls } = world;
  const before = calls.cdrs.length;
  for (let index = 0; index < count; index++) {
    const ends = calls.call(calls.pods[index % 3], { ringMs: 0 });
    calls.world.network.after(4_000, () => ends.caller.hangUp());
    await world.run(1_000);
  }
  await world.run(10_000);
  expect(calls.cdrs.length - before).toBe(count);
  return calls.cdrs.slice(before).filter(({ mediaRelay }) => mediaRelay.startsWith(`${BAD}:`)).length;
}

const muteIn = ({ calls }: WatchedWorld) =>
  calls.pods.flatMap((pod) => calls.proxy(pod).pod.relays.reports.filter(({ mute }) => mute));

test('a relay whose calls stay silent gets only trial calls, until it works again', async () => {
  const world = await new WatchedWorld(WITH_RELAYS).start();
  world.measure = (relay) => (relay === GOOD ? SOUND : SILENT);
  await callsAtBad(world, 12);
  expect(world.problems).toMatchObject([{ action: expect.stringContaining(`"rehome cordon ${BAD}:2223"`) }]);
  const trials = await callsAtBad(world, 200);
  expect([trials > 0, trials <= 20]).toEqual([true, true]);
  world.measure = () => SOUND;
  await callsAtBad(world, 200);
  expect([(await callsAtBad(world, 40)) > 10, muteIn(world), world.problems]).toEqual([true, [], []]);
}, 120_000);

test.each([
  ['one caller in four is silent', 2, (index: number) => index % 4 === 0],
  ['the media of the carrier is broken', 2, () => true],
  ['the only relay is silent', 1, () => true],
])(
  'no relay is avoided if %s',
  async (_what, relays, isSilent) => {
    const [pbx, target] = WITH_RELAYS.targets;
    const targets = [pbx, { ...target, addresses: target.addresses.slice(0, relays) }];
    const world = await new WatchedWorld({ ...WITH_RELAYS, targets }).start();
    const sessions: string[] = [];
    world.measure = (_relay, session) => {
      if (!sessions.includes(session)) sessions.push(session);
      return isSilent(sessions.indexOf(session)) ? { caller: 0, callee: 500 } : SOUND;
    };
    for (let round = 0; round < 8; round++) {
      await callsAtBad(world, 8);
      expect(muteIn(world)).toEqual([]);
    }
  },
  120_000,
);
