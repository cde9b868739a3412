import type { ServersLayer } from '../servers/layer.ts';
import { Candidates } from './candidates.ts';
import { Consents } from './consents.ts';
import { DrainingCalls } from './draining-calls.ts';
import { FormerLegs } from './former-legs.ts';
import { InvitePacing } from './invite-pacing.ts';
import { ReplacementNotes } from './replacement-notes.ts';
import { Replacements } from './replacements.ts';
import { StandIn } from './stand-in.ts';
import { StrandedCalls } from './stranded-calls.ts';

/** Gives calls another server when theirs is lost or drains. */
export interface ReplacementLayer extends ServersLayer {
  readonly consents: Consents;
  readonly formerLegs: FormerLegs;
  readonly replacements: Replacements;
}

export function newReplacementLayer(below: ServersLayer): ReplacementLayer {
  const { closer, lostCalls, rehoming, runtime } = below;
  const formerLegs = new FormerLegs(below);
  const parts = {
    ...below,
    candidates: new Candidates(below),
    formerLegs,
    notes: new ReplacementNotes(runtime),
    pacing: new InvitePacing(runtime, below),
    standIn: new StandIn(runtime, below),
  };
  const replacements = new Replacements(runtime, parts);
  new DrainingCalls(runtime, { ...parts, replacements });
  new StrandedCalls(runtime, { ...parts, replacements });
  lostCalls.onLoss(replacements.rescue.bind(replacements));
  rehoming.onCalleeGone(replacements.calleeGone.bind(replacements));
  closer.onClosed(formerLegs.callEnded.bind(formerLegs));
  return { ...below, consents: new Consents(parts), formerLegs, replacements };
}
