import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { ReadConfig } from '../../proxy/admin/control/config-reload.ts';
import { failureText } from '../../runtime/failure-text.ts';
import { MEMORY_BYTES, PROCESS_MEMORY } from '../../runtime/memory-shares.ts';
import { spareBytes, type MemoryGauge } from '../../runtime/resident-memory.ts';
import type { ConfigRoom } from './proxy-config-file.ts';

const MIB = 1024 * 1024;
const MAX_RELOAD_BYTES = 8 * 1024 * 1024;
const MAX_RELOAD_MS = 120_000;
/**
 * The heap limit of the thread. The parser takes a hundred times the size of a file. If that is too much, the thread
 * must end, and not the pod.
 */
const HEAP_MIB = MEMORY_BYTES / 2 / MIB;
/** The memory that the thread takes before it reads anything. */
const THREAD_BYTES = 24 * MIB;
const FULL_HEAP = 0.8;
const SMALL_CONFIG_BYTES = 4 * MIB;
const WATCH_MS = 5;
const NO_MEMORY =
  'does not fit into the memory that the pod has left: send SIGHUP when it has fewer calls, or restart it';

/**
 * For this long, V8 keeps the pages of a thread that has ended, in ms. They look taken, but the next thread gets them.
 */
const REUSE_MS = 12_000;
const lastThreads = new WeakMap<MemoryGauge, { endedAtMs: number; memoryBytes: number }>();

/** What the thread is to read, and the memory that it has for that. */
export interface Reread extends ConfigRoom {
  readonly file: string;
  /** Whether the files that the config names are checked too. */
  readonly checksFiles: boolean;
}

/**
 * The problems that `rehome proxy --check` finds, from within a running proxy. The thread is loaded from disk, so after an upgrade of the
 * package these are the problems that the new program finds.
 */
export async function problemsOfStart(file: string): Promise<readonly string[]> {
  const config = await rereadConfig(file, PROCESS_MEMORY, true);
  return config.ok ? [] : config.problems;
}

/** Reads and checks the config file of a running proxy in a thread of its own, so that no call waits for that. Never rejects. */
export async function rereadConfig(
  file: string,
  memory: MemoryGauge = PROCESS_MEMORY,
  checksFiles = false,
): Promise<ReadConfig> {
  try {
    const found = await stat(file);
    if (!found.isFile()) return refused(`${file} is not a regular file, so it is read only at the start`);
    if (found.size > MAX_RELOAD_BYTES)
      return refused(
        `${file} has more than ${String(MAX_RELOAD_BYTES / MIB)} MiB, so it is read only at the start`,
      );
    return await readInThread(file, memory, checksFiles);
  } catch (error) {
    return refused(`${file} cannot be read: ${failureText(error)}`);
  }
}

async function readInThread(file: string, memory: MemoryGauge, checksFiles: boolean): Promise<ReadConfig> {
  const last = lastThreads.get(memory);
  const reusableBytes = last && memory.nowMs() < last.endedAtMs + REUSE_MS ? last.memoryBytes : 0;
  const memoryBytes = Math.max(spareBytes(memory) - THREAD_BYTES, reusableBytes);
  if (memoryBytes <= 0) return refused(`${file} ${NO_MEMORY}`);
  const worker = new Worker(new URL('./config-file.worker.ts', import.meta.url), {
    workerData: {
      file,
      checksFiles,
      memoryBytes,
      heapBytes: Math.min(spareHeapBytes(), memoryBytes / 2),
    } satisfies Reread,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
  });
  // The parser only estimates its memory, and calls take some meanwhile.
  let watch: NodeJS.Timeout | undefined;
  const exhausted = new Promise<[ReadConfig]>((resolve) => {
    watch = setInterval(() => {
      if (spareBytes(memory) === 0) resolve([refused(`${file} ${NO_MEMORY}`)]);
    }, WATCH_MS);
  });
  try {
    const answered = once(worker, 'message', { signal: AbortSignal.timeout(MAX_RELOAD_MS) });
    const [config] = await Promise.race([answered as Promise<[ReadConfig]>, exhausted]);
    return config;
  } finally {
    clearInterval(watch);
    // An error without a listener would be thrown in this thread. The worker's end is awaited, since the new config
    // needs the memory that it frees.
    await worker.on('error', () => undefined).terminate();
    lastThreads.set(memory, { endedAtMs: memory.nowMs(), memoryBytes });
  }
}

/**
 * The heap that is free for the new routes, beside those in force. Garbage counts as used, so there is a minimum that
 * lets a small config through.
 */
function spareHeapBytes(): number {
  const lasting = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
  const usedBytes = lasting.reduce((sum, space) => sum + space.space_used_size, 0);
  const fullBytes = FULL_HEAP * HEAP_MIB * MIB;
  // At most half, because the routes of the last reload may still be growing.
  return Math.max(SMALL_CONFIG_BYTES, Math.min(fullBytes - usedBytes, fullBytes / 2));
}

function refused(problem: string): ReadConfig {
  return { ok: false, problems: [problem] };
}
