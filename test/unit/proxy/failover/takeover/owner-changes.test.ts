import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { DialogRecord } from '../../../../../src/dialog/record/record.ts';
import type { TakenOver } from '../../../../../src/mesh/protocol/index.ts';
import { ENTER } from '../../../../../src/proxy/base/edit-key.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { RecordCopy } from '../../../../../src/proxy/cluster/pod-message.ts';
import type { OwnerChanges } from '../../../../../src/proxy/failover/takeover/owner-changes.ts';
import { SAMPLE_ID, sampleWithOpenInvite } from '../../../dialog/sample-record.ts';
import { copyOfRecord, EPOCH, POD, SHARD, takenOver } from '../../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const BUSY = { open: sampleWithOpenInvite().open };

/** Longer than between two looks at what has expired. */
const EXPIRED_MS = 210;

let pod: TestPod;
let owners: OwnerChanges;

beforeEach(() => {
  pod = new TestPod();
  owners = pod.pod.owners;
  pod.mesh.setAlive('b');
});

function copy(changes: Partial<DialogRecord> = {}): RecordCopy {
  return copyOfRecord(pod.newRecord({ id: SAMPLE_ID, ...changes }));
}

function takeOver(copies: readonly RecordCopy[], reason: TakenOver['reason'] = 'handover'): void {
  pod.events.dispatch(takenOver(copies, { reason, epoch: pod.mesh.epoch }));
}

function lose(): void {
  pod.mesh.lose(SHARD, 'c');
  owners.lost(SHARD);
}

/** This pod owns the shard again, and fetches the copies of others. */
function regain(): void {
  pod.mesh.epoch += 2;
  pod.mesh.own();
  owners.ownerChanged(SHARD);
}

/** The only call of the pod. */
function theCall(): Call {
  const call = pod.pod.calls.get(SAMPLE_ID);
  if (call === undefined) throw new Error('the pod has no call');
  return call;
}

function isRehoming(): boolean {
  return theCall().slot.offers?.isDue(0) ?? false;
}

describe('a call that its former owner gives to this pod', () => {
  test('waits in the mesh until this pod has taken over the shard', () => {
    owners.adopt('b', copy());
    expect(pod.mesh.records).toEqual([`merge ${SAMPLE_ID}`]);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('gets its newest record, though the mesh had collected an older one', () => {
    owners.ownerChanged(SHARD);
    owners.adopt('b', copy({ version: 40 }));
    takeOver([copy({ ...BUSY, version: 39 })]);
    expect(theCall().record.version).toBeGreaterThanOrEqual(40);
    expect(theCall().phase.name).toBe('up');
  });

  test('is not taken over if it ended between election and takeover', () => {
    owners.ownerChanged(SHARD);
    owners.endedElsewhere('b', { shard: SHARD, id: SAMPLE_ID, line: '{}' });
    takeOver([copy({ version: 41 })]);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('is re-homed at once if no exchange is open in it', () => {
    takeOver([]);
    owners.adopt('b', copy());
    expect(isRehoming()).toBe(true);
    expect(theCall().record.epoch).toBe(EPOCH);
    expect(pod.mesh.records.at(-1)).toBe(`put ${SAMPLE_ID}`);
  });

  test('is left to the former owner until that has finished its exchange', () => {
    takeOver([copy(BUSY)]);
    const call = theCall();
    expect(call.phase).toMatchObject({ name: 'awaited', pod: 'b' });
    expect(isRehoming()).toBe(false);
    owners.adopt('b', copy({ version: 40 }));
    expect([theCall(), call.phase.name, isRehoming()]).toEqual([call, 'up', true]);
    expect(call.record.version).toBeGreaterThan(40);
    expect(pod.pod.history.reports()).toMatchObject([{ claim: 'handover', from: 'b', dialogs: 1 }]);
  });

  test('is no longer left to the former owner when that dies', () => {
    takeOver([copy(BUSY)]);
    expect([...owners.podDied('c')]).toEqual([]);
    expect([...owners.podDied('b')]).toEqual([SHARD]);
    expect([theCall().phase.name, isRehoming()]).toEqual(['up', true]);
  });

  test.each([0, 1, 10])(
    'is left to the former owner for 32 s at most, with %d further reports',
    (reports) => {
      takeOver([copy(BUSY)]);
      for (let report = 1; report <= reports; report++) {
        pod.clock.advance(3_000);
        owners.adopt('b', copy({ ...BUSY, version: 40 * report }));
      }
      pod.clock.advance(31_900 - 3_000 * reports);
      expect(theCall().phase.name).toBe('awaited');
      pod.clock.advance(EXPIRED_MS);
      expect([theCall().phase.name, isRehoming()]).toEqual(['up', true]);
    },
  );

  test('keeps its record if this pod acts for it already', () => {
    takeOver([copy()]);
    const { record } = theCall();
    owners.adopt('b', copy());
    expect(theCall().record).toBe(record);
  });

  test('ends when the former owner says so', () => {
    takeOver([copy()]);
    owners.endedElsewhere('b', { shard: SHARD, id: SAMPLE_ID, line: '{}' });
    expect(pod.pod.calls.size).toBe(0);
    expect(pod.mesh.records).toContain(`end ${SAMPLE_ID}`);
  });
});

test('a call of a dead pod is re-homed at once, though an exchange is open in it', () => {
  takeOver([copy(BUSY)], 'dead');
  expect([theCall().phase.name, isRehoming()]).toEqual(['up', true]);
});

test('a pod that has restarted re-homes the calls of its former process', () => {
  const record = pod.newRecord({ id: SAMPLE_ID });
  for (const leg of record.legs) leg.home = { ...leg.home, pod: POD, epoch: EPOCH };
  owners.ownerChanged(SHARD);
  pod.mesh.epoch++;
  owners.ownerChanged(SHARD);
  takeOver([copyOfRecord(record)], 'dead');
  expect(isRehoming()).toBe(true);
});

test('a newer record replaces the older one, and messages that wait in the call go on waiting', () => {
  takeOver([copy()]);
  const call = theCall();
  pod.pod.copies.hold(call, { sequence: Infinity }, () => undefined);
  const { id: key, ...record } = copy({ version: 50 });
  owners.merged({
    kind: 'merged',
    shard: SHARD,
    key,
    ended: false,
    record: { ...record, key, isStale: false },
  });
  expect([theCall(), call.outbox.isWaiting]).toEqual([call, true]);
  expect(call.record.version).toBeGreaterThanOrEqual(50);
});

describe('a shard that another pod gets', () => {
  test('leaves open exchanges to this pod, which gives the calls to the new owner', () => {
    takeOver([copy()], 'dead');
    theCall().record.open = BUSY.open;
    lose();
    expect(theCall().phase.name).toBe('finishing');
    owners.ownerChanged(SHARD);
    expect(pod.mesh.sent).toMatchObject([{ pod: 'c', message: { kind: 'adopt' } }]);
  });

  test('comes back with its calls, without those that ended elsewhere', () => {
    takeOver([copy()], 'dead');
    const call = theCall();
    lose();
    regain();
    takeOver([copy({ version: 50 })]);
    expect([theCall(), call.phase.name]).toEqual([call, 'up']);
    lose();
    regain();
    takeOver([]);
    expect(pod.pod.calls.size).toBe(0);
  });

  describe('while this pod finishes an exchange', () => {
    let call: Call;

    beforeEach(() => {
      takeOver([copy()], 'dead');
      call = theCall();
      call.record.open = BUSY.open;
      owners.paused(SHARD);
      lose();
      regain();
    });

    test('comes back with an exchange of the other pod, and the call is re-homed at once', () => {
      pod.mesh.own();
      takeOver([copy({ ...BUSY, version: 50 })]);
      pod.clock.advance(EXPIRED_MS);
      expect(isRehoming()).toBe(true);
    });

    test('comes back without waiting for the other pod, and the call is re-homed after the exchange', () => {
      const [{ branchOut: branch, method }] = BUSY.open;
      const request = { text: requestText(method, 'sip:a@192.0.2.1'), method, branch, flow: CALLER };
      pod.pod.transactions.openClient(request, { response: () => undefined, failed: () => undefined });
      takeOver([copy({ ...BUSY, version: 50 })]);
      pod.clock.advance(EXPIRED_MS);
      expect([theCall(), call.phase.name, isRehoming()]).toEqual([call, 'up', false]);
      call.record.open = [];
      pod.clock.advance(EXPIRED_MS);
      expect([call.phase.name, isRehoming()]).toEqual(['up', true]);
    });

    test('comes back with that call though only this pod knows how the exchange ended', () => {
      call.record.open = [];
      pod.pod.writer.save(call, 'now');
      takeOver([]);
      pod.clock.advance(EXPIRED_MS);
      expect([theCall(), call.phase.name, isRehoming()]).toEqual([call, 'up', true]);
    });

    test('keeps that call if this pod needs a second epoch before it acts', () => {
      call.record.open = [];
      pod.pod.writer.save(call, 'now');
      const firstEpoch = pod.mesh.epoch++;
      owners.ownerChanged(SHARD);
      pod.events.dispatch(takenOver([], { epoch: pod.mesh.epoch, firstEpoch }));
      pod.clock.advance(EXPIRED_MS);
      expect([theCall(), call.phase.name, isRehoming()]).toEqual([call, 'up', true]);
    });
  });

  test('is handed over without the calls that are about to end', () => {
    takeOver([copy()]);
    theCall()[ENTER]({ name: 'ending' });
    owners.paused(SHARD);
    expect(pod.mesh.records.at(-1)).toBe(`end ${SAMPLE_ID}`);
  });
});

describe('a takeover that takes long', () => {
  let ids: string[];
  let last: string;

  /** Three calls are handled before sockets and timers are served. */
  beforeEach(() => {
    ids = Array.from({ length: 9 }, () => pod.newToken());
    last = ids.at(-1) ?? '';
    const { calls: table } = pod.pod;
    const add = table.add.bind(table);
    jest.spyOn(table, 'add').mockImplementation((record, phase) => {
      pod.clock.sleep(4);
      return add(record, phase);
    });
    takeOver(
      ids.map((id) => copy({ id })),
      'dead',
    );
  });

  function taken(): string[] {
    return [...pod.pod.calls.values()].map(({ record }) => record.id);
  }

  test('lets the pod do other things in between, and holds requests until it is over', () => {
    expect(taken()).toEqual(ids.slice(0, 3));
    for (const [index, id = ''] of [last, ids[0]].entries())
      pod.receive(callersRequest({ record: pod.newRecord({ id }) }, 'BYE', 200 + index));
    expect(pod.lines).toEqual([]);
    pod.clock.advance(100);
    expect(taken()).toEqual(ids);
    expect(pod.sentTo(BOB, 'BYE')).toHaveLength(2);
    expect(pod.pod.history.reports()).toMatchObject([{ dialogs: ids.length }]);
  });

  test('takes over a call at once that another pod has a newer record of, and none that ends meanwhile', () => {
    owners.adopt('b', copy({ id: last, version: 50 }));
    owners.endedElsewhere('b', { shard: SHARD, id: ids[7] ?? '', line: '{}' });
    expect(taken()).toEqual([...ids.slice(0, 3), last]);
    pod.clock.advance(100);
    expect(taken().sort()).toEqual(ids.filter((id) => id !== ids[7]));
  });

  test('ends when another pod gets the shard, and begins with the rest when it comes back', () => {
    lose();
    pod.clock.advance(100);
    expect(taken()).toEqual(ids.slice(0, 3));
    regain();
    takeOver(ids.map((id) => copy({ id, version: 50 })));
    pod.clock.advance(100);
    expect(taken()).toEqual(ids);
    expect([...pod.pod.calls.values()].map(({ phase }) => phase.name)).toEqual(ids.map(() => 'up'));
  });

  test('goes on with the calls that it has when this pod has to claim the shard again', () => {
    const record = pod.pod.calls.get(ids[0] ?? '')?.record;
    pod.mesh.epoch++;
    takeOver(
      ids.map((id) => copy({ id })),
      'renew',
    );
    pod.clock.advance(100);
    expect(taken()).toEqual(ids);
    expect(pod.pod.calls.get(ids[0] ?? '')?.record).toBe(record);
    expect(record?.epoch).toBe(pod.mesh.epoch);
  });

  test('takes back all calls though this pod has to claim the shard again meanwhile', () => {
    pod.clock.advance(100);
    lose();
    regain();
    const { calls: table } = pod.pod;
    const get = table.get.bind(table);
    jest.spyOn(table, 'get').mockImplementation((id) => {
      pod.clock.sleep(4);
      return get(id);
    });
    const copies = ids.map((id) => copy({ id, version: 50 }));
    takeOver(copies);
    pod.mesh.epoch++;
    takeOver(copies, 'renew');
    pod.clock.advance(1_000);
    const calls = [...table.values()];
    expect(calls.map(({ phase }) => phase.name)).toEqual(ids.map(() => 'up'));
    expect(calls.filter((call) => !call.slot.offers)).toEqual([]);
  });
});

test('an unreadable record is reported, and the others are taken over', async () => {
  takeOver([{ ...copy(), id: 'broken', bytes: Uint8Array.of(1) }, copy()], 'dead');
  expect(theCall().phase.name).toBe('up');
  expect(await pod.metric('rehome_drops_total{reason="dialog_record"}')).toBe(1);
});

test('log lines name a call without the secret part of its token', () => {
  const lines: string[] = [];
  const { log } = pod.runtime;
  for (const level of ['error', 'warn', 'info'] as const)
    jest.spyOn(log, level).mockImplementation((...line: unknown[]) => {
      lines.push(JSON.stringify(line));
      return log;
    });
  takeOver([{ ...copy(), bytes: new Uint8Array(1) }]);
  takeOver([copy()]);

  pod.clock.advance(100);
  for (const address of [ALICE, BOB]) pod.answer(pod.sentTo(address, 'INVITE')[0], 488);
  theCall()[ENTER]({ name: 'ended' });
  theCall()[ENTER]({ name: 'up' });
  const named = lines.filter((line) => line.includes(SAMPLE_ID.slice(0, 27)));
  expect(named.length).toBeGreaterThanOrEqual(3);
  expect(named.filter((line) => line.includes(SAMPLE_ID))).toEqual([]);
});

test('a call that is answered long after its shard has left is forgotten, too', () => {
  pod.mesh.lose(SHARD, 'b');
  const call = pod.addCall();
  pod.pod.writer.save(call);
  expect(call.phase.name).toBe('relayed');
  pod.clock.advance(33_000);
  expect(pod.pod.calls.size).toBe(0);
});
