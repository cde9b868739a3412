import { beforeEach, expect, test } from '@jest/globals';
import { SHARD, takenOver } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';

const BYTES = Uint8Array.of(1, 2, 3);
const COPY = { key: 'note:1', epoch: 1, version: 1, bytes: BYTES, isStale: false };

let pod: TestPod;
let events: string[];

function newKind(keyPrefix: string) {
  return {
    keyPrefix,
    read: () => BYTES,
    takeOver: (_shard, { key }) => events.push(`takeOver ${key}`),
    ended: (_shard, key) => events.push(`ended ${key}`),
    paused: (shard) => events.push(`paused ${shard}`),
    lost: (shard) => events.push(`lost ${shard}`),
  };
}

beforeEach(() => {
  pod = new TestPod();
  events = [];
  pod.pod.records.register(newKind('note:'));
});

test('a new kind of record gets its copies and the changes of their shard, just by registering', () => {
  pod.events.dispatch(takenOver([{ ...COPY, shard: SHARD, id: COPY.key }]));
  pod.events.dispatch({ kind: 'merged', shard: SHARD, key: 'note:2', record: { ...COPY, key: 'note:2' } });
  pod.events.dispatch({ kind: 'merged', shard: SHARD, key: 'note:1', ended: true });
  pod.events.dispatch({ kind: 'paused', shard: SHARD, epoch: 9, to: 'b' });
  pod.events.dispatch({ kind: 'lost', shard: SHARD, epoch: 9, owner: { pod: 'b', epoch: 10, boot: 'x' } });
  expect(events).toEqual([
    'takeOver note:1',
    'takeOver note:2',
    'ended note:1',
    `paused ${SHARD}`,
    `lost ${SHARD}`,
  ]);
});

test('the mesh reads each record from its own kind', () => {
  const { records } = pod.pod;
  expect(records.read(SHARD, 'note:1')).toBe(BYTES);
  expect(records.read(SHARD, 'phone:1')).toBeUndefined();
  expect(records.read(SHARD, pod.addCall().record.id)?.length).toBeGreaterThan(BYTES.length);
});

test('a second kind with the same prefix is refused', () => {
  expect(() => pod.pod.records.register(newKind('phone:'))).toThrow('two kinds of record');
});
