import type { Ladder } from '../../schema/reports/ladder.ts';
import { compiled } from './compiled.ts';
import { ladderDocument } from './ladder-document.js';

/** One HTML file with these ladders, which has no scripts and loads nothing. `failures` names the pods whose messages are missing. */
export async function laddersHtml(ladders: readonly Ladder[], failures: readonly string[]): Promise<string> {
  return ladderDocument(ladders, failures, await compiled('ladder.css'));
}
