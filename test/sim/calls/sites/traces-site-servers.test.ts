import { describe, expect, it } from '@jest/globals';
import type { CallEnds } from '../endpoints/people.ts';
import { STATE } from '../servers/agent.ts';
import type { StrictSession } from '../servers/strict-session.ts';
import { TWIN, TwinWorld } from './twin-world.ts';

/** `takeoverAfter`, and the three seconds that calls have from then. */
const TAKEN_OVER_MS = 8_000;
const IN_FRA = { servers: ['fra'], pod: 'fra', relay: 'fra' };
const IN_AMS = { servers: ['ams'], pod: 'ams', relay: 'ams' };

async function drainFra(world: TwinWorld): Promise<void> {
  await world.steered.order('A', {
    kind: 'cordonSite',
    name: 'fra',
    value: JSON.stringify({ reason: 'test' }),
  });
  await world.run(8_000);
}

/** The status with which the pod answers the withdrawal of fra's server. */
function withdraw(world: TwinWorld, { name }: CallEnds, done: (status: number) => void): void {
  world.agents.fra.dialogsOf(name)[0]?.send('INFO', [[STATE, '']], done);
}

/** Begins to wait until the server at the twins' address has no calls; the list gets the outcome. */
function waitAt(world: TwinWorld, pod: string): string[] {
  const outcomes: string[] = [];
  const { drainWaits } = world.steered.calls.proxy(pod).pod;
  drainWaits.wait({ target: '', host: '10.0.9.1', port: 0, drains: true }, (outcome) =>
    outcomes.push(outcome),
  );
  return outcomes;
}

describe('the same address in two sites', () => {
  it('is two servers, each with its own calls, cordon and relay', async () => {
    const world = await TwinWorld.start();
    const calls = [await world.call('A'), await world.call('B'), await world.call('C')];
    expect(calls.map((call) => world.placesOf(call))).toEqual([IN_FRA, IN_FRA, IN_AMS]);
    await world.steered.order('A', { kind: 'cordon', name: TWIN, value: 'test' });
    await world.run(1_000);
    expect(['B', 'D'].map((pod) => world.reportsOf(pod))).toEqual([['fra draining 2'], ['ams up 1']]);
    await world.steered.order('B', { kind: 'cordon', name: TWIN });
    await world.run(1_000);
    expect(world.reportsOf('A')).toEqual(['fra up 2']);
  });

  it('loses only the calls of the server that has died', async () => {
    const world = await TwinWorld.start({ target: { whenServerLost: 'HangUp' } });
    const calls = [await world.call('A'), await world.call('C')];
    world.agents.fra.kill(0);
    await world.run(6_000);
    expect(calls.map((call) => world.requestsToCaller(call))).toEqual([['BYE'], []]);
  });

  it('counts limits in each site by itself', async () => {
    const world = await TwinWorld.start({ target: { maxCalls: 1, maxCallsPerAddress: 1 } });
    const calls = [await world.call('A'), await world.call('C'), await world.call('D')];
    expect(calls.map((call) => world.placesOf(call).servers)).toEqual([['fra'], ['ams'], []]);
  });

  it('lets a drain request wait only for its own server, also while the other site is dead and keeps its shards', async () => {
    const world = await TwinWorld.start({ settings: { sites: { remoteCopies: 0 } } });
    await world.call('A');
    const own = await world.call('C');
    const outcomes = waitAt(world, 'D');
    await world.run(3_000);
    expect([outcomes, world.reportsOf('A')]).toEqual([[], ['fra up 1']]);
    world.killFra();
    own.caller?.hangUp();
    await world.run(25_000);
    expect(outcomes).toEqual(['drained']);
  });
});

describe('when a site dies', () => {
  it.each(['twins', 'routed'] as const)(
    'a call with consent gets a server and a relay of the next site by one re-INVITE (%s)',
    async (servers) => {
      const world = await TwinWorld.start({ servers });
      const call = await world.call('A');
      world.killFra();
      await world.run(TAKEN_OVER_MS);
      expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_AMS, ['INVITE']]);
      call.caller?.reinvite('sendonly');
      await world.run(10_000);
      expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_AMS, ['INVITE']]);
      call.caller?.hangUp();
      await world.run(1_000);
      expect([world.placesOf(call).servers, world.relays.ams.sessions.size]).toEqual([[], 0]);
    },
  );

  it.each(['public', 'routed'] as const)(
    'a server that lives on keeps its call, which gets a relay of the next site (%s)',
    async (servers) => {
      const world = await TwinWorld.start({ servers });
      const call = await world.call('A');
      world.killFra({ survives: true });
      await world.run(TAKEN_OVER_MS);
      expect(world.placesOf(call)).toEqual({ ...IN_AMS, servers: ['fra'] });
      // A server of the dead site first has to show that it lives.
      expect(world.requestsToCaller(call)).toHaveLength(servers === 'public' ? 1 : 2);
    },
  );

  it('a call whose copy lacks its ACK is replaced, too', async () => {
    const world = await TwinWorld.start();
    world.loseNextAck();
    const call = await world.call('A');
    expect([call.caller?.isOver, world.agents.fra.dialogsOf(call.name)[0]?.isConfirmed]).toEqual([
      false,
      false,
    ]);
    world.killFra();
    await world.run(TAKEN_OVER_MS);
    expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_AMS, ['INVITE']]);
  });

  it.each([1, 3])('a call is replaced although its server began a hold %i ms before', async (beforeMs) => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    world.agents.fra.dialogsOf(call.name)[0]?.reinvite('sendonly');
    await world.run(beforeMs);
    world.steered.calls.sip.offline.add('fra');
    await world.run(200);
    world.killFra();
    await world.run(TAKEN_OVER_MS + 4_000);
    expect(world.placesOf(call)).toEqual(IN_AMS);
  });

  it('a call gets its new server only when a relay works', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    world.relays.ams.isRunning = false;
    world.killFra();
    await world.run(TAKEN_OVER_MS);
    expect([world.placesOf(call).servers, world.requestsToCaller(call)]).toEqual([[], []]);
    world.relays.ams.isRunning = true;
    await world.run(3_000);
    expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_AMS, ['INVITE']]);
  });

  it('a withdrawal that has got its 200 holds', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    const statuses: number[] = [];
    withdraw(world, call, (status) => {
      statuses.push(status);
      world.killFra();
    });
    await world.run(15_000);
    expect([statuses, world.requestsToCaller(call), world.placesOf(call).servers]).toEqual([[200], [], []]);
  });
});

describe('when a site is cut off', () => {
  it.each([
    ['HangUp', 'routed'],
    ['Replace', 'twins'],
  ] as const)('%s ends no call without consent there (%s)', async (whenServerLost, servers) => {
    const world = await TwinWorld.start({ servers, target: { whenServerLost } });
    const call = await world.call('A', false);
    world.cutFra();
    await world.run(45_000);
    expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_FRA, []]);
    world.heal();
    await world.run(25_000);
    expect(world.placesOf(call)).toMatchObject({ servers: ['fra'], relay: 'fra' });
    expect([world.relays.fra.sessions.size, world.relays.ams.descriptions]).toEqual([1, 0]);
  });

  it('a call that no server takes stays, and leaves no session at the other relay', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    world.agents.ams.status = 503;
    world.cutFra();
    await world.run(25_000);
    expect([world.placesOf(call), world.requestsToCaller(call)]).toEqual([IN_FRA, []]);
    expect([world.relays.ams.descriptions > 0, world.relays.ams.sessions.size]).toEqual([true, 0]);
  });

  it('a caller that refuses the new relay keeps its server and its relay', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    (call.caller?.session as StrictSession).boundTo = world.relays.fra.mediaAddress;
    world.cutFra();
    await world.run(25_000);
    expect([world.placesOf(call).servers, world.relays.ams.sessions.size]).toEqual([['fra'], 0]);
    world.heal();
    await world.run(30_000);
    expect(world.placesOf(call)).toMatchObject({ servers: ['fra'], pod: 'fra' });
    expect(world.relays.fra.sessions.size).toBe(1);
  });

  it('the old server and the old session end when it is heard again', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    world.cutFra();
    await world.run(45_000);
    expect(world.placesOf(call)).toEqual({ ...IN_AMS, servers: ['fra', 'ams'] });
    world.heal();
    await world.run(30_000);
    expect(world.placesOf(call)).toEqual(IN_AMS);
    expect([world.relays.fra.sessions.size, world.relays.ams.sessions.size]).toEqual([0, 1]);
  });

  it('a withdrawal there is not confirmed', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    const statuses: number[] = [];
    world.cutFra();
    for (const afterMs of [0, 3_000]) {
      await world.run(afterMs);
      withdraw(world, call, (status) => statuses.push(status));
    }
    await world.run(1_000);
    expect(statuses).toEqual([500, 500]);
  });
});

describe('when a site is drained', () => {
  it('a call with a private server keeps its relay, which gets holds through a pod there', async () => {
    const world = await TwinWorld.start();
    const call = await world.call('A');
    await drainFra(world);
    const { descriptions } = world.relays.fra;
    call.caller?.reinvite('sendonly');
    await world.run(8_000);
    expect(world.placesOf(call)).toEqual({ ...IN_FRA, pod: 'ams' });
    expect([world.relays.fra.descriptions - descriptions, world.relays.ams.descriptions]).toEqual([2, 0]);
    const outcomes = waitAt(world, 'A');
    await world.run(3_000);
    expect([outcomes, world.reportsOf('C')]).toEqual([[], ['ams up 0', 'fra draining 1']]);
    call.caller?.hangUp();
    await world.run(3_000);
    expect([outcomes, world.relays.fra.sessions.size]).toEqual([['drained'], 0]);
  });

  it('a server that dies there loses its calls, although their owners cannot probe it', async () => {
    const world = await TwinWorld.start({ target: { whenServerLost: 'HangUp' } });
    const call = await world.call('A');
    await drainFra(world);
    world.agents.fra.kill(0);
    await world.run(6_000);
    expect(world.requestsToCaller(call)).toEqual(['INVITE', 'BYE']);
  });

  it.each([
    ['its server, if that may be replaced', { target: { whenServerDrains: 'Replace' } }, 'ams'],
    ['a public server that stays', { servers: 'public' }, 'fra'],
  ] as const)('a call gets a relay of the next site with %s', async (_title, options, server) => {
    const world = await TwinWorld.start(options);
    const call = await world.call('A');
    await drainFra(world);
    await world.run(6_000);
    expect(world.placesOf(call)).toEqual({ ...IN_AMS, servers: [server] });
    expect([world.relays.fra.sessions.size, world.relays.ams.sessions.size]).toEqual([0, 1]);
  });
});

it('a call with a private relay stays in its site when its shard returns home', async () => {
  const world = await TwinWorld.start({ servers: 'public' });
  const call = await world.call('A');
  await drainFra(world);
  await world.run(6_000);
  await world.steered.order('A', { kind: 'cordonSite', name: 'fra' });
  await world.run(12_000);
  expect(world.steered.shares).toEqual([2, 2, 2, 2]);
  expect(world.placesOf(call)).toMatchObject({ pod: 'ams', relay: 'ams' });
  expect([world.relays.fra.sessions.size, world.relays.ams.sessions.size]).toEqual([0, 1]);
});

describe('servers that all sites reach', () => {
  it.each(['Ordered', 'CallId', 'LeastCalls'])(
    'get calls of another site only while its own is down (%s)',
    async (balance) => {
      const world = await TwinWorld.start({ servers: 'routed', target: { balance, whenServerLost: 'Keep' } });
      const calls = [await world.call('C'), await world.call('D'), await world.call('C')];
      expect(calls.flatMap((call) => world.placesOf(call).servers)).toEqual(['ams', 'ams', 'ams']);
      world.agents.ams.kill(0);
      await world.run(4_000);
      expect(world.placesOf(await world.call('C')).servers).toEqual(['fra']);
    },
  );

  it.each([
    ['routed', ['fra', 'fra']],
    ['twins', ['fra', 'ams']],
  ] as const)('keep a conference together, unlike private ones (%s)', async (servers, expected) => {
    const world = await TwinWorld.start({
      servers,
      target: { balance: 'Hash', hashBy: 'Header', hashHeader: 'X-Room' },
    });
    const calls = [await world.call('A'), await world.call('C')];
    expect(calls.flatMap((call) => world.placesOf(call).servers)).toEqual(expected);
  });
});
