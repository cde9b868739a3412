import { describe, expect, it } from '@jest/globals';
import { meshProblems } from '../../../src/proxy/admin/problems/mesh-problems.ts';
import { SURVEY_MS } from '../../../src/proxy/routing/paths/surveys.ts';
import { CallWorld } from './call-world.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { SimService } from './sim-service.ts';
import { SERVICE } from './sip-network.ts';

const AT_A = { pod: 'A', peer: 'B', forMs: 12_000 };
/** The record of such a call does not fit into a small packet. */
const LARGE = { fields: [['Subject', 'x'.repeat(1_000)]] };

let run: CallWorld;

async function start(pods = 3) {
  run = new CallWorld(1, pods);
  await run.run(4_000);
  new SimService(run).start();
  await run.run(1_000);
}

const reportOf = (pod) => run.proxy(pod).pod.mesh.report();
const ready = () => run.pods.filter((pod) => run.proxy(pod).unreadyReason() === '').join('');
const settled = () =>
  run.pods.filter((pod) => run.proxy(pod).readiness.unsettledReason(reportOf(pod)) === '').join('');
const problemsOf = (pod) =>
  meshProblems(reportOf(pod), run.proxy(pod).pod.config).map(({ kind, subject }) => [kind, subject]);

async function lowerMtu(...pods) {
  for (const pod of pods) LASTING_FAILURES.mtu(run, { pod, forMs: 20_000 });
  const calls = run.pods.map((pod) => run.call(pod, LARGE));
  await run.run(7_000);
  return calls;
}

describe('the healthy pods stay ready', () => {
  it.each(['mtu', 'link', 'longCut', 'longDeaf', 'longMute', 'longPause', 'crash'])(
    'at every moment of the failure %s of another pod, and of its repair',
    async (kind) => {
      await start();
      if (kind === 'crash') run.world.node('A').crash();
      else LASTING_FAILURES[kind](run, AT_A);
      for (const pod of run.pods) run.call(pod, LARGE);
      const reasons = new Set();
      for (let step = 0; step < 180; step++) {
        await run.run(100);
        for (const pod of ['B', 'C']) reasons.add(run.proxy(pod).unreadyReason());
      }
      expect([...reasons]).toEqual(['']);
      // One end of a link has stepped back, and returns after three surveys.
      if (kind === 'link') await run.run(3 * SURVEY_MS);
      expect(settled()).toContain(kind === 'crash' ? 'BC' : 'ABC');
    },
  );

  it.each(['longCut', 'longDeaf', 'longMute'])('and a pod with the failure %s does not', async (kind) => {
    await start();
    LASTING_FAILURES[kind](run, AT_A);
    await run.run(2_500);
    expect(ready()).toBe('BC');
  });
});

describe('a pod whose mesh path passes only small packets', () => {
  it('is the only unready one, unsettles all, and is named by all', async () => {
    await start();
    await lowerMtu('A');
    expect([ready(), settled()]).toEqual(['BC', '']);
    expect(run.proxy('A').unreadyReason()).toBe('mesh stuck: the TCP connection with B, C carries no data');
    expect(problemsOf('B')).toEqual([['MeshStuck', 'A and B']]);
    expect(problemsOf('A')).toEqual([
      ['MeshStuck', 'A and B'],
      ['MeshStuck', 'A and C'],
      ['NoCopy', undefined],
    ]);
  });

  it('counts as no copy, and has none, in its status', async () => {
    await start();
    await lowerMtu('A');
    const copies = run.pods.map((pod) => reportOf(pod).shards.find(({ role }) => role === 'owner'));
    expect(copies.map(({ standbysInSync }) => standbysInSync)).toEqual([[], ['C'], ['B']]);
  });

  it('keeps its calls, gets no new ones from the Service, and returns after the repair', async () => {
    await start();
    const calls = await lowerMtu('A');
    calls.push(run.call('A', { ...LARGE, to: SERVICE }), run.call('A', LARGE));
    await run.run(1_000);
    expect(calls.flatMap((call) => run.actors(call))).toEqual(['A', 'B', 'C', 'B', 'A']);
    await run.run(15_000);
    expect([ready(), settled(), run.pods.flatMap(problemsOf)]).toEqual(['ABC', 'ABC', []]);
    for (const call of calls) call.caller.hangUp();
    expect(await run.finish()).toEqual([]);
  });

  it('neither keeps a restarted pod unready, nor gets new calls from it', async () => {
    await start();
    await lowerMtu('A');
    run.world.node('B').crash();
    run.world.node('B').start();
    await run.run(9_000);
    expect(ready()).toBe('BC');
    const calls = Array.from({ length: 8 }, () => run.call('B', LARGE));
    await run.run(1_000);
    expect(calls.map((call) => run.actors(call).join())).toEqual(
      calls.map(() => expect.stringMatching(/^[BC]$/)),
    );
  });

  it('stays ready if all pods are alike', async () => {
    await start();
    await lowerMtu('A', 'B', 'C');
    expect([ready(), settled()]).toEqual(['ABC', '']);
  });

  it('is the only unready one of five, although it has copies with only some of them', async () => {
    await start(5);
    await lowerMtu('A');
    expect(ready()).toBe('BCDE');
  });
});
