import { crc32 } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { VoterFile } from '../../../../src/mesh/node/voter-file.ts';
import { CutDisk, FOLDER } from './cut-disk.ts';
import { epochIn, votes } from './votes.ts';

const PATH = `${FOLDER}/voter`;

/** Release 0.8 reads a file only if its last bytes are its checksum. */
function endsInChecksum(file: Buffer): boolean {
  return crc32(file.subarray(0, -4)) === file.readUInt32BE(file.length - 4);
}

/** Gives a disk both slots, with the epoch 1 in them. */
async function reserve(disk: CutDisk, shards = 12): Promise<void> {
  const file = new VoterFile(PATH, disk.fs);
  await file.write(votes(1, shards));
  await file.write(votes(1, shards));
}

function fill(disk: CutDisk, freeBlocks = 0): void {
  disk.freeBlocks = freeBlocks;
}

/** Each case prepares a disk, and names the number of shards in the votes that follow. */
const CASES = {
  'an empty folder': { shards: 12, prepare: () => undefined },
  'a file without slots': { shards: 12, prepare: (disk) => disk.add(PATH, votes(1)) },
  'a file of several blocks': { shards: 300, prepare: (disk) => reserve(disk, 300) },
  'a file system without hard links': { shards: 300, prepare: (disk) => (disk.hasLinks = false) },
  'a full disk': { shards: 12, prepare: (disk) => reserve(disk).then(() => fill(disk)) },
  'a full disk, and votes that grow by several blocks': {
    shards: 500,
    prepare: (disk) => reserve(disk, 300).then(() => fill(disk)),
  },
  'a disk that was full before there were slots': {
    shards: 12,
    prepare: (disk) => {
      disk.add(PATH, votes(1));
      disk.add(`${PATH}.new`, new Uint8Array());
      fill(disk);
    },
  },
  'a disk that was full before there were slots, and votes that shrink': {
    shards: 6,
    prepare: (disk) => {
      disk.add(PATH, votes(1));
      fill(disk);
    },
  },
  'a disk with room for only one slot': {
    shards: 12,
    prepare: (disk) => {
      disk.add(PATH, votes(1));
      fill(disk, 1);
    },
  },
};

/**
 * Votes twice, with the process killed after so many steps, and then twice in a new process. Returns all files that a power
 * cut could leave, the faults among them (damage, or the loss of a confirmed vote), and whether the kill has struck.
 */
async function voteAndCut({ prepare, shards }, steps: number) {
  const disk = new CutDisk();
  await prepare(disk);
  let confirmed = epochIn(disk.afterCut(PATH)[0]) ?? 0;
  const files = new Set<Buffer>();
  const faults = [];
  disk.onMoment = () => {
    for (const file of disk.afterCut(PATH)) {
      if (file) files.add(file);
      if (!((epochIn(file) ?? 0) >= confirmed)) faults.push(`${epochIn(file)} after ${confirmed}`);
    }
  };
  const vote = async (epochs: number[]): Promise<void> => {
    const file = new VoterFile(PATH, disk.fs);
    for (const epoch of epochs) {
      await file.write(votes(epoch, shards));
      confirmed = epoch;
      disk.onMoment();
    }
  };
  disk.stepsLeft = steps;
  await vote([2, 3]).catch((error) => {
    if (disk.stepsLeft >= 0) throw error;
  });
  const isKilled = disk.stepsLeft < 0;
  disk.stepsLeft = Infinity;
  await vote([4, 5]);
  return { faults, files: [...files], isKilled };
}

describe('a kill at any step, and a power cut at any moment, leave a whole voter file with all confirmed votes', () => {
  test.each(Object.entries(CASES))('with %s, and release 0.8 can read that file', async (_, scene) => {
    for (let steps = 0, isKilled = true; isKilled; steps++) {
      const result = await voteAndCut(scene, steps);
      expect(result.faults).toEqual([]);
      expect(result.files.filter((file) => !endsInChecksum(file))).toEqual([]);
      ({ isKilled } = result);
    }
  });

  test('with a disk that was full before there were slots, and votes that grow', async () => {
    const scene = { ...CASES['a disk that was full before there were slots'], shards: 40 };
    for (let steps = 0, isKilled = true; isKilled; steps++) {
      const result = await voteAndCut(scene, steps);
      expect(result.faults).toEqual([]);
      ({ isKilled } = result);
    }
  });
});

test.each([
  ['has several blocks', 300, 300],
  ['would grow beyond its block', 12, 300],
])('on a full disk, a file without slots that %s is left as it is', async (_, before, after) => {
  const disk = new CutDisk();
  disk.add(PATH, votes(1, before));
  fill(disk);
  await expect(new VoterFile(PATH, disk.fs).write(votes(2, after))).rejects.toThrow('ENOSPC');
  expect(new Set(disk.afterCut(PATH).map(epochIn))).toEqual(new Set([1]));
});

test('a slot does not grow when the file is written again as it was read', async () => {
  const disk = new CutDisk();
  await reserve(disk);
  const [stored] = disk.afterCut(PATH);
  await new VoterFile(PATH, disk.fs).write(stored);
  expect(disk.afterCut(PATH).at(-1)).toEqual(stored);
});
