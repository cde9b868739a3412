import { beforeEach, describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';

const TABLE = {
  targets: [{ name: 'pbx' }],
  find: () => ({ target: 'pbx', pattern: '*', file: 'n.csv', line: 2 }),
};
const ROUTE = { from: 'public', via: 'trunk', numbers: { file: 'n.csv' } };

let run: CallWorld;

function giveTable(name: string): void {
  const { loop, pod } = run.proxy(name);
  const routes = pod.config.routes.map((route) => ({
    ...route,
    numbers: { ...route.numbers, table: TABLE },
  }));
  loop.timer(() => pod.live.replace({ ...pod.live.current, routes }));
}

const drain = (name: string) =>
  void run
    .proxy(name)
    .pod.newDrain(() => [])
    .run();
const owners = () => [...new Set(run.world.shards.map((shard) => run.world.actor(shard)))].sort();

async function causesAtTheEnd(): Promise<string[]> {
  await run.run(5_000);
  for (const { caller } of run.people.calls) caller?.hangUp();
  expect(await run.finish()).toEqual([]);
  return run.cdrs.map(({ cause }) => cause);
}

beforeEach(async () => {
  run = new CallWorld(1, 3, { routes: [ROUTE] });
  await run.run(4_000);
});

describe('a new pod without its number table, while all others shut down,', () => {
  beforeEach(async () => {
    for (const name of run.pods) giveTable(name);
    run.world.node('C').crash();
    await run.run(3_000);
    for (const name of ['A', 'B']) run.call(name);
    await run.run(1_000);
    for (const name of ['A', 'B']) drain(name);
    await run.run(4_000);
    run.world.node('C').start();
  });

  it('gets no shard and no new call until it has the table', async () => {
    await run.run(14_000);
    const calls = run.pods.map((name) => run.call(name));
    await run.run(1_000);
    expect(owners()).toEqual(['A', 'B']);
    for (const call of calls) expect(run.actors(call).join()).toMatch(/^[AB]$/);
    giveTable('C');
    await run.run(4_000);
    expect(owners()).toEqual(['C']);
    expect(await causesAtTheEnd()).toEqual(Array(5).fill('bye'));
  });

  it('gets their calls all the same when they cannot wait any longer', async () => {
    await run.run(run.proxy('A').pod.config.drain.deletionWaitMs);
    expect(owners()).toEqual(['C']);
    expect(await causesAtTheEnd()).toEqual(['bye', 'bye']);
  });
});

it('a pod that has shards but no table passes new calls on, and gets none from a cordoned pod', async () => {
  for (const name of ['A', 'B']) giveTable(name);
  run.proxy('A').pod.placement.isCordoned = true;
  await run.run(4_000);
  const calls = [...'AAAAAACC'].map((name) => run.call(name));
  await run.run(1_000);
  for (const call of calls) expect(run.actors(call).join()).toMatch(/^[AB]$/);
});
