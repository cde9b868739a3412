// Preact's types declare the globals of browsers. This file keeps them out of the type check of the code that runs on Node.
import type { Ladder } from '../../schema/reports/ladder.ts';

/** See page/ladder-document.ts. */
export function ladderDocument(
  ladders: readonly Ladder[],
  failures: readonly string[],
  style: string,
): string;
