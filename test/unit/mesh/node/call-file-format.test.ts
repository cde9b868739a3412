import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import {
  BlockReader,
  encodeBlock,
  HEADER,
  markerOf,
  type Block,
} from '../../../../src/mesh/node/call-file-format.ts';
import { SAMPLE_BLOCKS, SAMPLE_VOTER } from './sample-blocks.ts';

const MARKER = markerOf(SAMPLE_VOTER);
const PIECES = SAMPLE_BLOCKS.map((block) => encodeBlock(block, MARKER));
const FILE = Buffer.concat([HEADER, ...PIECES]);
/** Where each block ends. */
const ENDS = PIECES.map((_, index) => Buffer.concat([HEADER, ...PIECES.slice(0, index + 1)]).length);

/** Blocks in a form that does not depend on the class of their byte arrays. */
function plain(blocks: readonly Block[]): string {
  const parts = blocks.map(({ parts, wallMs }) => [
    wallMs,
    parts.map((part) => [
      [part.shard, part.atMs, part.removed, [...part.ends], part.history],
      part.records.map(({ key, epoch, version, bytes }) => [key, epoch, version, [...bytes]]),
    ]),
  ]);
  return JSON.stringify(parts);
}

function read(
  file: Buffer,
  chunkLength = file.length,
  marker = MARKER,
): { blocks: string; isDamaged: boolean; laterVersion: number | undefined } {
  const blocks: Block[] = [];
  const reader = new BlockReader(marker, (block) => blocks.push(block));
  for (let at = 0; at < file.length; at += chunkLength) reader.feed(file.subarray(at, at + chunkLength));
  reader.end();
  return { blocks: plain(blocks), isDamaged: reader.damagedBytes > 0, laterVersion: reader.laterVersion };
}

describe('the format "calls on disk"', () => {
  test('the recorded file of version 1 is read as it was written', () => {
    const hex = readFileSync(new URL('../../../wire/call-files/v1.hex', import.meta.url), 'utf8');
    const recorded = Buffer.from(hex.replaceAll('\n', ''), 'hex');
    expect(read(recorded)).toEqual({ blocks: plain(SAMPLE_BLOCKS), isDamaged: false });
  });

  test.each([1, 7, 100])('a file is read in chunks of %i bytes', (chunkLength) => {
    expect(read(FILE, chunkLength)).toEqual({ blocks: plain(SAMPLE_BLOCKS), isDamaged: false });
  });

  test('a file that is cut off at any byte gives the blocks before the cut, and does not count as damaged', () => {
    for (let length = 0; length <= FILE.length; length++) {
      const whole = SAMPLE_BLOCKS.filter((_, index) => (ENDS[index] ?? 0) <= length);
      expect(read(FILE.subarray(0, length))).toEqual({ blocks: plain(whole), isDamaged: false });
    }
  });

  test.each([1, 0x80])(
    'a file with the bit %i flipped in any byte loses only the block with that byte',
    (bit) => {
      for (let at = HEADER.length; at < FILE.length; at++) {
        const file = Buffer.from(FILE);
        file[at] = (file[at] ?? 0) ^ bit;
        const hit = ENDS.findIndex((end) => at < end);
        const { blocks, isDamaged } = read(file, 50);
        expect(blocks).toBe(plain(SAMPLE_BLOCKS.filter((_, index) => index !== hit)));
        // A wrong length makes the last block look cut off.
        expect(isDamaged || hit === ENDS.length - 1).toBe(true);
      }
    },
  );

  test('a damaged header costs no block', () => {
    const file = Buffer.from(FILE).fill(0, 0, HEADER.length);
    expect(read(file)).toEqual({ blocks: plain(SAMPLE_BLOCKS), isDamaged: true });
  });

  test('a file of a later version is not read', () => {
    const file = Buffer.from(FILE).fill(2, HEADER.length - 1, HEADER.length);
    expect(read(file, 3)).toEqual({ blocks: plain([]), isDamaged: false, laterVersion: 2 });
  });

  test('a file of another voter is not read', () => {
    expect(read(FILE, 64, markerOf('another'))).toEqual({ blocks: plain([]), isDamaged: true });
  });
});
