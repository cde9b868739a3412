import { expect, test } from '@jest/globals';
import { decodeFirstLayout, isFirstLayout } from '../../../src/migrations/first-voter-file.ts';
import { decodeVoterFile, encodeVoterFile } from '../../../src/mesh/protocol/voter-file.ts';
import { VOTER } from '../../releases/fixed-bytes.ts';
import { recorded } from '../../releases/recordings.ts';

const file = Buffer.from(recorded<string>('bf64d3f', 'voter.json'), 'base64');

test('a voter file of the first release with a changed or missing byte is damaged', () => {
  for (let at = 0; at < file.length; at++) {
    expect(decodeVoterFile(file.with(at, file.readUInt8(at) ^ 1))).toBeUndefined();
    expect(decodeVoterFile(file.subarray(0, at))).toBeUndefined();
  }
});

test('a field that is cut off is malformed', () => {
  expect(decodeFirstLayout(file.subarray(4, -5))).toBeUndefined();
});

test('the largest voter file of today is not taken for one of the first release', () => {
  const grants = Array.from({ length: 4096 }, (_, index) => ({
    shard: `s${index}`,
    epoch: 2 ** 40,
    pod: 'p',
    boot: 'b',
  }));
  expect(isFirstLayout(encodeVoterFile({ ...VOTER, grants }).subarray(4))).toBe(false);
});
