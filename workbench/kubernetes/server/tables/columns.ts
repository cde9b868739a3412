import type { KubeObject } from '../../../../src/schema/resources/object-type.ts';

/** A column of the tables that kubectl prints. */
export interface Column<T extends KubeObject = KubeObject> {
  name: string;
  /** Shown with -o wide only. */
  wide?: boolean;
  /** `nowMs` is the wall clock. */
  cell(object: T, nowMs: number): string | number;
}

/** Text of a cell without a value. */
export const NONE = '<none>';
