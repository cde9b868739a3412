import { NO_BYTES } from '../../common/codec-reader.ts';
import type { MeshCore } from './core.ts';
import { hashText } from './digest.ts';
import type { ShardState } from './shard-state.ts';
import type { RecordItem } from './message.ts';

/** Approximate size of the records in one frame. */
export const CHUNK_BYTES = 65_536;

/** Reads the newest version of a record from the store or from the program; undefined if neither has it. */
export function readItem(core: MeshCore, state: ShardState, key: string): RecordItem | undefined {
  const { store } = state;
  const held = store.get(key);
  if (held === undefined) {
    const keepMs = store.ended.keepMs(hashText(key), core.nowMs);
    return keepMs === undefined ? undefined : endItem(key, keepMs);
  }
  const bytes = held.bytes ?? core.settings.source.read(state.shard, key);
  const { epoch, version, isStale } = held;
  if (bytes !== undefined) return { key, epoch, version, ended: false, keepMs: 0, isStale, bytes };
  store.delete(key);
  core.note('record-missing', { shard: state.shard }, `record ${key} is missing although it has not ended`);
  return undefined;
}

/** The end of a record as an item. */
export function endItem(key: string, keepMs: number): RecordItem {
  return { key, epoch: 0, version: 0, ended: true, keepMs, isStale: false, bytes: NO_BYTES };
}

/** Removes keys from the front of the list until their records fill one chunk, and returns these records. */
export function readChunk(core: MeshCore, state: ShardState, keys: string[]): RecordItem[] {
  const items: RecordItem[] = [];
  let length = 0;
  let taken = 0;
  while (taken < keys.length && length < CHUNK_BYTES) {
    const item = readItem(core, state, keys[taken++] ?? '');
    if (item === undefined) continue;
    items.push(item);
    length += item.bytes.length + item.key.length;
  }
  keys.splice(0, taken);
  if (keys.length === 0 || items.every(({ ended }) => ended)) return items;
  // Ends move to a later chunk, so that the end of a call never overtakes a record that replaces it, such as its CDR.
  for (const { ended, key } of items) if (ended) keys.push(key);
  return items.filter(({ ended }) => !ended);
}
