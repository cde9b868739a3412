import { resolve } from 'node:path';
import { readTable } from '../../numbers/read-table.ts';
import { fileAt, NO_MEMORY } from '../../numbers/table-files.ts';
import type { Clock } from '../../runtime/clock.ts';
import { FollowedFile } from '../../runtime/followed-file.ts';
import { PROCESS_MEMORY } from '../../runtime/memory-shares.ts';
import { spareBytes } from '../../runtime/resident-memory.ts';
import type { NumberTables } from './number-tables.ts';

/** A file for which the memory was too short is tried again after this time, in ms. */
const RETRY_MS = 10_000;

/** Dependencies of `TableReaders`. */
export interface TableReadersParts {
  readonly clock: Clock;
  /** That of the config file. */
  readonly directory: string;
  readonly onFailure: (error: unknown) => void;
  readonly tables: NumberTables;
}

/** Reads the files of a pod without an operator into its tables, again after each change. */
export class TableReaders {
  readonly #parts: TableReadersParts;
  readonly #files = new Map<string, FollowedFile>();
  /** One file is read at a time, which bounds the memory and the delay of calls. */
  #turn = Promise.resolve();

  constructor(parts: TableReadersParts) {
    this.#parts = parts;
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
    const { clock, directory, onFailure } = this.#parts;
    const path = resolve(directory, source);
    const read = (): Promise<void> =>
      (this.#turn = this.#turn.then(() => this.#read(path, source)).catch(onFailure));
    const file = new FollowedFile(path, read, clock);
    this.#files.set(source, file);
    return file.start();
  }

  async #read(path: string, source: string): Promise<void> {
    const { clock, tables } = this.#parts;
    const file = await fileAt(path, source, spareBytes(PROCESS_MEMORY));
    if ('problem' in file && file.problem === NO_MEMORY)
      clock.after(RETRY_MS, () => this.#files.get(source)?.forget());
    const content = await readTable([file]);
    tables.named(source)?.offer(content);
    tables.settle();
  }
}
