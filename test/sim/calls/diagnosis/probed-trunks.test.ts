import { expect, test } from '@jest/globals';
import { PBX } from '../sip-network.ts';
import { ROUTE, TARGET, WatchedWorld } from './watched-world.ts';

const BACKUP = '10.0.9.10:5060';
const [PBX_HOST] = PBX.split(':');

function withBackup(backup = BACKUP): WatchedWorld {
  return new WatchedWorld(
    {
      routes: [{ ...ROUTE, overflow: ['backup'] }],
      targets: [
        { ...TARGET, probe: {} },
        { name: 'backup', addresses: [backup], probe: {} },
      ],
    },
    { pbxs: [{ address: BACKUP }] },
  );
}

function lose(world: WatchedWorld, isLost: (method: string) => boolean): void {
  world.tamper = ({ method, text }, { host }) => (host === PBX_HOST && isLost(method) ? undefined : text);
}

/** Places a call through each pod, and returns the targets that each call has tried. */
async function triedTargets(world: WatchedWorld): Promise<string[]> {
  const { cdrs, pods } = world.calls;
  const before = cdrs.length;
  const calls = pods.map((pod) => world.calls.call(pod));
  await world.run(20_000);
  for (const { caller } of calls) caller.hangUp();
  await world.run(2_000);
  return [...new Set(cdrs.slice(before).map(({ attempts }) => attempts.map(({ target }) => target).join()))];
}

test('a carrier that ignores OPTIONS gets its calls, and is no problem after the first one', async () => {
  const world = withBackup();
  lose(world, (method) => method === 'OPTIONS');
  await world.start();
  await world.run(30_000);
  expect(world.problems).toMatchObject([{ kind: 'TargetDown', subject: 'pbx', severity: 'warning' }]);
  world.calls.call('A');
  await world.run(15_000);
  for (let round = 0; round < 5; round++) {
    expect([world.problems, world.notes]).toEqual([[], []]);
    expect(world.calls.pods.flatMap((pod) => world.calls.proxy(pod).pod.reach.broken)).toEqual([]);
    expect(await triedTargets(world)).toEqual(['pbx']);
  }
  expect(world.calls.proxy('B').pod.targets.reports[0]).toMatchObject({ state: 'up', silence: 'ignored' });
});

test('a carrier that ignores OPTIONS is avoided while it misses calls, and gets them again after its repair', async () => {
  const world = withBackup();
  lose(world, () => true);
  await world.start();
  await world.run(30_000);
  expect(await triedTargets(world)).toEqual(['pbx,backup']);
  expect(world.problems).toContainEqual(
    expect.objectContaining({ kind: 'TargetDown', severity: 'critical' }),
  );
  expect(await triedTargets(world)).toEqual(['backup']);
  lose(world, (method) => method === 'OPTIONS');
  await world.run(70_000);
  expect(await triedTargets(world)).toEqual(['pbx']);
  expect(world.problems).toEqual([]);
});

test('a carrier that has stopped answering its probes is skipped without a call being tried', async () => {
  const world = await withBackup().start();
  lose(world, () => true);
  await world.run(100_000);
  expect(world.problems).toMatchObject([{ kind: 'TargetDown', subject: 'pbx', severity: 'critical' }]);
  expect(await triedTargets(world)).toEqual(['backup']);
});

test('a backup that is dead from the start is named before any call needs it', async () => {
  const world = await withBackup('10.9.9.9:5060').start();
  await world.run(20_000);
  expect(world.problems).toMatchObject([{ kind: 'TargetDown', subject: 'backup' }]);
});
