import { dirname, join, resolve } from 'node:path';
import { tablesIn } from '../../../numbers/table-check.ts';
import { MEMORY_SHARES } from '../../../runtime/memory-shares.ts';
import { UsageError } from '../../../runtime/usage-error.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { NumbersConfig } from '../../../schema/routing/number-settings.ts';
import type { Runtime } from '../../base/runtime.ts';
import { NumberTables } from './number-tables.ts';
import { SavedTables } from './saved-tables.ts';
import { TableReaders } from './table-readers.ts';

const SAVED_TABLES = 'number-tables';

/** The number tables of a pod. They are read before the pod is built, so that its first routes have them. */
export interface NumbersServices {
  stop(): Promise<void>;
  readonly tables: NumberTables;
}

/** What the process gives to the number tables. */
export interface NumbersBasics {
  readonly config: ProxyConfig;
  /** The config file. */
  readonly file: { readonly path: string };
  readonly runtime: Runtime;
  readonly touchReport: () => void;
}

/** Rejects with UsageError if a pod without an operator has neither a good file nor a saved copy of a table. */
export async function openNumbers(basics: NumbersBasics): Promise<NumbersServices> {
  const { config, file, runtime, touchReport } = basics;
  const saved = new SavedTables(join(config.dataDir, SAVED_TABLES), runtime.log);
  const onSources = (sources: ReadonlyMap<string, NumbersConfig>): void => {
    const own = [...sources].filter(([, { claimName }]) => !config.managed || claimName !== undefined);
    void readers.follow(new Map(own));
  };
  const parts = { maxBytes: MEMORY_SHARES.numbers, onSources, saved, touchReport };
  const tables = new NumberTables(config, runtime, parts);
  const readers = new TableReaders(runtime, tables, dirname(resolve(file.path)));
  const sources = tablesIn(config);
  for (const source of sources.keys()) tables.named(source)?.offer(await saved.read(source));
  const reading = config.managed ? undefined : readers.follow(sources);
  // The saved copies come into force first, and stay if the files are refused.
  tables.settle();
  await reading;
  if (!config.managed && tables.missing.length > 0)
    throw new UsageError(tables.missing.map(({ problem }) => problem).join('; '));
  const stop = async (): Promise<void> => {
    await readers.follow(new Map());
    await saved.close();
  };
  return { tables, stop };
}
