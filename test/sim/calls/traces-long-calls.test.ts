import { describe, expect, test } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { always, makeOdd, type Oddity } from './odd-peers.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { PBX, PHONES } from './sip-network.ts';

const MINUTE_MS = 60_000;
const IGNORING = always({ OPTIONS: 'ignore', INFO: 'ignore' });
const BLIND = always({ OPTIONS: 200, INFO: 405 });

const billedMinutes = ({ answer, lastAlive }) =>
  Math.floor((Date.parse(lastAlive) - Date.parse(answer)) / MINUTE_MS);

/** A call, and the methods of the requests that the pod has sent in it. */
async function start({ callee = always({}), pods = 1, settings = {} } = {}) {
  const run = new CallWorld(1, pods, settings);
  await run.run(4_000);
  const requests = [makeOdd(run, PHONES, always({})), makeOdd(run, PBX, callee)];
  const call = run.call('A');
  await run.run(1_000);
  const methods = () =>
    requests.map((each) =>
      each.filter((request) => request.callId === call.name).map(({ method }) => method),
    );
  return { run, call, requests, methods };
}

describe('Trace 185: by default', () => {
  test('a call gets no request in its first five minutes, and then one check in every five or six', async () => {
    const { call, methods, requests, run } = await start();
    await run.run(5 * MINUTE_MS - 2_000);
    expect(requests.flat()).toEqual([]);
    await run.run(14 * MINUTE_MS);
    expect(methods()).toEqual([Array(3).fill('OPTIONS'), Array(3).fill('OPTIONS')]);
    call.caller.hangUp();
    await run.run(1_000);
    expect(run.cdrs).toMatchObject([{ cause: 'bye', endGuessed: false }]);
  });

  test.each([[['caller']], [['callee']], [['caller', 'callee']]])(
    'a call that %j has left without a BYE ends within six minutes, and no time is safe to bill',
    async (sides) => {
      const { call, run } = await start();
      for (const side of sides) call[side].isOver = true;
      await run.run(6 * MINUTE_MS - 5_000);
      expect([call.caller.isOver, call.callee.isOver]).toEqual([true, true]);
      expect(run.cdrs).toMatchObject([{ cause: 'keep_alive', diagnosis: 'bye_lost', endGuessed: true }]);
      expect(billedMinutes(run.cdrs[0])).toBe(0);
    },
  );

  test.each([
    ['answers checks', always({})],
    ['ignores checks', IGNORING],
    ['accepts any OPTIONS', BLIND],
  ])('a caller that leaves is billed until its last check if the callee %s', async (_how, callee) => {
    const { call, run } = await start({ callee });
    await run.run(7 * MINUTE_MS);
    call.caller.isOver = true;
    await run.run(5 * MINUTE_MS);
    expect(run.cdrs).toMatchObject([{ cause: 'keep_alive', endGuessed: true }]);
    expect(billedMinutes(run.cdrs[0])).toBe(5);
  });

  test('the next owner checks a call that was taken over', async () => {
    const { call, run } = await start({ pods: 3 });
    run.world.node('A').crash();
    await run.run(10_000);
    call.callee.isOver = true;
    await run.run(6 * MINUTE_MS);
    expect([call.caller.isOver, run.cdrs.length]).toEqual([true, 1]);
  });

  function fallingSilent(): Oddity {
    let requests = 0;
    return () => (++requests > 2 ? 'ignore' : undefined);
  }

  test.each([
    ['ignores every check', IGNORING],
    ['ignores every request', () => 'ignore'],
    ['answers one check, and then falls silent', fallingSilent()],
    ['denies every check', always({ OPTIONS: 481, INFO: 481 })],
    ['denies every check, and ignores re-INVITEs', always({ OPTIONS: 481, INFO: 481, INVITE: 'ignore' })],
    ['denies every check, and refuses re-INVITEs', always({ OPTIONS: 481, INFO: 481, INVITE: 488 })],
    ['accepts any OPTIONS', BLIND],
    ['challenges every check', always({ OPTIONS: 401, INFO: 401 })],
    ['answers checks with 408', always({ OPTIONS: 408, INFO: 408 })],
    ['answers checks with 503', always({ OPTIONS: 503, INFO: 503 })],
  ])('a callee that %s keeps its call', async (_how, callee) => {
    const { call, methods, run } = await start({ callee });
    await run.run(30 * MINUTE_MS);
    expect([run.cdrs, call.caller.isOver, call.callee.isOver]).toEqual([[], false, false]);
    expect(methods()[1]).toContain('OPTIONS');
  });

  test('imitations of real servers keep their calls, over UDP and TCP, and get no second call', async () => {
    const plans = ['likeAsterisk', 'likeFreeSwitch', 'likeLiveKit', 'deniesOptions', 'farm', 'limitsOptions']
      .flatMap((habit) => [false, true].map((usesTcp) => ({ habits: [habit], usesTcp })))
      .map((plan, index) => ({ ...plan, id: index + 1, pods: [] }));
    const run = await PeerWorld.with(plans);
    const calls = run.peers.flatMap((peer) => [run.callTo(peer, 'A'), run.callFrom(peer, 'B')]);
    await run.run(12 * MINUTE_MS);
    expect(run.calls.cdrs).toEqual([]);
    for (const { caller } of calls) caller.hangUp();
    expect(await run.calls.finish()).toEqual([]);
  }, 120_000);
});

test('with checkLongCalls: false, a long call gets no request', async () => {
  const { requests, run } = await start({ settings: { calls: { checkLongCalls: false } } });
  await run.run(12 * MINUTE_MS);
  expect([requests.flat(), run.cdrs]).toEqual([[], []]);
});

test('calls.keepAlive takes the place of the default checks', async () => {
  const { methods, run } = await start({ settings: { calls: { keepAlive: { every: '1h' } } } });
  await run.run(20 * MINUTE_MS);
  for (const each of methods()) expect(each.length).toBeLessThanOrEqual(1);
});

describe('after a failover', () => {
  test.each([
    [{ keepAlive: { every: '10s', misses: 2 } }, true],
    [{}, false],
  ])(
    'the call of an only PBX that has fallen silent ends only by calls.keepAlive (%j)',
    async (calls, ends) => {
      const { call, run } = await start({ pods: 3, settings: { calls } });
      run.sip.connect(PBX, { receive: () => undefined });
      run.world.node('A').crash();
      await run.run(2 * MINUTE_MS);
      expect([call.caller.isOver, run.cdrs.length]).toEqual([ends, Number(ends)]);
    },
  );

  test.each([0, 6])(
    'a caller that has vanished after %i minutes is billed until its last proof',
    async (minutes) => {
      const { call, run } = await start({ pods: 3 });
      await run.run(minutes * MINUTE_MS);
      call.caller.isOver = true;
      await run.run(2 * MINUTE_MS);
      run.world.node('A').crash();
      await run.run(10_000);
      expect(run.cdrs.map(billedMinutes)).toEqual([minutes === 0 ? 0 : 5]);
    },
  );
});

test.each<[string, object, (call) => void]>([
  ['the callee hangs up', {}, (call) => call.callee.hangUp()],
  ['the call reaches its maxDuration', { calls: { maxDuration: '125s' } }, () => undefined],
])('the time since a caller has vanished is not safe to bill when %s', async (_how, settings, end) => {
  const { call, run } = await start({ settings });
  call.caller.isOver = true;
  await run.run(2 * MINUTE_MS);
  end(call);
  await run.run(10_000);
  expect(run.cdrs.map((cdr) => [cdr.endGuessed, billedMinutes(cdr)])).toEqual([[true, 0]]);
});
