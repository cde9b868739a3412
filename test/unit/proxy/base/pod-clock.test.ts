import { describe, expect, test } from '@jest/globals';
import type { DialogRecord } from '../../../../src/dialog/record/record.ts';
import { shiftTimes } from '../../../../src/dialog/record/shift-times.ts';
import { PodClock } from '../../../../src/proxy/base/pod-clock.ts';
import { encodePodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { encodeBinding } from '../../../../src/proxy/routing/location/binding.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { copyOfRecord, EPOCH, POD, SHARD, takenOver } from '../fakes.ts';
import { newPhonePod, type PhonePod } from '../routing/location/phone-pod.ts';

const NOON_MS = Date.UTC(2026, 0, 2, 12);
const HOUR_MS = 3_600_000;
const WRONG_BY_MS = [13 * HOUR_MS, -13 * HOUR_MS];

/** A pod that starts at noon, on a node whose clock is wrong by `errorMs`. */
class Node {
  readonly pod: PhonePod = newPhonePod();
  errorMs: number;

  constructor(id: number, errorMs: number) {
    const { clock, runtime } = this.pod;
    this.errorMs = errorMs;
    const steadyMs = (): number => NOON_MS + errorMs + clock.nowMs();
    const systemMs = (): number => NOON_MS + this.errorMs + clock.nowMs();
    Object.assign(runtime, { wallMs: steadyMs, clock: new PodClock(id, { steadyMs, systemMs }) });
    this.pod.pod.timers.start();
  }

  /** A call that is answered now, with a session timer of 90 s that its caller refreshes. */
  call(): DialogRecord {
    const nowMs = this.pod.runtime.wallMs();
    const { record } = this.pod.addCall({ createdMs: nowMs, answeredMs: nowMs, clock: this.clock.stamp });
    for (const leg of record.legs)
      Object.assign(leg, { session: undefined, home: { pod: POD, epoch: EPOCH } });
    record.legs[0].session = { intervalSeconds: 90, refresher: 'endpoint', refreshedAtMs: nowMs };
    return record;
  }

  get clock(): PodClock {
    return this.pod.runtime.clock;
  }

  hear(other: Node): void {
    other.pod.mesh.setAlive('b');
    other.pod.pod.addresses.announce();
    for (const { message } of other.pod.mesh.sent) this.pod.pod.inbox.receive('b', encodePodMessage(message));
  }

  takeOver(record: DialogRecord): void {
    this.pod.events.dispatch(takenOver([copyOfRecord(record)]));
  }

  /** Ends the call, and returns the CDRs of the pod. */
  end({ id }: DialogRecord): unknown[] {
    const { closer, calls: table } = this.pod.pod;
    const call = table.get(id);
    if (call) closer.close(call, 'bye');
    return this.pod.cdrs;
  }
}

function advance(ms: number, ...nodes: Node[]): void {
  for (const { pod } of nodes) pod.clock.advance(ms);
}

const TEN_SECONDS = {
  cause: 'bye',
  answer: '2026-01-02T12:00:00.000Z',
  end: '2026-01-02T12:00:10.000Z',
  durationMs: 10_000,
};

describe.each(WRONG_BY_MS)('with a system clock that is wrong by %d ms', (errorMs) => {
  test('a correction during a call ends nothing, and the CDR has the corrected times', () => {
    const node = new Node(1, errorMs);
    const record = node.call();
    node.pod.registered();
    node.errorMs = 0;
    advance(10_000, node);
    expect(node.pod.bindings()).toHaveLength(1);
    expect(node.end(record)).toMatchObject([TEN_SECONDS]);
  });

  test('a pod with the right time takes over a call with its true duration', () => {
    const [dead, next] = [new Node(1, errorMs), new Node(2, 0)];
    const record = dead.call();
    next.hear(dead);
    advance(5_000, next);
    next.takeOver(record);
    advance(5_000, next);
    expect(next.end(record)).toMatchObject([TEN_SECONDS]);
  });

  test('a pod with the right time keeps a binding for the rest of its time', () => {
    const [dead, next] = [new Node(1, errorMs), new Node(2, 0)];
    dead.pod.registered();
    next.hear(dead);
    const binding = dead.pod.bindings()[0];
    const copy = { shard: SHARD, id: `phone:${binding.id}`, epoch: EPOCH, version: 1 };
    next.pod.events.dispatch(takenOver([{ ...copy, bytes: encodeBinding(binding) }]));
    advance(85_000, next);
    expect(next.pod.bindings()).toHaveLength(1);
    advance(15_000, next);
    expect(next.pod.bindings()).toEqual([]);
  });

  test('records are copied again after the correction, for a pod that never heard their owner', () => {
    const [dead, next] = [new Node(1, errorMs), new Node(2, 0)];
    const record = dead.call();
    dead.pod.registered();
    dead.pod.mesh.records.length = 0;
    dead.errorMs = 0;
    advance(10_000, dead, next);
    expect(dead.pod.mesh.records).toEqual([`put ${record.id}`, `put phone:${dead.pod.bindings()[0].id}`]);
    next.takeOver(record);
    expect(next.end(record)).toMatchObject([TEN_SECONDS]);
  });
});

test('a call of an unknown pod whose clock is ahead counts from its takeover', () => {
  const [dead, next] = [new Node(1, HOUR_MS), new Node(2, 0)];
  const record = dead.call();
  next.takeOver(record);
  advance(10_000, next);
  expect(next.end(record)).toMatchObject([TEN_SECONDS]);
});

test('a reading that was delayed does not shift the times of its pod', () => {
  const [other, node] = [new Node(1, HOUR_MS), new Node(2, 0)];
  node.hear(other);
  advance(31_000, other, node);
  const late = other.clock.read();
  advance(4_000, other, node);
  node.clock.compare(late);
  expect(node.clock.shiftFrom(other.clock.stamp)).toBe(-HOUR_MS);
});

test('shiftTimes moves every point in time of a record', () => {
  const timesIn = (record: DialogRecord): number[] =>
    [...JSON.stringify(record).matchAll(/"(?!ringMs)\w+Ms":(\d+)/g)].map((match) => Number(match[1]));
  const record = sampleRecord();
  record.hangUp = { by: 0, atMs: 1, reason: '' };
  record.subscription = { event: '', accept: '', seconds: 1, untilMs: 1 };
  const before = timesIn(record);
  shiftTimes(record, 7);
  expect(timesIn(record)).toEqual(before.map((ms) => ms && ms + 7));
});
