import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

const STREAMS = [process.stdout, process.stderr];

/** Standard output and standard error of this process. Their errors do not end it, since it may carry calls. */
export class StandardStreams {
  /** Why output was lost, unless its reader wanted no more, as `head` does. */
  failure: Error | undefined;

  constructor() {
    process.stdout.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') this.failure ??= error;
    });
    process.stderr.on('error', () => undefined);
  }

  /** Waits until all output has left the process: `process.exit` discards what a pipe has not taken yet. */
  async flush(limitMs?: number): Promise<void> {
    // Logs and CDRs are written after the task that made them.
    await nextTurn();
    // Only streams with pending data are flushed, since even an empty write waits for a terminal that is stopped.
    const unfinished = STREAMS.filter((stream) => stream.writableLength > 0);
    const flushed = Promise.all(unfinished.map((stream) => new Promise((done) => stream.write('', done))));
    await (limitMs === undefined ? flushed : Promise.race([flushed, sleep(limitMs)]));
  }
}
