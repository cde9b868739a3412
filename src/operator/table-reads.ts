import { bytesToRead, readTable, type ReadTable } from '../numbers/read-table.ts';
import { filesIn, NO_MEMORY, type FileMap } from '../numbers/table-files.ts';
import { spareBytes, type MemoryGauge } from '../runtime/resident-memory.ts';
import { tableParts, orderOf, type NumbersConfig } from '../schema/routing/number-settings.ts';

/** The share of the spare memory that reading tables may use. The rest is for managing clusters. */
const SHARE = 0.75;

/** Reads the number tables of all clusters, as many at a time as the memory allows. */
export class TableReads {
  readonly #memory: MemoryGauge;
  readonly #running = new Set<Promise<unknown>>();
  #reservedBytes = 0;

  constructor(memory: MemoryGauge) {
    this.#memory = memory;
  }

  /**
   * Reads a table as soon as there is memory for it. `parts` has the ConfigMap of each part of the table, or why there
   * is none. `isPostponed` is set if the table does not fit even while no other is being read.
   */
  async read(
    table: NumbersConfig,
    parts: readonly (FileMap | string | undefined)[],
  ): Promise<ReadTable & { isPostponed?: true }> {
    const texts = parts.flatMap((part) =>
      typeof part === 'object' ? Object.values({ ...part.data, ...part.binaryData }) : [],
    );
    const bytes = bytesToRead(texts.reduce((sum, { length }) => sum + length, 0));
    while (this.#reservedBytes + bytes > SHARE * spareBytes(this.#memory)) {
      if (this.#running.size === 0)
        return { ...(await readTable([{ name: 'the table', problem: NO_MEMORY }])), isPostponed: true };
      await Promise.allSettled(this.#running);
    }
    const reading = readTable(
      tableParts(table).flatMap((part, index) => filesIn(part, parts[index] ?? '')),
      orderOf(table),
    );
    this.#running.add(reading);
    this.#reservedBytes += bytes;
    try {
      return await reading;
    } finally {
      this.#running.delete(reading);
      this.#reservedBytes -= bytes;
    }
  }
}
