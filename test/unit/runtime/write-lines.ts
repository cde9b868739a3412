/** Writes more CDRs than a pipe and the queue hold, waits a moment for the reader, and exits. */
import { drainStandardOutput, standardOutput } from '../../../src/runtime/standard-output.ts';

for (let index = 0; index < 5_000; index++) standardOutput().write('cdr', 'x'.repeat(1_000));
await drainStandardOutput(100);
process.exit(0);
