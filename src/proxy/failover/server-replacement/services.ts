import type { ServerLoadServices } from '../../b2bua/server-load/services.ts';
import type { Core } from '../../calls/core.ts';
import type { LegSwapServices } from '../../calls/leg-swap/services.ts';
import { Candidates } from './candidates.ts';
import { Consents } from './consents.ts';
import { ReplacementNotes } from './replacement-notes.ts';
import { Replacements } from './replacements.ts';
import { Evacuations } from './evacuations.ts';
import { ServerSearch } from './server-search.ts';

/** Gives calls another server when theirs is lost or drains. */
export interface ReplacementServices {
  readonly consents: Consents;
  readonly replacements: Replacements;
}

type Given = Core & ServerLoadServices & LegSwapServices;

export function buildReplacement(given: Given): ReplacementServices {
  const { lostCalls, operations, runtime } = given;
  const parts = {
    ...given,
    candidates: new Candidates(given),
    notes: new ReplacementNotes(runtime),
  };
  const replacements = new Replacements({
    ...parts,
    newServerSearch: (start) => new ServerSearch(parts, start),
  });
  new Evacuations({ ...parts, replacements });
  lostCalls.register(replacements);
  operations.register(replacements);
  return { consents: new Consents(parts), replacements };
}
