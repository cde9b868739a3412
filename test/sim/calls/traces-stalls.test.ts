import { beforeEach, describe, expect, it } from '@jest/globals';
import { RELIABLE } from '../network.ts';
import { describeViolations, type Rule } from './judge.ts';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { alongPath } from './endpoints/phones.ts';
import { addressOf, PHONES, podAt, SERVICE } from './sip-network.ts';

let run: CallWorld;

beforeEach(async () => {
  run = new CallWorld(1);
  await run.run(4_000);
});

async function talk(pod = 'A'): Promise<CallEnds> {
  const call = run.call(pod);
  await run.run(1_000);
  return call;
}

/** How often the PBX has got an INVITE that begins a call. */
function rings(): number {
  const invites = run.sip.wire.filter(
    ({ isSent, message }) => !isSent && message.isRequest && message.isInitial,
  );
  return new Set(invites.map(({ message }) => message.branch)).size;
}

/** Lets things settle and all callers hang up. The judge then finds nothing `except` for one rule, and each call has ended by its BYE. */
async function expectNoHarm(except?: Rule): Promise<void> {
  await run.run(15_000);
  for (const { caller } of run.people.calls) caller?.hangUp();
  const violations = (await run.finish()).filter(({ rule }) => rule !== except);
  expect(describeViolations({ violations })).toEqual([]);
  expect(run.cdrs.map(({ cause }) => cause)).toEqual(run.people.calls.map(() => 'bye'));
}

describe('Trace 34: a late record of the former owner', () => {
  it('does not make the new owner use a CSeq twice', async () => {
    const call = await talk();
    run.sip.conditions = { ...RELIABLE, delayMs: [300, 300] };
    for (const other of ['B', 'C']) {
      run.world.network.cut('A', other);
      run.world.network.cut(other, 'A');
    }
    call.caller?.send('INFO');
    run.world.runUntil(() => run.actors(call).some((pod) => pod !== 'A'), 5_000);
    await run.run(20);
    run.world.network.healAll();
    await expectNoHarm();
    expect(run.podOf(call.callee)).not.toBe('A');
  });
});

describe('Trace 35: the callee picks up while the pod is away', () => {
  beforeEach(async () => {
    run.call('A', { ringMs: 1_200, provisional: [100] });
    await run.run(700);
  });

  it.each([1_500, 5_000])('for %i ms, and is rung once', async (pauseMs) => {
    run.proxy('A').loop.stop(pauseMs);
    await expectNoHarm();
    expect(rings()).toBe(1);
  });

  it('for 12 s, and the next owner connects the call; the old answer does not reach the caller', async () => {
    run.proxy('A').loop.stop(12_000);
    await expectNoHarm();
    expect(rings()).toBe(1);
  });

  it('for good, and is rung again by a third pod if the next owner stalls, too', async () => {
    run.sip.conditions = { ...RELIABLE, delayMs: [50, 50] };
    // The answer then leaves before a standby has it, so the third pod asks who else has the INVITE.
    run.world.network.conditions = run.sip.conditions;
    run.world.node('A').crash();
    const cancel = () => run.sip.wire.find(({ message }) => message.method === 'CANCEL');
    while (!cancel()) await run.run(10);
    run.proxy(podAt(cancel().pod)).loop.stop(4_000);
    run.world.node('A').start();
    await expectNoHarm('a callee who has picked up is not rung again');
    expect(rings()).toBe(2);
  });

  it.each([false, true])(
    'for good, and the next owner connects the call; with its node: %s',
    async (isSilent) => {
      run.proxy('A').loop.stop(1_000);
      await run.run(600);
      run.world.node('A').crash(isSilent);
      await expectNoHarm();
      expect(rings()).toBe(1);
    },
  );
});

describe('Trace 36: a pod is slower than its calls arrive', () => {
  it('and takes no callee for silent', async () => {
    run.proxy('A').loop.messageMs = 40;
    for (let call = 0; call < 60; call++) run.call('A', { ringMs: 100 });
    await run.run(20_000);
    run.proxy('A').loop.messageMs = 0;
    for (const { caller } of run.people.calls) caller?.hangUp();
    expect(describeViolations({ violations: await run.finish() })).toEqual([]);
    const answered = run.cdrs.filter(({ rule }) => rule !== 'overload');
    expect(answered.map(({ status }) => status)).toEqual(Array(rings()).fill(200));
    expect(rings() + run.proxy('A').pod.overloadRefusals.recent).toBe(60);
    expect(rings()).toBeGreaterThanOrEqual(10);
  });
});

describe('Trace 37: the Service leads a repeated INVITE to another pod', () => {
  it.each(['before', 'after'])(
    'while the first one stalls %s reading it, and there is one call',
    async (when) => {
      const { loop } = run.proxy('A');
      if (when === 'before') loop.stop(1_400);
      else loop.onMessage = loop.stop.bind(loop, 1_400);
      run.call('A', { to: SERVICE, ringMs: 2_000 });
      await run.run(200);
      run.sip.servicePod = 'B';
      await expectNoHarm();
      expect(rings()).toBe(1);
    },
  );
});

describe('Trace 37: the Service leads a CANCEL to another pod', () => {
  it.each([3_000, 60_000])(
    'while the one with the call is away for %i ms, and the call ends',
    async (pauseMs) => {
      run.call('A', { to: SERVICE, ringMs: 20_000, cancelAfterMs: 2_500 });
      await run.run(700);
      run.proxy('A').loop.stop(pauseMs);
      run.sip.servicePod = 'B';
      await run.run(pauseMs);
      expect(describeViolations({ violations: await run.finish() })).toEqual([]);
      expect(run.cdrs).toMatchObject([{ cause: 'cancelled' }]);
    },
  );
});

describe('Trace 38: a BYE waits in the socket of a stalled owner', () => {
  it('and gets 200; the call has one CDR, which says who hung up', async () => {
    const call = await talk();
    run.proxy('A').loop.stop(4_000);
    call.caller?.hangUp();
    await expectNoHarm();
    expect(run.cdrs).toMatchObject([{ endedBy: 'caller' }]);
  });

  it('and gets 200 even if the next owner ends the call while the callee rejects its CSeq', async () => {
    const call = await talk();
    const { loop } = run.proxy('A');
    loop.onMessage = () => loop.stop(3_000);
    call.caller?.hangUp();
    await run.run(1_700);
    loop.messageMs = 100;
    await run.run(1_600);
    call.callee?.hangUp();
    await expectNoHarm();
    const rejections = run.sip.wire.filter(({ message }) => message.status === 500);
    expect(new Set(rejections.map(({ isSent }) => isSent))).toEqual(new Set([true]));
  });
});

describe('Trace 39: an owner stalls while another pod is about to leave', () => {
  it('and its shards go to the pod that stays; digits that have waited arrive', async () => {
    const call = await talk('B');
    run.proxy('A').pod.placement.isCordoned = true;
    run.proxy('B').loop.stop(3_000);
    call.callee?.send('INFO');
    await run.run(2_000);
    expect(['B1', 'B2'].map((shard) => run.world.actor(shard))).toEqual(['C', 'C']);
    call.callee?.send('INFO');
    await expectNoHarm();
  });
});

describe('Trace 40: the former owner answers a call', () => {
  it('and a request that reaches the new owner first waits for the record', async () => {
    const call = run.call('A', { ringMs: 1_500 });
    await run.run(100);
    const [{ record }] = run.proxy('A').pod.calls.values();
    run.world.node('A').call((mesh, nowMs) => mesh.handOver(record.shard, 'B', nowMs));
    await run.run(1_300);
    run.world.network.cut('A', 'B');
    await run.run(200);
    if (call.caller) call.caller.state.nextHop = addressOf('C', PHONES);
    call.caller?.send('INFO');
    await run.run(500);
    run.world.network.healAll();
    await expectNoHarm();
    expect(run.sip.wire.some(({ message }) => message.method === 'INFO' && message.isSuccess)).toBe(true);
  });
});

describe('Trace 40: the former owner accepts a registration', () => {
  it.each(['A', 'B', 'C'])('at %s, and the phone can be called', async (pod) => {
    run.sip.conditions = { ...RELIABLE, delayMs: [50, 50] };
    run.people.phones.register('alice', addressOf(pod, PHONES));
    await run.run(120);
    run.proxy(pod).loop.stop(3_000);
    await run.run(5_000);
    const path = run.people.pbx.paths.get('alice') ?? '';
    run.people.call({ ...alongPath(path), isQuiet: true, status: 200 }, run.people.pbx);
    await expectNoHarm();
    expect(rings()).toBe(1);
  });
});
