import { BoundedMap } from '../../common/bounded-map.ts';
import { fnv1a } from '../../common/fnv.ts';

/** Each failure of a relay adds about one, so these last for longer than calls do. */
const MAX_SUSPECTS = 256;

/** Session descriptions that may have crashed a relay, and would do the same to the next one. */
export class SuspectDescriptions {
  readonly #keys = new BoundedMap<string, true>({ count: MAX_SUSPECTS });

  add(call: string, sdp: string): void {
    this.#keys.set(keyOf(call, sdp), true);
  }

  has(call: string, sdp: string): boolean {
    return this.#keys.size > 0 && this.#keys.has(keyOf(call, sdp));
  }
}

/** Other calls are not affected, since the relay may have failed by chance. An endpoint repeats its description with a new version. */
function keyOf(call: string, sdp: string): string {
  return `${call} ${fnv1a(sdp.replace(/\no=.*/, ''))}`;
}
