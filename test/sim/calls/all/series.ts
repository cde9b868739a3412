import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import type { Faults } from './scenario.ts';
import { playSeed, type Played } from './seeds.ts';
import { Tally, type Rates } from './tally.ts';

const RATES_FILE = new URL('harm-rates.json', import.meta.url);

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

/** Those of `one` and of `storm`. */
export function recordedRates(): Record<string, Rates> {
  return JSON.parse(readFileSync(RATES_FILE, 'utf8'));
}

/** Prints each failure and the harm. Returns whether no safety rule was broken, and no harm is clearly above its recorded rate. */
export async function playSeries(series: Series, print: (line: string) => void): Promise<boolean> {
  const { areChosen, areRecorded, faults, seeds } = series;
  const tally = new Tally();
  const failed: number[] = [];
  await playAll(series, ({ ladders, seed, ...verdict }) => {
    tally.add(verdict, seed);
    if (verdict.failures.length > 0) failed.push(seed);
    if (ladders.length > 0) print(ladders.join('\n'));
    const shown =
      faults === 'storm' || ladders.length > 0 ? [] : verdict.harms.filter(({ exception }) => !exception);
    const kinds = Map.groupBy([...verdict.failures, ...shown], ({ call, rule }) => call + rule);
    for (const [{ text }] of kinds.values()) print(`seed ${seed}: ${text}`);
  });
  if (areRecorded)
    writeFileSync(
      RATES_FILE,
      `${JSON.stringify({ ...recordedRates(), [faults]: tally.rates }, undefined, 2)}\n`,
    );
  const recorded = areChosen ? undefined : recordedRates()[faults];
  const excess = recorded ? tally.excessOver(recorded) : [];
  print([...tally.lines, ...excess].join('\n'));
  if (failed.length > 0) print(`Failed: --fault ${faults} --list ${failed.sort((a, b) => a - b).join()}`);
  print(`${seeds.length - failed.length} of ${seeds.length} seeds kept the safety rules`);
  return failed.length === 0 && excess.length === 0;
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
