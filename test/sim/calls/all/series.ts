import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { isLasting } from '../lasting-failures.ts';
import { DropTable } from './drop-table.ts';
import { compareFailures, type SeedFailure } from './known-failures.ts';
import { WITH_ANY_TIMEOUT } from './harms.ts';
import { drawScenario, hasMiddleboxes, type Faults } from './scenario.ts';
import { playSeed, type Played } from './seeds.ts';
import { Tally, type Rates } from './tally.ts';
import { findingsIn, type Count } from './verdict.ts';

const RATES_FILE = new URL('harm-rates.json', import.meta.url);

/** These calls are counted apart. They pass middleboxes, and are held to the rates of other calls that do. */
const OF_PEERS = ', calls of imperfect peers';

/** These runs are counted apart, since the recorded rates describe default settings. */
const ANY_TIMEOUT = ', any suspectAfter';

/** The seeds to play, and how. */
export interface Series {
  readonly seeds: readonly number[];
  readonly faults: Faults;
  readonly withLadders?: boolean;
  /** Seeds that were chosen say nothing about rates. */
  readonly areChosen?: boolean;
  /** Their rates take the place of the recorded ones. */
  readonly areRecorded?: boolean;
  /** So many threads play at once. */
  readonly threads?: number;
}

/** Those of `one`, `lasting` and `storm`, each also `with middleboxes`. */
export function recordedRates(): Record<string, Rates> {
  return JSON.parse(readFileSync(RATES_FILE, 'utf8'));
}

/** Prints each failure and the harm. Returns whether exactly the known failures occurred, and no harm is clearly above its recorded rate. */
export async function playSeries(series: Series, print: (line: string) => void): Promise<boolean> {
  const { faults, seeds } = series;
  const tallies = new Map<string, Tally>();
  const drops = new DropTable();
  const failures: SeedFailure[] = [];
  const add = (group: string, count: Count, seed: number): void => {
    if (!tallies.has(group)) tallies.set(group, new Tally());
    tallies.get(group).add(count, seed);
  };
  await playAll(series, ({ ladders, seed, ...verdict }) => {
    const scenario = drawScenario(seed, faults);
    const { only } = scenario;
    // In one count, the harm of lasting failures and of middleboxes would hide a rise of the others.
    const kind = faults === 'one' && isLasting(only) ? 'lasting' : faults;
    const group = hasMiddleboxes(scenario) ? `${kind} with middleboxes` : kind;
    const timeout = scenario.traits.has('anyTimeout') ? ANY_TIMEOUT : '';
    add(group + timeout, verdict, seed);
    if (verdict.ofPeers) add(kind + OF_PEERS + timeout, verdict.ofPeers, seed);
    failures.push(...verdict.failures.map((failure) => ({ ...failure, seed })));
    if (timeout === '') drops.add(only, verdict.exposures, seed);
    if (ladders.length > 0) print(ladders.join('\n'));
    const shown =
      faults === 'storm' || ladders.length > 0
        ? verdict.failures
        : findingsIn(verdict).filter(({ exception }) => !exception);
    const kinds = Map.groupBy(shown, ({ call, rule }) => call + rule);
    for (const [{ text }] of kinds.values()) print(`seed ${seed}: ${text}`);
  });
  if (series.areRecorded) record(tallies, faults === 'one' ? drops : undefined);
  const excess = [...tallies].flatMap(([group, tally]) => {
    const recorded = series.areChosen
      ? undefined
      : recordedRates()[group.replace(OF_PEERS, ' with middleboxes').replace(ANY_TIMEOUT, '')];
    const names = group.endsWith(ANY_TIMEOUT) ? WITH_ANY_TIMEOUT : undefined;
    return recorded ? tally.excessOver(recorded, names).map((text) => `${group}: ${text}`) : [];
  });
  for (const [group, tally] of tallies) print(`\n${group}: ${tally.lines.join('\n')}`);
  print(['', ...drops.lines, ...countsOf(failures)].join('\n'));
  const { missing, shown, unlisted } = compareFailures(failures, series);
  for (const [limit, same] of Map.groupBy(shown, (known) => known.limit))
    print(`Known limit, in ${seedsOf(same).join()}: ${limit}`);
  const objections = [
    ...excess,
    ...unlisted.toSorted((a, b) => a.seed - b.seed).map(({ seed, text }) => `seed ${seed}: ${text}`),
    ...missing.map(
      ({ call, rule, seed }) => `seed ${seed}: ${call} no longer breaks "${rule}"; see known-failures.ts`,
    ),
  ];
  // `.ci/run` and `.ci/explore` repeat the lines with this mark.
  for (const objection of objections) print(`✗ ${objection}`);
  const failed = seedsOf([...unlisted, ...missing]);
  if (failed.length > 0) print(`Failed: --fault ${faults} --list ${failed.join()}`);
  print(`${seeds.length - seedsOf(failures).length} of ${seeds.length} seeds kept the safety rules`);
  return objections.length === 0;
}

function seedsOf(failures: readonly { readonly seed: number }[]): number[] {
  return [...new Set(failures.map(({ seed }) => seed))].sort((a, b) => a - b);
}

function countsOf(failures: readonly SeedFailure[]): string[] {
  return [...Map.groupBy(failures, ({ rule }) => rule)].map(([rule, same]) => {
    const calls = new Set(same.map(({ call, seed }) => `${seed} ${call}`));
    return `${calls.size} calls in ${seedsOf(same).length} runs broke the rule: ${rule}`;
  });
}

function record(tallies: ReadonlyMap<string, Tally>, drops: DropTable | undefined): void {
  const own = [...tallies].filter(([group]) => !group.includes(OF_PEERS) && !group.endsWith(ANY_TIMEOUT));
  const rates = Object.fromEntries(own.map(([group, tally]) => [group, tally.rates]));
  const all = { ...recordedRates(), ...rates, ...(drops && { drops: drops.markdown }) };
  writeFileSync(RATES_FILE, `${JSON.stringify(all, undefined, 2)}\n`);
}

async function playAll(
  { faults, seeds, threads = 1, withLadders }: Series,
  take: (played: Played) => void,
): Promise<void> {
  const left = [...seeds];
  const playInWorker = async (): Promise<void> => {
    const worker = new Worker(new URL(import.meta.url), { workerData: { faults } });
    try {
      while (left.length > 0) {
        worker.postMessage(left.shift());
        take((await once(worker, 'message'))[0]);
      }
    } finally {
      await worker.terminate();
    }
  };
  if (threads > 1 && !withLadders) await Promise.all(Array.from({ length: threads }, playInWorker));
  else for (const seed of seeds) take(await playSeed(seed, faults, withLadders));
}

if (workerData?.faults !== undefined)
  parentPort?.on('message', async (seed: number) =>
    parentPort?.postMessage(await playSeed(seed, workerData.faults)),
  );
