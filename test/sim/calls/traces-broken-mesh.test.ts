import { describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { SimService } from './sim-service.ts';
import { SERVICE } from './sip-network.ts';

/** The record of such a call does not fit into a small packet. */
const LARGE = { fields: [['Subject', 'x'.repeat(1_000)]] };

/** Each pod has a call whose caller sends to the Service. */
async function behindService(pods = 3) {
  const contactOf = (_pod, listener) => (listener === 'public' ? SERVICE : undefined);
  const run = new CallWorld(1, pods, {}, { contactOf });
  await run.run(4_000);
  new SimService(run).start();
  await run.run(1_000);
  const calls = run.pods.map((pod) => run.call(pod));
  await run.run(2_000);
  return { run, calls };
}

const unready = (run) => run.pods.filter((pod) => run.proxy(pod).unreadyReason() !== '');

async function expectHangUps(run, calls) {
  expect(calls.flatMap((call) => run.actors(call))).toHaveLength(calls.length);
  for (const call of calls) call.caller.hangUp();
  await run.run(2_000);
  expect(calls.flatMap((call) => run.actors(call))).toEqual([]);
}

describe('Trace 115: one end of a broken link steps back, and all calls have signalling', () => {
  it.each([
    ['A', 3, ['AB', 'BA']],
    ['A', 5, ['AB', 'BA']],
    ['A', 3, ['BA']],
    ['B', 3, ['AB']],
  ])('%s of %d pods, if packets are lost along %j', async (pod, count, links) => {
    const { calls, run } = await behindService(count);
    for (const link of links) run.world.network.hang(...link);
    const seen = new Set();
    for (let second = 0; second < 60; second++) {
      await run.run(1_000);
      for (const each of unready(run)) seen.add(each);
    }
    expect([...seen]).toEqual([pod]);
    expect(run.proxy(pod).unreadyReason()).toMatch(/^stepped back: it cannot hear pod [AB], but other/);
    await expectHangUps(run, calls);
    for (const link of links) run.world.network.heal(...link);
    await run.run(15_000);
    expect([unready(run), await run.finish()]).toEqual([[], []]);
  });
});

describe('Trace 116: a pod with stuck streams resigns if its callers send to the Service', () => {
  it('so that its calls have signalling, and the one without a copy outlasts the fault', async () => {
    const { calls, run } = await behindService();
    LASTING_FAILURES.mtu(run, { pod: 'A', forMs: 60_000 });
    const uncopied = run.call('A', LARGE);
    await run.run(15_000);
    expect([unready(run), run.actors(calls[0])]).toEqual([['A'], [expect.stringMatching(/[BC]/)]]);
    await expectHangUps(run, calls);
    await run.run(55_000);
    await expectHangUps(run, [uncopied]);
    expect([unready(run), await run.finish()]).toEqual([[], []]);
  });
});
