import { resolve } from 'node:path';
import { readTable } from '../../../numbers/read-table.ts';
import { filesOf } from '../../../numbers/table-files.ts';
import { sharedClock, systemClock } from '../../../runtime/clock.ts';
import { jointState, FollowedFile } from '../../../runtime/followed-file.ts';
import { PROCESS_MEMORY } from '../../../runtime/memory-shares.ts';
import { spareBytes } from '../../../runtime/resident-memory.ts';
import { tableParts, orderOf, type NumbersConfig } from '../../../schema/routing/number-settings.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { NumberTables } from './number-tables.ts';
import { volumeFolderOf } from './volume-folder.ts';

/** A file for which the memory was too short is tried again after this time, in ms. */
const RETRY_MS = 10_000;

/** Reads the files of the tables that no operator sends, again after each change. */
export class TableReaders {
  readonly #runtime: Runtime;
  readonly #tables: NumberTables;
  /** The directory of the config file, against which the names of table files are resolved. */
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
  async follow(sources: ReadonlyMap<string, NumbersConfig>): Promise<void> {
    for (const [source, file] of this.#files) {
      if (sources.has(source)) continue;
      file.stop();
      this.#files.delete(source);
    }
    await Promise.all([...sources].filter(([source]) => !this.#files.has(source)).map(this.#open.bind(this)));
  }

  #open([source, numbers]: [string, NumbersConfig]): Promise<void> {
    const onFailure = reportFailure.bind(undefined, this.#runtime, 'UNCAUGHT');
    const paths = tableParts(numbers).map(({ name }) => resolve(this.#folderOf(numbers), name));
    const read = (): Promise<void> =>
      (this.#turn = this.#turn.then(() => this.#read(numbers, source)).catch(onFailure));
    const file = new FollowedFile(jointState.bind(undefined, paths), read, sharedClock);
    this.#files.set(source, file);
    return file.start();
  }

  #folderOf(numbers: NumbersConfig): string {
    return volumeFolderOf(numbers) ?? this.#directory;
  }

  async #read(numbers: NumbersConfig, source: string): Promise<void> {
    const files = await filesOf(numbers, this.#folderOf(numbers), spareBytes(PROCESS_MEMORY));
    if (files.some((file) => 'isPostponed' in file))
      systemClock.after(RETRY_MS, () => this.#files.get(source)?.forget());
    const content = await readTable(files, orderOf(numbers));
    this.#tables.named(source)?.offer(content);
    this.#tables.settle();
  }
}
