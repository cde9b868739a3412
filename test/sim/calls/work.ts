// Prints the work of three pods for one plain call, and for the takeover of one call, as JSON: the calls of functions in src, and the bytes that
// they allocate. Each count has a total and its shares by folder, or with --functions by function. The pods run on the virtual clock, so the counts
// do not depend on the machine.
import type { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import { add, workOf, type Amounts, type Work } from './work-meter.ts';

/** The difference between two runs leaves out what pods do at rest, and what they do for any number of calls. */
const CALLS = { few: 50, many: 250 };
const CALL_EVERY_MS = 10;
const TALK_MS = 2_000;
/** Until the transactions have ended. */
const AFTERMATH_MS = 35_000;
const STEP_MS = 50;

const simulation = await import('./call-world.ts');

/** Advances the clock without the checks of `CallWorld.run`, which call functions of the pods. */
async function advance({ world }: CallWorld, forMs: number): Promise<void> {
  for (let leftMs = forMs; leftMs > 0; leftMs -= STEP_MS) {
    world.run(Math.min(leftMs, STEP_MS));
    await Promise.resolve();
  }
}

async function newCluster(): Promise<CallWorld> {
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk' }];
  const run = new simulation.CallWorld(1, 3, { replication: { factor: 1 }, routes });
  await run.run(4_000);
  return run;
}

/** Takes the same time for any count. */
async function placeCalls(run: CallWorld, count: number, placed: (call: CallEnds) => void): Promise<void> {
  for (let index = 0; index < CALLS.many; index++) {
    if (index < count) placed(run.call('A'));
    await advance(run, CALL_EVERY_MS);
  }
}

async function workOfCalls(count: number): Promise<Work> {
  const run = await newCluster();
  const work = await workOf(async () => {
    await placeCalls(run, count, (call) => run.world.network.after(TALK_MS, () => call.caller.hangUp()));
    await advance(run, TALK_MS + AFTERMATH_MS);
  });
  if (run.cdrs.filter(({ cause }) => cause === 'bye').length !== count)
    throw new Error('some calls have failed');
  return work;
}

async function workOfTakeover(count: number): Promise<Work> {
  const run = await newCluster();
  const calls: CallEnds[] = [];
  await placeCalls(run, count, (call) => calls.push(call));
  await advance(run, AFTERMATH_MS);
  const work = await workOf(() => {
    run.world.node('A').crash();
    return advance(run, AFTERMATH_MS);
  });
  if (calls.some(({ callee, caller }) => [caller, callee].some((end) => run.podOf(end) === 'A')))
    throw new Error('some calls have not moved');
  return work;
}

function shareOf(name: string): string {
  return process.argv.includes('--functions') ? name : /^(?:proxy\/)?[^/]+/.exec(name)[0];
}

/** What each further call adds. */
function summaryOf(ofMany: Amounts, ofFew: Amounts): object {
  const further = CALLS.many - CALLS.few;
  const shares: Amounts = new Map();
  for (const [name, amount] of ofMany) add(shares, shareOf(name), amount / further);
  for (const [name, amount] of ofFew) add(shares, shareOf(name), -amount / further);
  const listed = [...shares]
    .map(([name, amount]) => [name, Math.round(amount)] as const)
    .filter(([, amount]) => amount !== 0)
    .sort((one, other) => other[1] - one[1]);
  const total = Math.round([...shares.values()].reduce((sum, amount) => sum + amount, 0));
  return { total, shares: Object.fromEntries(listed) };
}

async function countsOf(measure: (count: number) => Promise<Work>): Promise<object> {
  const few = await measure(CALLS.few);
  const { bytes, calls } = await measure(CALLS.many);
  return { functionCalls: summaryOf(calls, few.calls), bytes: summaryOf(bytes, few.bytes) };
}

// The first calls compile their code, which allocates too.
await workOfCalls(10);
await workOfTakeover(10);
const counts = { call: await countsOf(workOfCalls), takeover: await countsOf(workOfTakeover) };
process.stdout.write(`${JSON.stringify(counts, undefined, 2)}\n`);
