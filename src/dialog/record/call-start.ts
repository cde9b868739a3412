import type { Transport } from '../../common/transport.ts';
import { flat, H, uriOf, withoutParam, type SipMessage } from '../../sip/index.ts';
import type { CallTerms } from './billing-record.ts';
import { addressAfter } from '../rewriting/address-rewrite.ts';
import { contactUri, contactUser } from '../addresses/contact-uri.ts';
import { emptyLeg, emptyRecord } from './empty-record.ts';
import type { CallNumbers, EditableLeg, EditableRecord, PeerAddress } from './record.ts';
import { rewriteAddress, type Rewrite } from '../rewriting/rewrite.ts';
import { noteCapabilities } from './peer-capabilities.ts';

/** What routing has decided for the callee's side of a new call. */
export interface TargetStart {
  /** Name of the target that the route leads to, '' for an endpoint of another call. */
  target: string;
  /** Key of the route, by which its calls are counted. */
  route?: string;
  /** What chose the target, for the CDR. */
  chosenBy?: string;
  numbers?: CallNumbers | undefined;
  terms?: CallTerms | undefined;
  /** Set if the server is chosen by the number of calls that each server has. */
  balancing?: { readonly key: string } | undefined;
  /** The pod may have to send the request again, with credentials or after a redirect. */
  mayRepeat?: boolean;
  /** `host:port` in the Contact that the callee gets, if not that of the pod. */
  stableContact?: string;
  /** Rules of the route and of the target, in this order. */
  rewrites: readonly Rewrite[];
}

/** How one endpoint of a new call is reached. */
export interface LegStart {
  listener: string;
  transport: Transport;
  peer: PeerAddress;
  /** Name of the target that the endpoint belongs to. */
  target?: string;
  /** The address from which the endpoint has called, if its target has `sources`. */
  sharedSource?: string | undefined;
  /** The endpoint's address among the servers of its target, if known. */
  server?: PeerAddress | undefined;
  /** The host name that was resolved to the address. */
  serverName?: string | undefined;
  /** The site that the address belongs to, if any (protocol §11). */
  site?: string | undefined;
  /** Whether the endpoint itself has sent from `peer`, with no proxy in between. */
  isDirect?: boolean;
  /** The pod with the connection that the endpoint has opened. */
  connectedTo?: string;
  /** The address of record of a registered phone. */
  account?: string;
  /** The account whose password the endpoint has proven. */
  login?: string | undefined;
  /** The address of record for which a caller has sent a REGISTER over its flow. */
  registeredAs?: string | undefined;
}

/** One address at which the callee is tried. */
export interface CalleeStart extends LegStart {
  /** The Request-URI of the INVITE to this address. */
  requestUri: string;
  /** The host of the URI in To, if not the one that the caller has written. */
  toHost?: string | undefined;
  /** Values of Route, until a response brings the route set of the dialog (RFC 3261 §8.1.1.1). */
  routeSet?: string[] | undefined;
}

/** Input for the record of a new call. */
export interface CallStart extends TargetStart {
  invite: SipMessage;
  /** From `mintToken`. */
  id: string;
  /** For each endpoint, the random end of the token that stands for it. */
  secrets?: readonly [string, string];
  shard: string;
  epoch: number;
  pod: string;
  callerLeg: LegStart;
  calleeLeg: LegStart;
  /** Request-URI of the INVITE to the callee. */
  requestUri: string;
  nowMs: number;
  /** Call-ID and From tag towards the callee, if the caller's must be hidden. */
  mask?: { callId: string; tag: string } | undefined;
}

/** Creates the record of a call from its initial INVITE. */
export function startCall(start: CallStart): EditableRecord {
  const { invite, mask } = start;
  const caller = newLeg(start);
  const callee = newLeg(start);
  reachAt(caller, start.callerLeg);
  caller.callId = flat(invite.callId);
  caller.local = flat(withoutParam(invite.to, 'tag'));
  caller.remote = flat(withoutParam(invite.from, 'tag'));
  caller.remoteTag = flat(invite.fromTag);
  // An RFC 2543 INVITE may lack a Contact; its caller is reached by the URI in From.
  caller.remoteTarget = contactUri(invite, '') || flat(uriOf(invite.from));
  // RFC 3261 §12.1.1: for a UAS, the route set is Record-Route in order.
  caller.routeSet = invite.list(H.RecordRoute).map(flat);
  caller.remoteCSeq = invite.cseq;
  caller.endpointChoseCallId = true;
  if (start.secrets) [caller.secret, callee.secret] = start.secrets;
  noteCapabilities(caller, invite);
  callee.callId = mask?.callId ?? caller.callId;
  callee.localTag = mask?.tag ?? caller.remoteTag;
  callee.contactUser = contactUser(invite) ?? '';
  const record = emptyRecord([caller, callee]);
  record.id = start.id;
  record.shard = start.shard;
  record.epoch = start.epoch;
  record.version = 1;
  record.createdMs = start.nowMs;
  if (invite.requestUri !== uriOf(invite.to)) record.requestUri = flat(invite.requestUri);
  record.numbers = start.numbers;
  record.route = start.route ?? '';
  retargetCall(record, start, { ...start.calleeLeg, requestUri: start.requestUri });
  return record;
}

/** Directs an unanswered call to a target, and clears the tag and route set of an earlier target's early dialogs. */
export function retargetCall(record: EditableRecord, start: TargetStart, calleeLeg: CalleeStart): void {
  const [caller, callee] = record.legs;
  const { rewrites, target } = start;
  record.target = target;
  record.chosenBy = start.chosenBy ?? '';
  record.terms = start.terms;
  record.balanceKey = start.balancing?.key ?? '';
  record.rewrites = rewrites;
  callee.local = rewriteAddress(caller.remote, rewrites, 'from');
  callee.remote = withHostOf(rewriteAddress(caller.local, rewrites, 'to'), calleeLeg);
  callee.remoteTag = '';
  callee.routeSet = calleeLeg.routeSet ?? [];
  callee.stableContact = start.stableContact ?? '';
  callee.remoteTarget = flat(calleeLeg.requestUri);
  record.sentRequestUri = callee.remoteTarget;
  reachAt(callee, calleeLeg);
}

function withHostOf(to: string, { toHost }: CalleeStart): string {
  return toHost === undefined ? to : (addressAfter(to, [{ domain: toHost, prefixes: [] }], 'to') ?? to);
}

function newLeg({ epoch, nowMs, pod }: CallStart): EditableLeg {
  const leg = emptyLeg();
  leg.localCSeqEpoch = epoch;
  leg.home = { pod, epoch };
  leg.rehomeResult = { ...leg.rehomeResult, sinceMs: nowMs };
  return leg;
}

function reachAt(leg: EditableLeg, start: LegStart): void {
  leg.listener = start.listener;
  leg.transport = start.transport;
  leg.peer = { ...start.peer };
  leg.target = start.target ?? '';
  leg.sharedSource = start.sharedSource ?? '';
  leg.server = start.server;
  leg.serverName = start.serverName ?? '';
  leg.site = start.site ?? '';
  leg.gateway = '';
  leg.connectedTo = start.connectedTo ?? '';
  leg.balancedTo = '';
  leg.account = start.account ?? '';
  leg.login = start.login ?? '';
  leg.registeredAs = start.registeredAs ?? '';
  leg.isDirect = start.isDirect === true;
  leg.firstPeer = undefined;
  leg.firstListener = '';
}
