import { beforeEach, describe, expect, it } from '@jest/globals';
import { parseMessage, serverKey } from '../../../src/sip/index.ts';
import { CallWorld } from './call-world.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { isNewCall, once } from './rules/history.ts';
import { addressOf, PBX, PHONES } from './sip-network.ts';

const CUTS = ['longCut', 'longDeaf', 'longMute'];

let run: CallWorld;

async function start(usesTcp = false): Promise<void> {
  run = new CallWorld(1, 3, {}, { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp } });
  await run.run(4_000);
}

/** The final responses that the phones have got to this method. */
function finals(method: string): number[] {
  return once(run.sip.wire)
    .filter(({ endpoint, isSent, message }) => endpoint === PHONES && !isSent && message.method === method)
    .map(({ message }) => message.status)
    .filter((status) => status >= 200);
}

/** The call of each INVITE that has reached the PBX. */
function rung(): string[] {
  return once(run.sip.wire.filter((entry) => !entry.isSent && isNewCall(entry))).map(
    ({ message }) => message.call,
  );
}

describe('Trace 108: a pod without a majority', () => {
  beforeEach(() => start());

  it.each(CUTS)('refuses new calls after 5 s of a %s, and takes them after the repair', async (kind) => {
    LASTING_FAILURES[kind](run, { pod: 'A', forMs: 8_000 });
    await run.run(6_000);
    run.call('A');
    await run.run(100);
    expect(finals('INVITE')).toEqual([503]);
    expect(run.pods.filter((pod) => run.proxy(pod).pod.placement.turnsAway())).toEqual(['A']);
    await run.run(4_000);
    run.call('A');
    await run.run(500);
    expect([finals('INVITE'), rung()]).toEqual([[503, 200], ['call1']]);
  });

  it('takes new calls if the other processes have provably ended', async () => {
    for (const pod of ['B', 'C']) run.world.node(pod).crash();
    await run.run(10_000);
    run.call('A');
    await run.run(500);
    expect(finals('INVITE')).toEqual([200]);
  });
});

describe('Trace 109: a call that only an isolated pod has', () => {
  it.each(CUTS)('is not denied by the others during a %s, and works afterwards', async (kind) => {
    await start();
    LASTING_FAILURES[kind](run, { pod: 'A', forMs: 50_000, breaksStreams: true });
    // A pod that hears the others soon learns that it has lost its shards.
    await run.run(kind === 'longMute' ? 900 : 2_000);
    const call = run.call('A');
    await run.run(15_000);
    call.caller.state.nextHop = addressOf('C', PHONES);
    call.caller.send('INFO');
    await run.run(31_000);
    call.caller.send('INFO');
    await run.run(10_000);
    expect(finals('INFO')).toEqual([503, 200]);
  });
});

describe('Trace 110: a pod that wakes up after 40 s', () => {
  it('rings nobody for an INVITE that has timed out, but takes one that is still repeated', async () => {
    await start();
    LASTING_FAILURES.longPause(run, { pod: 'A', forMs: 40_000 });
    run.call('A');
    await run.run(39_000);
    run.call('A');
    await run.run(8_000);
    expect([finals('INVITE'), rung()]).toEqual([[200], ['call1']]);
  });

  it('does not pass an INVITE that has timed out to the pod that had claimed it', async () => {
    await start();
    LASTING_FAILURES.longPause(run, { pod: 'A', forMs: 40_000 });
    run.call('A');
    await run.run(39_900);
    const [invite] = run.sip.wire.filter((entry) => entry.isSent && isNewCall(entry));
    run.proxy('A').pod.remote.add(serverKey(parseMessage(invite.message.text)), 'B');
    await run.run(8_000);
    expect(rung()).toEqual([]);
  });

  it('refuses an INVITE that has waited in a connection', async () => {
    await start(true);
    LASTING_FAILURES.longPause(run, { pod: 'A', forMs: 40_000 });
    run.call('A');
    await run.run(45_000);
    expect([finals('INVITE'), rung()]).toEqual([[503], []]);
  });

  it('rings nobody for an INVITE that it has read just before the stall', async () => {
    await start();
    run.proxy('A').loop.onMessage = () => LASTING_FAILURES.longPause(run, { pod: 'A', forMs: 40_000 });
    run.call('A');
    await run.run(55_000);
    expect(rung()).toEqual([]);
  });
});

describe('Trace 117: an isolated pod goes on to a callee that no copy names', () => {
  it.each(['longCut', 'longMute'])('and leaves the answer to the next owner during a %s', async (kind) => {
    run = new CallWorld(1, 3, { targets: [{ name: 'pbx', addresses: ['10.0.9.8:5060', PBX] }] });
    await run.run(4_000);
    const call = run.call('A');
    await run.run(3_500);
    LASTING_FAILURES[kind](run, { pod: 'A', forMs: 40_000 });
    await run.run(50_000);
    call.caller.send('INFO');
    await run.run(1_000);
    expect([finals('INFO'), run.people.pbx.liveDialogs.length]).toEqual([[200], 1]);
  });
});

it('Trace 118: a BYE goes around a deaf pod that has the connection of its receiver', async () => {
  await start(true);
  const call = run.call('A');
  await run.run(1_000);
  LASTING_FAILURES.longDeaf(run, { pod: 'A', forMs: 100_000 });
  await run.run(10_000);
  call.callee.state.nextHop = addressOf('C', PBX);
  call.callee.hangUp();
  await run.run(6_000);
  expect(call.caller.isOver).toBe(true);
});

it('Trace 124: an answered call reaches the next owner while that asks the hook again', async () => {
  const answers = [];
  const hookClientOf = (pod) => ({
    post: (_hook, _json, use) =>
      void answers.push(() => run.proxy(pod).loop.timer(() => use('{"targets":["pbx"]}'))),
  });
  const hook = { url: 'http://hook.test/', targets: ['pbx'], timeout: '2s' };
  run = new CallWorld(
    1,
    2,
    { routes: [{ from: 'public', to: 'pbx', via: 'trunk', hook }] },
    { hookClientOf, witnesses: ['W'] },
  );
  await run.run(4_000);
  run.call('A');
  await run.run(50);
  LASTING_FAILURES.longMute(run, { pod: 'A', forMs: 6_800 });
  answers[0]();
  await run.run(7_300);
  answers[1]();
  await run.run(5_000);
  expect([finals('INVITE'), rung(), run.people.pbx.liveDialogs.length]).toEqual([[200], ['call0'], 1]);
});
