import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { takeCSeq, takeOverRecord } from '../../../../src/dialog/messages/epoch-cseq.ts';
import type { Runtime } from '../../../../src/proxy/base/runtime.ts';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import type { CallTable } from '../../../../src/proxy/calls/call-table.ts';
import { CopyWaits } from '../../../../src/proxy/calls/copy-waits.ts';
import { FormerCalls } from '../../../../src/proxy/calls/former-calls.ts';
import { CallWriter } from '../../../../src/proxy/calls/call-writer.ts';
import { PodMessenger } from '../../../../src/proxy/cluster/pod-messenger.ts';
import type { SipMessage } from '../../../../src/sip/index.ts';
import { sampleRecord, sampleWithOpenInvite } from '../../dialog/sample-record.ts';
import { EPOCH, FakeMesh, fakeRuntime, ManualClock, proxyConfig, SHARD, newCallTable } from '../fakes.ts';
import { message, requestText } from '../test-pod.ts';

const TIMEOUT_MS = 200;

let clock: ManualClock;
let runtime: Runtime;
let mesh: FakeMesh;
let calls: CallTable;
let formerCalls: FormerCalls;
let copies: CopyWaits;
let writer: CallWriter;
/** Messages that have left, in order. */
let delivered: string[];

function newCallWriter(durability: 'acknowledged' | 'async'): CallWriter {
  const config = proxyConfig({ replication: { durability, protectTimeout: '200ms' } });
  const messenger = new PodMessenger(mesh.view, runtime.wheel);
  copies = new CopyWaits(runtime.wheel);
  return new CallWriter(runtime, { config, copies, mesh: mesh.view, messenger, formerCalls });
}

function newCall(record = sampleRecord()): Call {
  return calls.add({ ...record, shard: SHARD }, { name: 'up' });
}

function protect(call: Call, message: string): void {
  writer.save(call, 'answer', () => delivered.push(message));
}

function mustWait(call: Call, request: SipMessage): boolean {
  writer.prepareRequest(call, request);
  return call.outbox.isWaiting;
}

async function unprotected(reason: string): Promise<number> {
  const { values } = await runtime.metrics.unprotectedAnswers.get();
  return values.find(({ labels }) => labels.reason === reason)?.value ?? 0;
}

beforeEach(() => {
  clock = new ManualClock();
  runtime = fakeRuntime(clock);
  mesh = new FakeMesh();
  mesh.own();
  mesh.setStandbys(1);
  calls = newCallTable(runtime);
  formerCalls = new FormerCalls();
  writer = newCallWriter('acknowledged');
  delivered = [];
});

test('a call that was taken over gets no version in the epoch in which its shard comes back', () => {
  const call = newCall({ ...sampleWithOpenInvite(), epoch: EPOCH - 2 });
  call.isTakenOver = true;
  formerCalls.add(SHARD, [call], 0);
  writer.save(call);
  expect(call.record.epoch).toBe(EPOCH - 2);
});

describe('with a standby in another site', () => {
  const RTT_MS = 80;

  function remoteCopies(inSync: number, acknowledged: number): void {
    const effect = { kind: 'remoteCopies', shard: SHARD, inSync, acknowledged, rttMs: RTT_MS } as const;
    mesh.view.update(effect);
    copies.remoteCopiesChanged(effect);
  }

  function confirm(): void {
    writer.save(newCall(), 'remote', (isSafe) => delivered.push(String(isSafe)));
  }

  beforeEach(() => {
    mesh.setStandbys(2);
    remoteCopies(1, 0);
  });

  test('an answer waits a round trip longer only if no local standby is in sync', () => {
    protect(newCall(), 'local');
    mesh.setStandbys(1);
    protect(newCall(), 'remote');
    clock.advance(TIMEOUT_MS + RTT_MS / 2);
    expect(delivered).toEqual(['local']);
    clock.advance(RTT_MS);
    expect(delivered).toEqual(['local', 'remote']);
  });

  test('a change that must outlive the site waits for that standby, and holds up no answer', () => {
    confirm();
    protect(newCall(), 'answer');
    copies.acknowledged(SHARD, 2);
    expect(delivered).toEqual(['answer']);
    remoteCopies(1, 1);
    expect(delivered).toEqual(['answer', 'true']);
  });

  test('such a change fails if that standby is silent, or is lost meanwhile', () => {
    confirm();
    copies.acknowledged(SHARD, 1);
    clock.advance(600);
    confirm();
    remoteCopies(0, 0);
    expect(delivered).toEqual(['false', 'false']);
  });

  test('a local standby is enough for such a change once no remote one is in sync', () => {
    remoteCopies(0, 0);
    confirm();
    copies.acknowledged(SHARD, 1);
    expect(delivered).toEqual(['true']);
  });
});

describe('an answer that completes an offer and answer', () => {
  test('is sent when a standby acknowledges it, not for an older sequence', () => {
    const call = newCall();
    protect(call, 'answer');
    copies.acknowledged(SHARD, 0);
    expect(delivered).toEqual([]);
    expect(call.outbox.isWaiting).toBe(true);
    copies.acknowledged(SHARD, 1);
    expect(delivered).toEqual(['answer']);
    expect([call.outbox.isWaiting, runtime.wheel.size]).toEqual([false, 0]);
  });

  test('is sent after the timeout without an acknowledgement, and is counted as unprotected', async () => {
    protect(newCall(), 'answer');
    clock.advance(TIMEOUT_MS - 20);
    expect(delivered).toEqual([]);
    clock.advance(40);
    expect(delivered).toEqual(['answer']);
    expect(await unprotected('timeout')).toBe(1);
    copies.acknowledged(SHARD, 1);
    expect(delivered).toHaveLength(1);
  });

  test('is sent at once if no standby is in sync, or if another pod owns the shard', async () => {
    mesh.setStandbys(0);
    protect(newCall(), 'alone');
    mesh.setStandbys(1);
    mesh.owners.set(SHARD, 'b');
    protect(newCall(), 'not the owner');
    expect(delivered).toHaveLength(2);
    expect(await unprotected('no_standby')).toBe(2);
  });

  test('is sent at once if the config wants no protection', async () => {
    writer = newCallWriter('async');
    protect(newCall(), 'answer');
    expect(delivered).toEqual(['answer']);
    expect(await unprotected('no_standby')).toBe(0);
  });

  test('is sent with all messages behind it when no acknowledgement can come any more', () => {
    const call = newCall();
    protect(call, 'answer');
    call.outbox.add(() => delivered.push('behind'));
    copies.releaseAll(SHARD);
    expect(delivered).toEqual(['answer', 'behind']);
    clock.advance(2 * TIMEOUT_MS);
    expect(delivered).toHaveLength(2);
  });

  test('holds up no other call, even if two answers of one dialog wait at once', () => {
    const call = newCall();
    protect(call, 'first');
    protect(call, 'second');
    protect(newCall(), 'other call');
    copies.acknowledged(SHARD, 1);
    expect(delivered).toEqual(['first']);
    expect(call.outbox.isWaiting).toBe(true);
    copies.acknowledged(SHARD, 3);
    expect(delivered).toEqual(['first', 'second', 'other call']);
    expect(call.outbox.isWaiting).toBe(false);
  });
});

describe('the next CSeq of a leg', () => {
  /** How many requests may leave before one is acknowledged. */
  function useAll(call: Call): number {
    let used = 0;
    while (used < 5000 && writer.prepareCSeq(call, 1)) {
      takeCSeq(call.record.legs[1], call.record.epoch);
      writer.save(call);
      used++;
    }
    return used;
  }

  test('stays below the first one that a successor would use', () => {
    const call = newCall();
    call.record.epoch = EPOCH;
    call.record.legs[1].localCSeqEpoch = EPOCH;
    writer.reset(call);
    expect(useAll(call)).toBe(999);
    copies.acknowledged(SHARD, mesh.sequence);
    expect(useAll(call)).toBeGreaterThan(0);
    copies.acknowledged(SHARD, mesh.sequence);
    expect(useAll(call)).toBeGreaterThan(900);
  });

  test('waits for a copy with a new version, because standbys ignore another one with the same', () => {
    const call = newCall();
    call.record.epoch = EPOCH;
    call.record.legs[1].localCSeqEpoch = EPOCH;
    writer.reset(call);
    call.record.legs[1].localCSeq += 999;
    const { version } = call.record;
    expect(writer.prepareCSeq(call, 1)).toBe(false);
    expect(mustWait(call, message(requestText('INFO', 'sip:c@203.0.113.1')))).toBe(true);
    expect(call.record.version).toBe(version + 2);
  });

  test('waits for a copy that the standbys acknowledge at once', () => {
    const call = newCall();
    call.record.epoch = EPOCH;
    call.record.legs[1].localCSeqEpoch = EPOCH;
    writer.reset(call);
    call.record.legs[1].localCSeq += 999;
    const put = jest.spyOn(mesh, 'put');
    writer.prepareCSeq(call, 1);
    expect(put.mock.calls).toMatchObject([[{ prompt: true }]]);
  });

  test('may be used if none was in the epochs before', () => {
    const call = newCall();
    writer.reset(call);
    call.record.epoch = call.record.legs[1].localCSeqEpoch + 3;
    takeCSeq(call.record.legs[1], call.record.epoch);
    expect(writer.prepareCSeq(call, 1)).toBe(true);
  });
});

describe('an answered call whose shard another pod owns', () => {
  beforeEach(() => {
    mesh.owners.set(SHARD, 'b');
  });

  test('is given to that pod, and relayed for another 32 s', () => {
    const call = newCall();
    expect(writer.save(call, 'now')).toBeUndefined();
    expect(mesh.sent).toMatchObject([
      { pod: 'b', message: { kind: 'adopt', record: { id: call.record.id } } },
    ]);
    expect(mesh.records).toEqual([`merge ${call.record.id}`]);
    expect(call.phase.name).toBe('relayed');
    expect(formerCalls.takeExpired(31_999)).toEqual([]);
    expect(formerCalls.takeExpired(32_000)).toEqual([call]);
  });

  test('is finished here if an exchange is open, and given to that pod again after it', () => {
    const call = newCall(sampleWithOpenInvite());
    writer.save(call, 'now');
    expect(formerCalls.finishing(SHARD)).toEqual([call]);
    call.record.open = [];
    writer.save(call, 'now');
    expect(formerCalls.finishing(SHARD)).toEqual([]);
    expect(mesh.sent.map(({ pod }) => pod)).toEqual(['b', 'b']);
  });
});

describe('a request of a call whose next CSeq a successor might use, too', () => {
  const INFO = message(requestText('INFO', 'sip:c@203.0.113.1', { toTag: '2' }));
  let call: Call;

  beforeEach(() => {
    call = newCall();
    writer.reset(call);
    takeOverRecord(call.record, EPOCH, false);
  });

  test('waits until a standby has a newer copy', () => {
    writer.prepareRequest(call, INFO);
    call.outbox.add(() => delivered.push('INFO'));
    expect([delivered, mesh.sequence]).toEqual([[], 1]);
    copies.acknowledged(SHARD, 1);
    expect(delivered).toEqual(['INFO']);
    expect(mustWait(call, INFO)).toBe(false);
  });

  test('waits for 4 s at most', () => {
    writer.prepareRequest(call, INFO);
    call.outbox.add(() => delivered.push('INFO'));
    clock.advance(3_990);
    expect(delivered).toEqual([]);
    clock.advance(20);
    expect(delivered).toEqual(['INFO']);
    expect(mustWait(call, INFO)).toBe(false);
  });

  test('does not wait if it is a BYE and nothing waits before it', () => {
    const bye = message(requestText('BYE', 'sip:c@203.0.113.1', { toTag: '2' }));
    expect(mustWait(call, bye)).toBe(false);
  });
});
