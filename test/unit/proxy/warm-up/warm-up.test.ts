import { beforeEach, expect, jest, test } from '@jest/globals';
import type { MeshReport } from '../../../../src/mesh/protocol/index.ts';
import { WARM_UP_STEPS, WarmUp } from '../../../../src/proxy/warm-up/warm-up.ts';
import { fakeRuntime, ManualClock, meshReport, shardReport } from '../fakes.ts';

const MINUTE_MS = 60_000;
/** One step every five seconds. */
const STEPS_WHEN_WARM = 12;

const step = jest.fn<() => void>();
const newSpecimens = jest.fn<() => unknown>();
const rehoming = { waiting: 0 };
let clock: ManualClock;
let cpuMs = 0;
let report: MeshReport;
let warmUp: WarmUp;
const put = jest.fn<(shard: string) => undefined>();

beforeEach(() => {
  clock = new ManualClock();
  rehoming.waiting = 0;
  step.mockReset();
  put.mockClear();
  newSpecimens.mockClear();
  setRecords(1_000);
  const mesh = { mayAct: () => false, ownerOf: () => undefined, put };
  const parts = { mesh, node: { report: () => report }, rehoming, newSimulatedPod: () => ({ step }) };
  warmUp = new WarmUp(fakeRuntime(clock), { ...parts, cpuMs: () => cpuMs, newSpecimens });
  warmUp.start();
});

function setRecords(records: number, ended = 0): void {
  report = meshReport({ shards: [shardReport({ ended, records })] });
}

function stepsInAMinute(): number {
  step.mockClear();
  clock.advance(MINUTE_MS);
  return step.mock.calls.length;
}

test('a pod of a busy cluster warms up once, and then only keeps the code in use', () => {
  expect(stepsInAMinute()).toBeGreaterThanOrEqual(WARM_UP_STEPS);
  expect(stepsInAMinute()).toBe(STEPS_WHEN_WARM);
});

test('each step also calls the real mesh, but changes none of its shards', () => {
  const steps = stepsInAMinute();
  expect(put).toHaveBeenCalledTimes(steps);
  expect(new Set(put.mock.calls.map(([shard]) => shard))).toEqual(new Set(['']));
});

test('the warm-up begins at 500 records, including those that have recently ended', () => {
  setRecords(99, 400);
  expect(stepsInAMinute()).toBe(0);
  setRecords(100, 400);
  expect(stepsInAMinute()).toBeGreaterThanOrEqual(WARM_UP_STEPS);
});

test('only a pod that warms up creates specimens', () => {
  setRecords(0);
  stepsInAMinute();
  expect(newSpecimens).not.toHaveBeenCalled();
  setRecords(1_000);
  stepsInAMinute();
  expect(newSpecimens).toHaveBeenCalled();
});

test('a pod without another proxy does not warm up', () => {
  report.members = report.members.map((member) => ({ ...member, role: 'witness' }));
  expect(stepsInAMinute()).toBe(0);
});

test('the warm-up waits while real legs are queued for re-homing', () => {
  rehoming.waiting = 1;
  expect(stepsInAMinute()).toBe(0);
  rehoming.waiting = 0;
  expect(stepsInAMinute()).toBeGreaterThanOrEqual(WARM_UP_STEPS);
});

test.each(['gathering', 'paused'] as const)('the warm-up waits while a shard is %s', (phase) => {
  report.shards.push(shardReport({ phase }));
  expect(stepsInAMinute()).toBe(0);
});

test('the warm-up waits while the owner of a shard is dead', () => {
  report.members = report.members.map((member) => ({ ...member, pod: 'dead', alive: false }));
  report.shards.push(shardReport({ owner: { pod: 'dead', epoch: 1, boot: '1' } }));
  expect(stepsInAMinute()).toBe(0);
});

test('a warm-up that was stopped takes no more steps', () => {
  clock.advance(6_000);
  warmUp.stop();
  expect(stepsInAMinute()).toBe(0);
});

test('the warm-up waits while timers are late', () => {
  for (let turn = 0; turn < 10; turn++) {
    clock.sleep(6_000);
    clock.advance(0);
  }
  expect(step).not.toHaveBeenCalled();
});

test('the warm-up slows down while its steps have to wait for a processor, but not because they take long', () => {
  step.mockImplementation(() => {
    clock.sleep(10);
  });
  expect(stepsInAMinute()).toBeLessThan(WARM_UP_STEPS / 3);
  step.mockImplementation(() => {
    clock.sleep(10);
    cpuMs += 10;
  });
  expect(stepsInAMinute()).toBeGreaterThan((2 * WARM_UP_STEPS) / 3);
});

test.each([
  [499, false],
  [99, true],
])('after a time with %i records, a busy pod warms up again: %s', (records, isRepeated) => {
  stepsInAMinute();
  setRecords(records);
  stepsInAMinute();
  setRecords(1_000);
  expect(stepsInAMinute() >= WARM_UP_STEPS).toBe(isRepeated);
});

test('an error ends the warm-up', () => {
  step.mockImplementation(() => {
    throw new Error('broken');
  });
  expect(stepsInAMinute).toThrow('broken');
  expect(stepsInAMinute()).toBe(0);
});
