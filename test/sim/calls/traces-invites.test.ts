import { describe, expect, it, jest } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { describeViolations } from './judge.ts';
import { addressOf, PHONES, podAt, SERVICE } from './sip-network.ts';
import { SiteWorld } from './sites/site-world.ts';

describe('Trace 70: a caller repeats its INVITE to another site while a pod stalls', () => {
  it('and there is one call', async () => {
    const run = await SiteWorld.start();
    run.calls.proxy('A').loop.stop(1_400);
    const call = run.calls.call('A', { to: SERVICE, ringMs: 2_000 });
    await run.run(200);
    run.calls.sip.servicePod = 'C';
    await run.run(5_000);
    call.caller.hangUp();
    expect(describeViolations({ violations: await run.finish() })).toEqual([]);
    expect(run.calls.cdrs).toMatchObject([{ pods: ['C'] }]);
  });
});

describe('Trace 71: a request of a call that began in a site that is cut off reaches another site', () => {
  it('and gets no 481, so the call goes on', async () => {
    const run = await SiteWorld.start();
    run.cut('fra');
    await run.run(10_000);
    const { caller } = await run.call('A');
    const statuses: number[] = [];
    caller.state.nextHop = addressOf('C', PHONES);
    caller.send('INFO', [], (status) => statuses.push(status));
    await run.run(9_000);
    expect([statuses, caller.isOver]).toEqual([[503], false]);
  });
});

describe('Trace 72: another pod has taken a ringing call over', () => {
  it('in another site, so the caller gets 503, nobody is rung again, and the healing brings no answer', async () => {
    const run = await SiteWorld.start({ pbx: 'public' });
    const call = await run.call('A', { ringMs: 3_000 });
    run.cut('fra');
    await run.run(50_000);
    run.heal();
    await run.run(5_000);
    const received = run.calls.sip.wire.filter(({ isSent, message }) => !isSent && message.isInitial);
    const summaries = new Set(received.map(({ message }) => String(message)));
    expect([...summaries].filter((each) => !each.startsWith('1'))).toEqual(['INVITE 1', '503 to INVITE 1']);
    expect(new Set(received.map(({ message }) => message.branch)).size).toBe(2);
    expect([call.callee.isOver, run.calls.cdrs]).toMatchObject([true, [{ status: 503, durationMs: 0 }]]);
  });

  it('and the first pod lets go of the call, though it has missed the 487', async () => {
    const run = new CallWorld(1);
    await run.run(4_000);
    run.call('A', { ringMs: 10_000 });
    await run.run(700);
    const { loop, pod } = run.proxy('A');
    pod.transactions.receiveResponse = () => true;
    loop.stop(8_000);
    await run.run(12_000);
    expect([pod.calls.size, run.cdrs]).toEqual([0, []]);
  });
});

it.each(['mask', 'pass'])(
  'Trace 99: a call is answered as a partition begins, and the other site leaves it alone; Call-IDs: %s',
  async (callId) => {
    const run = await SiteWorld.start({ pbx: 'public', settings: { topologyHiding: { callId } } });
    const call = run.calls.call('A', { ringMs: 600, provisional: [100] });
    await run.run(560);
    run.cut('fra');
    await run.run(20_000);
    expect([call.caller.isOver, call.callee.isOver]).toEqual([false, false]);
  },
);

it('Trace 100: a caller misses the 100 of a pod that stops, repeats its INVITE elsewhere, and there is one call', async () => {
  const run = new CallWorld(1);
  await run.run(4_000);
  run.sip.servicePod = 'A';
  run.sip.connect(PHONES, { receive: () => undefined });
  const call = run.call('A', { to: SERVICE, ringMs: 2_000 });
  await run.run(100);
  void run
    .proxy('A')
    .pod.newDrain(() => [])
    .run();
  await run.run(100);
  run.sip.servicePod = 'B';
  run.sip.connect(PHONES, run.people.phones);
  await run.run(5_000);
  call.caller.hangUp();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
  expect(run.cdrs).toHaveLength(1);
});

it('Trace 101: both sides of a partition answer one INVITE, and the second bill says that it is a guess', async () => {
  const run = await SiteWorld.start({ pbx: 'public' });
  run.cut('fra');
  await run.run(3_000);
  run.calls.proxy('A').loop.stop(700);
  const call = run.calls.call('A', { to: SERVICE, ringMs: 1_000 });
  await run.run(200);
  run.calls.sip.servicePod = 'C';
  await run.run(10_000);
  call.caller.hangUp();
  run.heal();
  await run.finish();
  const bills = run.calls.cdrs.map(({ answer, endGuessed, lastAlive }) => [endGuessed, lastAlive === answer]);
  expect(bills.sort()).toEqual([
    [false, false],
    [true, true],
  ]);
});

it('Trace 104: an answer reaches its caller only after a partition, and that second bill says that it is a guess', async () => {
  const run = await SiteWorld.start({ pbx: 'public' });
  const { people, sip } = run.calls;
  run.cut('fra');
  await run.run(3_000);
  sip.servicePod = 'C';
  sip.connect(PHONES, {
    receive: (message, from) => {
      if (podAt(from) !== 'C') people.phones.receive(message, from);
    },
  });
  const call = run.calls.call('C', { to: SERVICE, ringMs: 1_000 });
  await run.run(200);
  sip.servicePod = 'A';
  await run.run(10_000);
  run.heal();
  await run.run(8_000);
  sip.connect(PHONES, people.phones);
  await run.run(15_000);
  call.caller.hangUp();
  await run.finish();
  expect(run.calls.cdrs.map(({ endGuessed }) => endGuessed)).toEqual([true, false]);
});

it.each([
  ['arrives', false],
  ['is lost once', true],
])(
  'Trace 102: a load balancer changes pods after a lost 100, and the second bill says that it is a guess, if its 200 %s',
  async (_how, isLost) => {
    const run = new CallWorld(1);
    const deaf = { receive: () => undefined };
    await run.run(4_000);
    run.sip.servicePod = 'A';
    run.sip.connect(PHONES, deaf);
    const call = run.call('A', { to: SERVICE, ringMs: 2_000 });
    await run.run(200);
    run.sip.servicePod = 'B';
    run.sip.connect(PHONES, run.people.phones);
    await run.run(2_200);
    if (isLost) run.sip.connect(PHONES, deaf);
    await run.run(300);
    run.sip.connect(PHONES, run.people.phones);
    await run.run(2_500);
    call.caller.hangUp();
    await run.finish();
    expect(run.cdrs.map(({ endGuessed, pods }) => [pods[0], endGuessed])).toEqual([
      ['B', true],
      ['A', false],
    ]);
  },
);

it.each([
  ['the second one, and its bill says that it is a guess', 'B', [false, true]],
  ['the only one, and its bill is exact', 'A', [false]],
])('Trace 102: an answer that has waited for a claim is %s', async (_what, nextPod, guesses) => {
  const run = new CallWorld(1, 3, { failover: { suspectAfter: '10s' } });
  const { network } = run.world;
  const links = ['AB', 'AC', 'BA', 'CA'].map((pods) => [...pods]);
  await run.run(15_000);
  run.sip.servicePod = 'A';
  run.sip.connect(PHONES, { receive: () => undefined });
  const call = run.call('A', { to: SERVICE, ringMs: 200 });
  await run.run(100);
  for (const link of links) network.hang(...link);
  run.sip.servicePod = nextPod;
  run.sip.connect(PHONES, run.people.phones);
  await run.run(1_500);
  // A wins its claim when C renews its lease, without an answer of B.
  for (const link of links) if (link.includes('C')) network.heal(...link);
  await run.run(3_000);
  for (const link of links) network.heal(...link);
  await run.run(5_000);
  call.caller.hangUp();
  await run.finish();
  expect(run.cdrs.map(({ endGuessed }) => endGuessed).sort()).toEqual(guesses);
});

it.each([
  ['is a guess if a pod has just restarted, which may have challenged the INVITE', 1_000],
  ['is a guess at other times, too, since no ACK has confirmed it', 20_000],
])('Trace 105: the bill of an answer that its caller ignores %s', async (_what, sinceMs) => {
  const run = new CallWorld(1);
  await run.run(4_000);
  run.world.node('B').crash();
  await run.run(3_000);
  run.world.node('B').start();
  await run.run(sinceMs);
  run.call('A', { ringMs: 1_000 });
  await run.run(500);
  run.sip.connect(PHONES, { receive: () => undefined });
  await run.settle(() => run.cdrs.length > 0);
  expect(run.cdrs.map(({ status, endGuessed }) => [status, endGuessed])).toEqual([[200, true]]);
});

it('Trace 107: the repeat of an INVITE was forwarded to a pod that dies, and the refused call does not ring again', async () => {
  const run = new CallWorld(1);
  await run.run(4_000);
  const atB = { kind: 'pod', pod: 'B', shard: 'B1' };
  jest.spyOn(run.proxy('C').pod.placement, 'place').mockReturnValueOnce(atB);
  run.proxy('A').loop.stop(700);
  run.sip.servicePod = 'A';
  run.call('A', { to: SERVICE, ringMs: 300, status: 486 });
  await run.run(450);
  run.sip.servicePod = 'C';
  run.world.network.cut('C', 'B');
  await run.run(400);
  run.proxy('B').loop.stop(20_000);
  await run.run(25_000);
  run.world.network.healAll();
  expect(describeViolations({ violations: await run.finish() })).toEqual([]);
  expect(run.cdrs).toMatchObject([{ status: 486 }]);
});

it('Trace 80: a call that a hook routes as a partition begins does not wait for the other sites', async () => {
  const answers = [];
  const hookClientOf = () => ({ post: (_hook, _json, use) => void answers.push(use) });
  const hook = { url: 'http://hook.test/', targets: ['pbx'] };
  const settings = { routes: [{ from: 'public', to: 'pbx', via: 'trunk', hook }] };
  const run = await SiteWorld.start({ hookClientOf, settings });
  run.cut('fra');
  await run.run(500);
  const call = run.calls.call('A');
  await run.run(400);
  run.calls.proxy('A').loop.timer(() => answers[0]('{"targets":["pbx"]}'));
  await run.run(2_000);
  expect(run.calls.podOf(call.caller)).toBe('A');
});
