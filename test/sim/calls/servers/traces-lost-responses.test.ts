import { describe, expect, it } from '@jest/globals';
import { expectDigits } from '../path-world.ts';
import { targetOf } from '../peers/peer-plan.ts';
import { PeerWorld } from '../peers/peer-world.ts';
import { PBX, podAt } from '../sip-network.ts';
import { Agent } from './agent.ts';
import { ServerWorld } from './server-world.ts';

const DESK = '198.51.100.50:5060';

/** Connects a server, and returns the INVITEs that it takes for a new call, without their retransmissions. */
function newCallsAt({ sip }, agent) {
  const invites = new Map();
  sip.connect(agent.address, {
    receive: (message, from) => {
      const isInvite = message.isRequest && message.method === 'INVITE';
      if (isInvite && !agent.phones.dialogOf(message)) invites.set(message.branch, message);
      agent.receive(message, from);
    },
  });
  return () => [...invites.values()];
}

function requestsAt({ sip }, { address }, method) {
  return sip.wire.filter(
    ({ endpoint, isSent, message }) =>
      endpoint === address && !isSent && message.isRequest && message.method === method,
  );
}

function headerNamesOf({ text }) {
  return new Set(text.split('\r\n\r\n')[0].match(/(?<=\r\n)[\w-]+(?=:)/g));
}

describe('Trace 154: a pod dies while the party of a transfer rings, which takes any INVITE for a new call', () => {
  async function killedWhileRinging({ isMachineLost = false, query = '', target = {}, ...wishes } = {}) {
    const rewrite = { setHeaders: [{ name: 'X-Tenant', value: 'blue' }] };
    const targets = [
      { name: 'pbx', addresses: [PBX], transfers: 'Handle' },
      { name: 'desk', addresses: [DESK], transfers: 'Handle', rewrite, ...target },
    ];
    const routes = [
      { from: 'public', to: 'pbx', via: 'trunk' },
      { from: 'trunk', to: 'desk', via: 'public' },
    ];
    const { calls: world } = await PeerWorld.with([], { settings: { routes, targets } });
    const plan = { consents: false, provisional: [100, 180], ringMs: 10_000, answered: () => undefined };
    const habits = { ringsForUnknownDialog: true, acceptsAllOptions: true };
    const desk = new Agent(world.sip.surroundings(DESK), () => ({ ...plan, ...wishes }), habits);
    const newCalls = newCallsAt(world, desk);
    const call = world.call('A');
    await world.run(2_000);
    call.callee.send('REFER', [
      ['Refer-To', `<sip:${call.name}@desk.test?X-Ticket=42${query}>`],
      ['Referred-By', '<sip:bot@pbx.test>'],
    ]);
    await world.run(1_000);
    world.world.node('A').crash(isMachineLost);
    const result = () => requestsAt(world, { address: PBX }, 'NOTIFY').at(-1).message.body.slice(8, 11);
    return { call, desk, newCalls, result, world };
  }

  it.each([[[100, 180]], [[183]]])(
    'a party that responds with %j gets one more call, which has all headers',
    async (provisional) => {
      const { call, desk, newCalls, result, world } = await killedWhileRinging({ provisional });
      await world.run(20_000);
      expect([newCalls().length, desk.phones.liveDialogs.length, result()]).toEqual([2, 1, '200']);
      const [first, last] = newCalls();
      const names = ['X-Ticket', 'X-Tenant', 'Referred-By', 'Allow'];
      expect(names.map((name) => last.get(name))).toEqual([
        '42',
        'blue',
        '<sip:bot@pbx.test>',
        first.get('Allow'),
      ]);
      expect([...headerNamesOf(last)]).toEqual(expect.arrayContaining([...headerNamesOf(first)]));
      [call.callee] = desk.phones.liveDialogs;
      await expectDigits(world, [call]);
      call.caller.hangUp();
      await world.run(1_000);
      expect([call.callee.isOver, world.cdrs.map(({ status }) => status)]).toEqual([true, [200, 200]]);
    },
  );

  it.each([
    ['its refusal', { status: 486 }, '486'],
    ['the end of the time for its answer', { target: { timeouts: { answer: '6s' } } }, '408'],
    ['the end of the time in Refer-To', { query: '&Expires=8' }, '408'],
  ])('the referrer keeps the call after %s', async (_name, wishes, status) => {
    const { call, desk, newCalls, result, world } = await killedWhileRinging(wishes);
    await world.run(20_000);
    expect([newCalls().length, desk.phones.liveDialogs, result()]).toEqual([2, [], status]);
    await expectDigits(world, [call]);
  });

  it('a pod that hands the call over cancels that call, so one agent stays', async () => {
    const { call, desk, result, world } = await killedWhileRinging();
    await world.run(5_000);
    const [owner, next] = world.actors(call)[0] === 'B' ? ['B', 'C'] : ['C', 'B'];
    for (const shard of ['A1', 'A2'])
      world.world.node(owner).call((mesh, nowMs) => mesh.handOver(shard, next, nowMs));
    await world.run(25_000);
    expect([world.actors(call), requestsAt(world, desk, 'CANCEL').length]).toEqual([[next], 3]);
    expect([desk.phones.liveDialogs.length, result()]).toEqual([1, '200']);
  });

  it('a party that had picked up is not called again', async () => {
    const { desk, newCalls, result, world } = await killedWhileRinging({
      isMachineLost: true,
      ringMs: 1_100,
    });
    await world.run(20_000);
    expect([newCalls().length, desk.phones.liveDialogs.length, result()]).toEqual([1, 1, '200']);
  });

  it('the BYE of the caller cancels that call', async () => {
    const { call, desk, newCalls, world } = await killedWhileRinging();
    await world.run(6_000);
    call.caller.hangUp();
    await world.run(14_000);
    expect([newCalls().length, desk.phones.liveDialogs]).toEqual([2, []]);
  });
});

it('Trace 154: a pod dies while the new server of a call rings, and that server gets one more call', async () => {
  const servers = new ServerWorld(1);
  const { run } = servers;
  const [first, { address }, third] = servers.agents;
  const plan = { consents: true, provisional: [100, 180], ringMs: 3_000, answered: () => undefined };
  const habits = { ringsForUnknownDialog: true, acceptsAllOptions: true };
  const second = new Agent(run.sip.surroundings(address), () => plan, habits);
  const newCalls = newCallsAt(run, second);
  servers.drain(second, third);
  await run.run(4_000);
  servers.call('A');
  await run.run(1_000);
  servers.drain(first, third);
  await run.run(1_500);
  expect(newCalls()).toHaveLength(1);
  run.world.node('A').crash();
  await run.run(20_000);
  expect([newCalls().map(headerNamesOf), second.phones.liveDialogs.length]).toEqual([
    Array(2).fill(headerNamesOf(newCalls()[0])),
    1,
  ]);
});

describe.each([
  ['UDP', false],
  ['TCP', true],
])('Trace 180: the new server of a call rings over %s through a gateway that is lost:', (_name, usesTcp) => {
  /** The owner A reaches the new server only through another pod. */
  async function loseGateway(ringMs, habits = []) {
    const plan = { id: 1, habits: ['admitsSomePods', ...habits], pods: ['B', 'C'], usesTcp, isProbed: true };
    const { addresses, probe } = targetOf(plan);
    const replacement = { calls: 'All', giveUpAfter: '30s' };
    const target = { name: 'pbx', balance: 'Ordered', probe, whenServerDrains: 'Replace', replacement };
    const routes = [{ from: 'public', to: 'pbx', via: 'public' }];
    const settings = { routes, targets: [{ ...target, addresses: [PBX, ...addresses] }] };
    const run = await PeerWorld.with([plan], { settings });
    const { calls: world, peers } = run;
    await run.run(20_000);
    const call = world.call('A', { ringMs });
    await run.run(ringMs + 1_000);
    const old = call.callee;
    world.configure({ targets: [{ ...target, addresses }] });
    await run.run(800);
    const [server] = peers[0].agents;
    const invites = () =>
      new Set(
        requestsAt(world, server, 'INVITE')
          .filter(({ message }) => message.isInitial)
          .map(({ message }) => message.branch),
      );
    const gateway = podAt(requestsAt(world, server, 'INVITE')[0].pod);
    expect([gateway === 'A', world.proxy('A').pod.calls.size]).toEqual([false, 1]);
    world.world.node(gateway).crash(true);
    return { call, invites, old, server, world };
  }

  it.each([
    ['a server that picks up meanwhile is connected once', 1_500, [], 1],
    ['a server that has not picked up is called once more', 10_000, [], 2],
    ['a server that takes the re-INVITE for a new call gets no further INVITE', 10_000, ['likeLiveKit'], 1],
  ])('%s', async (_title, ringMs, habits, count) => {
    const { call, invites, old, server, world } = await loseGateway(ringMs, habits);
    await world.run(45_000);
    expect([invites().size, server.phones.liveDialogs.length, old.isOver]).toEqual([count, 1, true]);
    expect([call.caller.isOver, call.callee.isConfirmed]).toEqual([false, true]);
    call.caller.hangUp();
    await world.run(1_000);
    expect([call.callee.isOver, world.cdrs]).toMatchObject([true, [{ status: 200 }]]);
  });

  it('a server that picks up after the caller has left gets a BYE', async () => {
    const { call, invites, server, world } = await loseGateway(1_500);
    call.caller.hangUp();
    await world.run(15_000);
    expect([invites().size, server.phones.liveDialogs]).toEqual([1, []]);
  });
});
