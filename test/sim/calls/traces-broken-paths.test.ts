import { describe, expect, it } from '@jest/globals';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { expectCleanEnd, expectDigits, problemsOf, reinvitesTo, sentTo, unready } from './path-world.ts';
import { byName } from './sim-dns.ts';
import { INNER_SERVICE, PBX, PHONES } from './sip-network.ts';
import { SteeredWorld } from './steered-world.ts';

const PROBED = { targets: [{ name: 'pbx', addresses: [PBX], probe: {} }] };
const KEEP_ALIVE = { calls: { keepAlive: { every: '10s', misses: 2 } } };

async function withCall(settings, layout = {}) {
  const run = await SteeredWorld.start({ settings, layout });
  const call = run.calls.call('A');
  await run.run(11_000);
  return { run, world: run.calls, call };
}

describe('Trace 112: a pod that has lost its SIP network gives its calls to the other pods', () => {
  it('and names the path, and returns after the repair', async () => {
    const { call, run, world } = await withCall({ ...PROBED, ...KEEP_ALIVE });
    LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 120_000 });
    await run.run(30_000);
    const later = world.call('B');
    await run.run(85_000);
    expect([run.shares, unready(world)]).toEqual([[0, 3, 3], ['A']]);
    expect([world.podOf(call.callee)]).toEqual(world.actors(call));
    expect(problemsOf(world, 'A')).toEqual([
      `A cannot reach server ${PBX} of target pbx, but other pods can; it has stepped back. Allow ${world.proxy('A').pod.listeners.advertisedBy('trunk').address} at that server`,
    ]);
    await run.run(50_000);
    expect([run.shares, unready(world), problemsOf(world, 'A')]).toEqual([[2, 2, 2], [], []]);
    await expectCleanEnd(world, [call, later]);
  });

  it('also without probes, when only its silent listeners show the fault', async () => {
    const { call, run, world } = await withCall({});
    LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 300_000 });
    await run.run(25_000);
    expect([run.shares[0], unready(world), reinvitesTo(world, PBX).length]).toEqual([0, ['A'], 1]);
    await expectCleanEnd(world, [call]);
  });

  it('but none to a pod that is cordoned', async () => {
    const { run, world } = await withCall(PROBED);
    await run.order('B', { kind: 'cordon', name: 'B', value: 'test' });
    LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 300_000 });
    await run.run(30_000);
    expect([run.shares, run.changes.filter(({ to }) => to === 'B')]).toEqual([[0, 0, 6], []]);
  });

  it('unless stepping back is turned off', async () => {
    const { run, world } = await withCall({ ...PROBED, rehoming: { stepBack: false } });
    LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 300_000 });
    await run.run(30_000);
    expect([run.changes, unready(world), problemsOf(world, 'A').length]).toEqual([[], [], 1]);
  });

  it('while a sound pod sends no OPTIONS if its checks are turned off', async () => {
    const { run, world } = await withCall({ rehoming: { checkTargets: false } });
    await run.run(30_000);
    expect(sentTo(world, PBX, 'OPTIONS')).toEqual([]);
  });

  it('and stays out while its path comes and goes', async () => {
    const { run, world } = await withCall(PROBED);
    const returns = [];
    for (let round = 0; round < 6; round++) {
      LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 20_000 });
      await run.run(45_000);
      returns.push(unready(world).length === 0);
    }
    expect(returns).toEqual([true, true, false, false, false, false]);
  });

  it('and a pod that starts without DNS is never ready', async () => {
    const { call, run, world } = await withCall({ targets: [{ name: 'pbx', addresses: [byName(PBX)] }] });
    LASTING_FAILURES.noDns(world, { pod: 'A', forMs: 50_000 });
    await run.crash('A');
    for (let look = 0; look < 80; look++) {
      await run.run(500);
      expect(unready(world)).toContain('A');
    }
    const later = world.call('A');
    expect([run.changes, problemsOf(world, 'A')]).toEqual([
      [],
      [expect.stringContaining('A cannot resolve')],
    ]);
    await run.run(40_000);
    expect(unready(world)).toEqual([]);
    await expectCleanEnd(world, [call, later]);
  });

  it.each([
    ['stays unready while the others have a name in its sources', 'A', ['A']],
    ['is ready if no pod has a name in its sources', 'ABC', []],
  ])('and a pod that starts without DNS %s', async (_name, pods, expected) => {
    const sources = ['any', byName('192.0.2.77')];
    const run = await SteeredWorld.start({ layout: { forPhones: { sources } } });
    for (const pod of pods) {
      LASTING_FAILURES.noDns(run.calls, { pod, forMs: 90_000 });
      await run.crash(pod);
      await run.run(10_000);
    }
    await run.run(40_000);
    expect(unready(run.calls)).toEqual(expected);
    await run.run(80_000);
    expect(unready(run.calls)).toEqual([]);
  });
});

describe('Trace 113: no call moves', () => {
  it.each([
    ['when a server dies and returns', 'ABC'],
    ['when most pods miss a server', 'AB'],
  ])('%s', async (_name, pods) => {
    const { run, world } = await withCall(PROBED);
    for (const pod of pods) LASTING_FAILURES.noPeer(world, { pod, forMs: 40_000 });
    await run.run(35_000);
    expect(unready(world)).toEqual([]);
    await run.run(35_000);
    expect([run.changes, unready(world)]).toEqual([[], []]);
  });
});

describe('Trace 140: a pod that loses only its PBX', () => {
  it('stays in service, and the call that finds the fault is connected, too', async () => {
    const { call, run, world } = await withCall({});
    LASTING_FAILURES.noPeer(world, { pod: 'A', forMs: 300_000 });
    const first = world.call('A');
    await run.run(30_000);
    expect([run.changes, unready(world), reinvitesTo(world, PHONES)]).toEqual([[], [], []]);
    await expectDigits(world, [call, first]);
    await expectCleanEnd(world, [call, first]);
  });

  it('stays in service also if its calls are quiet', async () => {
    const { call, run, world } = await withCall({});
    LASTING_FAILURES.noPeer(world, { pod: 'A', forMs: 300_000 });
    await run.run(90_000);
    expect([run.changes, unready(world)]).toEqual([[], []]);
    await expectDigits(world, [call]);
  });

  it('steps back if that PBX sends to a Service, which would still lead to the pod', async () => {
    const contactOf = (_pod, listener) => (listener === 'trunk' ? INNER_SERVICE : undefined);
    const { run, world } = await withCall(PROBED, { contactOf });
    LASTING_FAILURES.noPeer(world, { pod: 'A', forMs: 300_000 });
    await run.run(30_000);
    expect([run.shares, unready(world)]).toEqual([[0, 3, 3], ['A']]);
  });
});

describe('Trace 114: the silence of an endpoint that is no target', () => {
  it('ends no call and moves none while another pod reaches it', async () => {
    const { call, run, world } = await withCall(KEEP_ALIVE);
    LASTING_FAILURES.noPeer(world, { pod: 'A', peer: PHONES, forMs: 150_000 });
    await run.run(160_000);
    expect(run.changes).toEqual([]);
    await expectCleanEnd(world, [call]);
  });

  it('ends its call if no pod reaches it', async () => {
    const { call, run, world } = await withCall(KEEP_ALIVE);
    for (const pod of world.pods) LASTING_FAILURES.noPeer(world, { pod, peer: PHONES, forMs: 150_000 });
    await run.run(100_000);
    expect([run.changes, world.actors(call)]).toEqual([[], []]);
  });
});

it.each(['noPeer', 'noSip'])(
  'Trace 119: an ACK that a broken path has lost is repeated: %s',
  async (failure) => {
    const { call, run, world } = await withCall(PROBED);
    world.sip.watchers.add(({ isSent, message }) => {
      if (!isSent || message.method !== 'ACK') return;
      world.sip.watchers.clear();
      LASTING_FAILURES[failure](world, { pod: 'A', forMs: 60_000 });
    });
    call.caller.reinvite('sendonly');
    await run.run(40_000);
    expect(call.callee.isOver).toBe(false);
    await expectCleanEnd(world, [call]);
  },
);

it('Trace 119: an answer that has no ACK while a pod has stepped back is billed as a guess', async () => {
  const { run, world } = await withCall(PROBED);
  LASTING_FAILURES.noSip(world, { pod: 'A', forMs: 120_000 });
  await run.run(30_000);
  world.sip.connect(PHONES, { receive: () => undefined });
  const { name } = world.call('B');
  await run.run(70_000);
  expect(world.cdrs.filter(({ callId }) => callId === name)).toMatchObject([{ endGuessed: true }]);
});
