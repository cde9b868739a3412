import { beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogRecord, Leg } from '../../../../src/dialog/record/record.ts';
import { reportDialogs } from '../../../../src/proxy/admin/call-reports.ts';
import { PodReports } from '../../../../src/proxy/admin/pod-reports.ts';
import { readDialogFilter } from '../../../../src/proxy/calls/dialog-filter.ts';
import type { DialogsReport } from '../../../../src/schema/reports/pod-report.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { POD, SHARD } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';

const NOW_MS = 1_790_000_000_000;
const [SAMPLE] = sampleRecord().legs;

let pod: TestPod;

function leg(callId: string, home: string): Leg {
  return {
    ...SAMPLE,
    callId,
    remoteTarget: `sip:${callId}@192.0.2.1`,
    home: { pod: home, epoch: 3 },
    rehomeResult: { state: 'refused', status: 488, sinceMs: 0, attempts: 2 },
  };
}

function add(id: string, changes: Partial<DialogRecord> = {}, calleeHome = POD): void {
  const record: DialogRecord = {
    ...sampleRecord(),
    id,
    shard: SHARD,
    epoch: 4,
    version: 7,
    createdMs: NOW_MS - 90_000,
    answeredMs: NOW_MS - 60_000,
    legs: [leg(`${id}-a`, POD), leg(`${id}-b`, calleeHome)],
    ...changes,
  };
  pod.pod.calls.add(record, { name: 'up' });
}

function report(query: string): DialogsReport {
  const filter = readDialogFilter(new URLSearchParams(query));
  if (typeof filter === 'string') throw new Error(filter);

  return reportDialogs(pod.pod, filter, NOW_MS);
}

beforeEach(() => {
  pod = new TestPod();
});

test('the list of dialogs masks the secrets in a Contact', () => {
  add('one', { legs: [{ ...leg('a', POD), remoteTarget: 'sip:a:pass@b;pn-prid=abc' }, leg('b', POD)] });
  expect(report('').dialogs[0]?.legs[0]?.remoteTarget).toBe('sip:a:xxxx@b;pn-prid=xxx');
});

test('a list for an action names the partial matches, and exact=true leaves them out', () => {
  const from = (id: string, caller: object): void =>
    add(id, { legs: [{ ...leg(id, POD), ...caller }, leg('b', POD)] });
  from('whole', { remote: '<sip:37@a>' });
  from('asserted', { remote: '<sip:anonymous@a>', assertedIdentity: '<tel:37>' });
  from('named', { remote: '"37" <sip:38@a>' });
  from('longer', { remote: '<sip:137@a>' });
  expect(report('from=37&numbers=whole')).toMatchObject({ total: 4, partial: ['named', 'longer'] });
  expect(report('from=37&exact=true&numbers=whole').dialogs.map(({ id }) => id)).toEqual([
    'whole',
    'asserted',
  ]);
  expect(report('from=37')).not.toHaveProperty('partial');
});

describe('the list of dialogs', () => {
  beforeEach(() => {
    pod.mesh.owners.set(SHARD, 'b');
    add('one');
    add('two', { state: 'early', answeredMs: 0 });
    add('three', { shard: 't1' }, 'b');
    add('four', { state: 'ended' });
    const [caller, callee] = pod.pod.calls.get('two')?.record.legs ?? [];
    Object.assign(caller ?? {}, {
      remote: '<sip:anonymous@anonymous.invalid>',
      assertedIdentity: '<tel:+4989123456>',
    });
    Object.assign(caller ?? {}, { peer: { address: '198.51.100.7', port: 5060 } });
    Object.assign(callee ?? {}, {
      remote: '<sip:carol@example.com>',
      listener: 'trunk',
      peer: { address: '198.51.100.8', port: 5060 },
    });
    const relay = { address: '2001:db8::7', port: 2223 };
    Object.assign(pod.pod.calls.get('three')?.record ?? {}, { media: { target: 'relays', relay } });
  });

  test('describes a dialog and both legs', () => {
    const { dialogs, ...head } = report('limit=1');
    expect(head).toEqual({ pod: POD, total: 3 });
    expect(dialogs).toMatchObject([
      { id: 'one', owner: 'b', epoch: 4, version: 7, state: 'confirmed', ageSeconds: 60 },
    ]);
    expect(dialogs[0]?.legs[1]).toEqual({
      side: 'callee',
      rehoming: false,
      party: 'alice@example.com',
      callId: 'one-b',
      remoteTarget: 'sip:one-b@192.0.2.1',
      address: '192.0.2.10:5062',
      listener: 'public',
      transport: 'UDP',
      home: { pod: POD, epoch: 3 },
      rehomeResult: 'refused',
      status: 488,
      attempts: 2,
    });
  });

  test('counts the age of a ringing call from its INVITE', () => {
    expect(report('state=early').dialogs[0]?.ageSeconds).toBe(90);
  });

  test.each([
    ['limit=2', ['one', 'two']],
    ['state=early', ['two']],
    ['shard=t1', ['three']],
    ['callId=one-b', ['one']],
    ['party=alice&limit=1', ['one']],
    ['party=dave', []],
    ['party=4989', ['two']],
    ['party=carol', ['two']],
    ['from=4989', ['two']],
    ['from=0049-89', ['two']],
    ['from=0049-89&numbers=whole', []],
    ['from=089 123456&numbers=whole', ['two']],
    ['from=carol', []],
    ['to=carol', ['two']],
    ['to=4989', []],
    ['source=198.51.100.7', ['two']],
    ['source=198.51.100', []],
    ['endpoint=198.51.100.7', ['two']],
    ['endpoint=198.51.100.8', ['two']],
    ['listener=trunk', ['two']],
    ['relay=[2001:db8::7]:2223', ['three']],
    ['minAge=60', ['one', 'two', 'three']],
    ['minAge=61', ['two']],
    ['away=true', ['three']],
    ['away=false&state=confirmed', ['one']],
    ['shard=t9', []],
  ])('can be filtered by %s', (query, ids) => {
    expect(report(query).dialogs.map(({ id }) => id)).toEqual(ids);
  });

  test('can be a random part of them', () => {
    const ids = ['3', '1', '2'].map((digit) => `${digit.padStart(27, '0')}${'f'.repeat(16)}`);
    for (const id of ids) add(id, { shard: 'random' });
    const { dialogs } = report(`shard=random&upTo=${'2'.padStart(18, '0')}`);
    expect(dialogs.map(({ id }) => Number(id))).toEqual([1, 2]);
  });

  test.each(['limit=10001', 'limit=1.5', 'state=ended', 'away=yes', 'minAge=1m', 'caller=x'])(
    'cannot be filtered by %s',
    (query) => {
      expect(typeof readDialogFilter(new URLSearchParams(query))).toBe('string');
    },
  );
});

test('the numbers of calls have an entry for each own shard, and are counted again when they are too old', () => {
  pod.mesh.own('empty');
  add('one');
  const reports = new PodReports(pod.runtime, pod.pod);
  expect(reports.counts(1000).byShard).toEqual({ [SHARD]: 1, empty: 0 });
  pod.mesh.own('late');
  pod.clock.advance(999);
  expect(reports.counts(1000).byShard).not.toHaveProperty('late');
  pod.clock.advance(1);
  expect(reports.counts(1000).byShard).toEqual({ [SHARD]: 1, empty: 0, late: 0 });
});
