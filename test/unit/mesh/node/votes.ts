import { decodeVoterFile, encodeVoterFile } from '../../../../src/mesh/protocol/index.ts';

/** A voter file in which so many shards are granted in this epoch. */
export function votes(epoch: number, shards = 12): Uint8Array {
  return encodeVoterFile({
    voterId: 'v1',
    roster: { number: 1, resets: 0, lost: [], members: [] },
    grants: Array.from({ length: shards }, (_, shard) => ({
      shard: `shard-${shard}`,
      epoch,
      pod: 'edge-1',
      boot: '0123456789abcdef',
    })),
    floor: [],
  });
}

/** The epoch in such a file; undefined if the file is missing, and NaN if it is damaged. */
export function epochIn(file: Uint8Array | undefined): number | undefined {
  return file && (decodeVoterFile(file)?.grants[0].epoch ?? NaN);
}
