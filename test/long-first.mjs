import { basename } from 'node:path';
import Sequencer from '@jest/test-sequencer';
import { filesOf, ROOT } from './groups/folders.mjs';

/**
 * The files that take longest, longest first: started last, one would run alone at the end. Those of `rehome local` stay away from those of
 * sites. Each of its pods is a session, to which Linux may give as much CPU time as to all other tests, and the WAN then delays by seconds.
 */
const LONG = [
  'cluster/faults-api',
  'cluster/sites',
  'cluster/operator-narrow',
  'cluster/operator',
  'cluster/faults-objects',
  'sipp/upgrade',
  'sipp/local/upgrade',
  'sipp/local/operator-killed',
  'sipp/local/failures',
  'sipp/local/changes',
  'sipp/local/moves',
  'sipp/warm-up',
  'sipp/cdr-postgres',
  'sipp/routes',
  'sipp/flows',
  'sipp/problems',
  'sipp/unfinished',
  'sipp/sites',
  'sipp/sites-kills',
  'groups/operator',
  'groups/sites',
  'groups/pods',
  'integration/command-line',
  'groups/traces',
  'groups/rollouts',
  'groups/mesh',
  'groups/proxy',
  'groups/calls',
  'groups/repo',
  'groups/libraries',
  'integration/operator/operator',
  'integration/operator/chaos',
  'integration/workbench/local',
  'integration/operator/two-operators',
  'integration/operator/stop',
  'integration/operator/orphans',
  'integration/operator/pod-link',
];
/** Checks the requests that all others have made. */
const LAST = 'cluster/rbac';

/** Orders test files for several workers. The others follow by name, not by folder, so that files that wait run beside files that compute. */
export default class LongFirst extends Sequencer {
  sort(tests) {
    return [...tests].sort(
      (one, other) =>
        place(one.path) - place(other.path) ||
        basename(one.path).localeCompare(basename(other.path), 'en') ||
        one.path.localeCompare(other.path, 'en'),
    );
  }

  /** Deals the files out in turn, so that each shard gets its share of the long ones. */
  shard(tests, { shardCount, shardIndex }) {
    return this.sort(tests).filter((_, at) => at % shardCount === shardIndex - 1);
  }

  /** Remembers the result of a group for each of its files, because `--onlyFailures` runs without groups. */
  cacheResults(tests, results) {
    const testResults = results.testResults.flatMap(resultsByFile);
    const files = testResults.map(({ testFilePath }) => ({ ...tests[0], path: testFilePath }));
    super.cacheResults(files, { ...results, testResults });
  }
}

function resultsByFile(result) {
  if (!result.testFilePath.endsWith('.group.ts')) return [result];
  const failed = result.testResults.filter(({ status }) => status === 'failed');
  return filesOf(basename(result.testFilePath, '.group.ts')).map((file) => ({
    ...result,
    testFilePath: ROOT + file,
    numFailingTests: failed.filter(({ ancestorTitles }) => ancestorTitles[0] === file).length,
  }));
}

function place(path) {
  const name = path.replace(/^.*\/test\//, '').replace(/\.(?:test|group)\.ts$/, '');
  if (name === LAST) return Infinity;
  const index = LONG.indexOf(name);
  return index < 0 ? LONG.length : index;
}
