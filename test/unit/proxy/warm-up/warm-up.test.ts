import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { MeshReport } from '../../../../src/mesh/protocol/index.ts';
import { reportFailure, type Runtime } from '../../../../src/proxy/base/runtime.ts';
import { WARM_UP_STEPS, WarmUp } from '../../../../src/proxy/warm-up/warm-up.ts';
import { newLogger } from '../../../../src/runtime/logger.ts';
import { ManualClock, meshReport, proxyConfig, shardReport } from '../fakes.ts';

const MINUTE_MS = 60_000;
/** One step every five seconds. */
const STEPS_WHEN_WARM = 12;

const step = jest.fn<(simulated: Runtime) => void>();
const newSpecimens = jest.fn<() => unknown>();
const log = newLogger('silent', {});
const rehoming = { waiting: 0, policy: proxyConfig().rehoming };
const countBindingCopies = jest.fn<() => number>();
const real = { config: { failover: {} }, countBindingCopies, node: { report: () => report }, rehoming };
let clock: ManualClock;
let report: MeshReport;
let warmUp: WarmUp;

beforeEach(() => {
  clock = new ManualClock();
  rehoming.waiting = 0;
  step.mockReset();
  countBindingCopies.mockReturnValue(0);
  newSpecimens.mockClear();
  setRecords(1_000);
  warmUp = new WarmUp({
    clock,
    log,
    real,
    newSpecimens,
    newSimulatedPod: (runtime) => ({ step: step.bind(null, runtime) }),
  });
  warmUp.start();
});

afterEach(() => {
  jest.restoreAllMocks();
});

function setRecords(records: number, ended = 0): void {
  report = meshReport({ shards: [shardReport({ ended, records, role: 'standby' })] });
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

test('failover.warmUp turns the warm-up of a running pod off and on', () => {
  real.config.failover = { warmUp: false };
  expect(stepsInAMinute()).toBe(0);
  real.config.failover = {};
  expect(stepsInAMinute()).toBeGreaterThanOrEqual(WARM_UP_STEPS);
});

test('the warm-up begins at 500 records, including those that have recently ended', () => {
  setRecords(99, 400);
  expect(stepsInAMinute()).toBe(0);
  setRecords(100, 400);
  expect(stepsInAMinute()).toBeGreaterThanOrEqual(WARM_UP_STEPS);
});

test('the bindings of phones start no warm-up', () => {
  countBindingCopies.mockReturnValue(5_000);
  setRecords(5_499);
  expect(stepsInAMinute()).toBe(0);
  setRecords(5_500);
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

test('a pod does not warm up for its own calls, which it never takes over', () => {
  setRecords(499);
  report.shards.push(shardReport({ role: 'owner', records: 10_000, ended: 10_000 }));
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

test.each([
  [12, 0],
  [40, 0],
  [1, 30],
])('steps of %i ms with timers of %i ms take at most 4 %% of the time', (stepMs, timerMs) => {
  step.mockImplementation(({ wheel }) => {
    clock.sleep(stepMs);
    wheel.set(0, () => {
      clock.sleep(timerMs);
    });
  });
  const share = (stepsInAMinute() * (stepMs + timerMs)) / MINUTE_MS;
  expect(share).toBeGreaterThan(0.02);
  expect(share).toBeLessThanOrEqual(0.04);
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

function fail(): never {
  throw new Error('broken');
}

function failInMessage(simulated: Runtime): void {
  reportFailure(simulated, 'MESSAGE_FAILED', new Error('broken'));
}

describe.each<[string, (simulated: Runtime) => void]>([
  ['a step', fail],
  ['a simulated timer', ({ wheel }) => wheel.set(0, fail)],
  [
    'each of two simulated messages',
    (simulated) => {
      failInMessage(simulated);
      failInMessage(simulated);
    },
  ],
])('an error in %s', (_, failingStep) => {
  test('is logged once, is not thrown, and ends the warm-up with its timers', () => {
    const warn = jest.spyOn(log, 'warn');
    const laterTimer = jest.fn();
    step.mockImplementation((simulated) => {
      simulated.wheel.set(1_000, laterTimer);
      failingStep(simulated);
    });
    expect(stepsInAMinute()).toBe(1);
    expect(warn.mock.calls).toEqual([
      [
        'warm-up for takeovers failed and was stopped',
        { code: 'WARM_UP_FAILED', error: 'Error: broken', stack: expect.stringContaining('warm-up.test') },
      ],
    ]);
    expect(laterTimer).not.toHaveBeenCalled();
  });
});
