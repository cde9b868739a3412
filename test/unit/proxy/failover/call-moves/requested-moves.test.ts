import { beforeEach, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { relayOf } from '../../../../../src/proxy/calls/dialog-filter.ts';
import type { StartedCallMove } from '../../../../../src/schema/reports/control.ts';
import { POD, proxyConfig, SHARD } from '../../fakes.ts';
import { ALICE, BOB, TestPod } from '../../test-pod.ts';

const [FROM, TO, OTHER] = ['10.0.0.31:2223', '10.0.0.32:2223', '10.0.0.33:2223'] as const;
const STARTED_MS = 50_000;
const REQUEST: StartedCallMove = { id: 'first', to: TO, calls: '', startedAtMs: STARTED_MS };

let pod: TestPod;
/** The status that each endpoint answers a re-INVITE with; 0 for none. */
let statuses: Record<string, number>;
/** Relays that do not answer. */
let silent: string[];
let ended: string[];
let calls: number;

function addCall(relay: string = FROM, createdMs = 10_000): Call {
  const [address = '', port] = relay.split(':');
  const media = { target: 'relays', relay: { address, port: Number(port) } };
  const call = pod.addCall({ media, createdMs, answeredMs: createdMs, epoch: 1, open: [] });
  for (const leg of call.record.legs) {
    Object.assign(leg, {
      home: { pod: POD, epoch: 1 },
      callId: `call-${calls}`,
      sdpOriginal: 'v=0 endpoint\r\n',
    });
    Object.assign(leg, { sdpSent: `v=0 ${relay}\r\n`, sdpReceived: `v=0 ${relay}\r\n` });
  }
  calls++;
  return call;
}

/** Lets time pass; relays and endpoints answer. */
function pass(ms: number): void {
  for (let left = ms; left > 0; left -= 50) {
    pod.clock.advance(50);
    for (const { relay, command, settled } of pod.relayed.splice(0)) {
      const name = `${relay.address}:${relay.port}`;
      if (silent.includes(name)) continue;
      if (command.command === 'delete') ended.push(name);
      const quality = { callerPackets: 0, calleePackets: 0, mos: 0 };
      settled({ result: command.command === 'ping' ? 'pong' : 'ok', sdp: `v=0 ${name}\r\n`, quality });
    }
    for (const address of [ALICE, BOB]) {
      const invites = pod.sentTo(address, 'INVITE');
      pod.sent.splice(0, pod.sent.length, ...pod.sent.filter(({ flow }) => flow.address !== address));
      for (const invite of invites) if (statuses[address]) pod.answer(invite, statuses[address]);
    }
  }
}

const relaysOf = (all: readonly Call[]): string[] => all.map(({ record }) => relayOf(record));
const report = (): unknown => pod.pod.requestedMoves.report(true);

beforeEach(async () => {
  [silent, ended, calls] = [[], [], 0];
  statuses = { [ALICE]: 200, [BOB]: 200 };
  const relays = { name: 'relays', addresses: [FROM, TO, OTHER], mediaRelays: {} };
  pod = new TestPod(proxyConfig({ routes: [], targets: [relays] }));
  await pod.pod.start();
  pass(100);
});

test('selected calls move to the requested relay, and their former one ends its sessions', () => {
  const all = [addCall(), addCall(OTHER), addCall(FROM, STARTED_MS + 1)];
  pod.pod.requestedMoves.replace({ ...REQUEST, calls: `relay=${FROM}` });
  expect(report()).toMatchObject({ waiting: 1, moved: 0 });
  pass(1_000);
  expect(relaysOf(all)).toEqual([TO, OTHER, FROM]);
  expect(report()).toEqual({ id: 'first', waiting: 0, moved: 1, failed: 0, failures: [] });
  pass(6_000);
  expect(ended).toEqual([FROM]);
});

test('a call whose callee refuses goes back to its relay, and the caller gets its address again', () => {
  const call = addCall();
  statuses[BOB] = 488;
  pod.pod.requestedMoves.replace(REQUEST);
  pass(1_500);
  expect(relaysOf([call])).toEqual([FROM]);
  expect(call.record.legs.map(({ sdpSent }) => sdpSent)).toEqual([`v=0 ${FROM}\r\n`, `v=0 ${FROM}\r\n`]);
  const failures = [{ callId: 'call-0', reason: 'callee: refused with 488' }];
  expect(report()).toEqual({ id: 'first', waiting: 0, moved: 0, failed: 1, failures });
  pass(60_000);
  expect(ended).toEqual([TO]);
  expect(relaysOf([call])).toEqual([FROM]);
});

test('calls move at the requested pace, and not while the move is paused', () => {
  const all = Array.from({ length: 6 }, () => addCall());
  const moved = (): number => relaysOf(all).filter((relay) => relay === TO).length;
  const { requestedMoves } = pod.pod;
  requestedMoves.replace({ ...REQUEST, rate: 2 });
  pass(1_000);
  requestedMoves.replace({ ...REQUEST, rate: 2, paused: true });
  pass(5_000);
  expect(moved()).toBe(2);
  expect(report()).toMatchObject({ waiting: 4, moved: 2 });
  requestedMoves.replace({ ...REQUEST, rate: 2 });
  pass(5_000);
  expect(report()).toMatchObject({ waiting: 0, moved: 6 });
});

test('calls wait as long as the requested relay does not answer, and stay when the move is cancelled', () => {
  silent = [TO];
  pass(2_000);
  const call = addCall();
  const { requestedMoves } = pod.pod;
  requestedMoves.replace(REQUEST);
  pass(3_000);
  expect(report()).toMatchObject({ waiting: 1, failed: 0 });
  requestedMoves.replace(undefined);
  silent = [];
  pass(2_000);
  expect([relayOf(call.record), report()]).toEqual([FROM, undefined]);
});

test('only the owner of a call moves it, and the next owner goes on', () => {
  const call = addCall();
  pod.mesh.owners.set(SHARD, 'b');
  pod.pod.requestedMoves.replace(REQUEST);
  pass(1_000);
  expect([relayOf(call.record), report()]).toMatchObject([FROM, { waiting: 0 }]);
  pod.mesh.own();
  expect(report()).toMatchObject({ waiting: 1 });
  pass(1_000);
  expect(relayOf(call.record)).toBe(TO);
});

test('a report says what is wrong with the filters', () => {
  addCall();
  pod.pod.requestedMoves.replace({ ...REQUEST, calls: 'caller=x' });
  expect(report()).toMatchObject({ waiting: 0, problem: expect.stringContaining('unknown filter: caller') });
});

test('whole calls move to a shard of the requested pod, and wait until it has one', () => {
  const call = addCall();
  pod.mesh.setAlive('b');
  pod.mesh.setStandbys(1);
  pod.pod.shards.replace([SHARD, 'u'].map((shard) => ({ shard, group: '' })));
  pod.pod.requestedMoves.replace({ ...REQUEST, to: 'b' });
  pass(1_000);
  expect(report()).toMatchObject({ waiting: 1, moved: 0 });
  pod.mesh.owners.set('u', 'b');
  pass(250);
  pod.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence: 100, pod: 'b' });
  expect([call.record.shard, call.phase.name]).toEqual(['u', 'relayed']);
  expect(pod.mesh.sent.map(({ message }) => message)).toContainEqual(
    expect.objectContaining({ kind: 'moved', shard: SHARD }),
  );
  // The other pod has yet to say whether the endpoints have followed.
  expect(report()).toMatchObject({ waiting: 1, moved: 1, failed: 0 });
});

test('a call stays if no standby acknowledges its move', () => {
  const call = addCall();
  pod.mesh.setAlive('b');
  pod.mesh.setStandbys(1);
  pod.mesh.owners.set('u', 'b');
  pod.pod.shards.replace([SHARD, 'u'].map((shard) => ({ shard, group: '' })));
  pod.pod.requestedMoves.replace({ ...REQUEST, to: 'b' });
  const { version } = call.record;
  pass(900);
  expect([call.record.shard, call.phase.name]).toEqual([SHARD, 'up']);
  expect(call.record.version).toBeGreaterThan(version + 1);
  expect(pod.mesh.sent.map(({ message }) => message.kind)).not.toContain('moved');
});
