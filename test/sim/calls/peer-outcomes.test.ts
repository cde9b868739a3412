import { describe, expect, it } from '@jest/globals';
import { pathProblems } from '../../../src/proxy/admin/problems/path-problems.ts';
import { peerProblems } from '../../../src/proxy/admin/problems/peer-problems.ts';
import { CallWorld } from './call-world.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { makeOdd } from './odd-peers.ts';
import { PBX } from './sip-network.ts';
import { SteeredWorld } from './steered-world.ts';

async function withCalls(count, options = {}) {
  const run = await SteeredWorld.start(options);
  const calls = Array.from({ length: count }, () => run.calls.call('A'));
  await run.run(2_000);
  return { run, world: run.calls, calls };
}

const problemsAt = (world, pod) =>
  peerProblems(world.proxy(pod).pod).map(({ kind, what }) => `${kind}: ${what}`);

describe('the outcomes of re-homing', () => {
  it('name a target that drops calls, count them as lost, and reach a pod that starts later', async () => {
    const { calls, run, world } = await withCalls(6);
    const names = calls.map(({ name }) => name);
    makeOdd(world, PBX, ({ callId, method }) =>
      method === 'INVITE' && names.includes(callId) ? 481 : undefined,
    );
    world.world.node('A').crash();
    await run.run(10_000);
    await run.restart('A');
    await run.run(8_000);
    for (const pod of world.pods)
      expect(problemsAt(world, pod)).toEqual([
        expect.stringContaining(
          'PeerNotFollowing: in 6 of 6 calls, target pbx answered the re-home with 481',
        ),
      ]);
    const texts = await Promise.all(world.pods.map((pod) => world.proxy(pod).pod.runtime.metrics.text()));
    const lost = texts.map((text) => Number(/calls_lost_total{reason="rehome"} (\d+)/.exec(text)[1]));
    expect(lost.reduce((sum, each) => sum + each)).toBe(6);

    const next = world.call('B');
    await run.run(2_000);
    world.move(next, world.actors(next)[0] === 'B' ? 'C' : 'B');
    await run.run(2_000);
    expect(problemsAt(world, 'A')).toEqual([]);
  });

  it('name nothing if one call had just ended', async () => {
    const { calls, run, world } = await withCalls(2);
    calls[0].callee.isOver = true;
    await run.crash('A');
    await run.run(8_000);
    expect(world.proxy('B').pod.outcomes.of('target pbx')).toHaveLength(2);
    expect(problemsAt(world, 'B')).toEqual([]);
  });
});

describe('a request to the former pod, seconds after a planned move,', () => {
  async function moved(count) {
    const { calls, run, world } = await withCalls(count);
    const formerTargets = calls.map(({ callee }) => callee.state.target);
    for (const call of calls) world.move(call, 'B');
    await run.run(5_000);
    const send = async (index, method, isAstray) => {
      const { callee } = calls[index];
      const { target } = callee.state;
      if (isAstray) callee.state.target = formerTargets[index];
      if (method === 'BYE') callee.hangUp();
      else callee.send(method);
      callee.state.target = target;
      await run.run(500);
    };
    return { send, isBlamed: () => problemsAt(world, 'B').join().includes('ContactIgnored') };
  }

  it('counts against its peer until the next one of its kind reaches the new pod', async () => {
    const { isBlamed, send } = await moved(1);
    await send(0, 'INFO', true);
    await send(0, 'OPTIONS', false);
    expect(isBlamed()).toBe(true);
    await send(0, 'INFO', false);
    expect(isBlamed()).toBe(false);
  });

  it.each([
    ['INFO', false],
    ['BYE', true],
  ])('that is the only %s astray, among INFOs that arrive, blames the peer: %s', async (method, expected) => {
    const { isBlamed, send } = await moved(3);
    for (const index of [0, 1, 2]) await send(index, 'INFO', false);
    await send(0, method, true);
    expect(isBlamed()).toBe(expected);
  });
});

describe('the check of re-homed calls', () => {
  it.each([
    ['OPTIONS', PLAIN_HABITS],
    ['INFO, if every OPTIONS gets 200', { ...PLAIN_HABITS, acceptsAllOptions: true }],
  ])('finds a BYE that went to the dead pod by %s, and leaves the live call', async (_name, habits) => {
    const { calls, run, world } = await withCalls(2, { layout: { habits } });
    const { target } = calls[0].callee.state;
    world.world.node('A').crash();
    await run.run(5_000);
    calls[0].callee.state.target = target;
    calls[0].callee.hangUp();
    await run.run(65_000);
    expect([calls.map(({ caller }) => caller.isOver), world.cdrs.length]).toEqual([[true, false], 1]);
    expect(problemsAt(world, 'B')).toEqual([
      expect.stringMatching(/^ContactIgnored.*Set "contact" of target pbx/),
    ]);
  });

  it.each(['answers each check with 481', 'ignores each check'])(
    'leaves the call of an endpoint that %s',
    async (habit) => {
      const {
        calls: [{ callee, caller }],
        run,
        world,
      } = await withCalls(1);
      const receive = callee.receive.bind(callee);
      let checks = 0;
      callee.receive = (request, from) => {
        const isCheck = request.method === 'OPTIONS';
        if (isCheck) checks++;
        callee.isOver = isCheck;
        if (!isCheck || habit.includes('481')) receive(request, from);
        callee.isOver = false;
      };
      world.world.node('A').crash();
      await run.run(200_000);
      expect([checks > 0, caller.isOver, problemsAt(world, 'B')]).toEqual([true, false, []]);
    },
  );
});

describe('the check of targets without a probe', () => {
  it.each([
    ['names the pods that a firewall shuts out', 'BC', ['B', 'C']],
    ['names nothing if no pod gets a response', 'ABC', []],
  ])('%s', async (_name, shutOut, named) => {
    const run = new SteeredWorld(new CallWorld(1));
    const world = run.calls;
    for (const pod of shutOut) LASTING_FAILURES.noPeer(world, { pod, forMs: 100_000 });
    await run.run(45_000);
    expect(world.pods.filter((pod) => pathProblems(world.proxy(pod).pod).length > 0)).toEqual(named);
    expect(run.changes).toEqual([]);
  });
});
