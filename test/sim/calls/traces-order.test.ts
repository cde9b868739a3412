import { describe, expect, it, jest } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { PLAIN_HABITS, type Habits } from './endpoints/phone-dialog.ts';
import { alongPath } from './endpoints/phones.ts';
import { describeViolations } from './judge.ts';
import { addressOf, PBX, PHONES } from './sip-network.ts';

async function start(habits: Partial<Habits> = {}): Promise<CallWorld> {
  const run = new CallWorld(1, 3, {}, { habits: { ...PLAIN_HABITS, ...habits }, transports: ['UDP', 'TCP'] });
  await run.run(4_000);
  return run;
}

async function harmIn(run: CallWorld): Promise<string[]> {
  await run.run(10_000);
  for (const { caller } of run.people.calls) caller.hangUp();
  return describeViolations({ violations: await run.finish() });
}

describe('Trace 84: a digit does not overtake one that waits at a stalled pod', () => {
  it('if its sender has been re-homed in between', async () => {
    const run = await start();
    const call = run.call('A');
    await run.run(1_000);
    call.caller.state.nextHop = addressOf('B', PHONES);
    run.proxy('A').loop.stop(4_000);
    call.caller.send('INFO');
    await run.run(2_000);
    call.caller.send('INFO');
    expect(await harmIn(run)).toEqual([]);
  });

  it('if that pod has the connection of its receiver', async () => {
    const run = await start({ usesTcp: true });
    const call = run.call('A');
    await run.run(1_000);
    run.move(call, 'B');
    await run.run(1_000);
    run.proxy('A').loop.stop(4_000);
    call.callee.send('INFO');
    await run.run(2_000);
    call.callee.send('INFO');
    expect(await harmIn(run)).toEqual([]);
  });

  /** The callee has registered at A, and B owns the call. */
  async function callToPhone(run: CallWorld): Promise<CallEnds> {
    const { people } = run;
    people.phones.register('alice', addressOf('A', PHONES));
    await run.run(1_000);
    const wishes = { ...alongPath(people.pbx.paths.get('alice')), isQuiet: true, ringMs: 0, status: 200 };
    const call = people.call(wishes, people.pbx);
    await run.run(1_000);
    run.move(call, 'B');
    await run.run(1_000);
    return call;
  }

  it.each([100, 300, 500, 700])(
    'if its receiver has registered at that pod, and it follows after %d ms',
    async (gapMs) => {
      const run = await start();
      const call = await callToPhone(run);
      run.proxy('A').loop.stop(4_000);
      call.caller.send('INFO');
      await run.run(gapMs);
      call.caller.send('INFO');
      expect(await harmIn(run)).toEqual([]);
    },
  );

  it.each([1_100, 1_200, 1_300])(
    'if its receiver sends to the owner after %d ms, and so gets another flow',
    async (gapMs) => {
      const run = await start();
      const call = await callToPhone(run);
      run.proxy('A').loop.stop(1_800);
      call.caller.send('INFO');
      await run.run(gapMs);
      call.callee.send('INFO');
      await run.run(100);
      call.caller.send('INFO');
      expect(await harmIn(run)).toEqual([]);
    },
  );
});

it('a digit that is held when its turn comes does not fall behind a later one that still waits for its own', async () => {
  const run = await start();
  const call = run.call('A');
  await run.run(1_000);
  const { calls, mesh } = run.proxy('A').pod;
  const [{ outbox }] = calls.values();
  const waits = [];
  for (let digit = 0; digit < 2; digit++) {
    outbox.after(
      (done) => waits.push(done),
      () => undefined,
    );
    call.caller.send('INFO');
    await run.run(20);
  }
  const isReady = jest.spyOn(mesh, 'isReady').mockReturnValue(false);
  waits[0]();
  isReady.mockRestore();
  await run.run(200);
  waits[1]();
  expect(await harmIn(run)).toEqual([]);
});

it('Trace 91: a former owner with an open exchange leaves new requests to the pod that has taken over', async () => {
  const run = await start({ isLax: true });
  const call = run.call('A');
  await run.run(1_000);
  call.caller.acknowledge = () => undefined;
  call.caller.reinvite('sendonly');
  await run.run(100);
  run.proxy('A').loop.stop(3_000);
  await run.run(5_000);
  call.caller.state.nextHop = addressOf('A', PHONES);
  call.caller.send('INFO');
  await run.run(1_000);
  expect([run.podOf(call.callee)]).toEqual(run.actors(call));
});

it('Trace 85: a pod without a lease repeats a digit that its own next one has overtaken', async () => {
  const run = await start();
  const call = run.call('A');
  await run.run(1_000);
  for (const pod of ['B', 'C']) run.world.node(pod).crash();
  await run.run(2_000);
  const statuses: number[] = [];
  for (const receiver of [{ receive: () => undefined }, run.people.pbx]) {
    run.sip.connect(PBX, receiver);
    call.caller.send('INFO', [], (status) => statuses.push(status));
    await run.run(200);
  }
  await run.run(2_000);
  expect(statuses).toEqual([200, 200]);
});

describe('Trace 86: a re-INVITE overtakes the first ACK', () => {
  /** The caller has the 200, and its ACKs get nowhere for a moment. */
  async function callWithoutAck(run: CallWorld): Promise<CallEnds> {
    const proxy = run.proxy('A');
    const receive = proxy.receive.bind(proxy);
    const untilMs = run.world.nowMs + 1_200;
    proxy.receive = (text, flow) =>
      !(text.startsWith('ACK') && run.world.nowMs < untilMs) && receive(text, flow);
    const call = run.call('A');
    await run.run(100);
    return call;
  }

  it('and gets 491 from the pod if that ACK has an answer', async () => {
    const run = await start({ offersLate: true });
    const call = await callWithoutAck(run);
    const { length } = run.sip.tap;
    call.caller.reinvite('sendonly');
    await run.run(20);
    const sent = run.sip.tap.slice(length).filter(({ isSent }) => !isSent);
    expect(sent.map(({ message }) => message.status)).toEqual([491]);
    expect(await harmIn(run)).toEqual([]);
  });

  it('and the BYE that waits for the ACK is still the cause of the end', async () => {
    const run = await start();
    const call = await callWithoutAck(run);
    call.callee.hangUp();
    call.caller.reinvite('sendonly');
    await run.run(5_000);
    expect(run.cdrs).toMatchObject([{ cause: 'bye', endedBy: 'callee' }]);
  });
});
