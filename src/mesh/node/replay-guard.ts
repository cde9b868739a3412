const WINDOW = 64n;
const WINDOW_MASK = (1n << WINDOW) - 1n;

/** The counters that a sender has used. */
interface Seen {
  boot: string;
  highest: number;
  /** Bit n is set if `highest - n` was used. */
  window: bigint;
}

/**
 * Rejects replayed datagrams: each counter is accepted once, in any order within a window of 64. A restarted process starts with a higher
 * counter, so recorded datagrams of its former process are rejected, too.
 */
export class ReplayGuard {
  readonly #seen = new Map<string, Seen>();

  /** Whether this counter was not used before; marks it as used. */
  accept(sender: string, boot: string, counter: number): boolean {
    const seen = this.#seen.get(sender);
    if (seen === undefined || (seen.boot !== boot && counter > seen.highest)) {
      this.#seen.set(sender, { boot, highest: counter, window: 1n });
      return true;
    }
    return seen.boot === boot && slide(seen, counter);
  }

  /** Makes this boot the current one, even if its clock went back: a TLS stream has proved it. */
  trustBoot(sender: string, boot: string): void {
    if (this.#seen.get(sender)?.boot === boot) return;
    this.#seen.set(sender, { boot, highest: -1, window: 0n });
  }
}

function slide(seen: Seen, counter: number): boolean {
  if (counter > seen.highest) {
    const step = BigInt(counter - seen.highest);
    seen.window = step >= WINDOW ? 1n : ((seen.window << step) & WINDOW_MASK) | 1n;
    seen.highest = counter;
    return true;
  }
  const age = BigInt(seen.highest - counter);
  if (age >= WINDOW) return false;
  const bit = 1n << age;
  if ((seen.window & bit) !== 0n) return false;
  seen.window |= bit;
  return true;
}
