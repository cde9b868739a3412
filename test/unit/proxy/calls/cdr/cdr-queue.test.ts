import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeRecord } from '../../../../../src/dialog/snapshot.ts';
import type { DeliveryFailure } from '../../../../../src/proxy/calls/cdr/cdr-delivery.ts';
import { decodeCdr } from '../../../../../src/proxy/calls/cdr/cdr-record.ts';
import { sharesOf } from '../../../../../src/runtime/memory-shares.ts';
import type { Cdr } from '../../../../../src/schema/reports/cdr.ts';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const DOWN = { error: 'down' };
const REFUSED = { error: 'refused', isRefusal: true };
const DROPPED = 'rehome_cdr_deliveries_total{result="dropped"}';

let pod: TestPod;
let stored: Cdr[];
let requests: number;
let answer: (batch: Cdr[]) => DeliveryFailure | 'never' | undefined;

function start(settings = {}): void {
  pod = new TestPod(proxyConfig(settings));
  pod.pod.cdrQueue.delivery.use({
    close: () => undefined,
    send: (lines, done) => {
      const batch = lines.map((line) => JSON.parse(line) as Cdr);
      const failure = answer(batch);
      requests++;
      if (!failure) stored.push(...batch);
      if (failure !== 'never') pod.runtime.wheel.set(10, () => done(failure));
    },
  });
}

beforeEach(() => {
  [stored, requests, answer] = [[], 0, () => undefined];
  start();
});

function add(count: number, prefix = '', length = 0): void {
  for (let index = 0; index < count; index++)
    pod.pod.cdrQueue.add(SHARD, prefix + index, JSON.stringify({ cdr: prefix + index }).padEnd(length));
}

/** What the standbys have of CDRs. */
function copies(): Uint8Array[] {
  const keys = pod.mesh.records.filter((each) => each.startsWith('put cdr:')).map((each) => each.slice(4));
  return keys.filter((key) => !pod.mesh.hasEnded(SHARD, key)).map((key) => pod.pod.records.read(SHARD, key));
}

function copiedCdrs(): Cdr[] {
  return copies().map((bytes) => JSON.parse(decodeCdr(bytes).line));
}

describe('the copy of a CDR', () => {
  test('lasts until the receiver confirms it', () => {
    answer = () => DOWN;
    pod.pod.closer.close(pod.addCall(), 'bye');
    pod.clock.advance(60_000);
    expect(copiedCdrs()).toEqual(pod.cdrs);
    answer = () => undefined;
    pod.clock.advance(7_000);
    expect([stored, copies()]).toEqual([pod.cdrs, []]);
  });

  test('is not made without a receiver', () => {
    pod = new TestPod();
    pod.pod.closer.close(pod.addCall(), 'bye');
    expect(copies()).toEqual([]);
  });

  test('is an unanswered call to earlier releases, which ignore those', () => {
    add(1);
    expect(decodeRecord(copies()[0])).toMatchObject({ state: 'early' });
  });

  test('exists while the pod waits for the statistics of a relay', () => {
    const media = { target: 'relays', relay: { address: '10.0.0.31', port: 2223 } };
    pod.pod.closer.close(pod.addCall({ media }), 'bye');
    pod.clock.advance(2_000);
    expect([copiedCdrs(), stored]).toMatchObject([[{ cause: 'bye', revision: 2 }], []]);
    while (pod.relayed.length > 0) pod.relayed.shift().settled(undefined);
    pod.clock.advance(60_000);
    expect([copies(), stored]).toMatchObject([[], [{ mediaRelay: '10.0.0.31:2223', revision: 3 }]]);
  });

  test('exists when a handover ends the record of a call whose BYE is not answered yet', () => {
    pod.pod.closer.beginEnd(pod.addCall());
    pod.pod.owners.paused(SHARD);
    expect(copiedCdrs()).toMatchObject([{ cause: 'bye', revision: 2 }]);
  });

  test.each([
    [1, 4],
    [0, 2],
  ])('of another pod’s shard is sent %i times to an owner of level %i', (times, level) => {
    answer = () => DOWN;
    pod.pod.peers.noteLevel('b', level);
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    add(1);
    pod.clock.advance(10_000);
    expect(pod.mesh.sent.filter(({ message }) => message.kind === 'adopt')).toHaveLength(times);
  });
});

describe('delivery', () => {
  test.each([
    ['refuses', REFUSED],
    ['fails at', DOWN],
  ])('goes on past a CDR that the receiver %s, and keeps that one', (_how, failure) => {
    answer = (batch) => (batch.some(({ cdr }) => cdr === '7') ? failure : undefined);
    add(100);
    pod.clock.advance(60_000);
    expect([stored.length, copiedCdrs()]).toEqual([99, [{ cdr: '7' }]]);
    expect(requests).toBeLessThan(50);
    answer = () => undefined;
    pod.clock.advance(10_000);
    expect(stored).toHaveLength(100);
  });

  test('makes batches as small as the receiver needs them', () => {
    answer = (batch) => (batch.length > 10 ? REFUSED : undefined);
    add(300);
    pod.clock.advance(5_000);
    expect(stored).toHaveLength(300);
  });

  test.each([
    ['hangs', 'never'],
    ['asks for a pause', { ...DOWN, retryAfterMs: 15_000 }],
  ] as const)('is tried again later if the receiver %s', (_how, failure) => {
    answer = () => (requests === 0 ? failure : undefined);
    add(1);
    pod.clock.advance(15_000);
    expect(stored).toHaveLength(0);
    pod.clock.advance(5_000);
    expect(stored).toHaveLength(1);
  });

  test('is given up an hour after the receiver was removed from the settings', async () => {
    add(1);
    pod.pod.cdrQueue.delivery.use(undefined);
    pod.clock.advance(3_500_000);
    expect(copies()).toHaveLength(1);
    pod.clock.advance(200_000);
    expect([copies(), await pod.metric(DROPPED)]).toEqual([[], 1]);
  });
});

describe('the buffer', () => {
  test('holds an hour of 10 calls a second by default, in a pod with 512 MiB', async () => {
    add(360, '', 1_300);
    expect(await pod.metric('rehome_cdr_buffer_ratio')).toBeLessThan(0.01);
    expect(sharesOf(512 * 2 ** 20).waitingCdrs).toBe(64 * 2 ** 20);
  });

  test('drops refused CDRs first when it is full, then new ones, and counts both', async () => {
    start({ cdr: { buffer: '1Mi' } });
    answer = () => REFUSED;
    add(1, 'bad', 2 ** 18);
    pod.clock.advance(2_000);
    add(6, '', 2 ** 18);
    expect(copiedCdrs().map(({ cdr }) => cdr)).toEqual(['0', '1', '2', '3']);
    expect(await pod.metric(DROPPED)).toBe(3);
  });

  test('is at most half filled by calls that the pod refuses', () => {
    start({ cdr: { buffer: '1Mi' } });
    for (const id of 'abcd') pod.pod.cdrQueue.addRefusal(id, '{}'.padEnd(2 ** 18));
    expect(copies()).toHaveLength(2);
  });
});
