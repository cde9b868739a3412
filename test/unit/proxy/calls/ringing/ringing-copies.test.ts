import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { decodeRingingCall, type RingingCall } from '../../../../../src/proxy/calls/ringing/ringing-call.ts';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');
const PBX = '10.0.0.9';
/** Longer than between two rounds of copies. */
const COPIED_MS = 550;

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

function answer(status: number): void {
  pod.answer(pod.sentTo(PBX, 'INVITE')[0], status);
}

/** The keys that copies were written under, without those of answered calls. */
function keys(): string[] {
  const puts = pod.mesh.records.filter((entry) => entry.startsWith('put ringing:'));
  return puts.map((entry) => entry.slice('put '.length));
}

/** What a standby has under the last key. */
function copy(): RingingCall | undefined {
  const bytes = pod.pod.records.read(SHARD, keys().at(-1) ?? '');
  return bytes && decodeRingingCall(bytes);
}

function acknowledge(): void {
  pod.receive(requestText('ACK', 'sip:c@203.0.113.1', { branch: 'INVITE', toTag: 'far' }));
}

test('a call that only rings is not reviewed, and the sweep finds nothing in it', () => {
  pod.receive(INVITE, CALLER);
  answer(180);
  pod.clock.advance(COPIED_MS);
  const reviews = jest.spyOn(pod.pod.transactions, 'hasServer');
  const errors = jest.spyOn(pod.runtime.log, 'error');
  pod.clock.advance(10_000);
  expect(reviews.mock.calls.length).toBeLessThanOrEqual(2);
  expect(errors).not.toHaveBeenCalled();
});

test('the sweep copies and reports an early dialog that no event has announced', () => {
  pod.receive(INVITE, CALLER);
  jest.spyOn(pod.pod.ringing, 'changed').mockImplementationOnce(() => undefined);
  const errors = jest.spyOn(pod.runtime.log, 'error');
  answer(180);
  pod.clock.advance(6_000);
  expect(keys()).toHaveLength(2);
  expect(errors.mock.calls).toMatchObject([[expect.any(String), { code: 'CALL_OVERLOOKED' }]]);
});

test('the rounds of copies forget a call that no longer rings', () => {
  pod.receive(INVITE, CALLER);
  answer(486);
  acknowledge();
  pod.clock.advance(COPIED_MS);
  const isReady = jest.spyOn(pod.pod.transactions, 'hasServer');
  pod.clock.advance(COPIED_MS);
  expect(isReady).not.toHaveBeenCalled();
});

describe('with a standby', () => {
  const confirm = (): void => {
    pod.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence: pod.mesh.records.length, pod: 'b' });
  };

  beforeEach(() => {
    pod = new TestPod(proxyConfig({ replication: {} }));
    pod.mesh.setStandbys(1);
    pod.receive(INVITE);
  });

  test('caller and callee hear of an INVITE only when the standby has it', () => {
    expect([keys().length, pod.lines]).toEqual([1, []]);
    confirm();
    expect(pod.lines).toEqual(['SIP/2.0 100 Trying', expect.stringMatching(/^INVITE /)]);
  });

  test('a refusal is sent and billed only when the standby has it', () => {
    confirm();
    answer(486);
    expect([copy()?.refusal?.status, pod.finalStatuses, pod.cdrs]).toEqual([486, [], []]);
    confirm();
    expect([pod.finalStatuses, pod.cdrs]).toMatchObject([['486'], [{ status: 486 }]]);
  });
});

describe('the copy of a ringing call', () => {
  test('has the INVITE of the caller, and the CANCEL and early dialog of the callee', () => {
    pod.receive(INVITE);
    answer(180);
    pod.clock.advance(COPIED_MS);
    const [sent] = pod.sentTo(PBX, 'INVITE');
    expect(copy()).toMatchObject({ caller: CALLER, record: { legs: [{}, { remoteTag: 'far' }] } });
    expect(copy()?.invite).toMatch(/^INVITE sip:c@203\.0\.113\.1 /);
    expect(copy()?.cancel).toMatch(/^CANCEL /);
    expect(copy()?.cancel).toContain(sent?.branch);
  });

  test('is written again only if the callee has a new early dialog', () => {
    pod.receive(INVITE);
    pod.clock.advance(3 * COPIED_MS);
    expect(keys()).toHaveLength(1);
    answer(180);
    answer(180);
    pod.clock.advance(3 * COPIED_MS);
    expect(keys()).toHaveLength(2);
    expect(new Set(keys()).size).toBe(1);
  });

  test('ends at once when the call is answered', () => {
    pod.receive(INVITE);
    answer(200);
    expect(pod.mesh.records.at(-1)).toBe(`end ${String(keys()[0])}`);
    expect(copy()).toBeUndefined();
  });

  test.each([
    ['its ACK', acknowledge, COPIED_MS],
    ['the timeout of its transaction', () => undefined, 32_000],
  ])('keeps a refusal until %s', (_what, end, waitMs) => {
    pod.receive(INVITE);
    answer(486);
    pod.clock.advance(5_000);
    expect(copy()?.refusal).toMatchObject({ status: 486, text: expect.stringMatching(/^SIP\/2\.0 486 /) });
    end();
    pod.clock.advance(waitMs);
    expect(pod.mesh.records.at(-1)).toBe(`end ${String(keys()[0])}`);
  });

  test('can be sent until the record of the answered call is written', () => {
    pod.receive(INVITE);
    pod.clock.advance(COPIED_MS);
    const put = pod.mesh.put.bind(pod.mesh);
    const copies: boolean[] = [];
    pod.mesh.put = (record) => {
      copies.push(copy() !== undefined);
      return put(record);
    };
    answer(200);
    expect(copies).toEqual([true]);
  });

  test('ends within half a second if the call ends in any other way', () => {
    pod.receive(INVITE);
    pod.clock.advance(COPIED_MS);
    for (const call of pod.pod.calls.values()) pod.pod.closer.close(call, 'bye');
    pod.clock.advance(COPIED_MS);
    expect(pod.mesh.records.at(-1)).toBe(`end ${String(keys()[0])}`);
  });

  test('is announced once to the pod that forwarded the INVITE, which would start the call again', () => {
    pod.mesh.setAlive('b');
    pod.pod.dispatcher.receiveForwarded('b', INVITE, { ...CALLER, via: 'b' });
    pod.clock.advance(COPIED_MS);
    answer(180);
    pod.clock.advance(COPIED_MS);
    expect(copy()?.caller).toEqual({ ...CALLER, via: 'b' });
    const announced = pod.mesh.sent.filter(({ message }) => message.kind === 'copied');
    expect(announced).toMatchObject([{ pod: 'b', message: { key: expect.stringMatching('z9hG4bKINVITE') } }]);
  });

  test('ends when another pod gets the shard, and has a new key when the shard comes back', () => {
    pod.receive(INVITE);
    pod.clock.advance(COPIED_MS);
    pod.pod.owners.paused(SHARD);
    pod.mesh.lose(SHARD, 'b');
    pod.clock.advance(COPIED_MS);
    expect(pod.mesh.records.at(-1)).toBe(`end ${String(keys()[0])}`);
    pod.mesh.epoch++;
    pod.mesh.own();
    pod.clock.advance(COPIED_MS);
    expect(new Set(keys()).size).toBe(2);
  });

  test.each([Uint8Array.of(), Uint8Array.of(1, 2, 3)])('is ignored if it is malformed: %p', (bytes) => {
    expect(decodeRingingCall(bytes)).toBeUndefined();
  });
});
