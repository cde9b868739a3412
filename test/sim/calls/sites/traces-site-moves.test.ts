import { describe, expect, it } from '@jest/globals';
import { STEADY_MS } from '../../../../src/proxy/failover/handover/recent-failures.ts';
import type { SiteDrainStatus } from '../../../../src/schema/reports/pod-report.ts';
import { IS_NIGHTLY } from '../../../nightly.ts';
import type { CallEnds } from '../endpoints/people.ts';
import { PBX } from '../sip-network.ts';
import { SteeredWorld } from '../steered-world.ts';

/** A round trip takes 150 ms. */
const TWO_SITES = { sites: { A: 'a', B: 'a', C: 'b', D: 'b', W: 'w' }, witnesses: ['W'], siteDelayMs: 75 };
const THREE_SITES = { sites: { A: 'a', B: 'a', C: 'b', D: 'b', E: 'c' }, siteDelayMs: 75 };
/** Without this, only the site that has called the PBX reaches it. */
const ROUTED = { reachable: ['10.0.0.0/8'] };
const OPERATOR = { control: { bind: '127.0.0.1:9091', keyFile: '/keys' } };
const AT_HOME = [2, 2, 2, 2];
const TAKEN_OVER_MS = 9_000;
const RETURNED_MS = 9_000;

/** Resolves when all pods are steady, and have two calls each. */
async function start(
  settings: Record<string, unknown> = {},
  { layout = TWO_SITES as typeof THREE_SITES, seed = 1 } = {},
): Promise<{ run: SteeredWorld; calls: CallEnds[] }> {
  const all = { sites: ROUTED, drain: { relayWait: '2s' }, ...settings };
  const run = await SteeredWorld.start({ seed, pods: 'E' in layout.sites ? 5 : 4, layout, settings: all });
  await run.run(STEADY_MS - 5_000);
  const calls = run.calls.pods.flatMap((pod) => [run.calls.call(pod), run.calls.call(pod)]);
  await run.run(1_000);
  run.changes = [];
  return { run, calls };
}

function cordonSite(run: SteeredWorld, name: string, to?: string): Promise<object> {
  return run.order('C', { kind: 'cordonSite', name, value: JSON.stringify({ reason: 'power', to }) });
}

function moveCalls(run: SteeredWorld, move: object): Promise<object> {
  return run.order('A', { kind: 'moveCalls', value: JSON.stringify({ id: JSON.stringify(move), ...move }) });
}

function drainOf(run: SteeredWorld, pod: string): SiteDrainStatus | undefined {
  return run.calls.proxy(pod).pod.siteDrain.status;
}

function drainedPods({ readiness }: SteeredWorld): string[] {
  return [...readiness].filter(([, { siteDrain }]) => siteDrain !== undefined).map(([pod]) => pod);
}

/** The site of the pod that acts for each call. */
function sitesOf({ calls: world }: SteeredWorld, calls: readonly CallEnds[]): string {
  return calls.flatMap((call) => world.actors(call).map((pod) => world.world.node(pod).site)).join('');
}

/** All calls are up, and nothing is amiss when they hang up. */
async function expectIntact({ calls: world }: SteeredWorld, calls: readonly CallEnds[]): Promise<void> {
  for (const call of calls) {
    expect(world.actors(call)).toEqual([world.podOf(call.caller)]);
    call.caller?.hangUp();
  }
  world.people.areLeaving = true;
  expect((await world.finish()).map(({ call, rule, text }) => `${call}: ${rule}: ${text}`)).toEqual([]);
}

describe('Trace 59: calls stay in their site while a pod there can take them', () => {
  it('a cordoned pod gives its shards and new calls to its neighbour, and the last one to another site', async () => {
    const { run, calls } = await start();
    await run.order('A', { kind: 'cordon', name: 'A', value: 'new disk' });
    await run.run(4_000);
    const late = [1, 2, 3, 4].map(() => run.calls.call('A'));
    await run.run(1_000);
    expect([run.shares, sitesOf(run, late)]).toEqual([[0, 4, 2, 2], 'aaaa']);
    await run.order('A', { kind: 'cordon', name: 'B', value: 'new disk' });
    await run.run(4_000);
    expect(run.shares).toEqual([0, 0, 4, 4]);
    await expectIntact(run, [...calls, ...late]);
  });

  it.each([
    ['without', {}],
    ['with', OPERATOR],
  ])('%s an operator, pods stop one after another', async (_, settings) => {
    const { run, calls } = await start(settings);
    await run.stop('A');
    expect(run.shares).toEqual([0, 4, 2, 2]);
    await run.stop('B');
    expect(run.shares).toEqual([0, 0, 4, 4]);
    await run.stop('C');
    expect(run.shares).toEqual([0, 0, 0, 8]);
    await expectIntact(run, calls);
  });

  it('a site evens out its shards while another one is dead', async () => {
    const { run, calls } = await start({}, { layout: THREE_SITES });
    await run.crash('A');
    run.calls.world.killSite('c');
    await run.run(TAKEN_OVER_MS + STEADY_MS + 10_000);
    const actors = ['A1', 'A2', 'B1', 'B2'].map((shard) => run.calls.world.actor(shard));
    expect(actors).toEqual(['A', 'A', 'B', 'B']);
    await expectIntact(run, calls);
  });

  it('the shards of another site stay for a minute with the pods that took them, and are then evened out', async () => {
    const { run } = await start();
    await run.order('C', { kind: 'cordon', name: 'C', value: 'new disk' });
    await cordonSite(run, 'a');
    await run.run(5_000);
    await run.order('C', { kind: 'cordon', name: 'C' });
    await run.run(45_000);
    const foreignAt = (): (string | undefined)[] =>
      ['A1', 'A2', 'B1', 'B2'].map((shard) => run.calls.world.actor(shard));
    expect(foreignAt()).toEqual(['D', 'D', 'D', 'D']);
    await run.run(20_000);
    expect(run.shares).toEqual([0, 0, 4, 4]);
  });

  it('a shard cannot be ordered into another site', async () => {
    const { run } = await start();
    expect(await run.order('A', { kind: 'move', name: 'A1', value: 'C' })).toMatchObject({
      problem: expect.stringContaining('A1 belongs to site a, and C is in b'),
    });
  });

  it('a pod that its operator has cordoned hands on the shards of other sites, and its own only without a neighbour', async () => {
    const { run, calls } = await start(OPERATOR);
    for (const pod of 'AB') run.calls.configureOne(pod, { sites: { ...ROUTED, drainTo: 'b' } });
    await run.run(4_000);
    Object.assign(run.readiness.get('C') ?? {}, { cordon: 'node drained' });
    await run.run(4_000);
    expect(run.shares).toEqual([0, 0, 2, 6]);
    for (const pod of 'AB') run.calls.configureOne(pod, {});
    await run.run(RETURNED_MS);
    Object.assign(run.readiness.get('D') ?? {}, { cordon: 'node drained' });
    await run.run(10_000);
    expect(run.shares).toEqual([3, 3, 0, 2]);
    await run.run(8_000);
    expect(run.shares).toEqual([4, 4, 0, 0]);
    await expectIntact(run, calls);
  });
});

describe('Trace 63: a site is drained and filled', () => {
  it.each(IS_NIGHTLY ? [1, 2, 3, 4, 5, 6, 7, 8] : [1])(
    'while people make and use calls (seed %i)',
    async (seed) => {
      const { run, calls } = await start({}, { seed });
      const talk = async (): Promise<void> => {
        for (let step = 0; step < 24; step++) {
          run.calls.people.act();
          await run.run(300);
        }
      };
      await talk();
      await cordonSite(run, 'a', 'b');
      await talk();
      expect([run.shares, drainedPods(run)]).toEqual([
        [0, 0, 4, 4],
        ['A', 'B'],
      ]);
      await run.order('C', { kind: 'cordonSite', name: 'a' });
      await talk();
      expect([run.shares, drainedPods(run), run.changes.length]).toEqual([AT_HOME, [], 8]);
      await expectIntact(run, calls);
    },
  );

  it('new calls go to the named site and stay there, and the order outlives a restart', async () => {
    const { run, calls } = await start({}, { layout: THREE_SITES });
    expect(await cordonSite(run, 'a', 'c')).toEqual({ changed: true });
    await run.run(5_000);
    expect(drainOf(run, 'A')).toEqual({ to: 'c', shards: 0, calls: 0, callsThroughPods: 0 });
    await run.crash('A');
    await run.run(2 * STEADY_MS);
    const late = [1, 2, 3, 4].map(() => run.calls.call('A'));
    await run.run(1_000);
    expect([run.shares, drainedPods(run), sitesOf(run, late)]).toEqual([[0, 0, 2, 2, 6], ['A', 'B'], 'cccc']);
    await run.order('C', { kind: 'cordonSite', name: 'a' });
    await run.run(RETURNED_MS);
    expect(sitesOf(run, [...calls, ...late])).toBe('aaaabbbbcccccc');
    await expectIntact(run, [...calls, ...late]);
  });

  it('by a setting that the receiver ignores, but not while the operator is paused', async () => {
    const { run, calls } = await start(OPERATOR);
    run.paused.add('A').add('B');
    run.calls.configure({ sites: { ...ROUTED, drainTo: 'b' } });
    await run.run(4_000);
    expect([run.shares, drainedPods(run)]).toEqual([AT_HOME, []]);
    run.paused.clear();
    await run.run(4_000);
    expect([run.shares, drainedPods(run)]).toEqual([
      [0, 0, 4, 4],
      ['A', 'B'],
    ]);
    await expectIntact(run, calls);
  });

  it('calls with a private server go on through its pods, and the last one waits for them before it stops', async () => {
    const { run, calls } = await start({ sites: {} });
    await cordonSite(run, 'a');
    await run.run(6_000);
    expect(drainOf(run, 'B')).toEqual({ to: 'b', shards: 0, calls: 4, callsThroughPods: 4 });
    await run.stop('A');
    const stopped = run.stop('B');
    run.calls.world.network.after(15_000, () => {
      for (const call of calls.slice(0, 4)) call.caller?.hangUp();
    });
    await stopped;
    expect(calls.slice(0, 4).map((call) => call.callee?.isOver)).toEqual([true, true, true, true]);
    await expectIntact(run, calls.slice(4));
  });

  it('stays in service if the named site is unknown, or drains to it', async () => {
    const { run } = await start(OPERATOR);
    // A config file with this would be refused; an operator does not know all sites.
    for (const pod of 'AB') {
      const { live } = run.calls.proxy(pod).pod;
      live.replace({ ...live.current, sites: { drainTo: 'x' } });
    }
    await run.run(3_000);
    expect(drainOf(run, 'A')).toMatchObject({ to: '', problem: 'there is no site x', shards: 4 });
    for (const pod of 'CD') run.calls.configureOne(pod, { sites: { drainTo: 'a' } });
    await run.run(2_000);
    for (const pod of 'AB') run.calls.configureOne(pod, { sites: { drainTo: 'b' } });
    await run.run(10_000);
    expect(drainOf(run, 'A')).toMatchObject({ to: '', problem: 'b is to be drained, too' });
    expect([run.changes, drainedPods(run)]).toEqual([[], []]);
  });

  it('to a third site if the named one is dead', async () => {
    const { run, calls } = await start({}, { layout: THREE_SITES });
    run.calls.world.killSite('c');
    await run.run(TAKEN_OVER_MS);
    expect(await cordonSite(run, 'a', 'c')).toMatchObject({
      warning: 'c takes no calls now, so they go to b',
    });
    await run.run(4_000);
    expect(drainOf(run, 'A')).toMatchObject({ to: 'b', problem: 'no proxy of c is heard', shards: 0 });
    await expectIntact(run, calls);
  });

  it.each(IS_NIGHTLY ? [100, 200, 300, 400, 500, 600, 800, 5_000] : [400, 5_000])(
    'takes the calls back if the receiver dies after %i ms',
    async (afterMs) => {
      const { run, calls } = await start();
      await cordonSite(run, 'a', 'b');
      await run.run(afterMs);
      run.calls.world.killSite('b');
      await run.run(TAKEN_OVER_MS + 3_000);
      expect([sitesOf(run, calls), drainedPods(run)]).toEqual(['aaaaaaaa', []]);
      for (const pod of 'CD') await run.restart(pod);
      await run.run(STEADY_MS + 6_000);
      expect([run.shares, drainedPods(run)]).toEqual([
        [0, 0, 4, 4],
        ['A', 'B'],
      ]);
      await expectIntact(run, calls);
    },
  );

  it('stays empty in its status while shards move between the pods of the receiver', async () => {
    const { run } = await start();
    await cordonSite(run, 'a');
    await run.run(5_000);
    await run.order('C', { kind: 'cordon', name: 'C', value: 'new disk' });
    for (let step = 0; step < 30; step++) {
      await run.run(100);
      expect(drainOf(run, 'A')).toMatchObject({ shards: 0, calls: 0 });
    }
    expect(run.shares).toEqual([0, 0, 0, 8]);
  });

  it('no order ends a drain that the config asks for, and the answer says so', async () => {
    const { run } = await start({ sites: { drainTo: 'b' } });
    expect(await run.order('C', { kind: 'cordonSite', name: 'a' })).toEqual({
      changed: false,
      warning: 'a stays drained while its config files have sites.drainTo',
    });
  });

  it('refuses orders that cannot be carried out', async () => {
    const { run } = await start();
    const answers = [
      cordonSite(run, 'x'),
      cordonSite(run, 'a', 'a'),
      cordonSite(run, 'a', 'w'),
      cordonSite(run, 'a', 'B'),
    ];
    expect(await Promise.all(answers)).toMatchObject([
      { status: 409, problem: expect.stringContaining('there is no site x') },
      { status: 409, problem: 'a cannot be drained to itself' },
      { status: 409, problem: 'w has only a witness, which carries no calls' },
      { status: 400, problem: expect.stringContaining('to must be a short name') },
    ]);
  });
});

describe('Trace 64: shards return to their site', () => {
  it('when its new pods have been steady, one after another', async () => {
    const { run, calls } = await start(OPERATOR);
    run.calls.world.killSite('a');
    await run.run(TAKEN_OVER_MS);
    for (const pod of 'AB') await run.restart(pod);
    run.changes = [];
    await run.run(STEADY_MS - 1_000);
    expect(run.changes).toEqual([]);
    await run.run(RETURNED_MS);
    expect([run.shares, run.changes.length]).toEqual([AT_HOME, 4]);
    await expectIntact(run, calls);
  });

  it('soon after a cut, and later after each further one', async () => {
    const { run, calls } = await start();
    const { network } = run.calls.world;
    const cutAndHeal = async (): Promise<void> => {
      for (const site of 'bw') network.cutSites('a', site);
      await run.run(TAKEN_OVER_MS);
      expect(run.shares.slice(0, 2)).toEqual([0, 0]);
      for (const site of 'bw') network.healSites('a', site);
      await run.run(RETURNED_MS);
    };
    await cutAndHeal();
    expect(run.shares).toEqual(AT_HOME);
    await cutAndHeal();
    await cutAndHeal();
    expect(run.shares.slice(0, 2)).toEqual([0, 0]);
    await run.run(RETURNED_MS);
    expect(run.shares).toEqual(AT_HOME);
    await expectIntact(run, calls);
  });

  it('without the calls that only the present site reaches', async () => {
    const { run, calls } = await start({ targets: [{ name: 'pbx', addresses: [`${PBX};site=b`] }] });
    await cordonSite(run, 'a');
    await run.run(5_000);
    const owners = calls.map((call) => run.calls.actors(call));
    run.calls.configure({ sites: {} });
    await run.order('C', { kind: 'cordonSite', name: 'a' });
    await run.run(RETURNED_MS);
    expect([run.shares, calls.map((call) => run.calls.actors(call))]).toEqual([AT_HOME, owners]);
    await expectIntact(run, calls);
  });
});

describe('Trace 65: calls move to a site', () => {
  it('spread over its pods, and stay there', async () => {
    const { run, calls } = await start();
    const more = Array.from({ length: 12 }, () => run.calls.call('A'));
    await run.run(1_000);
    await moveCalls(run, { to: 'b', site: true });
    await run.run(2 * STEADY_MS);
    expect(new Set(more.flatMap((call) => run.calls.actors(call)))).toEqual(new Set(['C', 'D']));
    expect([sitesOf(run, calls), run.changes]).toEqual(['bbbbbbbb', []]);
    expect(run.calls.proxy('A').pod.callMove.underWay).toBeUndefined();
    await expectIntact(run, [...calls, ...more]);
  });

  it('also from a site with one pod, which has been drained and filled before', async () => {
    const { run, calls } = await start({}, { layout: THREE_SITES });
    await cordonSite(run, 'c', 'a');
    await run.run(4_000);
    await run.order('C', { kind: 'cordonSite', name: 'c' });
    await run.run(RETURNED_MS);
    await moveCalls(run, { to: 'a', site: true });
    await run.run(6_000);
    expect(sitesOf(run, calls)).toBe('aaaaaaaaaa');
    expect(run.calls.proxy('A').pod.callMove.underWay).toBeUndefined();
    await expectIntact(run, calls);
  });

  it('but not if it cannot reach their server', async () => {
    const { run, calls } = await start({ sites: {} });
    await moveCalls(run, { to: 'b', site: true });
    await run.run(3_000);
    const reason = 'its callee has a private address in a, which b cannot reach';
    expect(run.calls.proxy('A').pod.callMove.report).toMatchObject({
      failed: 2,
      failures: [{ reason }, { reason }],
    });
    expect(sitesOf(run, calls)).toBe('aaaabbbb');
    await expectIntact(run, calls);
  });

  it('by themselves if only that site reaches them', async () => {
    const { run, calls } = await start({ sites: {} });
    const [first] = calls;
    expect(first && run.calls.move(first, 'C')).toBe('A');
    await run.run(4_000);
    expect(sitesOf(run, calls)).toBe('aaaabbbb');
    await expectIntact(run, calls);
  });
});
