import { describe, expect, it } from '@jest/globals';
import { cutBoth } from '../settled-world.ts';
import { CallWorld } from './call-world.ts';
import { describeViolations } from './judge.ts';
import { PBX, PHONES, SERVICE } from './sip-network.ts';

let run: CallWorld;

async function start(suspectAfterMs = 1_000, settings = {}): Promise<void> {
  run = new CallWorld(1, 3, { failover: { suspectAfter: `${suspectAfterMs}ms` }, ...settings });
  await run.run(3_000 + suspectAfterMs);
}

/** When the PBX has first got each INVITE that begins a call. */
function ringsMs(): number[] {
  const invites = run.sip.wire.filter(
    ({ isSent, message }) => !isSent && message.isRequest && message.isInitial,
  );
  return [...Map.groupBy(invites, ({ message }) => message.branch).values()].map(([first]) => first.atMs);
}

/** Stops a pod for 0.45 s in every 0.6 s. */
async function starve(pod: string, forMs: number): Promise<void> {
  for (let ms = 0; ms < forMs; ms += 600) {
    run.proxy(pod).loop.stop(450);
    await run.run(600);
  }
}

/** A pod stalls with an INVITE, whose retransmission rings at B. Then B stalls for 7 s. */
async function ringAtBWhileLateAt(pod: string, ringMs: number): Promise<void> {
  run.sip.servicePod = pod;
  run.proxy(pod).loop.stop(1_000);
  run.call(pod, { to: SERVICE, ringMs });
  await run.run(300);
  run.sip.servicePod = 'B';
  await run.run(600);
  expect(ringsMs()).toHaveLength(1);
  run.proxy('B').loop.stop(7_000);
  await run.run(25_000);
}

describe('Trace 183: a new call is late at A, and B is silent', () => {
  it.each([1_000, 4_000, 60_000])(
    'rings after 5 s, however slow A is, with suspectAfter %d ms',
    async (suspectAfterMs) => {
      await start(suspectAfterMs);
      await starve('A', 3_000);
      run.world.node('B').crash(true);
      const dialledMs = run.world.nowMs;
      run.proxy('A').loop.stop(1_000);
      run.call('A');
      await starve('A', 9_000);
      expect(ringsMs()).toHaveLength(1);
      expect(ringsMs()[0] - dialledMs).toBeGreaterThan(5_000);
      expect(ringsMs()[0] - dialledMs).toBeLessThan(7_500);
    },
  );

  it.each([
    ['rings', 20_000, 4_000],
    ['rings', 20_000, 10_000],
    ['is answered', 0, 10_000],
  ])(
    'does not ring again if it %s at B, which is back later (case %#)',
    async (_, ringMs, suspectAfterMs) => {
      await start(suspectAfterMs);
      await ringAtBWhileLateAt('A', ringMs);
      expect(ringsMs()).toHaveLength(1);
    },
  );

  it('does not ring again if only a third pod has the copy of the call at B', async () => {
    await start(10_000, { replication: { factor: 1 } });
    const [{ standbys }] = run
      .proxy('B')
      .pod.mesh.report()
      .shards.filter(({ shard }) => shard === 'B1');
    const late = standbys.includes('A') ? 'C' : 'A';
    run.proxy('B').pod.placement.nextShard = () => 'B1';
    await ringAtBWhileLateAt(late, 20_000);
    expect(ringsMs()).toHaveLength(1);
  });

  it('gets 503 long before its caller gives up, if a slow A has forwarded it to B', async () => {
    await start(60_000);
    run.proxy('A').pod.placement.place = () => ({ kind: 'pod', pod: 'B', shard: 'B1' });
    run.world.node('B').crash(true);
    run.call('A');
    await starve('A', 13_000);
    const toCaller = run.sip.wire.filter(({ endpoint, isSent }) => endpoint === PHONES && !isSent);
    expect(toCaller.map(({ message }) => message.status)).toContain(503);
  });
});

describe('Trace 184: suspectAfter is long', () => {
  it.each([4_000, 10_000])(
    'an answer at the start of a partition waits, although the lease holds, with suspectAfter %d ms',
    async (suspectAfterMs) => {
      await start(suspectAfterMs);
      const call = run.call('A', { ringMs: 700 });
      await run.run(600);
      for (const other of ['B', 'C']) cutBoth(run.world, 'A', other);
      await run.run(suspectAfterMs + 12_000);
      run.world.network.healAll();
      await run.run(10_000);
      expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
      call.caller.hangUp();
      expect(describeViolations({ violations: await run.finish() })).toEqual([]);
    },
  );

  it('the calls of a silent pod count towards a limit until they have their next owner', async () => {
    await start(10_000, { targets: [{ name: 'pbx', addresses: [PBX], maxCalls: 1 }] });
    run.call('A');
    await run.run(2_000);
    run.world.node('A').crash(true);
    await run.run(6_000);
    run.call('B');
    await run.run(1_000);
    expect(run.cdrs.map(({ cause }) => cause)).toEqual(['refused']);
    expect(ringsMs()).toHaveLength(1);
  });

  it('a restarted pod is ready at once, but settled only when it can vote', async () => {
    await start(10_000);
    run.world.node('A').crash();
    await run.run(500);
    run.world.node('A').start();
    const reasons = (): string[] => {
      const { pod, readiness } = run.proxy('A');
      return [readiness.unreadyReason(pod.mesh.report()), readiness.unsettledReason(pod.mesh.report())];
    };
    await run.run(5_000);
    expect(reasons()).toEqual(['', expect.stringContaining('no vote until')]);
    await run.run(6_000);
    expect(reasons()).toEqual(['', '']);
  });
});
