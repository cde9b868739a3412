import { Session, type HeapProfiler } from 'node:inspector/promises';

/** Amounts by function, whose names are like `sip/via.ts parseVia`. */
export type Amounts = Map<string, number>;

/** What the functions in src have done. */
export interface Work {
  readonly calls: Amounts;
  /** Allocated in the heap, which holds no contents of buffers. */
  readonly bytes: Amounts;
}

const SOURCE = new URL('../../../src/', import.meta.url).href;
/** The samples are random, so the totals of two runs differ by about 1 %. */
const SAMPLE_EVERY_BYTES = 256;

// Only functions that are compiled after this are counted. V8 optimizes none of them, so it saves no allocation either.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });

/** Measures the work of an action. Import its code after this module, and with Node's compile cache off. */
export async function workOf(action: () => Promise<void>): Promise<Work> {
  await takeCalls();
  await session.post('HeapProfiler.startSampling', {
    samplingInterval: SAMPLE_EVERY_BYTES,
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  });
  await action();
  const { profile } = await session.post('HeapProfiler.stopSampling');
  const bytes: Amounts = new Map();
  addBytes(bytes, profile.head, undefined);
  return { calls: await takeCalls(), bytes };
}

export function add(amounts: Amounts, name: string, amount: number): void {
  amounts.set(name, (amounts.get(name) ?? 0) + amount);
}

/** The calls of functions since the last look. */
async function takeCalls(): Promise<Amounts> {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const calls: Amounts = new Map();
  for (const { functions, url } of result.filter((script) => script.url.startsWith(SOURCE)))
    for (const { functionName, ranges } of functions) add(calls, nameOf(url, functionName), ranges[0].count);
  return calls;
}

/** What Node and the packages allocate counts for their caller. What the simulation allocates counts for nobody. */
function addBytes(
  bytes: Amounts,
  node: HeapProfiler.SamplingHeapProfileNode,
  caller: string | undefined,
): void {
  const { functionName, url } = node.callFrame;
  const isLibrary = !url.startsWith('file:') || url.includes('/node_modules/');
  const own = url.startsWith(SOURCE) ? nameOf(url, functionName) : undefined;
  const name = isLibrary ? caller : own;
  if (name !== undefined) add(bytes, name, node.selfSize);
  for (const child of node.children) addBytes(bytes, child, name);
}

function nameOf(url: string, functionName: string): string {
  return `${url.slice(SOURCE.length)} ${functionName}`;
}
