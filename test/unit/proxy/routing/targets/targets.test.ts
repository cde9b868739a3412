import { beforeEach, describe, expect, test } from '@jest/globals';
import type { ProxyMetrics } from '../../../../../src/proxy/base/metrics.ts';
import { Targets } from '../../../../../src/proxy/routing/targets/targets.ts';
import { Transactions } from '../../../../../src/proxy/transactions/transactions.ts';
import { TargetHosts, type TargetServer } from '../../../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../../../src/proxy/transport/dns/watched-names.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { Listeners } from '../../../../../src/proxy/transport/listeners.ts';
import type { TimingWheel } from '../../../../../src/runtime/timing-wheel.ts';
import type { ProxyConfig, TargetAddress } from '../../../../../src/schema/config/proxy-config.ts';
import { buildResponse, H, parseMessage, SipMessage } from '../../../../../src/sip/index.ts';
import { VirtualClock } from '../../../kube/virtual-clock.ts';
import { FakeMesh, fakeRuntime, loneReach, withoutGateways, sitesOf, proxyConfig } from '../../fakes.ts';

const FIRST: TargetAddress = { address: '10.0.0.1', port: 5060, transport: 'UDP' };
const SECOND: TargetAddress = { address: '10.0.0.2', port: 5060, transport: 'UDP' };
const PROBE = { intervalSeconds: 5, timeoutSeconds: 2, failureThreshold: 2, successThreshold: 1 };
const ROUTES = [{ from: 'public', to: 'pbx', via: 'trunk' }];

type Target = ProxyConfig['targets'][number];

const PBX: Target = { name: 'pbx', addresses: [FIRST, SECOND], probe: PROBE };

let clock: VirtualClock;
let wheel: TimingWheel;
let transactions: Transactions;
let metrics: ProxyMetrics;
let targets: Targets;
let sent: { flow: Flow; text: string; atMs: number }[];
/** What each address answers; nothing if it is not here. */
let answers: Map<string, number>;

function answer(flow: Flow, text: string): void {
  const request = parseMessage(text);
  const status = answers.get(flow.address);
  if (status === undefined || !(request instanceof SipMessage)) return;
  const response = parseMessage(buildResponse(request, status, { toTag: 'x' }));
  if (response instanceof SipMessage) transactions.receiveResponse(response);
}

beforeEach(() => {
  clock = new VirtualClock();
  sent = [];
  answers = new Map([
    [FIRST.address, 200],
    [SECOND.address, 200],
  ]);
  const nowMs = (): number => clock.nowMs();
  const send = (flow: Flow, text: string): void => {
    sent.push({ flow, text, atMs: nowMs() });
    wheel.set(10, () => {
      answer(flow, text);
    });
  };
  const runtime = fakeRuntime(clock);
  ({ metrics, wheel } = runtime);
  transactions = new Transactions(runtime, {
    confirmed: { has: () => true, noteAnswer: () => undefined },
    largeRequests: { transmitterOf: () => undefined },
    noteFailure: () => undefined,
    send,
    timers: { t1: 500, t2: 4000, t4: 5000 },
  });
  const config = proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', transports: ['UDP'] },
      { name: 'trunk', bind: '10.0.0.1', transports: ['UDP', 'TCP'] },
    ],
  });
  const listeners = new Listeners(config.listeners, runtime.random);
  const paused = { has: ({ address }: TargetServer) => address === SECOND.address };
  targets = new Targets(runtime, {
    config,
    listeners,
    mesh: new FakeMesh().view,
    paused,
    reach: loneReach(),
    registeredGateways: withoutGateways().registered,
    runtime,
    sites: sitesOf(),
    targetHosts: new TargetHosts(new WatchedNames(runtime)),
    transactions,
  });
});

function inOrder(addresses: readonly TargetAddress[], callId: string): readonly TargetServer[] {
  return targets.inOrder({ target: 'pbx', via: 'trunk', addresses }, { callId, requestUri: 'sip:b@pbx' });
}

/** The addresses of the target as they are tried now. */
function order(): string[] {
  return inOrder([FIRST, SECOND], 'a@b').map(({ address }) => address);
}

async function shown(): Promise<Record<string, number>> {
  const { values } = await metrics.targetUp.get();
  return Object.fromEntries(values.map(({ labels, value }) => [String(labels.address), value]));
}

describe('the probes of a target', () => {
  test('go to each address as OPTIONS, from the listener of its route (RFC 3261 §11.1)', async () => {
    targets.replace({ routes: ROUTES, targets: [PBX] });
    await clock.advance(1_000);
    expect(sent.map(({ flow }) => `${flow.listener} ${flow.address}`).sort()).toEqual([
      'trunk 10.0.0.1',
      'trunk 10.0.0.2',
    ]);
    const probe = sent.find(({ flow }) => flow.address === FIRST.address);
    const request = parseMessage(probe?.text ?? '') as SipMessage;
    expect(request.method).toBe('OPTIONS');
    expect(request.requestUri).toBe('sip:10.0.0.1:5060');
    expect(request.get(H.MaxForwards)).toBe('70');
    expect(request.get(H.Contact)).toBe('<sip:10.0.0.1:5060>');
    expect(request.get(H.Via)).toMatch(/^SIP\/2\.0\/UDP 10\.0\.0\.1:5060;branch=z9hG4bK/);
    await clock.advance(10_000);
    const times = sent.filter(({ flow }) => flow.address === FIRST.address).map(({ atMs }) => atMs);
    expect(times).toHaveLength(3);
    expect((times[2] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(10_000);
  });

  test('put an address last after enough failures, and back when it answers', async () => {
    targets.replace({ routes: ROUTES, targets: [PBX] });
    answers.delete(FIRST.address);
    await clock.advance(5_000);
    expect(order()).toEqual(['10.0.0.1', '10.0.0.2']);
    await clock.advance(5_000);
    expect(order()).toEqual(['10.0.0.2', '10.0.0.1']);
    expect(await shown()).toEqual({ '10.0.0.1:5060': 0, '10.0.0.2:5060': 1 });
    answers.set(FIRST.address, 404);
    await clock.advance(6_000);
    expect(order()).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(await shown()).toEqual({ '10.0.0.1:5060': 1, '10.0.0.2:5060': 1 });
  });

  test.each([
    [200, 1],
    [405, 1],
    [500, 1],
    [503, 0],
    [408, 0],
  ])('take a response %i as availability %i', async (status, up) => {
    answers.set(FIRST.address, status);
    targets.replace({ routes: ROUTES, targets: [PBX] });
    await clock.advance(10_000);
    expect(await shown()).toEqual({ '10.0.0.1:5060': up, '10.0.0.2:5060': 1 });
  });

  test('start with the targets of the operator, even if the config has others', async () => {
    const told = { ...PBX, addresses: [SECOND] };
    targets.replace({ routes: ROUTES, targets: [told] });
    targets.start({ routes: ROUTES, targets: [PBX] });
    expect(await shown()).toEqual({ '10.0.0.2:5060': 1 });
  });

  test('start with the targets of the config if there are no others', async () => {
    targets.start({ routes: ROUTES, targets: [PBX] });
    expect(Object.keys(await shown())).toHaveLength(2);
  });

  test('keep the order of the addresses if all are unavailable', async () => {
    answers.clear();
    targets.replace({ routes: ROUTES, targets: [PBX] });
    await clock.advance(10_000);
    expect(await shown()).toEqual({ '10.0.0.1:5060': 0, '10.0.0.2:5060': 0 });
    expect(order()).toEqual(['10.0.0.1', '10.0.0.2']);
  });

  test('keep the state of an address when the targets change, and forget a removed one', async () => {
    answers.delete(FIRST.address);
    targets.replace({ routes: ROUTES, targets: [PBX] });
    await clock.advance(10_000);
    const third: TargetAddress = { address: '10.0.0.3', port: 5060, transport: 'UDP' };
    const probe = { ...PROBE, intervalSeconds: 60 };
    targets.replace({ routes: ROUTES, targets: [{ name: 'pbx', addresses: [FIRST, third], probe }] });
    expect(order()).toEqual(['10.0.0.2', '10.0.0.1']);
    expect(await shown()).toEqual({ '10.0.0.1:5060': 0, '10.0.0.3:5060': 1 });
    sent = [];
    await clock.advance(59_000);
    expect(sent.filter(({ flow }) => flow.address === SECOND.address)).toEqual([]);
    targets.replace({ routes: ROUTES, targets: [{ name: 'pbx', addresses: [FIRST, third] }] });
    expect(order()).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(await shown()).toEqual({});
  });

  test('are sent only by a listener that has the transport and a route to the target', async () => {
    const tcp: TargetAddress = { ...FIRST, transport: 'TCP' };
    const routes = [
      { from: 'trunk', to: 'pbx', via: 'public' },
      { from: 'public', to: 'pbx', via: 'trunk' },
    ];
    const stray: Target = { name: 'stray', addresses: [SECOND], probe: PROBE };
    targets.replace({ routes, targets: [{ ...PBX, addresses: [tcp] }, stray] });
    await clock.advance(1_000);
    expect(sent.map(({ flow }) => `${flow.listener} ${flow.transport}`)).toEqual(['trunk TCP']);
    targets.replace({ routes: routes.slice(0, 1), targets: [{ ...PBX, addresses: [tcp] }] });
    expect(wheel.size).toBeLessThanOrEqual(1);
  });

  test('leave no timer and no transaction when they stop', async () => {
    answers.delete(FIRST.address);
    targets.replace({ routes: ROUTES, targets: [PBX] });
    await clock.advance(1_500);
    expect(transactions.count).toBeGreaterThan(0);
    targets.stop();
    await clock.advance(6_000);
    expect([transactions.count, wheel.size]).toEqual([0, 0]);
    const count = sent.length;
    await clock.advance(60_000);
    expect(sent).toHaveLength(count);
  });

  test('have at most one open request for each address, however slow it is', async () => {
    answers.clear();
    targets.replace({ routes: ROUTES, targets: [{ ...PBX, probe: { ...PROBE, intervalSeconds: 1 } }] });
    for (let second = 0; second < 20; second++) {
      await clock.advance(1_000);
      expect(transactions.count).toBeLessThanOrEqual(2);
    }
  });
});

describe('a target that is balanced by Call-ID', () => {
  test('starts with the address that the Call-ID chooses, and has unavailable ones last', async () => {
    const addresses = [FIRST, SECOND];
    const first = (callId: string): string => inOrder(addresses, callId)[0]?.address ?? '';
    const callIds = Array.from({ length: 20 }, (_, call) => `${String(call)}@192.0.2.9`);
    targets.replace({ routes: ROUTES, targets: [{ name: 'pbx', addresses, balance: 'CallId' }] });
    expect(new Set(callIds.map(first)).size).toBe(2);
    targets.replace({ routes: ROUTES, targets: [{ ...PBX, balance: 'CallId' }] });
    answers.delete(FIRST.address);
    await clock.advance(60_000);
    expect(new Set(callIds.map(first))).toEqual(new Set([SECOND.address]));
  });

  const ADDRESSES = [1, 2, 3].map((last): TargetAddress => ({ ...FIRST, address: `10.0.0.${String(last)}` }));
  const CALLS = 3000;

  /** The address that each call tries first. */
  function firsts(addresses: readonly TargetAddress[]): string[] {
    targets.replace({ routes: ROUTES, targets: [{ name: 'pbx', addresses, balance: 'CallId' }] });
    return Array.from({ length: CALLS }, (_, call) => {
      const servers = inOrder(addresses, `${String(call)}-4711@192.0.2.9`);
      expect(servers).toHaveLength(addresses.length);
      return servers[0]?.address ?? '';
    });
  }

  test('gives each address about the same number of calls', () => {
    const chosen = firsts(ADDRESSES);
    for (const { address } of ADDRESSES) {
      const share = chosen.filter((first) => first === address).length / CALLS;
      expect(share).toBeGreaterThan(0.28);
      expect(share).toBeLessThan(0.39);
    }
  });

  test('chooses the same address for a call in whatever order the addresses are listed', () => {
    expect(firsts(ADDRESSES.toReversed())).toEqual(firsts(ADDRESSES));
  });

  test('moves only the calls of an address that is removed', () => {
    const before = firsts(ADDRESSES);
    const after = firsts(ADDRESSES.slice(1));
    const moved = before.filter((first, call) => after[call] !== first);
    expect(moved).toEqual(before.filter((first) => first === FIRST.address));
  });
});

describe('the availability of an address with thresholds of 3 failures and 2 successes', () => {
  /** `+` for each answered probe, `-` for each failed one; the state after each, up or down. */
  test.each([
    ['---', 'uud'],
    ['--+--', 'uuuuu'],
    ['--+---', 'uuuuud'],
    ['---+', 'uudd'],
    ['---++', 'uuddu'],
    ['---+-+', 'uudddd'],
    ['---+-++', 'uuddddu'],
    ['---++---', 'uudduuud'],
  ])('after the results %s is %s', async (results, states) => {
    const probe = { intervalSeconds: 5, timeoutSeconds: 2, failureThreshold: 3, successThreshold: 2 };
    answers = new Map([[FIRST.address, 200]]);
    targets.replace({ routes: ROUTES, targets: [{ name: 'pbx', addresses: [FIRST], probe }] });
    let shownStates = '';
    for (const result of results) {
      answers.set(FIRST.address, result === '+' ? 200 : 503);
      const { length } = sent;
      while (sent.length === length) await clock.advance(100);
      await clock.advance(100);
      shownStates += (await shown())['10.0.0.1:5060'] === 1 ? 'u' : 'd';
    }
    expect(shownStates).toBe(states);
  });
});

test('the report of targets says why probes fail, which servers pause, and which targets have no probes', async () => {
  answers.delete(FIRST.address);
  targets.replace({ routes: ROUTES, targets: [PBX, { name: 'plain', addresses: [SECOND] }] });
  await clock.advance(20_000);
  expect(targets.reports).toMatchObject([
    { target: 'pbx', address: '10.0.0.1:5060', health: 'down', why: 'no answer', paused: false },
    { target: 'pbx', address: '10.0.0.2:5060', health: 'up', why: '', paused: true },
    { target: 'plain', address: '10.0.0.2:5060', health: 'unprobed', why: '', paused: true },
  ]);
});
