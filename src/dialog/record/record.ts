// The record of a call: all the state that is replicated to standbys, and from which a new owner goes on with the call.
// It is plain data. `empty-record.ts` has the initial values, and `snapshot.ts` the encoding.

import type { ClockReading } from '../../common/clock-reading.ts';
import type { Transport } from '../../common/transport.ts';
import type { KeyPress } from '../../sip/index.ts';
import type { CallTerms, FailedAttempt } from './billing-record.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';
import type { DialledLeg, KeptHeader, MediaName, Transfer } from './transfer-record.ts';
import type { Editable, RecordPart } from './editable.ts';

/** 0 is the caller's leg, 1 the callee's. */
export type LegIndex = 0 | 1;

/** The leg on the other side of the pod. */
export function otherLeg(leg: LegIndex): LegIndex {
  return leg === 0 ? 1 : 0;
}

/** Address and port from which an endpoint sends, as the pod sees them. */
export interface PeerAddress {
  readonly address: string;
  readonly port: number;
}

/** Session timer of one leg (RFC 4028). */
export interface SessionTimer {
  readonly intervalSeconds: number;
  readonly refresher: 'pod' | 'endpoint';
  readonly refreshedAtMs: number;
}

/** The pod that an endpoint was last proven to send to, and the epoch of that proof. */
export interface Home {
  readonly pod: string;
  readonly epoch: number;
}

/** Result of the attempts to re-home a leg. */
export interface RehomeResult {
  /** `refused`: the endpoint rejected the request; `unreached`: it did not respond. */
  readonly state: 'settled' | 'refused' | 'unreached';
  /** Status code of the last rejection, 0 for none. */
  readonly status: number;
  readonly sinceMs: number;
  readonly attempts: number;
}

/** An INVITE, and when its 2xx came. */
export interface AcceptedInvite {
  readonly cseq: number;
  readonly atMs: number;
}

/** All audio formats that an endpoint has named, as in `sdpReceived` and in `sdpOriginal`. */
export interface Formats {
  readonly received: string;
  readonly original: string;
}

/** What the pod keeps for an endpoint whose target has `endpoints.offers: FirstOnly`. */
export interface FirstOnly {
  /** The keys that the other endpoint has sent by INFO, and that the media relay has yet to play. */
  readonly keys: readonly KeyPress[];
}

/** One side of a call from the pod's point of view: `local*` is what the pod uses towards that endpoint. */
export interface Leg extends RecordPart {
  readonly callId: string;
  /** From or To value without its tag, otherwise as first received. */
  readonly local: string;
  readonly localTag: string;
  readonly remote: string;
  readonly remoteTag: string;
  /** URI of the endpoint's last Contact, as received: the Request-URI of requests to it. */
  readonly remoteTarget: string;
  /** Route values for requests to the endpoint, next hop first (RFC 3261 §12.1). */
  readonly routeSet: readonly string[];
  readonly listener: string;
  readonly transport: Transport;
  readonly peer: PeerAddress;
  /** Name of the target that the endpoint belongs to, '' for none. Its settings hold for each server of the dialog. */
  readonly target: string;
  /** The address from which the endpoint has called if its target has `sources`, which other customers share; '' for all others. */
  readonly sharedSource: string;
  /** The server of `target` that this endpoint is, wherever it sends from and whatever its Contact says. */
  readonly server: PeerAddress | undefined;
  /** The host name that was resolved to `peer`, '' for none. */
  readonly serverName: string;
  /** The site in whose network the endpoint is, or to which its server belongs; '' for none (protocol §11). */
  readonly site: string;
  /** The pod that the endpoint sends to because the owner cannot reach the endpoint itself; '' for none. */
  readonly gateway: string;
  /** The pod with the connection of the endpoint's last request, or with the flow of a registered phone over UDP; '' for none. */
  readonly connectedTo: string;
  /** The pod to which a lasting Contact has led the endpoint's last datagram; '' for none. A load balancer may admit only that pod. */
  readonly balancedTo: string;
  /** Address of record by which a phone was called that has registered through the pods; '' for all others. */
  readonly account: string;
  /** The account whose password the endpoint has proven, in its request or its REGISTER; '' for none. */
  readonly login: string;
  /** The address of record for which a caller has sent a REGISTER over the flow of its INVITE; '' for none. */
  readonly registeredAs: string;
  /** Whether the endpoint itself has sent from `peer`: no proxy added a Via to its last request. */
  readonly isDirect: boolean;
  /** The random suffix of the token that stands for this endpoint. Only the other endpoint gets that token. */
  readonly secret: string;
  /** User part of the pod's Contact towards this endpoint. */
  readonly contactUser: string;
  /** `host:port` that outlives pods, for the pod's Contact towards this endpoint; '' for that of the listener. */
  readonly stableContact: string;
  /** The `contact` of the listener, if every owner of the call has given the endpoint this one; otherwise ''. */
  readonly listenerContact: string;
  /** Header parameters of this endpoint's Contact, '' for none; the pod's Contact towards the other endpoint has them too. */
  readonly contactParams: string;
  /** Last CSeq number that the pod sent to this endpoint, 0 for none. */
  readonly localCSeq: number;
  /** Epoch in which `localCSeq` was sent; the numbers of later epochs count from it. */
  readonly localCSeqEpoch: number;
  /** Last CSeq number that this endpoint sent, 0 for none. */
  readonly remoteCSeq: number;
  /** A bit set of the CSeq numbers below `remoteCSeq` that have not come yet; the lowest bit is `remoteCSeq - 1`. */
  readonly skippedCSeqs: number;
  /** Whether this endpoint chose the Call-ID, which decides the wait after a 491 (RFC 3261 §14.1). */
  readonly endpointChoseCallId: boolean;
  /** The session descriptions in force, '' for none. */
  readonly sdpSent: string;
  readonly sdpReceived: string;
  /** What the endpoint itself sent where a media relay has changed it to `sdpReceived`; '' otherwise. */
  readonly sdpOriginal: string;
  /** The pod has changed `sdpSent`, and the endpoint has yet to accept that in a re-INVITE. */
  readonly isOfferDue: boolean;
  /** Version of the last offer that the endpoint has got and perhaps refused while it held the call; '' for none. */
  readonly versionDuringHold: string;
  /** Set if the endpoint takes only its first offer. */
  readonly firstOnly: FirstOnly | undefined;

  /** Allow, Supported and User-Agent of the endpoint, '' when unknown. */
  readonly allow: string;
  readonly supported: string;
  readonly userAgent: string;
  /**
   * P-Asserted-Identity, Remote-Party-ID and Privacy in the last message of this endpoint that had any of them, '' for none.
   * The pod's own requests to the other endpoint repeat them.
   */
  readonly assertedIdentity: string;
  readonly remotePartyId: string;
  readonly privacy: string;
  /** Further addresses of the endpoint, such as its P-Preferred-Identity. They are never sent, but withheld wherever its identity is. */
  readonly aliases: string;
  readonly session: SessionTimer | undefined;
  readonly home: Home;
  readonly rehomeResult: RehomeResult;
  /** The last INVITE of a pod that this endpoint has accepted. */
  readonly lastInvite: AcceptedInvite | undefined;
  /** When the endpoint was last known to be in the call; 0 for not since the answer. */
  readonly aliveMs: number;
  /** Whether a BYE of the endpoint may have reached no pod since `aliveMs`. */
  readonly isUnconfirmed: boolean;
  /** While the leg is unconfirmed: until when a pod would have seen its BYE. The endpoint may have vanished before that. */
  readonly attendedMs: number;
  /** What `peer` was at the start of the call, if it has changed since. */
  readonly firstPeer: PeerAddress | undefined;
  /** What `remoteTarget` of a target's endpoint was before a request came with another source or Contact; '' until then. */
  readonly firstContact: string;
  /** What `listener` was at the start of the call, if it has changed since; '' otherwise. */
  readonly firstListener: string;
  /** The address from which the endpoint has retransmitted a 2xx, if its Route or Contact leads elsewhere. */
  readonly answerSource: PeerAddress | undefined;
}

/** Header values by which the pod logged in at the receiver of a relayed request (RFC 3261 §22). */
export interface AddedCredentials {
  readonly authorization: readonly string[];
  readonly proxyAuthorization: readonly string[];
}

/** An unfinished INVITE or UPDATE of an endpoint, with all that a new owner needs to finish it. */
export interface OpenRequest extends RecordPart {
  readonly method: 'INVITE' | 'UPDATE';
  /** The leg whose endpoint sent it. */
  readonly from: LegIndex;
  readonly cseqIn: number;
  /** 0 if the pod answers the request itself. */
  readonly cseqOut: number;
  /** Branch of the request that the pod sent on the other leg. */
  readonly branchOut: string;
  /** Via values of the request, top first, with received and rport filled in. */
  readonly vias: readonly string[];
  /** Record-Route values of the request, which its 2xx repeats. */
  readonly recordRoutes: readonly string[];
  /** Where responses to the request go. */
  readonly peer: PeerAddress;
  /** The offer, '' for none and once its answer is final. It comes from the far end when `lateOffer` is true. */
  readonly offer: string;
  /** The INVITE had no offer: the far end makes the offer, and the ACK or PRACK carries the answer. */
  readonly lateOffer: boolean;
  /** The offer has been answered, and both legs have the new descriptions. */
  readonly settled: boolean;
  /** The 2xx as sent; '' before it was sent and after its ACK. */
  readonly answer: string;
  /** The 2xx was acknowledged. The entry stays for retransmissions of the 2xx and the ACK. */
  readonly acked: boolean;
  /**
   * The credentials that the pod has added to the request. Each ACK repeats them, also the ACK of a retransmitted 2xx.
   */
  readonly credentials: AddedCredentials | undefined;
}

/** A request other than INVITE and UPDATE that has been passed on, and whose sender will not repeat it to the next owner. */
export interface PassedRequest {
  /** The leg whose endpoint sent it. */
  readonly from: LegIndex;
  readonly cseqIn: number;
  /** The final response that the sender gets if the true one is lost with the pod. */
  readonly response: string;
}

/** A message by which an endpoint ends a call: a BYE, a CANCEL, or a response that refuses it. */
export interface HangUp {
  /** The leg of that endpoint. */
  readonly by: LegIndex;
  readonly atMs: number;
  /** Its Reason values (RFC 3326), '' for none. */
  readonly reason: string;
}

/** The relay that carries the media of a call. */
export interface MediaSession {
  /** Name of the target that the relay belongs to. */
  readonly target: string;
  readonly relay: PeerAddress;
  /** The site that the relay belongs to; absent if it has none. */
  readonly site?: string | undefined;
  /** The host name under which the config lists the relay; absent if it lists the address. */
  readonly name?: string | undefined;
}

/** The meaning of a dynamic payload type in one stream. */
export interface PayloadType {
  /** Index of the stream. */
  readonly stream: number;
  readonly number: string;
  readonly encoding: string;
}

/** What keeps the session of a call consistent after its server has been replaced (RFC 3264 §8). */
export interface ContinuedSession {
  /** The dynamic payload types that former servers have shown to the caller. */
  readonly payloadTypes: readonly PayloadType[];
  /** The dynamic payload types that former endpoints of the caller's leg have shown to the callee. */
  readonly calleePayloadTypes: readonly PayloadType[];
  /** Versions of the last offers that caller and callee have got and perhaps refused; '' for none. */
  readonly callerVersion: string;
  readonly calleeVersion: string;
  /** No endpoint has been replaced. The pod only counts the versions, because it has made an offer of its own during a hold. */
  readonly hasFirstEndpoints?: boolean | undefined;
}

/** The CSeq numbers of a REFER on both legs, by which its NOTIFYs name it (RFC 3515 §2.4.6). */
export interface ReferNumbers extends RecordPart {
  /** The leg whose endpoint sent it. */
  readonly from: LegIndex;
  readonly cseqIn: number;
  readonly cseqOut: number;
  /** The last NOTIFY about it has been sent. */
  readonly isOver: boolean;
}

/** What the dialog of a SUBSCRIBE has instead of a call (RFC 6665). The subscriber has leg 0, the notifier leg 1. */
export interface Subscription {
  /** Event and Accept of the SUBSCRIBE, '' for none: the pod's own ones repeat them. */
  readonly event: string;
  readonly accept: string;
  /** The interval that the notifier has granted. */
  readonly seconds: number;
  /** When the subscription ends unless it is refreshed. */
  readonly untilMs: number;
}

/** Why a call gets another server: its own is lost or drains, or someone has asked for it. */
export type ReplacementCause = 'lost' | 'drain' | 'move';

/** What a server has last said in `X-Rehome-State`. */
export interface Consent {
  /** The key under which it has the state of the call; '' if it has withdrawn its consent. */
  readonly key: string;
  /** CSeq number of the INFO that carried the header; 0 if a 2xx carried it. */
  readonly cseq: number;
}

/** A new server that is being called. */
export interface Calling {
  readonly cause: ReplacementCause;
  readonly server: Pick<Leg, 'listener' | 'peer' | 'serverName' | 'site' | 'target' | 'transport'>;
  /** The CANCEL of its INVITE, for a new owner; '' before the INVITE is written. */
  readonly cancel: string;
}

/** The server that a call had before the present one, and what belongs to it in the rest of the record. */
export interface FormerServer extends RecordPart {
  readonly leg: Leg;
  readonly callerSecret: string;
  readonly consent: Consent | undefined;
  /** Its media relay, if the new server has another one. */
  readonly media?: MediaSession | undefined;
}

/**
 * The state in which a new endpoint has the leg, but the other endpoint may not have accepted it yet. In the names of
 * the fields, `caller` means the endpoint that stays, whichever leg it has.
 */
export interface Switched extends RecordPart {
  readonly cause: ReplacementCause;
  /** The ACK of the new endpoint's 2xx, which a new owner repeats. */
  readonly ack: string;
  /** The session description that the other endpoint had before. */
  readonly callerSdp: string;
  /** The CSeq number of the re-INVITE to the other endpoint, whose 2xx a new owner may have to acknowledge. */
  readonly callerCSeq: number;
  /** The server that had the leg before; undefined if the call cannot return to it. */
  readonly former: FormerServer | undefined;
}

/** What a leg needs to get another endpoint (protocol §10). */
export interface Replacement extends RecordPart {
  /** Undefined if the present server has said nothing. */
  readonly consent: Consent | undefined;
  readonly keptHeaders: readonly KeptHeader[];
  /** Version of the last offer that the other endpoint has got from the first server, accepted or not; '' for none. */
  readonly offeredVersion: string;
  /** The Call-ID at the first server; '' before the first attempt. */
  readonly firstCallId: string;
  /** How often a new server was called, and how many of them count towards `maxPerCall`. */
  readonly attempts: number;
  readonly serversUsed: number;
  /** host:port of the servers before the present one, in order. */
  readonly formerServers: readonly string[];
  readonly calling: Calling | undefined;
  readonly switched: Switched | undefined;
  /** Legs of servers that the call no longer uses, until their BYE is answered or has timed out. */
  readonly leaving: readonly Leg[];
  /** The leg as it began, for the CDR. A callee that only gets other servers of its target needs none. */
  readonly first?: Leg | undefined;
  /** Set if a transfer has dialled the endpoint, or the server that it replaces. */
  readonly dialled?: DialledLeg | undefined;
  /** Tag and CSeq number of the last REFER that the pod has accepted, so that no pod carries it out again. */
  readonly lastRefer?: string | undefined;
  /** The other endpoint has withheld its identity at the start, which its later messages need not repeat. */
  readonly isOtherWithheld?: boolean | undefined;
  /** The audio formats that the other endpoint has named so far. They are offered to a new server. */
  readonly otherFormats?: Formats | undefined;
  /** The User-to-User headers of the caller's INVITE, for the new party of a transfer. */
  readonly userToUser?: readonly KeptHeader[] | undefined;
}

/** The parts of a record that a transfer replaces along with the leg. */
export interface Attachments extends Pick<DialogRecord, 'media' | 'mediaName'> {
  readonly dialled: DialledLeg | undefined;
  /** `sdpOriginal` and `sdpReceived` of the remaining party. */
  readonly original: string;
  readonly received: string;
}

/** The state of a call: what is replicated to standbys and taken over by a new owner. */
export interface DialogRecord extends RecordPart {
  /** What the tokens in the pod's Contacts begin with. */
  readonly id: string;
  readonly shard: string;
  /** Epoch of the owner that wrote this version. */
  readonly epoch: number;
  readonly version: number;
  readonly state: 'early' | 'confirmed' | 'ended';
  readonly createdMs: number;
  readonly answeredMs: number;
  /** When a pod last relayed an answer to a new offer within the call; 0 for never, and without sites. */
  readonly negotiatedMs: number;
  readonly legs: readonly [Leg, Leg];
  readonly open: readonly OpenRequest[];
  /** Time from the INVITE to the first provisional response other than 100, in ms; 0 for none. */
  readonly ringMs: number;
  /** Request-URI of the caller's INVITE; '' if it is the URI in To. */
  readonly requestUri: string;
  /** Request-URI of the last INVITE that began the callee's leg. */
  readonly sentRequestUri: string;
  /** Undefined unless the caller has `dialing`. */
  readonly numbers: CallNumbers | undefined;
  /** Reason phrase of the callee's final response to the initial INVITE; '' if it is the standard phrase. */
  readonly reasonPhrase: string;
  /** The initial INVITE to the callee was too large for a datagram, and has gone over TCP although its leg uses UDP. */
  readonly wasSentOverTcp: boolean;
  /** Name of the target that the route led to, '' for an endpoint of another call. */
  readonly target: string;
  /** Key of the route, by which its calls are counted; '' for none. */
  readonly route: string;
  /** What chose the target: the route, and the row or answer that decided; '' for none. */
  readonly chosenBy: string;
  readonly terms: CallTerms | undefined;
  /** The headers of the caller's INVITE that the setting `cdr.headers` names. */
  readonly cdrHeaders: readonly KeptHeader[] | undefined;
  /** The addresses that have not taken the call, and whether the last INVITE is among them. */
  readonly attempts: readonly FailedAttempt[] | undefined;
  readonly isBetweenAttempts: boolean;
  /** Calls with the same key go to the same server of the target; '' if its choice does not depend on other calls. */
  readonly balanceKey: string;
  /** How messages to the callee are changed, as the route and the target had it at the start of the call. */
  readonly rewrites: readonly Rewrite[];
  /** The pods that acted for the call before the current one. */
  readonly formerPods: readonly string[];
  /** The shards that the call was in before the current one, in order. */
  readonly formerShards: readonly string[];
  readonly hangUp: HangUp | undefined;
  readonly media: MediaSession | undefined;
  /** Undefined if the session at the relay is named after the call. */
  readonly mediaName: MediaName | undefined;
  /** In the call to the party of a transfer, the target of the remaining party, for its media settings. Its leg here has no target. */
  readonly remainingTarget: string | undefined;
  /** Whether the caller itself has restricted the direction of the media, and not only agreed to a hold of the callee. */
  readonly callerHolds: boolean;
  readonly calleeHolds: boolean;
  readonly continuedSession: ContinuedSession | undefined;
  /** The CSeq numbers of the last REFERs, whose NOTIFYs may still come. */
  readonly refers: readonly ReferNumbers[];
  /** Set if the dialog is a subscription instead of a call. */
  readonly subscription: Subscription | undefined;
  /** Set if a server has said whether it may be replaced, or its target replaces servers. */
  readonly replacement: Replacement | undefined;
  /** Like `replacement`, for the caller's leg. */
  readonly callerReplacement: Replacement | undefined;
  readonly transfer: Transfer | undefined;
  /** What the call had with the referrer, from the commit of its transfer until the remaining party has responded. */
  readonly beforeTransfer: Attachments | undefined;
  /** The requests other than INVITE and UPDATE that have been passed on, and have no final response yet. */
  readonly passed: readonly PassedRequest[] | undefined;
  /** The clock by which all times in the record count; undefined for the system clock. `shiftTimes` has to know each of them. */
  readonly clock: ClockReading | undefined;
}

export type EditableRecord = Editable<DialogRecord>;
export type EditableLeg = Editable<Leg>;

/** The users of a call as it came in: in E.164 if they are public numbers. */
export interface CallNumbers {
  readonly called: string;
  readonly calling: string;
}
