// Counts the calls of functions in src that one plain call takes on three pods, and prints them as JSON: in all, and by folder.
// The pods run on the virtual clock, so the count depends on the code alone. Node's compile cache must be off.
import { Session } from 'node:inspector/promises';

const CALLS = 200;
const CALL_EVERY_MS = 10;
const TALK_MS = 2_000;
/** Until the transactions have ended. */
const AFTERMATH_MS = 35_000;
const SOURCE = new URL('../../../src/', import.meta.url).href;

const session = new Session();
session.connect();
await session.post('Profiler.enable');
// Only functions that are compiled after this are counted.
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
const { CallWorld } = await import('./call-world.ts');

/** The calls of functions since the last look. */
async function takeCounts(): Promise<Map<string, number>> {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const counts = new Map<string, number>();
  for (const { functions, url } of result.filter((script) => script.url.startsWith(SOURCE))) {
    const [folder] = /^(?:proxy\/)?[^/]+/.exec(url.slice(SOURCE.length));
    for (const { ranges } of functions) counts.set(folder, (counts.get(folder) ?? 0) + ranges[0].count);
  }
  return counts;
}

/** The work of a cluster with the calls, or at rest for the same time. */
async function workOf(hasCalls: boolean): Promise<Map<string, number>> {
  const run = new CallWorld(1, 3, { replication: { factor: 1 } });
  await run.run(4_000);
  await takeCounts();
  for (let index = 0; index < CALLS; index++) {
    const call = hasCalls ? run.call('A') : undefined;
    run.world.network.after(TALK_MS, () => call?.caller.hangUp());
    await run.run(CALL_EVERY_MS);
  }
  await run.run(TALK_MS + AFTERMATH_MS);
  if (hasCalls && run.cdrs.filter(({ cause }) => cause === 'bye').length !== CALLS)
    throw new Error('some calls have failed');
  return takeCounts();
}

const atRest = await workOf(false);
const shares = [...(await workOf(true))].map(([folder, count]) => [
  folder,
  (count - (atRest.get(folder) ?? 0)) / CALLS,
]);
const total = Math.round(shares.reduce((sum, [, count]) => sum + count, 0));
const folders = shares
  .sort((one, other) => other[1] - one[1])
  .map(([folder, count]) => [folder, Math.round(count)]);
process.stdout.write(`${JSON.stringify({ total, folders: Object.fromEntries(folders) }, undefined, 2)}\n`);
