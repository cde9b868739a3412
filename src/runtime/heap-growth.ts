import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Clock } from './clock.ts';

const LOOK_MS = 1_000;
const MIB = 1024 * 1024;

/** How far the heap may grow under a load. A larger heap is collected less often, which saves up to a tenth of the CPU time. */
interface Growth {
  readonly fromMessagesPerSecond: number;
  /** The young generation doubles while it is smaller. */
  readonly youngBytes: number;
  /** By how much the old generation may grow between two collections; with 0, V8 decides. */
  readonly oldPercent: number;
}

const QUIET: Growth = { fromMessagesPerSecond: 0, youngBytes: 0, oldPercent: 50 };
/** The highest load first. A call has six messages or more. */
const GROWTHS: readonly Growth[] = [
  { fromMessagesPerSecond: 1_000, youngBytes: Infinity, oldPercent: 0 },
  { fromMessagesPerSecond: 100, youngBytes: 24 * MIB, oldPercent: 100 },
];

/** What is read from V8, and told to it. */
export interface Heap {
  youngBytes(): number;
  setFlags(flags: string): void;
}

const V8_HEAP: Heap = {
  youngBytes: () => getHeapSpaceStatistics().find((each) => each.space_name === 'new_space')?.space_size ?? 0,
  setFlags: setFlagsFromString,
};

/** To be called before the program is loaded, which would make the young generation grow. */
export function keepHeapSmall(): void {
  V8_HEAP.setFlags(flagsFor(QUIET, V8_HEAP));
}

/** Lets the heap grow as far as the load needs it (docs/operate/tuning.md). `messages` returns how many have arrived so far. */
export function growHeapWithLoad(clock: Clock, messages: () => number, heap: Heap = V8_HEAP): void {
  let last = { atMs: clock.nowMs(), count: messages(), flags: flagsFor(QUIET, heap) };
  const look = (): void => {
    const [atMs, count] = [clock.nowMs(), messages()];
    const perSecond = (1_000 * (count - last.count)) / (atMs - last.atMs);
    const flags = flagsFor(GROWTHS.find((each) => perSecond >= each.fromMessagesPerSecond) ?? QUIET, heap);
    if (flags !== last.flags) heap.setFlags(flags);
    last = { atMs, count, flags };
    clock.after(LOOK_MS, look);
  };
  clock.after(LOOK_MS, look);
}

/** V8 reads these flags each time it sizes its heap. */
function flagsFor({ oldPercent, youngBytes }: Growth, heap: Heap): string {
  const factor = youngBytes > 0 && heap.youngBytes() < youngBytes ? 2 : 1;
  return `--semi-space-growth-factor=${factor} --heap-growing-percent=${oldPercent}`;
}
