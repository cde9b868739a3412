import type { RehomingLayer } from '../rehoming/layer.ts';
import { Candidates } from './candidates.ts';
import { Consents } from './consents.ts';
import { FormerLegs } from '../switching/former-legs.ts';
import { ReplacementNotes } from './replacement-notes.ts';
import { Replacements } from './replacements.ts';
import { Evacuations } from './evacuations.ts';

/** Gives calls another server when theirs is lost or drains. */
export interface ReplacementLayer extends RehomingLayer {
  readonly consents: Consents;
  readonly formerLegs: FormerLegs;
  readonly replacements: Replacements;
}

export function newReplacementLayer(below: RehomingLayer): ReplacementLayer {
  const { closer, lostCalls, runtime } = below;
  const formerLegs = new FormerLegs(below);
  const parts = {
    ...below,
    candidates: new Candidates(below),
    formerLegs,
    notes: new ReplacementNotes(runtime),
  };
  const replacements = new Replacements(parts);
  new Evacuations({ ...parts, replacements });
  lostCalls.register(replacements);
  below.operations.register(replacements);
  closer.onClosed(formerLegs.callEnded.bind(formerLegs));
  return { ...below, consents: new Consents(parts), formerLegs, replacements };
}
