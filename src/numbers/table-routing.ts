import type { NumbersConfig } from '../schema/routing/number-settings.ts';
import type { DraftRouting } from '../schema/routing/routing-draft.ts';
import type { NumberTable } from './number-table.ts';

/** A config or a spec whose routes may have tables. */
export interface TableRouting extends DraftRouting {
  readonly routes: readonly {
    readonly from?: string;
    readonly numbers?: NumbersConfig;
    readonly to?: string;
    readonly via?: string;
  }[];
}

/** Finds the content of a table by its source, as far as it has been read. */
export type TableOf = (source: string) => NumberTable | undefined;
