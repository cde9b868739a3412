import { beforeEach, describe, expect, it } from '@jest/globals';
import { ENTER } from '../../../src/proxy/base/edit-key.ts';
import { useCallFile } from '../call-file.ts';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';

const SETTLED_MS = 10_000;

describe('Trace 28: a call changes its shard', () => {
  let run: CallWorld;
  let call: CallEnds;

  beforeEach(async () => {
    run = new CallWorld(1);
    await run.run(6_000);
    call = run.call('A');
    await run.run(1_000);
  });

  /** The call is at this pod, for its endpoints, too, and they can hang up. */
  async function expectAt(pod: string): Promise<void> {
    expect([run.actors(call), run.podOf(call.caller), run.podOf(call.callee)]).toEqual([[pod], pod, pod]);
    call.caller?.hangUp();
    expect(await run.finish()).toEqual([]);
    for (const name of run.pods) expect(run.proxy(name).pod.calls.size).toBe(0);
  }

  it('and goes on at the owner of the new one, and from there to a third pod', async () => {
    run.move(call, 'B');
    await run.run(1_000);
    expect(run.move(call, 'C')).toBe('B');
    await run.run(1_000);
    await expectAt('C');
  });

  it.each([
    ['the former owner dies before a standby has heard of it', ['A'], 0.1],
    ['the former owner dies before the new one has heard of it', ['A'], 1.5],
    ['the new owner dies before its standbys have the call', ['B'], 3],
    ['both owners die', ['A', 'B'], 3],
  ])('and has one owner if %s', async (_, victims, afterMs) => {
    expect(run.move(call, 'B')).toBe('A');
    await run.run(afterMs);
    for (const pod of victims) run.world.node(pod).crash();
    await run.run(500);
    for (const pod of victims) run.world.node(pod).start();
    await run.run(SETTLED_MS);
    const [actor = ''] = run.actors(call);
    expect(run.pods).toContain(actor);
    await expectAt(actor);
  });

  it('to a former owner that still waits for the end of an exchange', async () => {
    const { calls, handovers } = run.proxy('A').pod;
    const [former] = calls.values();
    handovers.plan([{ shard: former.record.shard, cause: 'Rebalance', reason: '' }]);
    await run.run(3_000);
    // As if the ACK had gone to the new owner.
    former[ENTER]({ name: 'finishing' });
    expect(run.move(call, 'A')).toBeDefined();
    await run.run(40_000);
    await expectAt('A');
  });

  it('stays where it is if no standby hears of it', async () => {
    for (const pod of ['B', 'C']) run.world.network.cut('A', pod);
    const results: string[] = [];
    run.move(call, 'B', (result) => results.push(result));
    await run.run(600);
    expect([results, call.caller?.isOver]).toEqual([['interrupted'], false]);
    run.world.network.healAll();
    await run.run(SETTLED_MS);
    await expectAt(run.actors(call)[0] ?? '');
  });
});

it('Trace 69: a pod and all its standbys stop together, and the call goes on at a pod that stays', async () => {
  const run = new CallWorld(1, 5);
  await run.run(6_000);
  const call = run.call('A');
  await run.run(1_000);
  const { calls, mesh } = run.proxy('A').pod;
  const [{ record }] = calls.values();
  const leaving = ['A', ...mesh.standbysInSync(record.shard)];
  for (const pod of leaving)
    void run
      .proxy(pod)
      .pod.newDrain(() => [])
      .run();
  await run.run(SETTLED_MS);
  expect(run.pods.filter((pod) => !leaving.includes(pod))).toContain(run.podOf(call.caller));
});

it('Trace 82: the only standby of a dead pod stops, and the call goes on at a third one', async () => {
  const run = new CallWorld(1, 5, { replication: { factor: 1 } });
  await run.run(6_000);
  const call = run.call('A');
  await run.run(1_000);
  const { calls, mesh } = run.proxy('A').pod;
  const [{ record }] = calls.values();
  const [standby] = mesh.standbysInSync(record.shard);
  const { pod } = run.proxy(standby);

  pod.handovers.plan(pod.mesh.ownedShards().map((shard) => ({ shard, cause: 'Rebalance', reason: '' })));
  await run.run(3_000);
  expect([pod.mesh.ownedShards(), mesh.standbysInSync(record.shard)]).toEqual([[], [standby]]);
  run.world.node('A').crash(true);
  void pod
    .newDrain(() => [])
    .run()
    .then(() => run.world.node(standby).crash());
  await run.run(SETTLED_MS);
  expect(run.actors(call)).toHaveLength(1);
});

it('Trace 83: all pods die before their files know of a move, and the endpoints accept the next owner', async () => {
  const run = new CallWorld(1);
  const { network } = run.world;
  const nodes = run.pods.map((pod) => run.world.node(pod));
  const files = nodes.map((node) => useCallFile(node, network));
  await run.run(6_000);
  const call = run.call('A');
  await run.run(2_000);
  const saved = files.map(({ pieces }) => [...pieces]);
  run.move(call, 'B');
  await run.run(200);
  for (const node of nodes) node.crash();
  for (const [index, node] of nodes.entries()) {
    node.start();
    useCallFile(node, network, saved[index]);
  }
  await run.run(2 * SETTLED_MS);
  call.caller.hangUp();
  await run.run(1_000);
  expect(call.callee.isOver).toBe(true);
});
