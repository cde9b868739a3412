import type { Core } from '../../calls/core.ts';
import { AgentOffers } from './agent-offers.ts';
import { AgentRequests } from './agent-requests.ts';
import { AgentSounds } from './agent-sounds.ts';
import { OwnPracks } from './own-pracks.ts';
import { ReliableResponses } from './reliable-responses.ts';

/** What the pod does in the place of an agent: a server whose target has `endpoints.offers: FirstOnly`. */
export interface FirstOnlyServices {
  readonly agentRequests: AgentRequests;
  readonly reliableResponses: ReliableResponses;
}

export function buildFirstOnly(given: Core): FirstOnlyServices {
  const reliableResponses = new ReliableResponses({ ...given, ownPracks: new OwnPracks(given) });
  const parts = {
    ...given,
    agentOffers: new AgentOffers(given),
    agentSounds: new AgentSounds(given),
    reliableResponses,
  };
  return { agentRequests: new AgentRequests(parts), reliableResponses };
}
