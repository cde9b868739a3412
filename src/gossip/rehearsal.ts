import { CopyStore } from './copy-store.ts';
import { EndedKeys } from './ended-keys.ts';

const ENDS = 100;

/**
 * Sends the tombstones of a made-up shard to an empty copy, as an owner does for a new standby. Its only effect is that V8 compiles this code.
 * Otherwise it would run for the first time during a takeover, for every call of the last ten minutes.
 */
export function rehearseComparison(): void {
  const [owner, standby] = [new CopyStore(), new CopyStore()];
  for (let end = 0; end < ENDS; end++) owner.end(String(end), 0);
  const buckets = standby.differing(owner.digest());
  standby.endAll(owner.ended.encode(buckets, 0, new EndedKeys()), 0);
  const listed = new EndedKeys();
  for (const part of standby.ended.encode(buckets, 0)) listed.addEncoded(part, 0);
  listed.encode(buckets, 0, owner.ended);
}
