import { describe, expect, test } from '@jest/globals';
import { CDR_PREFIX } from '../../../src/proxy/cdr/cdr-record.ts';
import { cdrsIn } from '../../../src/proxy/cdr/recent-cdrs.ts';
import { useCallFile } from '../call-file.ts';
import { CallWorld } from './call-world.ts';
import { SimReceiver } from './sim-receiver.ts';
import { addressOf, PHONES } from './sip-network.ts';

/** Pod A has had a call and a busy callee while the receiver was down. */
async function withWaitingCdrs(settings = {}): Promise<[CallWorld, SimReceiver]> {
  const run = new CallWorld(1, 3, settings);
  const receiver = new SimReceiver(run.world.network);
  receiver.state = 'down';
  for (const pod of run.pods) receiver.serve(run.proxy(pod));
  await run.run(4_000);
  const call = run.call('A');
  run.call('A', { status: 486 });
  await run.run(1_000);
  call.caller.hangUp();
  await run.run(1_000);
  return [run, receiver];
}

test.each(['dies', 'drains'])('CDRs reach a receiver that is down while their pod %s', async (how) => {
  const [run, receiver] = await withWaitingCdrs();
  if (how === 'drains') {
    void run
      .proxy('A')
      .pod.newDrain(() => [])
      .run();
    await run.run(20_000);
  }
  run.world.node('A').crash();
  await run.run(10_000);
  receiver.state = 'up';
  await run.run(10_000);
  expect(receiver.rows.map(({ cause }) => cause)).toEqual(['rejected', 'bye']);
});

test('when all pods stop and no disk stays, the one with CDRs waits for the receiver', async () => {
  const [run, receiver] = await withWaitingCdrs({
    drain: { deletionWait: '5m' },
    replication: { saveToDisk: false },
  });
  const stopped: string[] = [];
  for (const name of run.pods)
    void run
      .proxy(name)
      .pod.newDrain(() => [])
      .run()
      .then(() => stopped.push(name));
  await run.run(45_000);
  expect(stopped).toEqual([]);
  receiver.state = 'up';
  await run.run(45_000);
  expect([stopped.length, receiver.rows.length]).toEqual([3, 2]);
});

/** The pods end one after the other. Returns how many last CDRs each has found. */
async function lastCdrsOf(run: CallWorld, pods: string, gapMs: number): Promise<number[]> {
  const counts: number[] = [];
  for (const name of pods) {
    for (const each of pods.slice(counts.length))
      run.proxy(each).pod.messenger.broadcast({ kind: 'leaving', hasCalls: false });
    await run.run(100);
    const copies = run.world.node(name).mesh.journal.copies(CDR_PREFIX);
    counts.push(run.proxy(name).pod.lastCdrs.find(copies).length);
    await run.run(150);
    run.world.node(name).crash();
    await run.run(gapMs);
  }
  return counts;
}

test.each(['ABC', 'ACB', 'BAC', 'BCA', 'CAB', 'CBA'])(
  'pods that all stop, in the order %s, count each waiting CDR once',
  async (order) => {
    for (const gapMs of [0, 2_000]) {
      const [run] = await withWaitingCdrs();
      const counts = await lastCdrsOf(run, order, gapMs);
      expect(counts.filter(Boolean)).toEqual([2]);
    }
  },
);

test('a pod that stops counts no CDR of which a pod that stays has a copy', async () => {
  const [run] = await withWaitingCdrs();
  expect([await lastCdrsOf(run, 'A', 3_000), await lastCdrsOf(run, 'BC', 0)].map(sum)).toEqual([0, 2]);
});

test('a standby without a majority counts the CDRs of a pod that has crashed', async () => {
  const [run] = await withWaitingCdrs({ replication: { factor: 2 } });
  for (const name of 'AB') run.world.node(name).crash();
  await run.run(3_000);
  expect(await lastCdrsOf(run, 'C', 0)).toEqual([2]);
});

function sum(counts: number[]): number {
  return counts.reduce((all, count) => all + count);
}

test('the ended calls of a pod that stops go to one that stays, past one that stops, too', async () => {
  const [run] = await withWaitingCdrs();
  for (const pod of 'BA') void run.proxy(pod).pod.historyHandover.run();
  await run.run(3_000);
  expect(
    run.pods.map((pod) => run.proxy(pod).pod.recentCdrs.blocks.flatMap((block) => cdrsIn(block)).length),
  ).toEqual([0, 0, 2]);
});

describe('the CDR of a call whose caller hangs up at 10 s', () => {
  async function cdrAfter(disturb: (run: CallWorld) => void, pods = 3) {
    const run = new CallWorld(1, pods);
    const file = useCallFile(run.world.node('A'), run.world.network);
    await run.run(4_000);
    const call = run.call('A');
    await run.run(5_900);
    disturb(run);
    await run.run(100);
    call.caller.hangUp();
    if (pods === 1) {
      await run.run(9_000);
      run.world.node('A').start();
      useCallFile(run.world.node('A'), run.world.network, file.pieces);
    }
    await run.settle(() => run.people.areDone);
    const [{ answer, end, endGuessed, lastAlive }] = run.cdrs;
    return {
      endGuessed,
      answerMs: Date.parse(answer),
      endMs: Date.parse(end),
      aliveMs: Date.parse(lastAlive),
    };
  }

  test('is certain without a fault, and alive until its end', async () => {
    const { aliveMs, endGuessed, endMs } = await cdrAfter(() => undefined);
    expect([endGuessed, aliveMs]).toEqual([false, endMs]);
  });

  test('is certain if the call was re-homed before', async () => {
    const { endGuessed } = await cdrAfter((run) => {
      run.world.node('A').crash();
      run.world.run(2_000);
    });
    expect(endGuessed).toBe(false);
  });

  test('is a guess without any safe time if its BYE is lost with a node, since the caller may have vanished before', async () => {
    const { aliveMs, answerMs, endGuessed } = await cdrAfter((run) => run.world.node('A').crash(true));
    expect([endGuessed, aliveMs]).toEqual([true, answerMs]);
  });

  test('is a guess, with its last sign of life, if its pod stalls just before', async () => {
    const { aliveMs, endGuessed } = await cdrAfter((run) => run.proxy('A').loop.stop(4_000));
    expect(endGuessed).toBe(true);
    expect(aliveMs).toBeGreaterThan(9_000);
    expect(aliveMs).toBeLessThanOrEqual(10_000);
  });

  test.each([1, 5])(
    'Trace 106: is a guess if the BYE has waited at a pod behind %d digits',
    async (digits) => {
      const { aliveMs, endGuessed } = await cdrAfter((run) => {
        run.proxy('A').loop.stop(4_500);
        for (let digit = 0; digit < digits; digit++) run.people.calls[0].caller.send('INFO');
      });
      expect(endGuessed).toBe(true);
      expect(aliveMs).toBeLessThanOrEqual(10_000);
    },
  );

  test('does not bill the time in which the only pod was down', async () => {
    const { aliveMs, answerMs, endGuessed, endMs } = await cdrAfter((run) => run.world.node('A').crash(), 1);
    expect([endGuessed, endMs > 19_000, answerMs <= aliveMs && aliveMs <= 10_000]).toEqual([
      true,
      true,
      true,
    ]);
  });
});

test('a call ends when its BYE arrives, although that waits behind digits whose copies nobody acknowledges', async () => {
  const run = new CallWorld(1, 3, { replication: { protectTimeout: '200ms' } });
  await run.run(4_000);
  const call = run.call('A');
  await run.run(5_900);
  for (const standby of ['B', 'C']) run.proxy(standby).loop.stop(4_000);
  await run.run(100);
  for (let digit = 0; digit < 10; digit++) call.caller.send('INFO');
  call.caller.hangUp();
  await run.settle(() => run.people.areDone);
  const [{ end, endGuessed }] = run.cdrs;
  expect([endGuessed, Math.floor(Date.parse(end) / 100)]).toEqual([false, 100]);
});

test.each(['A', 'B'])(
  'Trace 106: the end of a call of A is a guess if its BYE waits in the socket of %s',
  async (pod) => {
    const run = new CallWorld(1);
    await run.run(4_000);
    const call = run.call('A');
    await run.run(6_000);
    const { loop } = run.proxy(pod);
    loop.messageMs = 4;
    // The response to this waits there, too.
    call.callee.send('INFO');
    await run.run(5);
    call.caller.state.nextHop = addressOf(pod, PHONES);
    const stranger = { listener: 'public', transport: 'UDP', address: '198.51.100.7', port: 5060 } as const;
    for (let count = 0; count < 2_000; count++) run.proxy(pod).receive('junk', stranger);
    await run.run(600);
    call.caller.hangUp();
    await run.settle(() => run.people.areDone);
    const [{ end, endGuessed, lastAlive }] = run.cdrs;
    expect([endGuessed, Date.parse(end) > 11_500]).toEqual([true, true]);
    expect(Date.parse(lastAlive)).toBeLessThan(11_000);
  },
);

test('after a restart, a call whose BYE was lost is known to have been up until its last check', async () => {
  const run = new CallWorld(1, 1);
  const file = useCallFile(run.world.node('A'), run.world.network);
  await run.run(4_000);
  const call = run.call('A');
  await run.run(400_000);
  run.world.node('A').crash();
  call.caller.hangUp();
  await run.run(40_000);
  run.world.node('A').start();
  useCallFile(run.world.node('A'), run.world.network, file.pieces);
  await run.settle(() => run.people.areDone);
  expect(run.cdrs).toMatchObject([{ cause: 'left', endGuessed: true }]);
  expect(Date.parse(run.cdrs[0].lastAlive)).toBeGreaterThan(300_000);
  expect(Date.parse(run.cdrs[0].lastAlive)).toBeLessThanOrEqual(330_000);
});
