import { describe, expect, test } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { makeOdd } from './odd-peers.ts';
import { addressOf, PHONES } from './sip-network.ts';

type Failure = (run: CallWorld, pod: string) => void;

const lose: Failure = (run, pod) => run.world.node(pod).crash(true);
const stall: Failure = (run, pod) => run.proxy(pod).loop.stop(4_000);

const COURSES = [
  ['are lost one after the other', lose, 5],
  ['stall one after the other', stall, 3],
] as const;

async function talking(pods: number) {
  const run = new CallWorld(1, pods);
  await run.run(10_000);
  const call = run.call('A');
  await run.run(10_000);
  return { run, call };
}

/** Lets the next pod that takes the call over fail at that moment, before it has sent anything. */
function failNextOwner(run: CallWorld, fail: Failure): void {
  let hasFailed = false;
  for (const pod of run.pods)
    run.proxy(pod).pod.calls.onAdded(() => {
      if (!hasFailed) run.proxy(pod).loop.stop(1);
      if (!hasFailed) run.world.network.after(0, () => fail(run, pod));
      hasFailed = true;
    });
}

/** By how much the time that is safe to bill exceeds the real end. */
async function excessMs(run: CallWorld, endMs: number): Promise<number> {
  await run.settle(() => run.people.areDone);
  expect(run.cdrs).toMatchObject([{ endGuessed: true }]);
  return Date.parse(run.cdrs[0].lastAlive) - endMs;
}

describe.each(COURSES)('Trace 186: two owners of a call %s', (_how, fail, pods) => {
  test('a BYE that went to the first one is not billed until the second failure', async () => {
    const { call, run } = await talking(pods);
    fail(run, 'A');
    await run.run(100);
    call.caller.hangUp();
    const endMs = run.world.nowMs;
    failNextOwner(run, fail);
    expect(await excessMs(run, endMs)).toBeLessThanOrEqual(0);
  });

  test('calls that still wait for their re-home at the second failure are not billed beyond the first one', async () => {
    const run = new CallWorld(1, pods, { rehoming: { legsPerSecond: 1 } });
    await run.run(10_000);
    const calls = Array.from({ length: 10 }, () => run.call('A'));
    await run.run(10_000);
    fail(run, 'A');
    for (const { caller } of calls) caller.hangUp();
    const endMs = run.world.nowMs;
    await run.run(3_000);
    fail(run, calls.flatMap((call) => run.actors(call))[0]);
    await run.settle(() => run.people.areDone);
    expect(run.cdrs.map(({ endGuessed }) => endGuessed)).toEqual(Array(10).fill(true));
    const excesses = run.cdrs.map(({ lastAlive }) => Date.parse(lastAlive) - endMs);
    expect(excesses.filter((excess) => excess > 0)).toEqual([]);
  });

  test.each([
    ['accepted its re-home', undefined],
    ['refused its re-home', 488],
    ['failed its re-home, and answered a later check', 500],
  ])('a caller that has %s (%s) is billed until that proof', async (_what, status) => {
    const { call, run } = await talking(pods);
    makeOdd(run, PHONES, ({ method }, from) => {
      if (method !== 'INVITE' || call.caller.isOver) return undefined;
      // The caller sends to the new owner all the same, so that it gets no further re-INVITE.
      call.caller.state.target = call.caller.state.target.replace(addressOf('A', PHONES), from);
      call.caller.state.nextHop = from;
      call.caller.send('INFO');
      return status;
    });
    fail(run, 'A');
    await run.run(status === 500 ? 380_000 : 30_000);
    fail(run, run.actors(call)[0]);
    await run.run(100);
    call.caller.hangUp();
    const endMs = run.world.nowMs;
    const excess = await excessMs(run, endMs);
    expect(excess).toBeLessThanOrEqual(0);
    expect(excess).toBeGreaterThan(-30_100);
  });
});
