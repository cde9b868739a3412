import { expect, it } from '@jest/globals';
import { STEADY_MS } from '../../../src/proxy/failover/handover/recent-failures.ts';
import { SteeredWorld } from './steered-world.ts';

it('running pods begin to rebalance when the setting is turned on', async () => {
  const run = await SteeredWorld.start({ settings: { rebalance: { enabled: false } } });
  await run.crash('A');
  await run.run(STEADY_MS + 5_000);
  expect(run.shares).toEqual([0, 3, 3]);
  for (const pod of run.calls.pods) {
    const { config, live } = run.calls.proxy(pod).pod;
    live.replace({ ...config, rebalance: { ...config.rebalance, enabled: true } });
  }
  await run.run(15_000);
  expect(run.shares).toEqual([2, 2, 2]);
});

it('calls survive a crash after the number of their standbys has changed', async () => {
  const run = await SteeredWorld.start();
  const { pods, world } = run.calls;
  const calls = pods.map((pod) => run.calls.call(pod));
  const standbys = (shard: string): number | undefined =>
    world.node(world.actor(shard)).mesh.report(0, shard).shards[0].standbysInSync.length;
  for (const replicationFactor of [0, 2, 1]) {
    for (const pod of pods) world.node(pod).mesh.tune({ protectTimeoutMs: 50, replicationFactor }, 0);
    await run.run(3_000);
    expect(world.shards.map(standbys)).toEqual(world.shards.map(() => replicationFactor));
  }
  await run.crash('A');
  await run.run(3_000);
  for (const call of calls) expect(run.calls.actors(call)).toEqual([run.calls.podOf(call.caller)]);
  run.calls.people.areLeaving = true;
  for (const call of calls) call.caller.hangUp();
  expect(await run.calls.finish()).toEqual([]);
});
