import { expect, test } from '@jest/globals';
import { storedCdr } from '../../../../src/proxy/cdr/stored-cdr.ts';
import { cdrSchema } from '../../../../src/schema/reports/cdr.ts';
import { recorded } from '../../../releases/recordings.ts';

const [first] = recorded('af154165', 'cdrs.json').delivered;
const read = (changes) => storedCdr(JSON.stringify({ ...first, ...changes }));

test('a stored CDR keeps its values, and gets the fields that were added later', () => {
  expect(read({})).toMatchObject({ ...first, account: '', attempts: [], headers: {} });
  expect(Object.keys(read({})).sort()).toEqual(Object.keys(cdrSchema.json.properties).sort());
});

test('a stored CDR without a revision counts as a guess', () => {
  expect(read({ revision: undefined }).revision).toBe(1);
});

test.each([
  [500, 0, 'one_way_audio'],
  [500, 500, 'normal'],
  [0, 0, 'normal'],
])(
  'a stored CDR with %i and %i packets and no diagnosis is %s',
  (callerPackets, calleePackets, diagnosis) => {
    expect(read({ callerPackets, calleePackets, durationMs: 10_000 })).toMatchObject({ diagnosis });
  },
);

test('a line without a field that every release writes is damaged', () => {
  expect(read({ callId: undefined })).toBeUndefined();
});
