import { describe, expect, it } from '@jest/globals';
import { IS_NIGHTLY, nightlyTest } from '../../../nightly.ts';
import { describeViolations } from '../judge.ts';
import type { CallEnds } from '../endpoints/people.ts';
import { PHONES } from '../sip-network.ts';
import { SITE_OF, SiteWorld } from './site-world.ts';

const TAKEN_OVER_MS = 7_000;
const HEALED_MS = 30_000;
const SLOW_TEST_MS = 300_000;

/** The sites of the pods that caller and callee send to, and of the owner. */
function sitesOf(run: SiteWorld, call: CallEnds): (string | undefined)[] {
  return run.podsOf(call).map((pod) => SITE_OF[pod ?? '']);
}

/** Both ends still reach each other, and nothing is wrong once they have hung up. */
async function expectUnharmed(run: SiteWorld, ...calls: CallEnds[]): Promise<void> {
  for (const { callee } of calls) if (callee?.isOver === false) callee.send('INFO');
  await run.run(1_000);
  for (const { caller } of calls) caller?.hangUp();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
}

/** The direction that the callee was offered first since then. */
function directionAtCallee(run: SiteWorld, call: CallEnds, sinceMs: number): string | undefined {
  const offers = run
    .requestsTo(call, sinceMs)
    .filter(({ endpoint, message }) => endpoint !== PHONES && message.body !== '');
  return /^a=(send\w+)/m.exec(offers[0]?.message.body ?? '')?.[1];
}

describe('Trace 60: the owner of a call is in another site than its PBX', () => {
  async function drained(): Promise<[SiteWorld, CallEnds]> {
    const run = await SiteWorld.start();
    const call = await run.call('A');
    await run.steered.order('A', {
      kind: 'cordonSite',
      name: 'fra',
      value: JSON.stringify({ reason: 'test', to: 'ams' }),
    });
    await run.run(15_000);
    return [run, call];
  }

  it('the PBX sends to a pod of its own site, and both ends can hold the call', async () => {
    const [run, call] = await drained();
    expect(sitesOf(run, call)).toEqual(['ams', 'fra', 'ams']);
    call.callee?.reinvite('sendonly');
    await run.run(1_000);
    call.caller?.reinvite('sendonly');
    await run.run(1_000);
    expect(sitesOf(run, call)).toEqual(['ams', 'fra', 'ams']);
    await expectUnharmed(run, call);
  });

  it.each(['caller', 'callee'] as const)(
    'the call outlives that pod if it dies with the ACK of the %s',
    async (end) => {
      const [run, call] = await drained();
      const [, gateway = ''] = run.podsOf(call);
      const sinceMs = run.nowMs;
      const isAcknowledged = (): boolean =>
        run.calls.sip.wire.some(({ atMs, message }) => atMs > sinceMs && message.method === 'ACK');
      call[end]?.reinvite('sendonly');
      run.calls.world.runUntil(isAcknowledged, 1_000);
      run.calls.world.node(gateway).crash(true);
      await run.run(35_000);
      expect([call.caller?.isOver, call.callee?.isOver]).toEqual([false, false]);
      await expectUnharmed(run, call);
    },
  );

  it.each(['dies', 'stops'])('another pod of that site takes the place of one that %s', async (how) => {
    const [run, call] = await drained();
    const [, gateway = ''] = run.podsOf(call);
    if (how === 'stops') await run.steered.stop(gateway);
    else run.calls.world.node(gateway).crash();
    if (how === 'dies') await run.run(3_000);
    expect(run.podsOf(call)[1]).toBe(gateway === 'A' ? 'B' : 'A');
    await expectUnharmed(run, call);
  });
});

describe('Trace 61: a site dies', () => {
  it.each(['public', 'reachable'] as const)('a call to a %s PBX goes on in another site', async (pbx) => {
    const run = await SiteWorld.start({ pbx });
    const call = await run.call('A');
    const sinceMs = run.nowMs;
    run.kill('fra');
    await run.run(TAKEN_OVER_MS);
    const [, , owner] = run.podsOf(call);
    expect(run.podsOf(call)).toEqual([owner, owner, owner]);
    const first = run.requestsTo(call, sinceMs).find(({ message }) => message.method === 'INVITE');
    expect(first?.message.cseq).toBeGreaterThan(1_000_000);
    expect(first?.endpoint === PHONES).toBe(pbx === 'public');
    await expectUnharmed(run, call);
  });

  nightlyTest(
    'the caller of its PBX gets nothing, and the record ends after two hours with one CDR',
    async () => {
      const run = await SiteWorld.start({ settings: { calls: { keepAlive: {} } } });
      const call = await run.call('A');
      const sinceMs = run.nowMs;
      run.kill('fra');
      run.calls.world.run(119 * 60_000);
      expect(run.calls.cdrs).toEqual([]);
      await run.run(2 * 60_000);
      expect(run.requestsTo(call, sinceMs)).toEqual([]);
      expect(run.calls.cdrs.map(({ cause }) => cause)).toEqual(['site_lost']);
    },
    SLOW_TEST_MS,
  );

  it.each(['private', 'reachable'] as const)(
    'a BYE of the caller of a %s PBX that reaches the new owner gets 200 at once',
    async (pbx) => {
      const run = await SiteWorld.start({ pbx });
      const { caller } = await run.call('A');
      run.isolate('fra');
      await run.run(TAKEN_OVER_MS);
      const statuses: number[] = [];
      if (caller) caller.state.nextHop = '203.0.1.3:5060';
      caller?.send('BYE', [], (status) => statuses.push(status));
      await run.run(1_000);
      expect(statuses).toEqual([200]);
      await run.run(40_000);
      expect(run.calls.cdrs.map(({ cause, endedBy }) => [cause, endedBy])).toEqual([
        ['unreachable', 'caller'],
      ]);
    },
  );

  it('a call that rang there rings again if its pods are back before the takeover, without their copies', async () => {
    const run = await SiteWorld.start();
    const call = await run.call('A', { ringMs: 8_000 });
    run.kill('fra');
    await run.run(2_000);
    await run.revive();
    await run.run(18_000);
    expect(sitesOf(run, call)).toEqual(['fra', 'fra', 'fra']);
    await expectUnharmed(run, call);
  });

  it('its calls go on when its pods have started again', async () => {
    const run = await SiteWorld.start();
    const call = await run.call('A');
    run.kill('fra');
    await run.run(100_000);
    await run.revive();
    await run.run(HEALED_MS);
    expect(sitesOf(run, call)).toEqual(['fra', 'fra', 'fra']);
    await expectUnharmed(run, call);
  });
});

describe('Trace 62: a site is cut off, and the cut heals', () => {
  it.each([
    [20_000, false],
    [20_000, true],
    ...(IS_NIGHTLY
      ? ([
          [6 * 60_000, true],
          [12 * 60_000, true],
        ] as const)
      : []),
  ])(
    'calls that change, end and begin there in %d ms are as their ends have left them',
    async (cutMs, areLax) => {
      const run = await SiteWorld.start({ areLax, settings: { calls: { keepAlive: {} } } });
      const [idle, held, ended] = [await run.call('A'), await run.call('A'), await run.call('B')];
      const sinceMs = run.nowMs;
      run.cut('fra');
      await run.run(TAKEN_OVER_MS);
      held.caller?.reinvite('sendonly');
      ended.callee?.hangUp();
      const begun = await run.call('B');
      expect(begun.caller).toBeDefined();
      await run.run(cutMs);
      expect(run.requestsTo(idle, sinceMs + 2_000)).toEqual([]);
      run.heal();
      await run.run(HEALED_MS);
      for (const call of [idle, held, begun]) expect(sitesOf(run, call)).toEqual(['fra', 'fra', 'fra']);
      expect(directionAtCallee(run, held, run.nowMs - HEALED_MS)).toBe('sendonly');
      await expectUnharmed(run, idle, held, begun);
    },
    SLOW_TEST_MS,
  );

  it.each(['heals', 'ends with the death of ams'])(
    'calls go on and begin there while the site hears only par, until that %s',
    async (end) => {
      const run = await SiteWorld.start({ areLax: true });
      const calls: CallEnds[] = [];
      // One in each shard, so that both other sites get some.
      for (const pod of 'AABB') calls.push(await run.call(pod));
      run.cut('fra');
      await run.run(2 * TAKEN_OVER_MS);
      run.calls.world.network.healSites('fra', 'par');
      await run.run(HEALED_MS);
      calls.push(await run.call('A'), await run.call('B'));
      const statuses: number[] = [];
      for (const { callee, caller } of calls)
        for (const side of [caller, callee]) side?.send('INFO', [], (status) => statuses.push(status));
      await run.run(1_000);
      expect(statuses).toEqual(Array(12).fill(200));
      if (end === 'heals') run.heal();
      else run.kill('ams');
      await run.run(HEALED_MS);
      for (const call of calls) expect(sitesOf(run, call)).toEqual(['fra', 'fra', 'fra']);
      await expectUnharmed(run, ...calls);
    },
  );

  it('a 500 of the PBX reaches the caller, who can still hang up', async () => {
    const run = await SiteWorld.start();
    const { callee, caller } = await run.call('A');
    run.cut('fra');
    await run.run(TAKEN_OVER_MS);
    const statuses: number[] = [];
    if (callee) callee.state.remoteCSeq++;
    for (const method of ['INFO', 'BYE']) {
      caller?.send(method, [], (status) => statuses.push(status));
      await run.run(500);
    }
    expect(statuses).toEqual([500, 200]);
  });

  it('a call that rings there at the cut is answered without waiting', async () => {
    const run = await SiteWorld.start();
    const call = await run.call('A', { ringMs: 4_000 });
    run.cut('fra');
    await run.run(3_500);
    expect(call.caller).toBeDefined();
    await run.run(30_000);
    run.heal();
    await run.run(HEALED_MS);
    await expectUnharmed(run, call);
  });

  it('a call that both sides have touched ends up at one owner, with the last session that its ends agreed on', async () => {
    const run = await SiteWorld.start({ pbx: 'public', areLax: true });
    const call = await run.call('A');
    run.cut('fra');
    await run.run(2_000);
    call.caller?.reinvite('sendonly');
    await run.run(2 * TAKEN_OVER_MS);
    expect(sitesOf(run, call)).not.toContain('fra');
    run.heal();
    await run.run(HEALED_MS);
    expect(new Set(run.podsOf(call)).size).toBe(1);
    expect(directionAtCallee(run, call, run.nowMs - HEALED_MS)).toBe('sendonly');
    await expectUnharmed(run, call);
  });

  nightlyTest(
    'a call that has ended in the other site does not come back after a long cut, even if pods there were replaced',
    async () => {
      const run = await SiteWorld.start({ pbx: 'public' });
      const calls = [await run.call('A'), await run.call('A'), await run.call('B'), await run.call('B')];
      const [early, late] = [calls.slice(0, 2), calls.slice(2)];
      run.cut('fra');
      await run.run(2_000);
      // The former owner offers a record that it has changed, and its standby offers all.
      for (const [changed] of [early, late]) changed?.caller?.reinvite('sendonly');
      await run.run(2 * TAKEN_OVER_MS);
      for (const { caller } of early) caller?.hangUp();
      for (const pod of 'CDE') {
        await run.steered.stop(pod);
        await run.steered.restart(pod);
        await run.run(HEALED_MS);
      }
      for (const { caller } of late) caller?.hangUp();
      await run.run(12 * 60_000);
      const sinceMs = run.nowMs;
      run.heal();
      await run.run(HEALED_MS);
      expect(calls.flatMap((call) => run.requestsTo(call, sinceMs))).toEqual([]);
      await expectUnharmed(run);
    },
    SLOW_TEST_MS,
  );

  nightlyTest(
    'a PBX there gets only a BYE after a long cut, if its caller has hung up in the other site',
    async () => {
      const run = await SiteWorld.start();
      const call = await run.call('A');
      run.isolate('fra');
      await run.run(TAKEN_OVER_MS);
      if (call.caller) call.caller.state.nextHop = '203.0.1.3:5060';
      call.caller?.hangUp();
      await run.run(12 * 60_000);
      const sinceMs = run.nowMs;
      run.heal();
      await run.run(HEALED_MS);
      expect(new Set(run.requestsTo(call, sinceMs).map(({ message }) => message.method))).toEqual(
        new Set(['BYE']),
      );
      expect([call.callee?.isOver, run.calls.cdrs.length]).toEqual([true, 1]);
    },
    SLOW_TEST_MS,
  );

  it('the BYE that could not leave the site reaches the caller afterwards', async () => {
    const run = await SiteWorld.start();
    const call = await run.call('A');
    run.isolate('fra');
    await run.run(TAKEN_OVER_MS);
    call.callee?.hangUp();
    await run.run(100_000);
    run.heal();
    await run.run(HEALED_MS);
    expect(call.caller?.isOver).toBe(true);
    expect(run.calls.cdrs.map(({ cause, endedBy }) => [cause, endedBy])).toEqual([['bye', 'callee']]);
  });

  it.each([
    ['private', true],
    ['public', false],
  ] as const)(
    'without a lease, a pod refreshes the sessions of a call to a %s PBX: %s',
    async (pbx, isRefreshed) => {
      const run = await SiteWorld.start({ pbx });
      const call = await run.call('A');
      const [{ record } = { record: undefined }] = run.calls.proxy('A').pod.calls.values();
      const refreshedAtMs = run.calls.proxy('A').pod.runtime.wallMs();
      for (const leg of record?.legs ?? [])
        leg.session = { intervalSeconds: 90, refresher: 'pod', refreshedAtMs };
      const sinceMs = run.nowMs;
      run.cut('fra');
      await run.run(100_000);
      const refreshes = run
        .requestsTo(call, sinceMs)
        .filter(({ message, pod }) => message.method === 'INVITE' && pod.endsWith('.1:5060'));
      expect(refreshes).toHaveLength(isRefreshed ? 4 : 0);
      run.heal();
      await run.run(HEALED_MS);
      await expectUnharmed(run, call);
    },
  );
});

describe.each(['receives nothing', 'is not heard'])('Trace 66: a site that %s counts as cut off', (fault) => {
  it(
    'and keeps the calls of its private PBX, and takes new ones',
    async () => {
      const run = await SiteWorld.start();
      const { network } = run.calls.world;
      const before = await run.call('A');
      for (const [far, near] of [...network.pairs('ams', 'fra'), ...network.pairs('par', 'fra')])
        if (fault === 'receives nothing') network.cut(far, near);
        else network.cut(near, far);
      await run.run(25_000);
      const during = await run.call('A');
      const statuses: number[] = [];
      for (const { caller } of [before, during]) caller?.send('INFO', [], (status) => statuses.push(status));
      await run.run(1_000);
      expect(statuses).toEqual([200, 200]);
      expect(sitesOf(run, before).slice(0, 2)).toEqual(['fra', 'fra']);
      run.heal();
      await run.run(HEALED_MS);
      await expectUnharmed(run, before, during);
    },
    SLOW_TEST_MS,
  );
});

it('Trace 67: a call does not leave its shard before the site that would take the shard over knows of it', async () => {
  const run = await SiteWorld.start({ pbx: 'public' });
  const call = await run.call('A');
  run.cut('fra');
  expect(run.calls.move(call, 'B')).toBe('A');
  await run.run(2_000);
  expect(run.podsOf(call).slice(0, 2)).toEqual(['A', 'A']);
});

it('Trace 68: a server outside all sites is lost only when no site hears it', async () => {
  const probe = { intervalSeconds: 1, timeoutSeconds: 1, failureThreshold: 1 };
  const targets = [{ name: 'pbx', addresses: ['198.51.100.9:5060'], probe, whenServerLost: 'HangUp' }];
  const run = await SiteWorld.start({ pbx: 'public', settings: { targets } });
  const call = await run.call('A');
  run.calls.sip.offline.add('fra');
  await run.run(5_000);
  expect(run.calls.actors(call)).toEqual(['A']);
  run.calls.sip.offline.add('ams').add('par');
  await run.run(5_000);
  expect(run.calls.actors(call)).toEqual([]);
});
