import { describe, expect, it } from '@jest/globals';
import { LASTING_FAILURES } from './lasting-failures.ts';
import {
  expectCleanEnd,
  expectDigits,
  podsWithProblems,
  problemsOf,
  reinvitesTo,
  unready,
} from './path-world.ts';
import { publicAddressOf } from './peers/peer-plan.ts';
import { PeerWorld } from './peers/peer-world.ts';
import { addressOf, PBX, PHONES } from './sip-network.ts';
import { SimRelay } from './sites/sim-relay.ts';
import { SteeredWorld } from './steered-world.ts';

describe.each([
  ['UDP', false],
  ['TCP', true],
])('over %s,', (_transport, usesTcp) => {
  const admitting = (pods, id, habit = 'admitsSomePods') => ({
    id,
    habits: [habit],
    pods: [...pods],
    usesTcp,
  });

  it.each([true, false])(
    'Trace 127: an idle trunk that shuts a pod out touches no call; probes: %s',
    async (isProbed) => {
      const run = await PeerWorld.with([
        { id: 1, habits: ['deniesReinvites', 'ignoresOptions'], usesTcp },
        { ...admitting('BC', 2), isProbed },
        { id: 3, habits: [], usesTcp, isProbed: true },
      ]);
      const { calls: world, peers } = run;
      const calls = world.pods.map((pod) => run.callTo(peers[0], pod));
      await run.run(15_000);
      LASTING_FAILURES.noPeer(world, { pod: 'A', peer: publicAddressOf(peers[2].plan), forMs: 100_000 });
      await run.run(45_000);
      expect([run.changes, unready(world), reinvitesTo(world, PBX)]).toEqual([[], [], []]);
      expect(world.pods.map((pod) => problemsOf(world, pod).length)).toEqual([2, 0, 0]);
      await expectCleanEnd(world, calls);
    },
  );

  it.each(['admitsSomePods', 'challengesOtherPods', 'forbidsOtherPods'])(
    'Trace 128: a new call goes to the pod that its target admits: %s',
    async (habit) => {
      const run = await PeerWorld.with([admitting('B', 1, habit)]);
      await run.run(10_000);
      const calls = run.calls.pods.map((pod) => run.callTo(run.peers[0], pod));
      await run.run(1_000);
      expect(calls.flatMap((call) => run.calls.actors(call))).toEqual(['B', 'B', 'B']);
      await expectDigits(run.calls, calls);
      await expectCleanEnd(run.calls, calls);
    },
  );

  it('Trace 129: if no pod reaches both peers, each peer sends to a pod that it admits', async () => {
    const run = await PeerWorld.with([admitting('A', 1), admitting('BC', 2)]);
    const { calls: world, peers } = run;
    await run.run(10_000);
    const call = run.callFrom(peers[0], 'A', peers[1]);
    await run.run(1_000);
    const gateway = world.podOf(call.callee);
    expect([world.podOf(call.caller), gateway]).toEqual(['A', expect.stringMatching(/[BC]/)]);
    for (const end of [call.caller, call.callee, call.caller]) {
      end.reinvite('sendrecv');
      await run.run(1_000);
      await expectDigits(world, [call]);
    }
    world.world.node(gateway).crash();
    await run.run(5_000);
    expect(world.podOf(call.callee)).toBe(gateway === 'B' ? 'C' : 'B');
    await expectDigits(world, [call]);
    await expectCleanEnd(world, [call]);
  });

  it('Trace 129: a peer that calls through a pod which it refuses gets its requests from another pod', async () => {
    const run = await PeerWorld.with([admitting('C', 1, 'forbidsOtherPods')]);
    const call = run.callFrom(run.peers[0], 'A');
    await run.run(1_000);
    call.callee.reinvite('sendonly');
    await run.run(1_000);
    expect(run.calls.podOf(call.caller)).toBe('A');
    await expectDigits(run.calls, [call]);
    await expectCleanEnd(run.calls, [call]);
  });

  it('Trace 130: a path that breaks during calls gives only the legs that need it another pod', async () => {
    const run = await PeerWorld.with([1, 2].map((id) => ({ id, habits: [], usesTcp, isProbed: true })));
    const { calls: world, peers } = run;
    const [lost, sound] = peers.map(({ plan }) => publicAddressOf(plan));
    const calls = peers.flatMap((peer) => [run.callTo(peer, 'A'), run.callFrom(peer, 'A')]);
    await run.run(1_000);
    await expectDigits(world, calls);
    LASTING_FAILURES.noPeer(world, { pod: 'A', peer: lost, forMs: 30_000 });
    await run.run(25_000);
    expect(problemsOf(world, 'A')).toEqual([
      `A cannot reach server ${lost} of target peer1, but other pods can; calls that need it go through B or C. Allow 203.0.1.1 at that server`,
    ]);
    await expectDigits(world, calls);
    await run.run(30_000);
    expect([run.changes, reinvitesTo(world, PBX), reinvitesTo(world, sound)]).toEqual([[], [], []]);
    expect([reinvitesTo(world, lost).length, podsWithProblems(world)]).toEqual([2, []]);
    await expectDigits(world, calls);
    await expectCleanEnd(world, calls);
  });

  it('Trace 131: twenty trunks with mixed firewalls keep their calls through a kill and a restart of all pods', async () => {
    const lists = ['AB', 'BC', 'AC', 'ABC'];
    const run = await PeerWorld.with(
      Array.from({ length: 20 }, (_, at) => ({
        ...admitting(lists[at % 4], at + 1),
        isProbed: at % 3 === 0,
      })),
    );
    const { calls: world, peers } = run;
    await run.run(10_000);
    const calls = peers.map((peer, at) => run.callFrom(peer, peer.plan.pods[0], peers[(at + 1) % 20]));
    await run.run(1_000);
    await run.crash('A');
    await run.run(15_000);
    await expectDigits(world, calls);
    for (const pod of ['B', 'C', 'A']) {
      await run.stop(pod);
      await run.restart(pod);
      await run.run(4_000);
    }
    await run.run(20_000);
    await expectDigits(world, calls);
    expect(unready(world)).toEqual([]);
    await expectCleanEnd(world, calls);
  });

  it('Trace 132: a cordoned pod gives its calls to the pod that reaches their peer', async () => {
    const run = await PeerWorld.with([admitting('AC', 1)]);
    await run.run(10_000);
    const calls = [1, 2].map(() => run.callTo(run.peers[0], 'A'));
    await run.run(1_000);
    await run.order('A', { kind: 'cordon', name: 'A', value: 'test' });
    await run.run(8_000);
    expect(calls.flatMap((call) => run.calls.actors(call))).toEqual(['C', 'C']);
  });

  it('Trace 132: the only pod that a peer admits keeps its calls in a cordon, and can still restart', async () => {
    const run = await PeerWorld.with([admitting('A', 1)]);
    await run.run(10_000);
    const call = run.callTo(run.peers[0], 'A');
    const { brake, departure } = run.calls.proxy('A').pod;
    await run.run(1_000);
    await run.order('A', { kind: 'cordon', name: 'A', value: 'test' });
    await run.run(8_000);
    expect([run.calls.actors(call), departure.cordonWait?.reason]).toEqual([['A'], 'OnlyPath']);
    await run.order('A', { kind: 'cordon', name: 'A' });
    expect(await brake.rehearse()).toBeUndefined();
    await run.stop('A');
    await run.restart('A');
    await run.run(5_000);
    await expectDigits(run.calls, [call]);
    await expectCleanEnd(run.calls, [call]);
  });

  it.each(['A', 'B', 'C'])('Trace 133: the pod that a registrar admits registers there: %s', async (pod) => {
    const plan = { ...admitting(pod, 1), habits: ['admitsSomePods'] };
    const addresses = [publicAddressOf(plan) + (usesTcp ? ';transport=tcp' : '')];
    const register = { address: 'pods@registrar.test', via: 'public' };
    const targets = [
      { name: 'pbx', addresses: [PBX] },
      { name: 'peer1', addresses, register },
    ];
    const { calls: world } = await PeerWorld.with([plan], { settings: { targets } });
    await world.run(15_000);
    const isRegistered = (each) => world.proxy(each).pod.targetRegistrations.reports[0]?.registered;
    expect(world.pods.filter(isRegistered)).toEqual([pod]);
  });
});

it('Trace 133: the registrar of a phone gets a Path that it can reach', async () => {
  const run = await PeerWorld.with([{ id: 1, habits: [] }], {
    settings: {
      routes: [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } }],
      rehoming: { stepBack: false },
      targets: [{ name: 'pbx', addresses: [PBX], probe: {} }],
    },
  });
  const { people } = run.calls;
  for (const pod of 'AB') LASTING_FAILURES.noPeer(run.calls, { pod, forMs: 60_000 });
  await run.run(20_000);
  const accounts = ['ann', 'bob', 'eve', 'joe', 'kim', 'max'];
  for (const account of accounts) people.phones.register(account, addressOf('A', PHONES));
  await run.run(1_000);
  expect([...people.pbx.paths.values()]).toEqual(
    accounts.map(() => expect.stringContaining(`@${addressOf('C', PBX)};`)),
  );
});

describe('Trace 134: a hook that fails', () => {
  async function withHook(failing, failure) {
    const hookClientOf = (pod) => ({
      post: (_hook, _json, use) => {
        use(failing.has(pod) ? failure : '{}');
        return () => undefined;
      },
      connect: (_hook, connected) => {
        if (!failing.has(pod) || failure.status) connected();
        return () => undefined;
      },
    });
    const hook = { url: 'http://hook.test/', onFailure: 'Reject' };
    const routes = [{ from: 'public', to: 'pbx', via: 'trunk', hook }];
    const run = await SteeredWorld.start({ settings: { routes }, layout: { hookClientOf } });
    for (const pod of 'BAAA') run.calls.call(pod);
    await run.run(10_000);
    return run;
  }
  const FAILURES = [
    { kind: 'failure', result: 'unreachable', why: 'no route' },
    { kind: 'failure', result: 'invalid', why: 'HTTP status 403', status: 403 },
  ];

  it.each(FAILURES)(
    'at one pod with "$why" has other pods take the new calls until the repair',
    async (failure) => {
      const failing = new Set('A');
      const run = await withHook(failing, failure);
      const passed = run.calls.call('A');
      await run.run(1_000);
      failing.clear();
      await run.run(failure.status ? 310_000 : 12_000);
      const kept = run.calls.call('A');
      await run.run(1_000);
      expect([...run.calls.actors(passed), ...run.calls.actors(kept)]).toEqual([
        expect.stringMatching(/[BC]/),
        'A',
      ]);
      expect(run.changes).toEqual([]);
    },
  );

  it.each(FAILURES)('at all pods with "$why" is no broken path', async (failure) => {
    const run = await withHook(new Set('ABC'), failure);
    expect(podsWithProblems(run.calls)).toEqual([]);
  });
});

it.each([
  ['A', /[BC]/],
  ['ABC', /A/],
])(
  'Trace 135: if %s lose the only relay, the calls of A with that relay are at %s, and its others stay',
  async (pods, owner) => {
    const relay = new SimRelay('203.0.113.1');
    const cut = new Set();
    const route = { from: 'public', to: 'pbx', via: 'trunk' };
    const run = await SteeredWorld.start({
      settings: {
        routes: [{ ...route, match: { headers: { Subject: 'relayed' } }, media: 'relays' }, route],
        targets: [
          { name: 'pbx', addresses: [PBX] },
          { name: 'relays', addresses: ['10.0.8.1:2223'], mediaRelays: {} },
        ],
      },
      layout: { askRelay: (pod, text) => (cut.has(pod) ? undefined : relay.answer(text)) },
    });
    const world = run.calls;
    const callRelayed = () => world.call('A', { fields: [['Subject', 'relayed']] });
    const [relayed, plain] = [callRelayed(), world.call('A')];
    await run.run(1_000);
    for (const pod of pods) cut.add(pod);
    await run.run(15_000);
    const later = callRelayed();
    await run.run(1_000);
    expect([world.actors(relayed), world.actors(plain)]).toEqual([[expect.stringMatching(owner)], ['A']]);
    expect([later.callee !== undefined, run.changes, unready(world)]).toEqual([pods === 'A', [], []]);
  },
);
