import { beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogRecord } from '../../../../../src/dialog/record/record.ts';
import { encodePodMessage, type PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { sampleWithOpenInvite } from '../../../dialog/sample-record.ts';
import { copyOfRecord, SHARD, takenOver } from '../../fakes.ts';
import { ALICE, BOB, TestPod } from '../../test-pod.ts';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
});

function receive(from: string, message: PodMessage): void {
  pod.events.dispatch({ kind: 'payload', from, bytes: encodePodMessage(message) });
}

/** Takes over a call whose endpoints send to pod `b`. */
function takeOver(changes: Partial<DialogRecord> = {}): void {
  const record = pod.newRecord(changes);
  for (const leg of record.legs) leg.home = { pod: 'b', epoch: 1 };
  pod.events.dispatch(takenOver([copyOfRecord(record)]));
  pod.clock.advance(100);
}

function answerReinvite(endpoint: string, status: number): void {
  pod.answer(pod.sentTo(endpoint, 'INVITE').at(-1), status);
  pod.clock.advance(100);
}

function needs(other: string): boolean {
  receive(other, { kind: 'needed', offerId: 7 });
  const answer = pod.mesh.sent.at(-1);
  expect(answer).toMatchObject({ pod: other, message: { offerId: 7 } });
  return answer?.message.kind === 'accept';
}

describe('the new owner of a call', () => {
  test('needs the former owner until both endpoints have moved', () => {
    takeOver();
    expect(needs('b')).toBe(true);
    answerReinvite(ALICE, 200);
    expect(needs('b')).toBe(true);
    answerReinvite(BOB, 200);
    expect(needs('b')).toBe(false);
  });

  test('does not need a pod to which no endpoint sends', () => {
    takeOver();
    expect(needs('c')).toBe(false);
  });

  test('needs the former owner while that one finishes an exchange', () => {
    takeOver({ open: sampleWithOpenInvite().open });
    expect(pod.sent).toEqual([]);
    expect(needs('b')).toBe(true);
  });

  test('needs every pod until it has the calls of the shard', () => {
    pod.mesh.lose(SHARD, 'b');
    expect(needs('b')).toBe(false);
    pod.mesh.owners.set(SHARD, pod.mesh.view.pod);
    expect(needs('b')).toBe(true);
  });

  test('does not keep the former owner for endpoints that refuse or never respond', () => {
    takeOver();
    answerReinvite(ALICE, 403);
    expect(needs('b')).toBe(true);
    pod.clock.advance(45_000);
    expect(pod.pod.calls.size).toBe(1);
    expect(needs('b')).toBe(false);
  });
});

describe('a pod that asks whether it is needed', () => {
  test.each([
    ['is not if all pods decline', ['decline', 'decline'], false],
    ['is if one accepts', ['decline', 'accept'], true],
    ['is if one does not answer', ['decline'], true],
  ] as const)('%s', (_name, kinds, isNeeded) => {
    const results: boolean[] = [];
    pod.mesh.setAlive('c');
    pod.pod.messenger.askIfNeeded((result) => results.push(result));
    for (const [index, kind] of kinds.entries()) receive(index === 0 ? 'b' : 'c', { kind, offerId: 1 });
    pod.clock.advance(600);
    expect(results).toEqual([isNeeded]);
  });
});
