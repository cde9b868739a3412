import { createHash } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AtomicFile } from '../../../mesh/node/atomic-file.ts';
import { DIGEST_LENGTH, openTable, type TableVersion } from '../../../numbers/table-version.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { NewestWrites } from '../../../runtime/newest-writes.ts';

/** The tables in force, on disk: a pod that restarts needs neither an operator nor a valid file. Each file has a digest and the bytes. */
export class SavedTables {
  readonly #directory: string;
  readonly #log: Logger;
  /** The digest in each file, by the source of its table. */
  readonly #digests = new Map<string, string>();
  readonly #writes = new NewestWrites((tables: ReadonlyMap<string, TableVersion>) =>
    this.#write(tables).catch((error: unknown) => {
      this.#warn('number table not saved; a restarted pod will not have it', error);
    }),
  );

  constructor(directory: string, log: Logger) {
    this.#directory = directory;
    this.#log = log;
  }

  /** Reads the saved copy of a table. Undefined if there is none, or if it cannot be used. */
  async read(source: string): Promise<TableVersion | undefined> {
    try {
      const bytes = await this.#fileOf(source).read();
      if (bytes === undefined) return undefined;
      const digest = Buffer.from(bytes.subarray(0, DIGEST_LENGTH)).toString();
      const version = await openTable(bytes.subarray(DIGEST_LENGTH), digest);
      this.#digests.set(source, digest);
      return version;
    } catch (error) {
      this.#warn('unreadable copy of a number table', error);
      return undefined;
    }
  }

  /** Saves these tables, by their sources, and removes all others. */
  replace(tables: ReadonlyMap<string, TableVersion>): void {
    this.#writes.add(tables);
  }

  /** Waits for the last write. */
  async close(): Promise<void> {
    await this.#writes.done;
  }

  async #write(tables: ReadonlyMap<string, TableVersion>): Promise<void> {
    for (const [source, { digest, table }] of tables) {
      if (this.#digests.get(source) === digest) continue;
      await this.#fileOf(source).write(Buffer.concat([Buffer.from(digest), table.bytes]));
      this.#digests.set(source, digest);
    }
    if (this.#digests.size === 0) return;
    for (const source of this.#digests.keys()) if (!tables.has(source)) this.#digests.delete(source);
    const kept = new Set([...tables.keys()].map(fileNameOf));
    for (const name of await readdir(this.#directory))
      if (FILE_NAME.test(name) && !kept.has(name)) await rm(join(this.#directory, name));
  }

  #fileOf(source: string): AtomicFile {
    return new AtomicFile(join(this.#directory, fileNameOf(source)));
  }

  #warn(event: string, error: unknown): void {
    this.#log.warn(event, { code: 'NUMBERS_COPY', error: String(error) });
  }
}

const FILE_NAME = /^[\da-f]{64}$/;

function fileNameOf(source: string): string {
  return createHash('sha256').update(source).digest('hex');
}
