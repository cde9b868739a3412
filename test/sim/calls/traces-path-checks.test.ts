import { describe, expect, it } from '@jest/globals';
import { ReachReports } from '../../../src/proxy/admin/reach-reports.ts';
import { publicPartOf } from '../../../src/dialog/addresses/token.ts';
import { writeResponse } from './endpoints/sip-text.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import {
  expectCleanEnd,
  expectDigits,
  podsWithProblems,
  problemsOf,
  reinvitesTo,
  sentTo,
  unready,
} from './path-world.ts';
import { publicAddressOf } from './peers/peer-plan.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { PBX, podAt } from './sip-network.ts';
import { SteeredWorld } from './steered-world.ts';

const optionsOf = (run, pod) =>
  sentTo(run.calls, publicAddressOf(run.peers[0].plan), 'OPTIONS').filter((each) => each.pod === pod);

/** `screen` gets each message for the PBX first, and returns the status of a response, 0 to drop it, or undefined to let it pass. */
async function withScreen(screen, settings = {}) {
  const run = await SteeredWorld.start({ settings });
  const { people, sip } = run.calls;
  sip.connect(PBX, {
    receive: (message, from) => {
      const status = screen(message, podAt(from));
      if (status === undefined) people.pbx.receive(message, from);
      else if (status > 0)
        sip.surroundings(PBX).send(writeResponse(message, status, { toTag: 'screen' }), from);
    },
  });
  return run;
}

/** Returns for each of so many calls in a row whether it has connected within this time. */
async function connects(run, count, withinMs, wishes = {}) {
  const results = [];
  while (results.length < count) {
    const call = run.calls.call('A', wishes);
    await run.run(withinMs);
    results.push(call.caller !== undefined);
  }
  return results;
}

describe('Trace 136: a server that refuses', () => {
  it.each([true, false])(
    'one pod gets too few requests from it for a ban, and a drill finds the repair; probes: %s',
    async (isProbed) => {
      const plan = { id: 1, habits: ['challengesOtherPods'], pods: ['B'], isProbed };
      const run = await PeerWorld.with([plan]);
      run.calls.world.node('B').crash();
      await run.run(60_000);
      await run.restart('B');
      await run.run(540_000);
      expect(optionsOf(run, 'A').length).toBeLessThan(5);
      expect(problemsOf(run.calls, 'A')).toEqual([expect.stringContaining('it is refused with 401')]);
      run.callTo(run.peers[0], 'B');
      await run.run(30_000);
      plan.pods.push('A');
      const { pod } = run.calls.proxy('B');
      const report = new ReachReports(pod).of(publicPartOf([...pod.calls.values()][0].record.id));
      await run.run(4_000);
      expect((await report).legs[1].pods.filter(({ refusedWith }) => refusedWith)).toEqual([
        { pod: 'C', reaches: true, status: 401, refusedWith: 401 },
      ]);
      expect(podsWithProblems(run.calls)).toEqual(['C']);
    },
  );

  it('all pods is no fault, and keeps its probes', async () => {
    const run = await PeerWorld.with([{ id: 1, habits: ['forbidsOtherPods'], pods: [], isProbed: true }]);
    await run.run(30_000);
    expect(podsWithProblems(run.calls)).toEqual([]);
    expect(optionsOf(run, 'A').length).toBeGreaterThan(5);
  });
});

describe('Trace 137: checks back off,', () => {
  it('so that a server which limits OPTIONS admits the pod again', async () => {
    const answeredMs = { from: 0 };
    const recent = () =>
      sentTo(run.calls, PBX, 'OPTIONS').filter(
        ({ atMs, pod }) => pod === 'A' && atMs > run.calls.world.nowMs - 30_000,
      );
    const run = await withScreen(
      (_message, pod) =>
        pod === 'A' && (run.calls.world.nowMs < answeredMs.from || recent().length > 20) ? 0 : undefined,
      { targets: [{ name: 'pbx', addresses: [PBX], probe: {} }] },
    );
    answeredMs.from = run.calls.world.nowMs + 25_000;
    await run.run(24_000);
    expect(podsWithProblems(run.calls)).toEqual(['A']);
    await run.run(40_000);
    expect([podsWithProblems(run.calls), unready(run.calls)]).toEqual([[], []]);
  });

  it('and a server that ignores all pods causes no survey', async () => {
    const run = await PeerWorld.with([{ id: 1, habits: ['ignoresOptions'] }]);
    await run.run(700_000);
    expect(new Set(optionsOf(run, 'A').map(({ message }) => message.callId)).size).toBe(2);
  });

  it('and a pod without calls checks each of 200 servers once', async () => {
    const addresses = Array.from({ length: 200 }, (_, at) => `10.0.7.${at + 1}:5060`);
    const targets = addresses.map((address, at) => ({ name: `t${at}`, addresses: [address] }));
    const routes = targets.map(({ name }, at) => ({
      from: 'public',
      match: { requestUri: `${at}` },
      to: name,
      via: 'trunk',
    }));
    const run = await SteeredWorld.start({
      settings: { routes, targets },
      layout: { pbxs: addresses.slice(100).map((address) => ({ address })) },
    });
    await run.run(60_000);
    const sent = run.calls.sip.tap.filter(({ isSent, pod }) => !isSent && podAt(pod) === 'A');
    expect(new Set(sent.map(({ message }) => message.callId)).size).toBe(200);
  });
});

describe('Trace 138: real calls show a fault that no OPTIONS shows:', () => {
  it('a path that drops large packets, until a call finds it repaired', async () => {
    const path = { mtu: 1_400 };
    const large = { fields: [['Subject', 'x'.repeat(1_000)]] };
    const run = await withScreen(({ text }, pod) => (pod === 'A' && text.length > path.mtu ? 0 : undefined));
    expect(await connects(run, 3, 5_000, large)).toEqual([true, true, true]);
    expect(await connects(run, 2, 500, large)).toEqual([true, true]);
    expect([problemsOf(run.calls, 'A'), reinvitesTo(run.calls, PBX)]).toEqual([
      [expect.stringContaining('MTU')],
      [],
    ]);
    path.mtu = Infinity;
    await run.run(60_000);
    await connects(run, 1, 500, large);
    expect([podsWithProblems(run.calls), run.changes]).toEqual([[], []]);
  });

  it('a server that answers every OPTIONS, and forbids the calls of two pods', async () => {
    const run = await withScreen(({ isInitial }, pod) => (isInitial && pod !== 'C' ? 403 : undefined));
    expect(await connects(run, 5, 500)).toEqual([false, false, true, true, true]);
    expect(problemsOf(run.calls, 'A')).toEqual([expect.stringMatching(/refused with 403.*through C\./)]);
    await run.run(300_000);
    expect(await connects(run, 2, 500)).toEqual([true, true]);
  });

  it('and the verdict expires once the pod has no calls there, without a cost to its next call', async () => {
    const run = await withScreen(({ isInitial }, pod) => (isInitial && pod === 'A' ? 403 : undefined));
    await connects(run, 3, 500);
    await run.run(310_000);
    expect(podsWithProblems(run.calls)).toEqual(['A']);
    for (const dialog of run.calls.people.phones.liveDialogs) dialog.hangUp();
    await run.run(15_000);
    expect(podsWithProblems(run.calls)).toEqual([]);
    expect(await connects(run, 2, 500)).toEqual([true, true]);
  });

  it('and the verdict ends when its witness is refused too, without a cost to later calls', async () => {
    const pbx = { isFull: false };
    const run = await withScreen(({ isInitial }, pod) =>
      isInitial && (pod === 'A' || pbx.isFull) ? 403 : undefined,
    );
    await connects(run, 3, 500);
    pbx.isFull = true;
    expect([await connects(run, 3, 500), podsWithProblems(run.calls)]).toEqual([[false, false, false], []]);
    pbx.isFull = false;
    expect(await connects(run, 2, 500)).toEqual([true, true]);
  });

  it.each([false, true])('a firewall before a server that ignores OPTIONS; TCP: %s', async (usesTcp) => {
    const run = await PeerWorld.with([
      { id: 1, habits: ['admitsSomePods', 'ignoresOptions'], pods: ['B'], usesTcp },
    ]);
    const calls = [1, 2, 3].map(() => run.callTo(run.peers[0], 'A'));
    await run.run(12_000);
    calls.push(run.callTo(run.peers[0], 'A'));
    await run.run(500);
    await expectDigits(run.calls, calls.slice(usesTcp ? 2 : 0));
    expect(podsWithProblems(run.calls)).toEqual(['A']);
  });
});

describe('Trace 139: no path counts as broken', () => {
  it('if a server forbids the calls of all pods, and only one call is tried through the others', async () => {
    const run = await withScreen(({ isInitial }) => (isInitial ? 403 : undefined));
    await connects(run, 10, 500);
    expect([sentTo(run.calls, PBX, 'INVITE').length, podsWithProblems(run.calls)]).toEqual([12, []]);
    expect(run.calls.cdrs.map(({ status }) => status)).toEqual(Array(10).fill(403));
  });

  it('if a server that has answered the calls of a pod is full for a moment', async () => {
    const refusals = { left: 0 };
    const run = await withScreen(({ isInitial }) => (isInitial && refusals.left-- > 0 ? 403 : undefined));
    await connects(run, 1, 500);
    refusals.left = 3;
    expect(await connects(run, 4, 500)).toEqual([false, false, false, true]);
    expect([sentTo(run.calls, PBX, 'INVITE').length, podsWithProblems(run.calls)]).toEqual([5, []]);
  });

  it('and no other pod copies an INVITE, if the server behind a load balancer has stalled for one pod', async () => {
    const stall = { untilMs: 0 };
    const run = await withScreen((_message, pod) =>
      pod === 'A' && run.calls.world.nowMs < stall.untilMs ? 0 : undefined,
    );
    stall.untilMs = run.calls.world.nowMs + 5_000;
    expect(await connects(run, 1, 9_000)).toEqual([true]);
    expect(new Set(sentTo(run.calls, PBX, 'INVITE').map(({ pod }) => pod))).toEqual(new Set(['A']));
  });

  it.each([2_500, 4_500, 6_000, 9_000])(
    'if a server is away for %d ms while calls wait for it',
    async (forMs) => {
      const run = await SteeredWorld.start();
      const world = run.calls;
      for (const pod of world.pods) LASTING_FAILURES.noPeer(world, { pod, forMs });
      const calls = [1, 2, 3, 4].map(() => world.call('A'));
      await run.run(17_000);
      expect([podsWithProblems(world), reinvitesTo(world, PBX), run.changes]).toEqual([[], [], []]);
      await expectCleanEnd(world, calls);
    },
  );

  it('if a server ignores the OPTIONS of one pod, and answers its calls', async () => {
    const run = await withScreen(({ method }, pod) => (pod === 'A' && method === 'OPTIONS' ? 0 : undefined), {
      targets: [{ name: 'pbx', addresses: [PBX], probe: {} }],
    });
    expect(await connects(run, 20, 2_000)).not.toContain(false);
    expect([podsWithProblems(run.calls), reinvitesTo(run.calls, PBX)]).toEqual([[], []]);
  });
});
