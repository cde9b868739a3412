// Lets calls ring for a moment, and prints the share of their memory that V8 has moved to its old generation. Needs --expose-gc.
import { getHeapSpaceStatistics } from 'node:v8';
import { RingingCopies } from '../../../../src/proxy/calls/ringing/ringing-copies.ts';

const CALLS = 2_000;
const CALL_BYTES = 8_000;
const AT_ONCE = 10;

const ringing = new RingingCopies({
  config: { replication: { durability: 'async' } },
  mesh: { isReady: () => true, mayAct: () => true, ownerOf: () => undefined, put: () => 1, end: () => 1 },
  wheel: { set: () => ({}) },
});

function ring(id) {
  const copy = ringing.watch({ key: id, flow: {}, request: Array(CALL_BYTES / 8).fill(0) }, 'shard');
  ringing.save(copy, { cancel: '', record: { id } }, () => undefined);
  return copy;
}

function oldBytes() {
  return getHeapSpaceStatistics().find((each) => each.space_name === 'old_space').space_used_size;
}

// As in a pod that has run for a while, the tables are old.
globalThis.gc();
const before = oldBytes();
for (let first = 0; first < CALLS; first += AT_ONCE) {
  const copies = Array.from({ length: AT_ONCE }, (_, index) => ring(String(first + index)));
  while (copies.length > 0) ringing.end(copies.pop());
  globalThis.gc({ type: 'minor' });
}
process.stdout.write(String((oldBytes() - before) / (CALLS * CALL_BYTES)));
