import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { keepingLast } from './descriptors.ts';
import type { MemoryGauge } from './resident-memory.ts';

const MIB = 1024 * 1024;
/** The part of V8's heap limit that is for new objects, with the options of `bin/rehome`. Nothing lasting fits there. */
const YOUNG_GENERATION_BYTES = 96 * MIB;
/** Less than this is never assumed, so that no share is empty. */
const MIN_MEMORY_BYTES = 64 * MIB;

/** What each thing may take of 512 MiB, in MiB. The shares grow and shrink with the memory. */
const MIB_OF_512 = {
  /** What the kinds of a `MemoryBudget` may take together. It leaves room in the heap for the program and for garbage. */
  pool: 176,
  calls: 118,
  transactions: 59,
  registrations: 80,
  /** Open SIP connections, without what they buffer. */
  connections: 96,
  /** Requests that wait for an owner, or for the response of another pod. */
  held: 32,
  /** BYEs that are not answered yet. */
  owedByes: 32,
  /** The copies of one pod's calls, on all its standbys together. They are outside the heap. */
  copies: 72,
  /** Accepted connections that have not finished their TLS or WebSocket handshake. */
  handshakes: 24,
  /** Unfinished messages and unread data of all SIP connections. */
  socketBuffers: 16,
  /** Each table of the rates or bans of sources. */
  sourceTable: 4,
  /** Log lines and CDRs that nobody has read yet. */
  output: 8,
  /** The last answered calls, for `rehome calls --ended`. Unanswered ones take a quarter more. */
  recentCdrs: 8,
  /** Most that `cdr.buffer` may take for CDRs that wait for their receiver. Most of it is outside the heap. */
  waitingCdrs: 64,
  /** Most that `capture.recent` may take for recent messages. They are outside the heap. */
  recent: 64,
  /** Packets that wait for the HEP collector. */
  hep: 4,
  /** The number tables in force. They are outside the heap. */
  numbers: 32,
} as const;

/** How much memory each thing that peers can fill may take, in bytes. */
export type MemoryShares = Readonly<Record<keyof typeof MIB_OF_512, number>>;

/** The shares of a process with this much memory. */
export function sharesOf(memoryBytes: number): MemoryShares {
  const shares = Object.entries(MIB_OF_512).map(([name, mib]) => [
    name,
    Math.floor((memoryBytes * mib) / 512),
  ]);
  return Object.fromEntries(shares) as MemoryShares;
}

/**
 * The memory that a process can use: the limit of its container or machine, but at most twice its heap, because V8 gives the heap half
 * of the memory, up to a maximum. `containerBytes` is 0 or undefined without a limit.
 */
export function usableMemory(heapLimitBytes: number, machineBytes: number, containerBytes = 0): number {
  const ofHeap = 2 * (heapLimitBytes - YOUNG_GENERATION_BYTES);
  const ofContainer = containerBytes > 0 ? containerBytes : Infinity;
  return Math.max(MIN_MEMORY_BYTES, Math.min(ofHeap, machineBytes, ofContainer));
}

/** The memory that this process can use. */
export const MEMORY_BYTES: number = usableMemory(
  getHeapStatistics().heap_size_limit,
  totalmem(),
  process.constrainedMemory(),
);

/** The shares of this process. */
export const MEMORY_SHARES: MemoryShares = sharesOf(MEMORY_BYTES);

/** The memory of this process. A heap that is set smaller than for 512 MiB says nothing about when the process is killed. */
export const PROCESS_MEMORY: MemoryGauge = {
  limitBytes: usableMemory(
    Math.max(getHeapStatistics().heap_size_limit, YOUNG_GENERATION_BYTES + 256 * MIB),
    totalmem(),
    process.constrainedMemory(),
  ),
  residentBytes: keepingLast(() => process.memoryUsage.rss(), 0),
  nowMs: () => performance.now(),
};
