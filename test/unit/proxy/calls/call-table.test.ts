import { beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogRecord } from '../../../../src/dialog/record/record.ts';
import { ENTER } from '../../../../src/proxy/base/edit-key.ts';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import type { CallTable } from '../../../../src/proxy/calls/call-table.ts';
import { FormerCalls } from '../../../../src/proxy/calls/former-calls.ts';
import type { SipMessage } from '../../../../src/sip/index.ts';
import { sampleRecord, sampleWithOpenInvite } from '../../dialog/sample-record.ts';
import { fakeRuntime, ManualClock, newCallTable } from '../fakes.ts';
import { message } from '../test-pod.ts';

let table: CallTable;

beforeEach(() => {
  table = newCallTable(fakeRuntime(new ManualClock()));
});

/** Adds a call whose legs have these Call-IDs, and tags of its own. */
function add(id: string, callIds: readonly [string, string] = ['c', 'c'], record = sampleRecord()): Call {
  record.id = id;
  for (const at of [0, 1] as const)
    Object.assign(record.legs[at], {
      callId: callIds[at],
      localTag: `${id}-l${String(at)}`,
      remoteTag: `${id}-r${String(at)}`,
    });
  return table.add(record, { name: 'up' });
}

function request(callId: string, fromTag: string, toTag: string): SipMessage {
  return message(
    'BYE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP b;branch=z9hG4bK1\r\n' +
      `From: <sip:a@b>;tag=${fromTag}\r\nTo: <sip:a@b>;tag=${toTag}\r\nCall-ID: ${callId}\r\n` +
      'CSeq: 1 BYE\r\nContent-Length: 0\r\n\r\n',
  );
}

describe('CallTable', () => {
  test('finds a call by Call-ID and both tags, from either endpoint', () => {
    const [one, two] = [add('1'), add('2')];
    expect(table.findByTags(request('c', '1-r0', '1-l0'))).toBe(one);
    expect(table.findByTags(request('c', '2-r1', '2-l1'))).toBe(two);
    expect(table.findByTags(request('c', '1-r0', '2-l0'))).toBeUndefined();
    expect(table.findByTags(request('c', '1-r0', '1-l1'))).toBeUndefined();
    expect(table.findByTags(request('d', '1-r0', '1-l0'))).toBeUndefined();
  });

  test('distinguishes legs with different Call-IDs', () => {
    const call = add('1', ['caller', 'callee']);
    expect(table.findByTags(request('callee', '1-r1', '1-l1'))).toBe(call);
    expect(table.findByTags(request('caller', '1-r1', '1-l1'))).toBeUndefined();
  });

  test.each(['route', 'target'])(
    'counts the calls of a %s without those that another pod has taken over',
    (what) => {
      const limited = (): DialogRecord => ({ ...sampleRecord(), [what]: 'key' });
      const [one, two] = [add('1', undefined, limited()), add('2', undefined, limited())];
      const counts = [table.countOf('key')];
      for (const name of ['finishing', 'relayed', 'up'] as const) {
        one[ENTER]({ name });
        counts.push(table.countOf('key'));
      }
      one[ENTER]({ name: 'relayed' });
      table.end(one);
      counts.push(table.countOf('key'));
      table.remove(two);
      expect([...counts, table.countOf('key')]).toEqual([2, 1, 1, 2, 1, 0]);
    },
  );

  test('removes a call once, and no other one with its id', () => {
    const calls = [add('1'), add('2'), add('3')];
    for (const call of calls) {
      expect(table.remove(call)).toBe(true);
      expect(table.remove(call)).toBe(false);
      const { id } = call.record;
      expect(table.get(id)).toBeUndefined();
      expect(table.findByTags(request('c', `${id}-r0`, `${id}-l0`))).toBeUndefined();
    }
    const [replaced] = [add('1'), add('1')];
    expect(table.remove(replaced)).toBe(false);
    expect(table.size).toBe(1);
  });

  test('marks a call that has ended', () => {
    const call = add('1');
    expect(table.end(call)).toBe(true);
    expect([call.phase.name, call.record.state, table.size]).toEqual(['ended', 'ended', 0]);
  });
});

describe('FormerCalls', () => {
  let relayed: FormerCalls;

  beforeEach(() => {
    relayed = new FormerCalls();
  });

  test('returns the calls of a shard once each when this pod owns it again, without those that have ended', () => {
    const [first, second, third, other] = [add('1'), add('2'), add('3'), add('4')];
    relayed.add('a', [first], 10);
    relayed.add('a', [first, second, third], 20);
    relayed.add('b', [other], 10);
    table.end(third);
    expect(relayed.take('a')).toEqual([first, second]);
    expect(relayed.take('a')).toEqual([]);
    expect(relayed.take('b')).toEqual([other]);
  });

  test('expires the calls of a shard after 32 s', () => {
    const [first, second] = [add('1'), add('2')];
    relayed.add('a', [first], 10);
    relayed.add('b', [second], 20);
    expect(relayed.takeExpired(32_009)).toEqual([]);
    expect(relayed.takeExpired(32_010)).toEqual([first]);
    expect(relayed.takeExpired(32_030)).toEqual([second]);
    expect(relayed.takeExpired(40_000)).toEqual([]);
  });

  test('lets this pod finish the calls with an open exchange', () => {
    const [quiet, busy] = [add('1'), add('2', ['c', 'c'], sampleWithOpenInvite())];
    relayed.add('a', [quiet, busy], 10);
    expect(relayed.finishing('a')).toEqual([busy]);
    expect(quiet.phase.name).toBe('relayed');
    expect(relayed.finishing('b')).toEqual([]);
  });
});
