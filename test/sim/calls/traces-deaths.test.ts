import { beforeEach, describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { writeResponse, type SipText } from './endpoints/sip-text.ts';
import { describeViolations } from './judge.ts';
import { addressOf, PBX, PHONES } from './sip-network.ts';

let run: CallWorld;

async function start(settings = {}): Promise<void> {
  run = new CallWorld(1, 3, settings);
  await run.run(4_000);
}

/** Kills A as it sends such a message, so that nothing else leaves. */
function dieAt(isAim: (message: SipText) => boolean, withNode: boolean): void {
  run.sip.watchers.add(({ isSent, message }) => {
    if (isSent || !isAim(message)) return;
    run.sip.watchers.clear();
    run.world.node('A').crash(withNode);
  });
}

/** Keeps these messages from an endpoint for a time. */
async function lose(endpoint: string, isLost: (message: SipText) => boolean, forMs: number): Promise<void> {
  const real = endpoint === PBX ? run.people.pbx : run.people.phones;
  run.sip.connect(endpoint, {
    receive: (message, from) => {
      if (!isLost(message)) real.receive(message, from);
    },
  });
  await run.run(forMs);
  run.sip.connect(endpoint, real);
}

/** What the judge finds if the call goes on beyond all timeouts. */
async function harmOf(call: CallEnds): Promise<string[]> {
  await run.run(40_000);
  expect([call.caller?.isOver, call.callee?.isOver]).toEqual([false, false]);
  call.caller.hangUp();
  return describeViolations({ violations: await run.finish() });
}

describe.each([false, true])('a pod dies, with its node: %s', (withNode) => {
  beforeEach(() => start());

  it.each([
    ['100', ({ status }) => status === 100],
    ['INVITE', ({ isInitial, isRequest }) => isInitial && isRequest],
    ['180', ({ status }) => status === 180],
    ['200', ({ isInitial, isSuccess }) => isInitial && isSuccess],
  ])('Trace 95: as it sends the %s of a new call, and the two talk', async (_what, isAim) => {
    dieAt(isAim, withNode);
    expect(await harmOf(run.call('A', { ringMs: 2_000 }))).toEqual([]);
  });

  it('Trace 96: after a refusal that was lost, and the caller gets it from the next owner', async () => {
    run.call('A', { ringMs: 100, status: 486 });
    await lose(PHONES, ({ status }) => status === 486, 300);
    run.world.node('A').crash(withNode);
    await run.run(10_000);
    expect(describeViolations({ violations: await run.finish() })).toEqual([]);
    expect(new Set(run.cdrs.map(({ cdr, status }) => `${cdr} ${status}`)).size).toBe(1);
  });

  it('Trace 97: after an ACK that was lost, and the callee gets another one', async () => {
    const call = run.call('A');
    await lose(PBX, ({ method }) => method === 'ACK', 300);
    run.world.node('A').crash(withNode);
    expect(await harmOf(call)).toEqual([]);
  });
});

it('Trace 98: the only copy of a call is at a stalled pod, and its requests get no 481', async () => {
  await start({ replication: { factor: 1, saveToDisk: false } });
  const call = run.call('A');
  await run.run(1_000);
  const [{ record }] = run.proxy('A').pod.calls.values();
  const [standby] = run.proxy('A').pod.mesh.standbysInSync(record.shard);
  run.proxy(standby).loop.stop(6_000);
  run.world.node('A').crash();
  run.world.node('A').start();
  await run.run(4_000);
  call.caller.state.nextHop = addressOf('A', PHONES);
  call.caller.send('INFO');
  expect(await harmOf(call)).toEqual([]);
});

it('Trace 103: the ACK of a re-INVITE goes to a lost node, and the owner sends one instead', async () => {
  await start();
  const call = run.call('B');
  await run.run(1_000);
  run.world.node('A').crash(true);
  call.caller.reinvite('sendonly');
  call.caller.state.nextHop = addressOf('A', PHONES);
  await run.run(40_000);
  expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
});

it('Trace 95: a cancelled callee that ignores the re-INVITE rings again within two seconds', async () => {
  await start();
  const { pbx } = run.people;
  const { send } = run.sip.surroundings(PBX);
  let rings = 0;
  run.sip.connect(PBX, {
    receive: (message, from) => {
      if (message.isInitial) rings++;
      if (message.method === 'UPDATE') send(writeResponse(message, 500), from);
      else if (message.isInitial || message.method !== 'INVITE') pbx.receive(message, from);
    },
  });
  run.call('A', { ringMs: 10_000 });
  await run.run(1_000);
  run.world.node('A').crash();
  await run.run(2_000);
  expect(rings).toBe(2);
});
