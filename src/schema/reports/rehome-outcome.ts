/** The pages of a pod that say how the endpoints of one call have followed, and which pods reach them. */
export const OUTCOMES_PAGE = '/debug/rehomes';
export const REACH_PAGE = '/debug/reach';

/**
 * How an endpoint can react to a re-home. `stale`: it has accepted the re-home, but still sends to a former pod.
 * `mute`: it has accepted another media relay, which gets no audio from it. Pods send the index, so append new results.
 */
export const FOLLOW_RESULTS = ['followed', 'refused', 'unreachable', 'dropped', 'stale', 'mute'] as const;
export type FollowResult = (typeof FOLLOW_RESULTS)[number];

/** What has become of one attempt to re-home one leg. */
export interface RehomeOutcome {
  /** `target NAME`, or `listener NAME` for an endpoint that belongs to no target. */
  peer: string;
  /** The id of the call, as in reports. */
  call: string;
  leg: 0 | 1;
  /** host:port of the endpoint. */
  address: string;
  /** The pod that has taken the call. */
  pod: string;
  /** host:port of the media relay to which the call was to move; absent if it was to move to that pod. */
  relay?: string;
  /** Tells the re-homes of one call by one pod apart. */
  attempt: number;
  /** Grows with each change of this outcome. */
  version: number;
  /** False after a failover. */
  isPlanned: boolean;
  /** The call has come back to a pod that one of its endpoints had never left, which says nothing about the peer. */
  isReturn: boolean;
  result: FollowResult;
  /** Why a failure does not count against the peer: its check is under way, or has not shown that the call was alive. */
  doubt?: 'checking' | 'unproven';
  /** The last final response of the endpoint; 0 if there was none. */
  status: number;
  /** The other pod through whose connection or socket the request has left; '' for none. */
  sentThrough: string;
  /** Whether the endpoint has a Contact that outlives pods. */
  hasStableContact: boolean;
  /** Present if the endpoint is a registered phone or a browser. */
  isPhone?: boolean;
  /** The pods to which the endpoint has since addressed its last BYE, and its last other request; '' for none. */
  byeTo: string;
  requestTo: string;
}

/** How a peer has followed its latest re-homes. */
export interface PeerReport {
  peer: string;
  /** The number of legs with each result; empty if the peer was never tried. */
  results: Partial<Record<FollowResult, number>>;
  /** How long ago the last re-home began; absent if the peer was never tried. */
  ageSeconds?: number;
}

/** Body of GET /debug/rehomes. */
export interface OutcomesReport {
  pod: string;
  /** The oldest first. */
  outcomes: RehomeOutcome[];
}

/** How a registered phone or a browser is connected. */
export interface PhoneReach {
  /** The pod with the flow of its call; '' if the flow has ended. */
  pod: string;
  /** The pods with which the same device has registered a flow. */
  flows: string[];
  /** Whether it has come back over another flow after a failover of this call. */
  hasReconnected: boolean;
  /** When it has to register again; absent if the pods have no binding of it. */
  expiresSeconds?: number;
}

/** Which pods get a response to an OPTIONS from one endpoint. */
export interface LegReach {
  peer: string;
  /** `refusedWith`: the 401, 403 or 407 that a pod gets, although another pod gets a better response. */
  pods: { pod: string; reaches: boolean; status?: number; refusedWith?: number }[];
  /** host:port of its lasting Contact; absent if it has none. */
  contact?: string;
  /** The target, if requests to it leave from the pod that has registered there. */
  registeredAt?: string;
  /** Absent for a trunk or server. */
  phone?: PhoneReach;
}

/** Body of GET /debug/reach. */
export interface ReachReport {
  pod: string;
  /** The pod whose Contact the endpoints have got first. */
  firstPod: string;
  /** The caller, and then the callee. */
  legs: LegReach[];
}

const RESULT_WORDS: Readonly<Record<FollowResult, string>> = {
  followed: 'followed',
  refused: 'refused',
  unreachable: 'unreachable',
  dropped: 'dropped',
  stale: 'still sending to the old pod',
  mute: 'without audio',
};

/** The results of a peer as text, such as "4 followed, 2 dropped". */
export function resultsText({ results }: PeerReport): string {
  const found = FOLLOW_RESULTS.filter((result) => results[result] !== undefined);
  return found.map((result) => `${results[result] ?? 0} ${RESULT_WORDS[result]}`).join(', ') || 'never tried';
}

/** What an endpoint has done, as the rest of a sentence that begins with its name. */
export function deedOf({
  isPhone,
  relay,
  result,
  status,
}: Pick<RehomeOutcome, 'isPhone' | 'relay' | 'result' | 'status'>): string {
  const move = relay === undefined ? 're-home' : `move to media relay ${relay}`;
  if (result === 'followed') return 'followed';
  if (result === 'mute') return `accepted the ${move}, but its audio did not get through there`;
  if (result === 'stale') return 'accepted the re-home, but still sent requests to the old pod';
  if (result === 'refused') return `refused the ${move}${status === 0 ? '' : ` with ${status}`}`;
  const unanswered = relay === undefined ? 'new pod' : move;
  const silence = isPhone === true ? 'has not reconnected' : `did not answer the ${unanswered}`;
  const deed = status === 481 ? `answered the ${move} with 481` : silence;
  return result === 'dropped' ? `${deed}, which dropped the call` : deed;
}

/** What helps against a bad result, as a sentence without its full stop. */
export function remedyFor({
  isPhone,
  peer,
  relay,
  result,
  status,
}: Pick<RehomeOutcome, 'isPhone' | 'peer' | 'relay' | 'result' | 'status'>): string {
  if (result === 'mute')
    return 'Check that it sends to the address in the new SDP, and that firewalls pass its media to that relay';
  if (relay !== undefined) return 'Have it accept a re-INVITE with another media address';
  const contact = `"contact" of ${peer} to an address that outlives pods`;
  if (result === 'stale') return `Set ${contact}`;
  if (result === 'refused' && [401, 403, 407].includes(status) && isPhone !== true)
    return 'Add the addresses of all pods to its allow list';
  if (result === 'refused') return `Try another rehoming.method or rehoming.body, or set ${contact}`;
  if (status === 481)
    return 'Have it accept in-dialog requests from the addresses of all pods, or try rehoming.method: Update';
  return isPhone === true
    ? 'Have it register more often, as with a shorter registrations.expires'
    : 'Allow the addresses of all pods in its firewall';
}
