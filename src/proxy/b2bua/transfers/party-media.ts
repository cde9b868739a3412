import { flat } from '../../../common/flat.ts';
import { keepsSession } from '../../../dialog/first-only/agent-legs.ts';
import { descriptionFor, fittedTo, sessionToContinue } from '../../../dialog/sdp/continued-session.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableRecord,
  type LegIndex,
} from '../../../dialog/record/record.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import {
  asOffer,
  changesSession,
  directionOf,
  nextDescription,
  withNextVersion,
  withoutHold,
} from '../../../sip/index.ts';
import type { Description } from '../../media/engines/relay-engine.ts';
import { movesPorts, type MediaSessions } from '../../media/media-sessions.ts';
import { descriptionAfterSwitch, originalFor } from '../../media/new-servers.ts';
import type { MediaRelays } from '../../media/relays.ts';

export interface PartyMediaParts {
  readonly media: MediaSessions;
  readonly relays: MediaRelays;
}

/** A party that has picked up with this description, and the leg of the call that it is to get. */
export interface AnsweringParty {
  readonly record: DialogRecord;
  readonly leg: LegIndex;
  readonly party: EditableRecord;
  readonly sdp: string;
}

/** How the remaining party reaches the new one. */
export interface PartyMedia {
  readonly sdp: string;
  /** The relay has lost the session while the party rang, so the call has to move once it has that party. */
  readonly isLost: boolean;
  /** Set if the call keeps its session at the relay: what the new party is offered in a re-INVITE. */
  readonly forParty?: string;
}

/** Finds what the remaining party is offered. `use` gets undefined if no relay connects the two. */
export function connectParty(
  parts: PartyMediaParts,
  { leg, party, record, sdp }: AnsweringParty,
  use: (media: PartyMedia | undefined) => void,
): void {
  // If the party has only agreed to a hold, the hold is removed, since it may be over. If it is not, the remaining
  // party says so in its answer.
  const wanted = directionOf(party.legs[1].sdpSent) === 'sendrecv' ? sdp : withoutHold(sdp);
  const continued = { ...record, continuedSession: sessionToContinue(record, leg) };
  const fitted = flat(fittedTo(continued, otherLeg(leg), wanted));
  if (party.media) party.legs[1].sdpOriginal = fitted;
  if (party.media && record.legs[otherLeg(leg)].firstOnly && !party.legs[1].firstOnly)
    joinSession(parts, { leg, party, record, sdp: fitted }, use);
  else if (party.media) describe(parts, party, record.legs[otherLeg(leg)].sdpSent, use);
  else use({ sdp: fitted, isLost: false });
}

/**
 * The SDP of the new party as the remaining party gets it. If the remaining party has changed its own SDP since the new
 * party got that, the version is raised, so that it has to answer anew.
 */
export function descriptionForRemaining(
  record: DialogRecord,
  leg: LegIndex,
  party: DialogRecord,
  sdp: string,
): string {
  const remaining = otherLeg(leg);
  const next = descriptionAfterSwitch(record, remaining, sdp);
  if (keepsSession(record.legs[remaining], sdp)) return next;
  const isOutdated = changesSession(party.legs[0].sdpOriginal, originalFor(record, leg));
  if (!isOutdated || next !== record.legs[remaining].sdpSent) return next;
  const following = descriptionFor(record, remaining, next);
  return flat(following === next ? withNextVersion(next) : following);
}

/**
 * Asks the relay for the SDP that the remaining party is offered. `known` is the SDP that this party got last. Its SRTP
 * keys are kept, and all of it is reused if the relay is dead.
 */
function describe(
  { media, relays }: PartyMediaParts,
  party: DialogRecord,
  known: string,
  use: (media: PartyMedia | undefined) => void,
): void {
  if (!party.media) return;
  const [{ target }, relay, [caller, callee]] = [party.media, relayOf(party.media), party.legs];
  const isDead = (): boolean => !relays.isUsable(target, relay) || !relays.isAnswering(relay);
  const described = ([forCallee, forCaller]: readonly string[] = []): void => {
    const hasOther = relays.forCall(target, party).some((each) => !relays.isSame(each, relay));
    if (forCaller !== undefined) use({ sdp: forCaller, isLost: movesPorts(forCallee, callee.sdpSent) });
    else use(isDead() && hasOther ? { sdp: known, isLost: true } : undefined);
  };
  const exchange: Description[] = [
    { from: 0, role: 'offer', sdp: caller.sdpOriginal },
    { from: 1, role: 'answer', sdp: callee.sdpOriginal, keepsKeys: true },
  ];
  const session: DialogRecord = { ...party, legs: [{ ...caller, sdpSent: known }, callee] };
  if (relays.isUsable(target, relay)) media.commands.describe(session, relay, exchange, described);
  else described();
}

/** Gives the new party the referrer's place in the call's own session, since the remaining party takes no re-INVITE. */
function joinSession(
  parts: PartyMediaParts,
  { leg, party, record, sdp }: AnsweringParty,
  use: (media: PartyMedia | undefined) => void,
): void {
  const [agent, [, dialled]] = [record.legs[otherLeg(leg)], party.legs];
  const otherwise = describe.bind(undefined, parts, party, agent.sdpSent, use);
  if (!record.media || !parts.relays.isUsable(record.media.target, relayOf(record.media))) {
    otherwise();
    return;
  }
  const exchange: Description[] = [
    { from: otherLeg(leg), role: 'offer', sdp: agent.sdpOriginal, reopening: dialled.localTag },
    { from: leg, role: 'answer', sdp },
  ];
  const joined: DialogRecord = { ...record, legs: leg === 0 ? [dialled, agent] : [agent, dialled] };
  parts.media.commands.describe(joined, relayOf(record.media), exchange, ([forParty, forAgent] = []) => {
    if (forParty === undefined || forAgent === undefined) otherwise();
    else
      use({
        sdp: forAgent,
        isLost: false,
        forParty: flat(nextDescription(asOffer(forParty), dialled.sdpSent)),
      });
  });
}
