import { readFileSync } from 'node:fs';
import { pause } from '../../../workbench/until.ts';
import type { Figure } from '../figure.ts';
import { podsOf, RING_SECONDS, withCalls, type Proxy, type RealLoad } from '../real-calls.ts';
import { compareRounds, SIDES, type Pair, type Version } from './rounds.ts';
import { bundleOf } from './versions.ts';

/** NODE_OPTIONS does not accept this flag of V8 itself. */
const TRACE = `--import=data:text/javascript,${encodeURIComponent(
  'import v8 from "node:v8"; v8.setFlagsFromString("--trace-deopt");',
)}`;
/** What is counted around an event, in s. */
const WINDOW = { before: 0.5, seconds: 3 };

/** How often V8 leaves optimized code in the owner of a new cluster, when its first calls are answered, and when they end. */
export async function compareBailouts(
  versions: Pair<Version>,
  rounds: number,
  load: RealLoad,
): Promise<Figure[]> {
  const starts = SIDES.map((side) => podsOf({ program: bundleOf(versions[side]), nodeOptions: TRACE }));
  const events = { answer: RING_SECONDS, 'hang-up': RING_SECONDS + load.talkSeconds };
  const counts: number[][][] = [];
  while (counts.length < rounds)
    counts.push(
      await withCalls(starts, async (calls, proxy) => {
        const run = calls.run(
          proxy.address,
          load.perSecond,
          events['hang-up'] + WINDOW.seconds,
          load.talkSeconds,
        );
        const found = await Promise.all(
          Object.values(events).map((seconds) => bailoutsAround(seconds, proxy)),
        );
        calls.cutOff();
        await run;
        return found;
      }),
    );
  return Object.keys(events).flatMap((event, index) => {
    const pairs = counts.map(([commit, tree]) => ({ commit: commit[index], tree: tree[index] }));
    return compareRounds({ name: `bailouts at the first ${event}`, unit: '' }, versions, pairs).sides;
  });
}

async function bailoutsAround(seconds: number, { log = '' }: Proxy): Promise<number> {
  const count = (): number => readFileSync(log, 'latin1').split('[bailout (').length;
  await pause((seconds - WINDOW.before) * 1000);
  const before = count();
  await pause(WINDOW.seconds * 1000);
  return count() - before;
}
