import { bytes, list, optional, struct, text, uint, type FieldType } from '../../common/codec.ts';
import type { Point } from './copy-history.ts';

/** A version of a record on disk. */
export interface SavedRecord {
  key: string;
  epoch: number;
  version: number;
  bytes: Uint8Array;
}

/** Changes of one shard's copy on disk. Applied in their order, the parts give the copy. */
export interface SavedPart {
  shard: string;
  /** The monotonic time of the process that wrote it, in whole ms. Ends age by this time, so they do not age while no pod runs. */
  atMs: number;
  records: SavedRecord[];
  /** Keys of records that the copy no longer has. */
  removed: string[];
  /** Encoded ends. */
  ends: Uint8Array;
  /** See `CopyHistory`. Undefined if further parts must follow before it holds. */
  history: { complete: Point; forgotten: Point } | undefined;
}

const point = struct<Point>({ epoch: [1, uint], sequence: [2, uint] });

/** The fields of a part. Ids are append-only. */
export const savedPart: FieldType<SavedPart> = struct<SavedPart>({
  shard: [1, text],
  atMs: [2, uint],
  records: [
    3,
    list(struct<SavedRecord>({ key: [1, text], epoch: [2, uint], version: [3, uint], bytes: [4, bytes] })),
  ],
  removed: [4, list(text)],
  ends: [5, bytes],
  history: [6, optional(struct({ complete: [1, point], forgotten: [2, point] }))],
});
