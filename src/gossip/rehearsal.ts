import { CopyStore } from './copy-store.ts';
import { EndedKeys } from './ended-keys.ts';

const ENDS = 100;

/**
 * Sends the ends of a made-up copy to an empty one, as an owner does for a new standby. It has no effect but to make V8 compile that code,
 * which otherwise runs for the first time during a takeover, for every call of the last ten minutes.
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
