import type { Leg } from './record.ts';

/** What the endpoint of a leg can take from the pod. */
export interface LegAbilities {
  /** Offers and answers after its first, and whatever else only negotiates: UPDATE, PRACK and session refreshes. */
  readonly takesOffers: boolean;
  /** Requests that only ask whether it still knows its call. */
  readonly takesChecks: boolean;
}

const ENDPOINT: LegAbilities = { takesOffers: true, takesChecks: true };
/** A server with `offers: FirstOnly` may fail its call at any request that it does not expect. */
const AGENT: LegAbilities = { takesOffers: false, takesChecks: false };

export function abilitiesOf({ firstOnly }: Leg): LegAbilities {
  return firstOnly ? AGENT : ENDPOINT;
}
