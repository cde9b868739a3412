import { bytes, list, optional, shape, struct, text, uint, type Decoded } from '../../common/codec.ts';
import type { Point } from './copy-history.ts';

const point = struct<Point>({ epoch: [1, uint], sequence: [2, uint] });

/** A version of a record on disk. */
const savedRecord = shape({ key: [1, text], epoch: [2, uint], version: [3, uint], bytes: [4, bytes] });

/** Changes of one shard's copy on disk. Applied in their order, the parts give the copy. Ids are append-only. */
export const savedPart = shape({
  shard: [1, text],
  /** The monotonic time of the process that wrote it, in whole ms. Ends age by this time, so they do not age while no pod runs. */
  atMs: [2, uint],
  records: [3, list(savedRecord)],
  /** Keys of records that the copy no longer has. */
  removed: [4, list(text)],
  /** Encoded ends. */
  ends: [5, bytes],
  /** The points of `CopyHistory`. Undefined if the copy on disk reaches them only with further parts. */
  history: [6, optional(struct({ complete: [1, point], forgotten: [2, point] }))],
});
export type SavedPart = Decoded<typeof savedPart>;
