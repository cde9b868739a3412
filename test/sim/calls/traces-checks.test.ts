import { describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { writeResponse } from './endpoints/sip-text.ts';
import { always, makeOdd } from './odd-peers.ts';
import { expectCleanEnd } from './path-world.ts';
import { PBX, PHONES, SERVICE } from './sip-network.ts';

const KEEP_ALIVE = { calls: { keepAlive: { every: '10s', misses: 2 } } };
const WATCHED = { targets: [{ name: 'pbx', addresses: [PBX], whenServerLost: 'HangUp' }] };
const OVER_TCP = { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp: true } };
const BLIND = { OPTIONS: 200, INFO: 405 };

async function start(settings = {}, layout = {}) {
  const world = new CallWorld(1, 3, settings, layout);
  await world.run(4_000);
  return world;
}

const countOf = (requests, name) => requests.filter(({ method }) => method === name).length;
const billedSeconds = ({ answer, lastAlive }) => (Date.parse(lastAlive) - Date.parse(answer)) / 1_000;

describe('Trace 151: a keep-alive gets 481', () => {
  it.each([
    ['callee', PBX],
    ['caller', PHONES],
  ])(
    'a %s that denies every OPTIONS gets one, and keeps its call until it has left',
    async (side, address) => {
      const world = await start(KEEP_ALIVE);
      const requests = makeOdd(world, address, always({ OPTIONS: 481 }));
      const call = world.call('A');
      await world.run(100_000);
      expect([countOf(requests, 'OPTIONS'), world.cdrs]).toEqual([1, []]);
      call[side].isOver = true;
      await world.run(25_000);
      expect([call.caller.isOver, call.callee.isOver]).toEqual([true, true]);
    },
  );

  it.each([
    ['before its first OPTIONS, so a re-INVITE confirms that', 300, 1],
    ['after it has accepted an OPTIONS, so it gets no re-INVITE', 15_000, 0],
  ])('the callee has left %s', async (_name, afterMs, invites) => {
    const world = await start(KEEP_ALIVE);
    const requests = makeOdd(world, PBX, always({}));
    const call = world.call('A');
    await world.run(afterMs);
    call.callee.isOver = true;
    await world.run(13_000);
    expect([countOf(requests, 'INVITE'), call.caller.isOver]).toEqual([invites, true]);
    expect(world.cdrs).toMatchObject([{ cause: 'keep_alive' }]);
  });
});

describe('Trace 152: a node behind a load balancer is lost', () => {
  it.each([
    [
      'finds a caller that has left by INFO',
      true,
      'INVITE, BYE, OPTIONS, INFO',
      ['OPTIONS', 'INFO', 'INVITE'],
    ],
    ['sends no INFO to a caller whose Allow lacks it', true, 'INVITE, BYE, OPTIONS', ['OPTIONS']],
    ['sends nothing with checkCalls: false', false, 'INVITE, BYE, OPTIONS, INFO', []],
  ])('another pod %s', async (_name, checkCalls, allow, methods) => {
    const contactOf = (_pod, listener) => (listener === 'public' ? SERVICE : undefined);
    const world = await start(
      { rehoming: { checkCalls } },
      { ...OVER_TCP, contactTransports: ['TCP'], contactOf },
    );
    world.sip.servicePod = 'B';
    const requests = makeOdd(world, PHONES, always({ OPTIONS: 200 }));
    const calls = [0, 1].map(() => world.call('B', { fields: [['Allow', allow]] }));
    await world.run(2_000);
    calls[0].caller.isOver = true;
    world.world.node('A').crash(true);
    await world.run(16_000);
    expect([...new Set(requests.map(({ method }) => method))]).toEqual(methods);
    expect(calls.map(({ callee }) => callee.isOver)).toEqual([methods.includes('INFO'), false]);
  });
});

describe('Trace 153: a server is checked for restarts', () => {
  it('all its calls are billed until the last check before the restart', async () => {
    const world = await start(WATCHED);
    const calls = [0, 1, 2].map(() => world.call('A'));
    await world.run(30_000);
    for (const { callee } of calls) callee.isOver = true;
    world.call('A');
    await world.run(8_000);
    expect(world.cdrs.map(billedSeconds).map((seconds) => seconds > 24 && seconds <= 30)).toEqual([
      true,
      true,
      true,
    ]);
  });

  it.each([
    ['accepts every OPTIONS', BLIND],
    ['denies every OPTIONS', { OPTIONS: 481 }],
    ['ignores every OPTIONS', { OPTIONS: 'ignore' }],
  ])('a server that %s is asked once a minute at most, and keeps its call', async (_name, statuses) => {
    const world = await start(WATCHED);
    const requests = makeOdd(world, PBX, always(statuses));
    const { name } = world.call('A');
    await world.run(170_000);
    const checks = new Set(requests.filter(({ callId }) => callId === name).map(({ cseq }) => cseq));
    expect([1, 2, 3]).toContain(checks.size);
    expect([countOf(requests, 'INVITE'), world.cdrs]).toEqual([0, []]);
  });
});

describe('Trace 154: a pod dies while a call rings, and the callee rings for the re-INVITE', () => {
  /** The subject of each INVITE that begins a dialog at the PBX. */
  function subjectsAt({ people, sip }) {
    const subjects = [];
    sip.connect(PBX, {
      receive: (message, from) => {
        const isNew = message.isRequest && message.method === 'INVITE' && !people.pbx.dialogOf(message);
        if (isNew) subjects.push(message.get('Subject'));
        people.pbx.receive(message, from);
      },
    });
    return subjects;
  }

  /** A call rings at a PBX that takes any INVITE for a new call, and its pod dies. */
  async function killedWhileRinging(wishes = {}, settings = {}) {
    const world = await start(settings, { habits: { ...PLAIN_HABITS, ringsForUnknownDialog: true } });
    const requests = makeOdd(world, PBX, always(BLIND));
    const subjects = subjectsAt(world);
    const call = world.call('A', { ringMs: 10_000, fields: [['Subject', 'urgent']], ...wishes });
    await world.run(1_000);
    world.world.node('A').crash();
    return { call, requests, subjects, world };
  }

  it.each([[[100, 180]], [[183]]])(
    'a callee that responds with %j gets the headers of the call with it, and no third INVITE',
    async (provisional) => {
      const { call, requests, subjects, world } = await killedWhileRinging({ provisional });
      await world.run(13_000);
      expect([subjects, countOf(requests, 'CANCEL'), countOf(requests, 'BYE')]).toEqual([
        ['urgent', 'urgent'],
        0,
        0,
      ]);
      expect([call.caller.isOver, call.callee.isConfirmed]).toEqual([false, true]);
      await expectCleanEnd(world, [call]);
    },
  );

  it('the CANCEL of the caller ends that call', async () => {
    const { call, requests, subjects, world } = await killedWhileRinging({
      cancelAfterMs: 6_000,
    });
    await world.run(2_000);
    world.world.node('A').start();
    await world.run(13_000);
    expect([subjects.length, countOf(requests, 'CANCEL'), call.callee]).toEqual([2, 1, undefined]);
    expect(world.cdrs).toMatchObject([{ status: 487 }]);
  });

  it('the caller gets the refusal of that call', async () => {
    const { subjects, world } = await killedWhileRinging({ status: 486 });
    await world.run(15_000);
    expect([subjects.length, world.cdrs]).toMatchObject([2, [{ status: 486 }]]);
    expect(await world.finish()).toEqual([]);
  });

  it('the time for the answer still holds', async () => {
    const targets = [{ name: 'pbx', addresses: [PBX], timeouts: { answer: '6s' } }];
    const { call, subjects, world } = await killedWhileRinging({}, { targets });
    await world.run(15_000);
    expect([subjects.length, call.callee, world.cdrs]).toMatchObject([2, undefined, [{ status: 408 }]]);
  });

  it('a callee that had picked up is not called again', async () => {
    const world = await start();
    const around = world.sip.surroundings(PBX);
    const requests = makeOdd(world, PBX, (request, from) => {
      if (request.method === 'INVITE') around.send(writeResponse(request, 180), from);
    });
    const subjects = subjectsAt(world);
    const call = world.call('A', { ringMs: 1_100 });
    await world.run(1_000);
    world.world.node('A').crash(true);
    await world.run(12_000);
    expect([subjects.length, countOf(requests, 'BYE'), call.caller.isOver]).toEqual([1, 0, false]);
  });
});

describe('Trace 155: a pod dies while a call rings over TCP, and the caller denies the OPTIONS', () => {
  it.each([
    ['goes on if an INFO shows the early dialog', [200, 481], 0],
    ['ends if the INFO is denied, too', [481, 481], 1],
    ['ends if the caller accepts any INFO', [200, 200], 1],
  ])('the call %s', async (_name, [known, unknown], ended) => {
    const world = await start({}, OVER_TCP);
    const { name } = world.call('A', { ringMs: 5_000 });
    makeOdd(
      world,
      PHONES,
      ({ callId, method }) => ({ OPTIONS: 481, INFO: callId === name ? known : unknown })[method],
    );
    await world.run(1_000);
    world.world.node('A').crash();
    await world.run(10_000);
    expect(world.cdrs).toHaveLength(ended);
  });
});
