import { setImmediate } from 'node:timers/promises';
import { describeViolations } from '../judge.ts';
import { ladderOf } from './ladder.ts';
import { play, type Recording } from './play.ts';
import { describeScenario, drawScenario } from './scenario.ts';
import { Tally } from './tally.ts';
import { verdictOn, type Verdict } from './verdict.ts';

/** Plays and judges a seed. There is no recording if a pod has thrown or logged an error, or two have acted for one call. */
export async function playSeed(seed: number): Promise<Verdict & { run?: Recording }> {
  // Without a turn of the event loop, the pods of finished seeds stay in memory.
  await setImmediate();
  try {
    const run = await play(drawScenario(seed));
    return { ...verdictOn(run), run };
  } catch (error) {
    return { calls: 0, refused: 0, excused: [], known: [], failures: [{ call: '', text: String(error) }] };
  }
}

/** Prints each failure and the tally, and returns whether all is well. Seeds that `areChosen` say nothing about rates. */
export async function playSeeds(
  seeds: readonly number[],
  print: (line: string) => void,
  { withLadders = false, areChosen = false } = {},
): Promise<boolean> {
  const tally = new Tally();
  const failed: number[] = [];
  for (const seed of seeds) {
    const { run, ...verdict } = await playSeed(seed);
    tally.add(verdict, seed);
    if (verdict.failures.length > 0) failed.push(seed);
    if (withLadders && run) print(laddersOf(run, verdict).join('\n'));
    for (const { text } of verdict.failures) print(`seed ${seed}: ${text}`);
  }
  const problems = areChosen ? [] : tally.problems;
  print([...tally.lines, ...problems].join('\n'));
  if (failed.length > 0) print(`Failed: --list ${failed.join()}`);
  print(`${seeds.length - failed.length} of ${seeds.length} seeds passed`);
  return failed.length === 0 && problems.length === 0;
}

/** Each call with a violation, whether that is explained or not. */
function laddersOf(run: Recording, { excused, failures, known }: Verdict): string[] {
  const explained = [...excused, ...known].map((each) => ({
    call: each.call,
    text: `${describeViolations({ violations: [each] }).join()}, at ${each.pod}: ${each.name}`,
  }));
  const calls = [...Map.groupBy([...explained, ...failures], ({ call }) => call)];
  return [
    `seed ${run.scenario.seed} has ${describeScenario(run.scenario)}`,
    ...calls.flatMap(([call, notes]) => ['', ...ladderOf(run, call), ...notes.map(({ text }) => text)]),
  ];
}
