import { formatHostPort } from '../common/host-port.ts';
import type { CalleeStart } from '../dialog/call-start.ts';
import { noteUsedVersion } from '../dialog/continued-session.ts';
import { emptyRehomeResult } from '../dialog/empty-record.ts';
import { nextCSeq } from '../dialog/epoch-cseq.ts';
import { acknowledge } from '../dialog/open-request.ts';
import type {
  Consent,
  DialogRecord,
  Leg,
  MediaSession,
  Replacement,
  ReplacementCause,
} from '../dialog/record.ts';
import { asAnswer, type SipMessage } from '../sip/index.ts';
import { replacementOf } from './consent.ts';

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
  readonly leg: Leg;
  /** End of the token that it has got for the caller. */
  readonly callerSecret: string;
  readonly consent: Consent | undefined;
  /** The ACK of its 2xx. */
  readonly ack: string;
  /** Its media relay, if that is another one than the call has. */
  readonly media?: MediaSession | undefined;
  /** The old server counts as lost only because its site is silent. */
  readonly isOldInDoubt?: boolean;
}

/** The first step: a server is chosen. */
export function noteCalling(record: DialogRecord, server: CalleeStart, cause: ReplacementCause): void {
  const { listener, peer, serverName = '', site = '', target = '', transport } = server;
  replacementOf(record).calling = {
    cause,
    server: { listener, peer, serverName, site, target, transport },
    cancel: '',
  };
}

/** The commit: the new server becomes leg 1. The old one is kept for a return, unless it is known to be lost. */
export function switchServer(record: DialogRecord, server: NewServer, cause: ReplacementCause): void {
  const replacement = replacementOf(record);
  const [caller, old] = record.legs;
  const former = {
    leg: old,
    callerSecret: caller.secret,
    consent: replacement.consent,
    ...(server.media && { media: record.media }),
  };
  replacement.calling = undefined;
  const callerCSeq = nextCSeq(caller, record.epoch);
  replacement.switched = { cause, ack: server.ack, callerSdp: caller.sdpSent, callerCSeq, former };
  replacement.consent = server.consent;
  if (cause !== 'move') replacement.serversUsed++;
  noteFormerServer(replacement.formerServers, old);
  if (cause === 'lost' && server.isOldInDoubt !== true) releaseFormer(record);
  record.legs[1] = server.leg;
  // What is left of earlier exchanges has the CSeq numbers of the old dialog.
  record.open = [];
  record.refers = [];
  caller.secret = server.callerSecret;
  caller.sdpSent = server.leg.sdpReceived;
  if (!server.media) return;
  record.media = server.media;
  caller.sdpReceived = server.leg.sdpSent;
}

function noteFormerServer(servers: string[], { peer, server = peer }: Leg): void {
  const { address, port } = server;
  if (servers.length === MAX_FORMER_SERVERS) servers.splice(1, 1);
  servers.push(formatHostPort(address, port));
}

/** Whether the caller has to accept another session description before it hears the new server. */
export function needsReoffer({ legs: [caller], replacement }: DialogRecord): boolean {
  return replacement?.switched !== undefined && replacement.switched.callerSdp !== caller.sdpSent;
}

/** The last step: the call stays with the new server, and the old one is due for its BYE. */
export function confirmSwitch(record: DialogRecord): void {
  releaseFormer(record);
  replacementOf(record).switched = undefined;
}

/** The caller has refused the new server: the old one is leg 1 again, and the new one is due for its BYE. False if the old one is gone. */
export function switchBack(record: DialogRecord): boolean {
  const replacement = replacementOf(record);
  const { callerSdp = '', former } = replacement.switched ?? {};
  if (!former) return false;
  const [caller, refused] = record.legs;
  noteUsedVersion(record, 0, caller.sdpSent);
  leave(record, refused);
  record.legs[1] = former.leg;
  caller.secret = former.callerSecret;
  caller.sdpSent = callerSdp;
  if (former.media) {
    record.media = former.media;
    caller.sdpReceived = former.leg.sdpSent;
  }
  caller.rehomeResult = emptyRehomeResult();
  replacement.consent = former.consent;
  replacement.formerServers.pop();
  replacement.switched = undefined;
  return true;
}

function releaseFormer(record: DialogRecord): void {
  const switched = record.replacement?.switched;
  if (!switched?.former) return;
  leave(record, switched.former.leg);
  switched.former = undefined;
}

/** A BYE needs no session descriptions. */
function leave(record: DialogRecord, leg: Leg): void {
  const replacement = replacementOf(record);
  const bare = { ...leg, sdpSent: '', sdpReceived: '', sdpOriginal: '' };
  replacement.leaving = [...replacement.leaving.slice(1 - MAX_LEAVING), bare];
}

/** The legs of replaced servers that may still have their dialogs. */
export function formerLegsOf({ leaving, switched }: Replacement): readonly Leg[] {
  return switched?.former ? [switched.former.leg, ...leaving] : leaving;
}

/** The leg of a replaced server that a request comes from; undefined if it comes from none. */
export function formerLegOf({ replacement }: DialogRecord, request: SipMessage): Leg | undefined {
  return (replacement ? formerLegsOf(replacement) : []).find(
    (leg) =>
      leg.callId === request.callId && leg.remoteTag === request.fromTag && leg.localTag === request.toTag,
  );
}

/** The dialog with a replaced server has ended. */
export function forgetLeg(record: DialogRecord, { callId }: Leg): void {
  const replacement = replacementOf(record);
  replacement.leaving = replacement.leaving.filter((leg) => leg.callId !== callId);
  if (replacement.switched?.former?.leg.callId === callId) replacement.switched.former = undefined;
}

/** An ACK for the caller, and the answer that it carries; '' for none. */
interface OwedAck {
  readonly cseq: number;
  readonly sdp: string;
}

/** Closes the INVITEs of a lost server that the caller has accepted. Returns the ACKs that the pod has to send in its place. */
export function takeOwedAcks(record: DialogRecord): OwedAck[] {
  const [caller] = record.legs;
  const owed = record.open.filter(({ answer, from }) => from === 1 && answer !== '');
  return owed.map((open) => {
    const needsAnswer = open.lateOffer && !open.settled && open.offer !== '';
    const sdp = needsAnswer ? asAnswer(caller.sdpSent, open.offer) : '';
    acknowledge(open);
    return { cseq: open.cseqOut, sdp };
  });
}

/** No new server is being called any more. */
export function forgetCalling(record: DialogRecord): void {
  replacementOf(record).calling = undefined;
}
