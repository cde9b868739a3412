import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { decodeRingingCall, type RingingCall } from '../../../../src/proxy/calls/ringing-call.ts';
import { SHARD } from '../fakes.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';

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

test('the rounds of copies forget a call that no longer rings', () => {
  pod.receive(INVITE, CALLER);
  answer(180);
  pod.clock.advance(COPIED_MS);
  expect(keys()).toHaveLength(1);
  answer(486);
  pod.clock.advance(COPIED_MS);
  const get = jest.spyOn(pod.pod.calls, 'get');
  pod.clock.advance(COPIED_MS);
  expect(get).not.toHaveBeenCalled();
});

describe('the copy of a ringing call', () => {
  test('has the INVITE of the caller, and the CANCEL and early dialog of the callee', () => {
    pod.receive(INVITE);
    answer(180);
    pod.clock.advance(COPIED_MS);
    const [sent] = pod.sentTo(PBX, 'INVITE');
    expect(copy()).toMatchObject({ caller: CALLER, record: { legs: [{}, { remoteTag: 'far' }], open: [] } });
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

  test.each([
    ['is answered', 200],
    ['is rejected', 486],
  ])('ends at once when the call %s', (_how, status) => {
    pod.receive(INVITE);
    pod.clock.advance(COPIED_MS);
    answer(status);
    expect(pod.mesh.records.at(-1)).toBe(`end ${String(keys()[0])}`);
    expect(copy()).toBeUndefined();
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

  test('is not made for a call that is answered within half a second', () => {
    pod.receive(INVITE);
    answer(180);
    pod.clock.advance(400);
    answer(200);
    pod.clock.advance(COPIED_MS);
    expect(keys()).toEqual([]);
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
