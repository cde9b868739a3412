import { CheckedStore } from '../../mesh/node/voter-check.ts';
import { VoterFile } from '../../mesh/node/voter-file.ts';
import { sharedClock } from '../../runtime/clock.ts';
import type { Runtime } from '../base/runtime.ts';

/** The voter file of a pod, which shows in the log and in a metric whether it can be written. */
export function newVoterStore(path: string, { log, metrics }: Runtime): CheckedStore {
  metrics.voterFileWritable.set(1);
  return new CheckedStore(new VoterFile(path), sharedClock, (error) => {
    metrics.voterFileWritable.set(error === '' ? 1 : 0);
    if (error === '') log.info('the voter file can be written again', { path });
    else
      log.error('the voter file cannot be written; this pod cannot vote', {
        code: 'VOTER_FILE',
        path,
        error,
      });
  });
}
