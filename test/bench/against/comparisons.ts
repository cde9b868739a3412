import { sippThere } from '../../sipp/sipp.ts';
import type { Benchmark } from '../benchmarks.ts';
import { compareCallCost } from './call-cost.ts';
import { compareColdFailover, compareWarmFailover } from './failover-time.ts';
import { compareSinglePod } from './single-pod.ts';
import { useScratchFolder } from './scratch-folder.ts';
import { unpackCommit, WORKING_TREE } from './versions.ts';

const CALLS = { perSecond: 500, turnSeconds: 4, warmUpSeconds: 32, awaitsWarmUp: true };
const SHORT_CALLS = { perSecond: 100, turnSeconds: 2, warmUpSeconds: 2, awaitsWarmUp: false };

/** Unpacks a commit, and returns the benchmarks that compare the working tree with it. */
export function comparisonsWith(revision: string, rounds: number): Benchmark[] {
  const versions = { tree: WORKING_TREE, commit: unpackCommit(revision, useScratchFolder()) };
  // Only the working tree could have a filled cache, which makes a first takeover cheaper. Pods inherit this variable.
  process.env['NODE_DISABLE_COMPILE_CACHE'] = '1';
  return [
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
        short ? compareColdFailover(versions, rounds, 100) : compareWarmFailover(versions, rounds, 1000),
    },
    { name: 'cold', run: (short) => compareColdFailover(versions, rounds, short ? 100 : 1000) },
  ];
}
