import { resolve } from 'node:path';
import { readTable } from '../../numbers/read-table.ts';
import { fileAt, NO_MEMORY } from '../../numbers/table-files.ts';
import { systemClock } from '../../runtime/clock.ts';
import { FollowedFile } from '../../runtime/followed-file.ts';
import { PROCESS_MEMORY } from '../../runtime/memory-shares.ts';
import { spareBytes } from '../../runtime/resident-memory.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { NumberTables } from './number-tables.ts';

/** A file for which the memory was too short is tried again after this time, in ms. */
const RETRY_MS = 10_000;

/** Reads the files of a pod without an operator into its tables, again after each change. */
export class TableReaders {
  readonly #runtime: Runtime;
  readonly #tables: NumberTables;
  /** That of the config file. */
  readonly #directory: string;
  readonly #files = new Map<string, FollowedFile>();
  /** One file is read at a time, which bounds the memory and the delay of calls. */
  #turn = Promise.resolve();

  constructor(runtime: Runtime, tables: NumberTables, directory: string) {
    this.#runtime = runtime;
    this.#tables = tables;
    this.#directory = directory;
  }

  /** Follows these files, and no others. Resolves when the new ones have been read. */
  async follow(sources: ReadonlySet<string>): Promise<void> {
    for (const [source, file] of this.#files) {
      if (sources.has(source)) continue;
      file.stop();
      this.#files.delete(source);
    }
    await Promise.all([...sources].filter((source) => !this.#files.has(source)).map(this.#open.bind(this)));
  }

  #open(source: string): Promise<void> {
    const onFailure = reportFailure.bind(undefined, this.#runtime, 'UNCAUGHT');
    const path = resolve(this.#directory, source);
    const read = (): Promise<void> =>
      (this.#turn = this.#turn.then(() => this.#read(path, source)).catch(onFailure));
    const file = new FollowedFile(path, read, systemClock);
    this.#files.set(source, file);
    return file.start();
  }

  async #read(path: string, source: string): Promise<void> {
    const file = await fileAt(path, source, spareBytes(PROCESS_MEMORY));
    if ('problem' in file && file.problem === NO_MEMORY)
      systemClock.after(RETRY_MS, () => this.#files.get(source)?.forget());
    const content = await readTable([file]);
    this.#tables.named(source)?.offer(content);
    this.#tables.settle();
  }
}
