import { describe, expect, it } from '@jest/globals';
import {
  decodeVoterFile,
  encodeVoterFile,
  padVoterFile,
  type VoterState,
} from '../../../../src/mesh/protocol/voter-file.ts';

const STATE: VoterState = {
  voterId: 'v1',
  roster: {
    number: 3,
    resets: 1,
    lost: [{ pod: 'L', mesh: '10.0.0.9:7000' }],
    members: [
      { pod: 'A', role: 'witness', mesh: '10.0.0.1:7000', voterId: 'v1', replaced: true, formerId: 'v0' },
    ],
  },
  grants: [{ shard: 'T', epoch: 9, pod: 'B', boot: 'b' }],
  floor: [{ shard: 'T', epoch: 4 }],
};

describe('decodeVoterFile', () => {
  it('returns the encoded state', () => {
    expect(decodeVoterFile(encodeVoterFile(STATE))).toEqual(STATE);
  });

  it('returns undefined if any byte is damaged or missing', () => {
    const file = encodeVoterFile(STATE);
    for (let at = 0; at < file.length; at++) {
      const damaged = file.slice();
      damaged[at] = (damaged[at] ?? 0) ^ 0x10;
      expect(decodeVoterFile(damaged)).toBeUndefined();
      expect(decodeVoterFile(file.subarray(0, at))).toBeUndefined();
    }
  });

  it('skips zeros after the checksum, also if that ends in a zero', () => {
    const files = Array.from({ length: 2000 }, (_, id) => encodeVoterFile({ ...STATE, voterId: `v${id}` }));
    for (const file of [files[0], files.find((each) => each.at(-1) === 0)]) {
      expect(decodeVoterFile(file)).toBeDefined();
      expect(decodeVoterFile(Buffer.concat([file, Buffer.alloc(100)]))).toEqual(decodeVoterFile(file));
    }
  });

  it('still reads a file of the first version', () => {
    const file = Buffer.from('524856460100000007000000010901150801000076f3a65fd9', 'hex');
    const roster = { number: 1, resets: 0, members: [], lost: [] };
    expect(decodeVoterFile(file)).toEqual({ voterId: 'v', roster, grants: [], floor: [] });
  });
});

describe('padVoterFile', () => {
  const file = encodeVoterFile(STATE);

  it('gives a file any length from two bytes more, and keeps its state', () => {
    for (let length = file.length + 2; length < file.length + 600; length++) {
      const padded = padVoterFile(file, length);
      expect(padded).toHaveLength(length);
      expect(decodeVoterFile(padded)).toEqual(STATE);
      expect(padVoterFile(padded)).toHaveLength(file.length);
    }
  });

  it('returns undefined if the state does not fit, or the file is damaged', () => {
    expect(padVoterFile(file, file.length - 1)).toBeUndefined();
    expect(padVoterFile(file.subarray(1), 4096)).toBeUndefined();
  });
});
