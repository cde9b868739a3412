import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { comparisonsWith } from './against/comparisons.ts';
import { BENCHMARKS, type Benchmark } from './benchmarks.ts';
import { figureTable, keeps, missedOf, ofShortRun, type Figure } from './figure.ts';
import { choose, readOptions, USAGE, UsageError, type BenchOptions } from './options.ts';
import { watchStolenTime } from './stolen-time.ts';
import { benchUdpEcho } from './udp-echo.ts';

async function main(): Promise<number> {
  try {
    const options = readOptions(process.argv.slice(2));
    if (options.help) {
      process.stdout.write(USAGE);
      return 0;
    }
    const { against, only } = options;
    const benchmarks = against === undefined ? BENCHMARKS : comparisonsWith(against, options);
    return await runAll(choose(benchmarks, only), options);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return 2;
  }
}

/** Runs the benchmarks in order and prints their figures; resolves to the exit code. */
async function runAll(benchmarks: readonly Benchmark[], options: BenchOptions): Promise<number> {
  const figures = [await benchUdpEcho(options.short ? 1 : 5)];
  process.stdout.write(`${machine()}\n${figureTable(figures)}\n\n`);
  const failures: string[] = [];
  for (const benchmark of benchmarks) {
    try {
      const found = await runOne(benchmark, options.short);
      figures.push(...found);
      if (found.length > 0) process.stdout.write(`${figureTable(found)}\n\n`);
    } catch (error) {
      failures.push(`${benchmark.name} failed`);
      process.stderr.write(`${benchmark.name}: ${error instanceof Error ? error.message : String(error)}\n`);
    }
  }
  if (options.json !== undefined) writeFileSync(options.json, json(figures, options));
  failures.push(...missedOf(figures).map(({ name }) => `missed its bar: ${name}`));
  for (const failure of failures) process.stdout.write(`✗ ${failure}\n`);
  return failures.length > 0 ? 1 : 0;
}

async function runOne({ name, isPossible, run }: Benchmark, short: boolean): Promise<Figure[]> {
  if (isPossible?.() === false) {
    if (short) return [];
    throw new Error('a program that it needs is missing');
  }
  process.stdout.write(`${name} …\n`);
  const stolenTime = watchStolenTime(name);
  const found = await run(short);
  return short ? found.map(ofShortRun) : [...found, stolenTime()];
}

function machine(): string {
  const [cpu] = cpus();
  return `Node ${process.version}, ${String(availableParallelism())} cores, ${cpu?.model ?? 'unknown'}`;
}

function json(figures: readonly Figure[], { against, short }: BenchOptions): string {
  const rows = figures.map((figure) => ({ ...figure, passed: keeps(figure) }));
  return `${JSON.stringify({ machine: machine(), short, against, figures: rows }, undefined, 2)}\n`;
}

process.exitCode = await main();
