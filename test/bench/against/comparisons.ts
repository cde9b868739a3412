import { sippThere } from '../../sipp/sipp.ts';
import type { Benchmark } from '../benchmarks.ts';
import type { BenchOptions } from '../options.ts';
import { RAISED_LIMIT } from '../failover-time.ts';
import { REAL_LOAD, SHORT_REAL_LOAD } from '../real-calls.ts';
import { DEFAULT_HEAP_MIB } from '../real-costs.ts';
import { compareBailouts } from './bailouts.ts';
import { BUSY_LOAD, compareBusyHour, compareStarvedOwner, LONG_LOAD } from './busy-hour.ts';
import { compareCallCost } from './call-cost.ts';
import { compareDeckCheck } from './deck-check.ts';
import { compareColdFailover, compareWarmFailover } from './failover-time.ts';
import { compareIdlePhones } from './idle-phones.ts';
import { compareRealCalls, compareRest } from './real-costs.ts';
import { compareSinglePod } from './single-pod.ts';
import { useScratchFolder } from './scratch-folder.ts';
import { unpackCommit, WORKING_TREE } from './versions.ts';

const CALLS = { perSecond: 500, turnSeconds: 4, warmUpSeconds: 32, awaitsWarmUp: true };
const SHORT_CALLS = { perSecond: 100, turnSeconds: 2, warmUpSeconds: 2, awaitsWarmUp: false };

const REST = { settleSeconds: 60, seconds: 60 };
const SHORT_REST = { settleSeconds: 5, seconds: 3 };
const PHONES = { phones: 5_000, settleSeconds: 30, seconds: 40 };
const SHORT_PHONES = { phones: 100, settleSeconds: 4, seconds: 3 };
/** With the default pace, the time would be that of the pacer. */
const LARGE = { calls: 10_000, legsPerSecond: RAISED_LIMIT };
const LARGE_ROUNDS = 3;

/** Unpacks a commit, and returns the benchmarks that compare the working tree with it. */
export function comparisonsWith(revision: string, { rounds, slowRounds }: BenchOptions): Benchmark[] {
  const versions = { tree: WORKING_TREE, commit: unpackCommit(revision, useScratchFolder()) };
  // Only the working tree could have a filled cache, which makes a first takeover cheaper. Pods inherit this variable.
  process.env['NODE_DISABLE_COMPILE_CACHE'] = '1';
  return [
    {
      name: 'real',
      isPossible: sippThere,
      run: (short) => compareRealCalls(versions, short ? SHORT_REAL_LOAD : REAL_LOAD),
    },
    {
      name: 'limit',
      isPossible: sippThere,
      run: async (short) => (short ? [] : compareRealCalls(versions, REAL_LOAD, DEFAULT_HEAP_MIB)),
    },
    {
      name: 'busy',
      isPossible: sippThere,
      run: (short) => compareBusyHour(versions, slowRounds, short ? SHORT_REAL_LOAD : BUSY_LOAD),
    },
    {
      name: 'long',
      isPossible: sippThere,
      run: async (short) => (short ? [] : compareBusyHour(versions, slowRounds, LONG_LOAD)),
    },
    {
      name: 'starved',
      isPossible: sippThere,
      run: async (short) => (short ? [] : compareStarvedOwner(versions, slowRounds)),
    },
    {
      name: 'bailouts',
      isPossible: sippThere,
      run: async (short) => (short ? [] : compareBailouts(versions, slowRounds, BUSY_LOAD)),
    },
    { name: 'rest', run: (short) => compareRest(versions, short ? SHORT_REST : REST) },
    { name: 'phones', run: (short) => compareIdlePhones(versions, short ? SHORT_PHONES : PHONES) },
    {
      name: 'cost',
      isPossible: sippThere,
      run: (short) => compareCallCost(versions, rounds, short ? SHORT_CALLS : CALLS),
    },
    {
      name: 'single',
      isPossible: sippThere,
      run: async (short) => (short ? [] : compareSinglePod(versions)),
    },
    // With the few calls of a short run, no pod warms up.
    {
      name: 'kill',
      run: (short) =>
        short
          ? compareColdFailover(versions, rounds, 100)
          : compareWarmFailover(versions, rounds, { calls: 1000 }),
    },
    {
      name: 'large',
      run: async (short) =>
        short ? [] : compareWarmFailover(versions, Math.min(rounds, LARGE_ROUNDS), LARGE),
    },
    { name: 'deck', run: (short) => compareDeckCheck(versions, rounds, short ? 2_000 : 200_000) },
    { name: 'cold', run: (short) => compareColdFailover(versions, rounds, short ? 100 : 1000) },
  ];
}
