import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { PLAIN_HABITS } from '../endpoints/phone-dialog.ts';
import { ORDINARY_FAULTS, type OrdinaryFault } from './ordinary-faults.ts';
import { WatchedWorld } from './watched-world.ts';

const credentials = mkdtempSync(join(tmpdir(), 'rehome-trunk-'));
for (const name of ['username', 'password']) writeFileSync(join(credentials, name), 'trunk');
afterAll(() => rmSync(credentials, { recursive: true }));

/** Places calls through all pods, lets them talk and hang up, and waits until the pods have compared their counts. */
async function placeCalls(world: WatchedWorld, fault: Partial<OrdinaryFault>, count = 12) {
  const { act, first = 'caller', talkMs = 5_000, wishes } = fault;
  const calls = Array.from({ length: count }, (_, at) => world.calls.call('ABC'[at % 3], wishes));
  await world.run(1_000);
  for (const ends of calls) act?.(ends);
  await world.run(talkMs);
  for (const ends of calls) ends[first]?.hangUp();
  await world.run(3_000);
  for (const { callee, caller } of calls) for (const end of [caller, callee]) end?.hangUp();
  await world.calls.settle(() => true);
  await world.run(4_000);
}

test.each(Object.entries(ORDINARY_FAULTS))('the status names %s until the repair', async (_, fault) => {
  const world = await new WatchedWorld(fault.settings?.(credentials), fault.layout).start();
  const { measure } = world;
  fault.plant(world);
  await placeCalls(world, fault);
  expect(world.problems).toMatchObject([{ kind: fault.kind, what: expect.stringMatching(fault.says) }]);
  const [, callId] = /run: rehome trace --call-id (\S+)$/.exec(world.problems[0].action);
  expect(world.calls.cdrs.find((cdr) => cdr.callId === callId).diagnosis).toBe(fault.diagnosis);

  Object.assign(world, { measure, tamper: undefined });
  Object.assign(world.habits, PLAIN_HABITS, { screen: undefined });
  // A mute relay first has to get a trial call.
  const isMute = () => world.calls.proxy('A').pod.relays.reports.some(({ mute }) => mute);
  for (let round = 0; round < 10 && isMute(); round++) await placeCalls(world, fault);
  await placeCalls(world, fault, 24);
  expect(world.problems).toEqual([]);
});

test('a maxDuration that cuts off most calls is named', async () => {
  const world = await new WatchedWorld({ calls: { maxDuration: '3s' } }).start();
  await placeCalls(world, {});
  expect(world.problems).toMatchObject([{ kind: 'CallsFailing', subject: 'target pbx time_limit' }]);
});

test('a problem without further calls ends after five minutes', async () => {
  const world = await new WatchedWorld().start();
  await placeCalls(world, { wishes: { status: 500 } });
  await world.run(270_000);
  expect(world.problems).toHaveLength(1);
  await world.run(20_000);
  expect(world.problems).toEqual([]);
});

test('a few good calls end the problem of many failed calls', async () => {
  const world = await new WatchedWorld().start();
  for (const pod of 'ABC'.repeat(30)) world.calls.call(pod, { status: 500 });
  await world.run(6_000);
  expect(world.problems).toHaveLength(1);
  for (const pod of 'ABC'.repeat(3)) world.calls.call(pod);
  await world.run(6_000);
  expect(world.problems).toEqual([]);
});

test('the good calls of other pods do not end the problem of one pod', async () => {
  const world = await new WatchedWorld().start();
  for (const pod of 'CCCC') world.calls.call(pod, { status: 500 });
  world.calls.call('A', { status: 500 });
  for (const pod of 'AB'.repeat(5)) world.calls.call(pod, { ringMs: 0, status: 486 });
  await world.run(2_000);
  for (const pod of 'AB'.repeat(20)) world.calls.call(pod);
  await world.run(6_000);
  expect(world.problems).toMatchObject([{ kind: 'TargetFailing', pods: ['C'] }]);
});
