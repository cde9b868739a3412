import type { Core } from '../core.ts';
import { repeatRehomesAfterRegister } from './after-register.ts';
import { CallOffers } from './call-offers.ts';
import { PeerOutcomes } from './peer-outcomes.ts';
import { ReachedPeers } from './reached-peers.ts';
import { Rehoming } from './rehoming.ts';

/** The offers of the pod itself, which direct endpoints to this pod and tell them of any other change. */
export interface RehomingServices {
  readonly outcomes: PeerOutcomes;
  readonly rehoming: Rehoming;
}

export function buildRehoming(given: Core): RehomingServices {
  const outcomes = new PeerOutcomes(given);
  const parts = { ...given, outcomes, queued: { legs: 0 }, reached: new ReachedPeers() };
  const rehoming = new Rehoming({
    ...parts,
    newOffers: (call, job, observer) => new CallOffers(parts, call, job, observer),
  });
  given.liveness.register(rehoming.confirm.bind(rehoming));
  repeatRehomesAfterRegister(given);
  return { outcomes, rehoming };
}
