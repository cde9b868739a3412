import { formatHostPort } from '../../common/host-port.ts';
import type { CalleeStart } from '../../dialog/record/call-start.ts';
import { noteUsedVersion, repeatedDescription } from '../../dialog/sdp/continued-session.ts';
import type { Editable } from '../../dialog/record/editable.ts';
import { bareLeg, replacementAt, replacementOf } from '../../dialog/record/either-leg.ts';
import { emptyRehomeResult } from '../../dialog/record/empty-record.ts';
import { nextCSeq } from '../../dialog/messages/epoch-cseq.ts';
import { acknowledge } from '../../dialog/record/open-request.ts';
import {
  otherLeg,
  type Consent,
  type DialogRecord,
  type EditableLeg,
  type EditableRecord,
  type Leg,
  type LegIndex,
  type MediaSession,
  type Replacement,
  type ReplacementCause,
  type OpenRequest,
} from '../../dialog/record/record.ts';
import { asAnswer } from '../../sip/index.ts';

/*
 * How the steps of a replacement change the record of a call. Each leaves a record from which a new owner can go on.
 */

/** Number of former servers that a call remembers: its first one, and the last ones. */
const MAX_FORMER_SERVERS = 20;
/** Number of legs of a call that wait for the response to their BYE. */
const MAX_LEAVING = 4;

/** A new server that has answered. */
export interface NewServer {
  /** Its leg, with the session descriptions. */
  readonly leg: EditableLeg;
  /** The secret suffix of the token that the new server has got for the other endpoint. */
  readonly callerSecret: string;
  readonly consent: Consent | undefined;
  /** The ACK of its 2xx. */
  readonly ack: string;
  /** Its media relay, if that is another one than the call has. */
  readonly media?: MediaSession | undefined;
  /** The old server counts as lost only because its site is silent. */
  readonly isLossUnconfirmed?: boolean;
}

/** The first step: a server is chosen. */
export function noteCalling(
  record: EditableRecord,
  leg: LegIndex,
  server: CalleeStart,
  cause: ReplacementCause,
): void {
  const { listener, peer, serverName = '', site = '', target = '', transport } = server;
  replacementOf(record, leg).calling = {
    cause,
    server: { listener, peer, serverName, site, target, transport },
    cancel: '',
  };
}

/** The commit: the new server gets the leg. The old one is kept for a return, unless it is known to be lost. */
export function switchServer(
  record: EditableRecord,
  leg: LegIndex,
  server: NewServer,
  cause: ReplacementCause,
): void {
  const replacement = replacementOf(record, leg);
  const [other, old] = [record.legs[otherLeg(leg)], record.legs[leg]];
  const former = {
    leg: old,
    callerSecret: other.secret,
    consent: replacement.consent,
    ...(server.media && { media: record.media }),
  };
  replacement.calling = undefined;
  const callerCSeq = nextCSeq(other, record.epoch);
  replacement.switched = { cause, ack: server.ack, callerSdp: other.sdpSent, callerCSeq, former };
  replacement.consent = server.consent;
  if (cause !== 'move') replacement.serversUsed++;
  replacement.formerServers = withServer(replacement.formerServers, old);
  if (cause === 'lost' && server.isLossUnconfirmed !== true) releaseFormer(replacement);
  record.legs[leg] = server.leg;
  forgetEndpoint(replacementAt(record, otherLeg(leg)));
  // Earlier exchanges are dropped, since they have the CSeq numbers of the old dialog.
  record.open = [];
  record.refers = [];
  other.secret = server.callerSecret;
  other.isOfferDue ||= other.sdpSent !== server.leg.sdpReceived;
  other.sdpSent = server.leg.sdpReceived;
  if (!server.media) return;
  record.media = server.media;
  other.sdpReceived = server.leg.sdpSent;
}

/** Clears what the other leg has kept about the replaced endpoint for its own next endpoint: codecs and User-to-User. */
function forgetEndpoint(ofOther: Editable<Replacement> | undefined): void {
  if (!ofOther) return;
  ofOther.otherFormats = undefined;
  ofOther.userToUser = undefined;
}

function withServer(servers: readonly string[], { peer, server = peer }: Leg): string[] {
  const kept = servers.length === MAX_FORMER_SERVERS ? servers.toSpliced(1, 1) : servers;
  return [...kept, formatHostPort(server.address, server.port)];
}

/** Whether the other endpoint has to accept another session description before it hears the new server. */
export function needsReoffer(record: DialogRecord, leg: LegIndex): boolean {
  const switched = replacementAt(record, leg)?.switched;
  return switched !== undefined && switched.callerSdp !== record.legs[otherLeg(leg)].sdpSent;
}

/** The last step: the call stays with the new server, and the old one is due for its BYE. */
export function confirmSwitch(record: EditableRecord, leg: LegIndex): void {
  const replacement = replacementOf(record, leg);
  releaseFormer(replacement);
  replacement.switched = undefined;
}

/** The other endpoint has refused the new server: the old one has the leg again, and the new one is due for its BYE. False if the old one is gone. */
export function switchBack(record: EditableRecord, leg: LegIndex): boolean {
  const replacement = replacementOf(record, leg);
  const { callerSdp = '', former } = replacement.switched ?? {};
  if (!former) return false;
  const [other, refused] = [record.legs[otherLeg(leg)], record.legs[leg]];
  noteUsedVersion(record, otherLeg(leg), other.sdpSent);
  leave(replacement, refused);
  record.legs[leg] = former.leg;
  other.secret = former.callerSecret;
  other.sdpSent = callerSdp;
  other.isOfferDue = false;
  if (former.media) {
    record.media = former.media;
    other.sdpReceived = former.leg.sdpSent;
  }
  other.rehomeResult = emptyRehomeResult();
  replacement.consent = former.consent;
  replacement.formerServers = replacement.formerServers.slice(0, -1);
  replacement.switched = undefined;
  return true;
}

function releaseFormer(replacement: Editable<Replacement>): void {
  const { switched } = replacement;
  if (!switched?.former) return;
  leave(replacement, switched.former.leg);
  switched.former = undefined;
}

/** Adds a leg to those that are due for a BYE, without its session descriptions, which a BYE does not need. */
function leave(replacement: Editable<Replacement>, leg: Leg): void {
  replacement.leaving = [...replacement.leaving.slice(1 - MAX_LEAVING), bareLeg(leg)];
}

/** The legs of replaced servers that may still have their dialogs. */
export function formerLegsOf(record: EditableRecord, leg: LegIndex): readonly EditableLeg[];
export function formerLegsOf(record: DialogRecord, leg: LegIndex): readonly Leg[];
export function formerLegsOf(record: DialogRecord, leg: LegIndex): readonly Leg[] {
  const { leaving = [], switched } = replacementAt(record, leg) ?? {};
  return switched?.former ? [switched.former.leg, ...leaving] : leaving;
}

/** The dialog with a replaced server has ended. */
export function forgetLeg(replacement: Editable<Replacement>, { callId }: Pick<Leg, 'callId'>): void {
  replacement.leaving = replacement.leaving.filter((leg) => leg.callId !== callId);
  if (replacement.switched?.former?.leg.callId === callId) replacement.switched.former = undefined;
}

/** An ACK for the other endpoint, and the answer that it carries; '' for none. */
export interface OwedAck {
  readonly cseq: number;
  readonly sdp: string;
}

/** Closes the INVITEs of a lost server that the other endpoint has accepted. Returns the ACKs that the pod has to send in its place. */
export function takeOwedAcks(record: EditableRecord, leg: LegIndex): OwedAck[] {
  const owed = record.open.filter(({ answer, from }) => from === leg && answer !== '');
  return owed.map((open) => takeOwedAck(record, open));
}

/** Closes an INVITE whose 2xx will get no ACK from its sender. */
export function takeOwedAck(record: EditableRecord, open: Editable<OpenRequest>): OwedAck {
  const needsAnswer = open.lateOffer && !open.settled && open.offer !== '';
  const sdp = needsAnswer ? asAnswer(repeatedDescription(record, otherLeg(open.from)), open.offer) : '';
  acknowledge(open);
  return { cseq: open.cseqOut, sdp };
}
