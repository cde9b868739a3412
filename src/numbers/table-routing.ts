import type { NumbersConfig } from '../schema/routing/number-settings.ts';
import type { DraftRouting } from '../schema/routing/routing-draft.ts';

/** A config or a spec whose routes may have tables. */
export interface TableRouting extends DraftRouting {
  readonly routes: readonly {
    readonly from?: string;
    readonly numbers?: NumbersConfig;
    readonly via?: string;
  }[];
}
