import { describe, expect, it } from '@jest/globals';
import { peerProblems } from '../../../src/proxy/admin/problems/peer-problems.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { always, makeOdd } from './odd-peers.ts';
import { PBX, PHONES, podAt } from './sip-network.ts';
import { SteeredWorld } from './steered-world.ts';

const MINUTE_MS = 60_000;
const OPTIONS = {
  UDP: {},
  TCP: {
    layout: { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp: true } },
    settings: { targets: [{ name: 'pbx', addresses: [`${PBX};transport=tcp`] }] },
  },
};

async function withCalls(count, transport = 'UDP') {
  const run = await SteeredWorld.start(OPTIONS[transport]);
  const world = run.calls;
  const calls = Array.from({ length: count }, () => world.call('A'));
  await run.run(2_000);
  const { brake } = world.proxy('A').pod;
  const problems = () => peerProblems(world.proxy('B').pod).map(({ kind }) => kind);
  /** Cordons A, and returns whether the peer was blamed at any moment. */
  const isBlamedInCordon = async (forMs) => {
    let isBlamed = false;
    await run.order('B', { kind: 'cordon', name: 'A', value: 'test' });
    for (let passedMs = 0; passedMs < forMs; passedMs += 100) {
      await run.run(100);
      isBlamed ||= brake.isHolding || problems().length > 0;
    }
    return isBlamed;
  };
  return { run, world, calls, brake, problems, isBlamedInCordon };
}

function forget(calls) {
  for (const { callee } of calls) callee.isOver = true;
}

describe('Trace 156: calls were dead before they moved', () => {
  it('a PBX that restarts together with a pod is not blamed, and the pod gets shards again', async () => {
    const { calls, problems, run, world } = await withCalls(6);
    forget(calls);
    await run.crash('A');
    await run.run(8_000);
    expect([world.cdrs.length, problems()]).toEqual([6, []]);
    for (let index = 0; index < 40; index++) world.call('BC'[index % 2]);
    await run.restart('A');
    await run.run(MINUTE_MS);
    expect([run.shares[0], world.cdrs.length]).toEqual([2, 6]);
  });

  it.each([
    [3, 3, 'UDP'],
    [20, 24, 'UDP'],
    [24, 24, 'UDP'],
    [24, 24, 'TCP'],
  ])('a cordon goes on if the PBX has forgotten %i of %i calls over %s', async (dead, count, transport) => {
    const { calls, isBlamedInCordon, run, world } = await withCalls(count, transport);
    forget(calls.slice(0, dead));
    expect([await isBlamedInCordon(8_000), run.shares[0], world.cdrs.length]).toEqual([false, 0, dead]);
  });

  it.each([
    [2, 4],
    [24, 24],
  ])('a cordon goes on if %i of %i callers have vanished', async (dead, count) => {
    const { calls, isBlamedInCordon, run, world } = await withCalls(count);
    const names = calls.slice(-dead).map(({ name }) => name);
    makeOdd(world, PHONES, ({ callId }) => (names.includes(callId) ? 'ignore' : undefined));
    expect([await isBlamedInCordon(100_000), run.shares[0]]).toEqual([false, 0]);
  });
});

describe('Trace 157: a peer fails the moves of live calls', () => {
  it.each([
    ['PBX', 'UDP', PBX],
    ['PBX', 'TCP', PBX],
    ['caller', 'UDP', PHONES],
  ])(
    'a %s over %s that denies all requests of other pods loses three calls',
    async (_name, transport, address) => {
      const { brake, isBlamedInCordon, world } = await withCalls(24, transport);
      makeOdd(world, address, (_request, from) => (podAt(from) === 'A' ? undefined : 481));
      expect([await isBlamedInCordon(10_000), brake.isHolding, world.cdrs.length]).toEqual([true, true, 3]);
    },
  );

  it.each([
    ['denies every OPTIONS', { OPTIONS: 481 }],
    ['accepts every OPTIONS', { OPTIONS: 200, INFO: 405 }],
    ['ignores all checks', { OPTIONS: 'ignore', INFO: 'ignore' }],
  ])('a PBX that denies re-INVITEs and %s loses three calls', async (_name, statuses) => {
    const { brake, isBlamedInCordon, world } = await withCalls(24);
    makeOdd(world, PBX, always({ ...statuses, INVITE: 481 }));
    expect([await isBlamedInCordon(10_000), brake.isHolding, world.cdrs.length]).toEqual([true, true, 3]);
  });

  it('a PBX that ends a call upon its re-INVITE stops a restart after a second trial', async () => {
    const { brake, calls, problems, run, world } = await withCalls(24);
    makeOdd(world, PBX, ({ callId, method }) => {
      if (method === 'INVITE') forget(calls.filter(({ name }) => name === callId));
    });
    const refusal = brake.rehearse();
    await run.run(10_000);
    expect([(await refusal)?.state, world.cdrs.length, problems()]).toEqual([
      'Holding',
      6,
      ['PeerNotFollowing'],
    ]);
  });

  it('a PBX that ignores other pods and all checks stops a cordon, and loses no call', async () => {
    const { brake, isBlamedInCordon, world } = await withCalls(24);
    makeOdd(world, PBX, ({ method }, from) =>
      podAt(from) === 'A' && method === 'INVITE' ? undefined : 'ignore',
    );
    expect([await isBlamedInCordon(200_000), brake.isHolding, world.cdrs]).toEqual([true, true, []]);
  });
});

describe.each([488, 491, 500])('Trace 158: a PBX refuses re-INVITEs with %i', (status) => {
  it('is not blamed if it accepts the retry', async () => {
    const { isBlamedInCordon, run, world } = await withCalls(24);
    const refused = new Set();
    makeOdd(world, PBX, ({ callId }) => (!refused.has(callId) && refused.add(callId) ? status : undefined));
    expect([await isBlamedInCordon(50_000), run.shares[0]]).toEqual([false, 0]);
  });

  it('stops a cordon if it refuses all retries', async () => {
    const { brake, isBlamedInCordon, run, world } = await withCalls(24);
    makeOdd(world, PBX, always({ INVITE: status }));
    expect([await isBlamedInCordon(50_000), brake.isHolding, run.shares[0]]).toEqual([true, true, 2]);
  });
});

it('Trace 159: a rebalance tries a failed peer again after ten minutes, and then after twenty', async () => {
  const { problems, run, world } = await withCalls(0);
  const statuses: { INVITE?: number } = { INVITE: 481 };
  await run.crash('C');
  await run.run(3_000);
  for (let index = 0; index < 160; index++) world.call('AB'[index % 2]);
  makeOdd(world, PBX, always(statuses));
  await run.run(2_000);
  await run.restart('C');
  await run.run(9 * MINUTE_MS);
  expect([world.cdrs.length, run.shares[2]]).toEqual([3, 0]);
  await run.run(20 * MINUTE_MS);
  expect([world.cdrs.length, run.shares[2]]).toEqual([6, 0]);
  delete statuses.INVITE;
  await run.run(5 * MINUTE_MS);
  expect([world.cdrs.length, run.shares[2], problems()]).toEqual([6, 2, []]);
}, 120_000);
