import { describe, expect, it } from '@jest/globals';
import { always, makeOdd } from './odd-peers.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { PBX } from './sip-network.ts';
import { SteeredWorld } from './steered-world.ts';

const CALLS = 24;
/** The default termination grace period. */
const GRACE_MS = 143_000;

const cordon = (run, name) => run.order('B', { kind: 'cordon', name, value: 'test' });
const stateOf = (run, pod) =>
  run.calls.proxy(pod).pod.departure.cordonWait?.reason ?? run.readiness.get(pod).cordon;

describe('a pod that gets SIGTERM', () => {
  async function stopping(prepare) {
    const run = await SteeredWorld.start();
    const calls = Array.from({ length: CALLS }, () => run.calls.call('A'));
    await run.run(2_000);
    prepare(run.calls);
    const drain = { isDone: false };
    void run.drain('A').then(() => (drain.isDone = true));
    const countUp = () => calls.filter(({ caller }) => !caller.isOver).length;
    return { countUp, drain, run };
  }

  it('Trace 169: risks three calls of a peer that drops them, keeps the others for 90 s, and exits within its grace period', async () => {
    const { countUp, drain, run } = await stopping((world) => makeOdd(world, PBX, always({ INVITE: 481 })));
    await run.run(88_000);
    expect(countUp()).toBe(CALLS - 3);
    await run.run(5_000);
    expect(run.shares[0]).toBe(0);
    await run.run(GRACE_MS - 93_000);
    expect(drain.isDone).toBe(true);
  });

  it('Trace 169: hands over at once if its peers follow', async () => {
    const { countUp, run } = await stopping(() => undefined);
    await run.run(5_000);
    expect([run.shares[0], countUp()]).toEqual([0, CALLS]);
  });

  it.each([
    ['stays until its Service has removed it, if its cordon is new', 2_000, false],
    ['exits at once, if its cordon is old', 5_000, true],
  ])('and has handed over all shards %s', async (_title, cordonedMs, isGone) => {
    const run = await SteeredWorld.start();
    await cordon(run, 'A');
    await run.run(cordonedMs);
    expect(run.shares[0]).toBe(0);
    const drain = { isDone: false };
    void run.drain('A').then(() => (drain.isDone = true));
    await run.run(500);
    expect(drain.isDone).toBe(isGone);
    await run.run(3_000);
    expect(drain.isDone).toBe(true);
  });
});

describe('the cordon of a pod', () => {
  async function withPeer(pods, habits = []) {
    const run = await PeerWorld.with([{ id: 1, habits: ['admitsSomePods', ...habits], pods: [...pods] }]);
    await run.run(15_000);
    return run;
  }

  async function callOnce(run, pod = 'A') {
    const call = run.callTo(run.peers[0], pod);
    await run.run(8_000);
    call.caller.hangUp();
    await run.run(5_000);
  }

  it('Trace 170: waits if only that pod reaches a target that had a call, until it is forced', async () => {
    const run = await withPeer('A');
    await callOnce(run);
    await cordon(run, 'A');
    await run.run(20_000);
    expect([stateOf(run, 'A'), run.shares[0]]).toEqual(['OnlyPath', 2]);
    await run.order('B', { kind: 'force', name: 'A', value: 'test' });
    await run.run(5_000);
    expect([stateOf(run, 'A'), run.shares[0]]).toEqual(['test', 0]);
  });

  it('Trace 170: begins if that target is idle', async () => {
    const run = await withPeer('A');
    await cordon(run, 'A');
    await run.run(5_000);
    expect([stateOf(run, 'A'), run.shares[0]]).toEqual(['test', 0]);
  });

  it('Trace 170: begins for the first of two admitted pods, and waits for the second', async () => {
    const run = await withPeer('AC');
    await callOnce(run);
    for (const pod of 'AC') await cordon(run, pod).then(() => run.run(3_000));
    expect([stateOf(run, 'A'), stateOf(run, 'C')]).toEqual(['test', 'OnlyPath']);
  });

  it('Trace 170: begins if a target ignores OPTIONS, and no other pod has had a call to it', async () => {
    const run = await PeerWorld.with([{ id: 1, habits: ['ignoresOptions'] }]);
    await run.run(15_000);
    await callOnce(run);
    await cordon(run, 'A');
    await run.run(2_000);
    expect(stateOf(run, 'A')).toBe('test');
  });

  it('Trace 171: waits while no other pod is ready, and begins when one is', async () => {
    const run = await SteeredWorld.start();
    for (const pod of 'BC') run.unready.add(pod);
    await run.run(2_000);
    await cordon(run, 'A');
    await run.run(5_000);
    expect([stateOf(run, 'A'), run.shares[0]]).toEqual(['LastPod', 2]);
    run.unready.delete('C');
    await run.run(6_000);
    expect([stateOf(run, 'A'), run.shares[0]]).toEqual(['test', 0]);
  });
});
