// Builds the fields of a CDR, from a call's record or from an INVITE that the pod refuses, and formats the CDR as JSON.

import { formatHostPort } from '../../common/host-port.ts';
import { printableJson } from '../../common/printable.ts';
import { DAY_MS } from '../../common/time-units.ts';
import { firstCallerOf } from '../../dialog/record/either-leg.ts';
import type { CallNumbers, DialogRecord, Leg, LegIndex } from '../../dialog/record/record.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { KeptHeader } from '../../dialog/record/transfer-record.ts';
import type { Cdr, CdrCause } from '../../schema/reports/cdr.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import {
  agreedCodec,
  audioStreamOf,
  H,
  reasonPhrase,
  sdpOf,
  uriOf,
  withoutParam,
  type SipMessage,
} from '../../sip/index.ts';
import type { RefusalRule } from '../base/refusal-rules.ts';
import { diagnoseAnswered } from './diagnosis/answered-call.ts';
import type { CallSigns, InviteSigns } from './diagnosis/signs.ts';
import { diagnoseUnanswered } from './diagnosis/unanswered-call.ts';
import type { RelayedMedia } from '../media/media-sessions.ts';
import type { Flow } from '../transport/flow.ts';
import { namedTexts, attemptsOf, rowFields } from './cdr-extras.ts';
import { addressesOf, addressOf, textOf, unmaskedTextOf } from './cdr-text.ts';
import { revisionFor, REVISIONS } from './revision.ts';

const CLOCK = '00:00:00.000Z';
const PARTIES = { 0: 'caller', 1: 'callee' } as const satisfies Record<LegIndex, Cdr['endedBy']>;

/** How a call ended. */
export interface CallEnd {
  readonly cause: CdrCause;
  /** Status code of the final response to the INVITE. */
  readonly status: number;
  /** Reason value of the pod, which counts if no endpoint ended the call. */
  readonly reason?: string;
  /** The rule by which the pod has given up the call. */
  readonly rule?: RefusalRule;
  /** The last final response of a target to a call without an answer. */
  readonly calleeStatusLine?: string;
  /** The caller's session description, which the record has only after an answer to it. */
  readonly offer?: string;
  /** When the pod has ended the call; now by default. */
  readonly atMs?: number;
  /** The call may have ended earlier, unseen by this pod. */
  readonly isGuess?: boolean;
  /** If `isGuess` is set: when the call was last known to be up. The default is the time of its answer. */
  readonly aliveMs?: number;
  /** The id in the CDR of the call whose transfer has dialled this one. */
  readonly transferOf?: string;
  readonly media?: RelayedMedia | undefined;
  /** For the diagnosis: what the pod has seen of the last INVITE, or of the answered call. */
  readonly invite?: InviteSigns | undefined;
  readonly signs?: CallSigns | undefined;
}

/** The response of the pod to an INVITE that it does not pass on. */
export interface Refusal {
  /** Identifies the INVITE. */
  readonly id: string;
  readonly status: number;
  readonly phrase?: string | undefined;
  readonly rule?: RefusalRule | undefined;
  readonly chosenBy?: string | undefined;
  readonly numbers?: CallNumbers | undefined;
  readonly cdrHeaders?: readonly KeptHeader[] | undefined;
  /** The fields that a hook has returned for the CDR. */
  readonly fields?: readonly KeptHeader[] | undefined;
}

/** Where and when a CDR is made. */
export interface CdrContext {
  readonly cluster: string;
  readonly pod: string;
  /** The current time by the pod's own clock, which also gives the times in records. */
  readonly nowMs: number;
  /** What to add to a time of the pod's own clock to get the time of the system clock. */
  readonly offsetMs: number;
  /** The limit on a call's duration; 0 or undefined without a limit. */
  readonly maxDurationMs?: number;
}

/** The CDR of a call with a record. */
export function cdrOfCall(record: DialogRecord, end: CallEnd, context: CdrContext): Cdr {
  const { cluster, pod } = context;
  const { formerPods, legs, replacement } = record;
  const caller = firstCallerOf(record);
  const callee = replacement?.first ?? legs[1];
  const endGuessed = end.isGuess === true;
  const { lastAlive, ...times } = allTimesOf(record, end, context);
  const { statusLine, calleeStatusLine } = statusLinesOf(record, end);
  const { sentRequestUri, destination, destinationTransport } = sentInviteOf(record, callee);
  const { cause, status } = end;
  const target = firstTargetOf(record);
  const last = { cause, destination, start: times.start, status, target, endMs: endOf(record, end, context) };
  return withDiagnosis(record, end, {
    cdr: publicPartOf(record.id),
    revision: revisionFor(record, endGuessed),
    cluster,
    ...times,
    endGuessed,
    status: end.status,
    statusLine,
    calleeStatusLine,
    cause: end.cause,
    rule: end.rule ?? '',
    ...hangUpOf(record, end),
    ...invitationOf(record, sentRequestUri, end),
    destination,
    destinationTransport,
    listener: caller.firstListener || caller.listener,
    target,
    chosenBy: textOf(record.chosenBy),
    via: callee.firstListener || callee.listener,
    shard: record.shard,
    pods: formerPods.length === 0 ? [podNameOf(pod)] : [...new Set([...formerPods, pod].map(podNameOf))],
    servers: serversOf(record),
    ...audioOf(record, end),
    ...mediaOf(end.media),
    lastAlive,
    account: unmaskedTextOf(caller.login),
    attempts: attemptsOf(record, last, (ms) => timeText(record.createdMs + ms + context.offsetMs)),
    ...rowFields(record),
    headers: namedTexts(record.cdrHeaders),
    fields: namedTexts(record.terms?.fields),
    sourceTarget: caller.target,
    diagnosis: 'normal',
    suspect: '',
  });
}

/** Writes the diagnosis into a new CDR, whose other fields are complete. */
export function withDiagnosis(record: DialogRecord, { invite, media, signs = {} }: CallEnd, cdr: Cdr): Cdr {
  return Object.assign(
    cdr,
    record.answeredMs === 0
      ? diagnoseUnanswered(record, cdr, invite)
      : diagnoseAnswered({ record, cdr, signs, quality: media?.quality }),
  );
}

function hangUpOf({ hangUp }: DialogRecord, end: CallEnd): Pick<Cdr, 'endedBy' | 'reason'> {
  return { endedBy: hangUp ? PARTIES[hangUp.by] : 'pod', reason: textOf(hangUp?.reason ?? end.reason ?? '') };
}

type InvitationFields =
  | 'assertedIdentity'
  | 'calledNumber'
  | 'calleeCallId'
  | 'callId'
  | 'callingNumber'
  | 'from'
  | 'privacy'
  | 'requestUri'
  | 'sentRequestUri'
  | 'source'
  | 'sourceTransport'
  | 'to'
  | 'transferOf';

/** Who has called whom, and from where. */
function invitationOf(
  record: DialogRecord,
  sentRequestUri: string,
  { transferOf = '' }: CallEnd,
): Pick<Cdr, InvitationFields> {
  const caller = firstCallerOf(record);
  const { calledNumber, callingNumber } = numbersOf(record.numbers);
  return {
    from: addressOf(caller.remote),
    to: addressOf(caller.local),
    requestUri: textOf(record.requestUri || uriOf(caller.local)),
    calledNumber,
    callingNumber,
    sentRequestUri,
    assertedIdentity: addressesOf(caller.assertedIdentity || caller.remotePartyId),
    privacy: textOf(caller.privacy),
    callId: unmaskedTextOf(caller.callId),
    calleeCallId: unmaskedTextOf(firstCallIdOf(record)),
    transferOf,
    source: firstPeerOf(caller),
    sourceTransport: caller.transport,
  };
}

/** The CDR of an INVITE that the pod refuses, or that its caller cancels before it has a target. */
export function cdrOfRefusal(
  invite: SipMessage,
  flow: Flow,
  { cdrHeaders, chosenBy = '', fields, id, numbers, phrase = '', rule, status }: Refusal,
  { cluster, nowMs, offsetMs, pod }: CdrContext,
): Cdr {
  const { listener, login = '', target = '' } = flow;
  const now = timeText(nowMs + offsetMs);
  return {
    cdr: id,
    revision: REVISIONS.final,
    cluster,
    start: now,
    ring: '',
    answer: '',
    end: now,
    durationMs: 0,
    endGuessed: false,
    status,
    statusLine: statusLineOf(status, phrase),
    calleeStatusLine: '',
    cause: status === 487 ? 'cancelled' : 'refused',
    rule: rule ?? '',
    endedBy: status === 487 ? 'caller' : 'pod',
    reason: '',
    ...refusedInvitationOf(invite, flow, numbers),
    destination: '',
    destinationTransport: '',
    listener,
    target: '',
    chosenBy: textOf(chosenBy),
    via: '',
    shard: '',
    pods: [podNameOf(pod)],
    servers: [],
    callerMedia: audioStreamOf(sdpOf(invite)).address,
    calleeMedia: '',
    codec: '',
    ...mediaOf(undefined),
    lastAlive: now,
    account: unmaskedTextOf(login),
    attempts: [],
    ...rowFields({ terms: undefined }),
    headers: namedTexts(cdrHeaders),
    fields: namedTexts(fields),
    sourceTarget: target,
    diagnosis: ownDiagnosis(status),
    suspect: '',
  };
}

function refusedInvitationOf(
  invite: SipMessage,
  { address, port, transport }: Flow,
  numbers: Refusal['numbers'],
): Pick<Cdr, InvitationFields> {
  const valueOf = (header: Parameters<SipMessage['all']>[0]): string => invite.all(header).join(', ');
  return {
    from: addressOf(withoutParam(invite.from, 'tag')),
    to: addressOf(invite.to),
    requestUri: textOf(invite.requestUri),
    ...numbersOf(numbers),
    sentRequestUri: '',
    assertedIdentity: addressesOf(valueOf(H.PAssertedIdentity) || valueOf(H.RemotePartyId)),
    privacy: textOf(valueOf(H.Privacy)),
    callId: unmaskedTextOf(invite.callId),
    calleeCallId: '',
    transferOf: '',
    source: formatHostPort(address, port),
    sourceTransport: transport,
  };
}

function ownDiagnosis(status: number): Cdr['diagnosis'] {
  if (status === 487) return 'cancelled';
  return status < 400 ? 'redirected' : 'refused';
}

function endOf(
  { answeredMs, hangUp }: DialogRecord,
  { atMs: endedMs, isGuess }: CallEnd,
  { maxDurationMs = 0, nowMs }: CdrContext,
): number {
  const atMs = hangUp?.atMs ?? endedMs ?? nowMs;
  return isGuess === true && answeredMs > 0 && maxDurationMs > 0
    ? Math.min(atMs, answeredMs + maxDurationMs)
    : atMs;
}

function allTimesOf(
  record: DialogRecord,
  end: CallEnd,
  context: CdrContext,
): ReturnType<typeof timesOf> & Pick<Cdr, 'lastAlive'> {
  const endMs = endOf(record, end, context);
  const { answer, durationMs, end: endTime, ring, start } = timesOf(record, endMs, context.offsetMs);
  const aliveMs = Math.min(endMs, Math.max(record.answeredMs, end.aliveMs ?? 0));
  const lastAlive = end.isGuess === true && answer !== '' ? timeText(aliveMs + context.offsetMs) : endTime;
  return { start, ring, answer, end: endTime, durationMs, lastAlive };
}

function numbersOf(numbers: CallNumbers | undefined): Pick<Cdr, 'calledNumber' | 'callingNumber'> {
  return {
    calledNumber: numbers ? textOf(numbers.called) : '',
    callingNumber: numbers ? textOf(numbers.calling) : '',
  };
}

function statusLineOf(status: number, phrase: string): string {
  return textOf(`${String(status)} ${phrase || reasonPhrase(status)}`.trimEnd());
}

function statusLinesOf(record: DialogRecord, end: CallEnd): Pick<Cdr, 'statusLine' | 'calleeStatusLine'> {
  const statusLine = statusLineOf(end.status, record.reasonPhrase);
  return {
    statusLine,
    calleeStatusLine: record.answeredMs === 0 ? textOf(end.calleeStatusLine ?? '') : statusLine,
  };
}

function sentInviteOf(
  { replacement, sentRequestUri, wasSentOverTcp }: DialogRecord,
  callee: Leg,
): Pick<Cdr, 'sentRequestUri' | 'destination' | 'destinationTransport'> {
  if (callee.localCSeq === 0) return { sentRequestUri: '', destination: '', destinationTransport: '' };
  return {
    sentRequestUri: textOf(sentRequestUri),
    destination: replacement?.formerServers[0] ?? firstPeerOf(callee),
    destinationTransport: wasSentOverTcp ? 'TCP' : callee.transport,
  };
}

function firstTargetOf({ replacement, target }: DialogRecord): string {
  return replacement?.first?.target ?? target;
}

function firstCallIdOf({ legs: [, { callId }], replacement }: DialogRecord): string {
  return replacement && replacement.firstCallId !== '' ? replacement.firstCallId : callId;
}

function serversOf({ answeredMs, legs: [, { server }], replacement }: DialogRecord): string[] {
  if (answeredMs === 0 || !server) return [];
  return [...(replacement?.formerServers ?? []), formatHostPort(server.address, server.port)];
}

/** Where the endpoints of a call want their audio, and its codec. */
export function audioOf(
  { legs }: DialogRecord,
  { offer = '' }: Pick<CallEnd, 'offer'>,
): Pick<Cdr, 'callerMedia' | 'calleeMedia' | 'codec'> {
  const caller = audioStreamOf(descriptionOf(legs[0]) || offer);
  const callee = audioStreamOf(descriptionOf(legs[1]));
  return {
    callerMedia: caller.address,
    calleeMedia: callee.address,
    codec: textOf(agreedCodec(caller, callee)),
  };
}

/** The SDP as the leg's endpoint has sent it, before a media relay changed it. */
function descriptionOf({ sdpOriginal, sdpReceived }: Leg): string {
  return sdpOriginal || sdpReceived;
}

/** The fields of a CDR that come from the media relay. */
export function mediaOf(
  media: RelayedMedia | undefined,
): Pick<Cdr, 'mediaRelay' | 'calleePackets' | 'callerPackets' | 'mos'> {
  const { calleePackets = 0, callerPackets = 0, mos = 0 } = media?.quality ?? {};
  return { mediaRelay: media?.relay ?? '', callerPackets, calleePackets, ...(mos > 0 && { mos }) };
}

/** The CDR as one line of JSON without control characters. */
export function cdrLine(cdr: Cdr): string {
  return printableJson(JSON.stringify(cdr));
}

function timesOf(
  { answeredMs, createdMs, ringMs }: DialogRecord,
  endMs: number,
  offsetMs: number,
): Pick<Cdr, 'start' | 'ring' | 'answer' | 'end' | 'durationMs'> {
  return {
    start: timeText(createdMs + offsetMs),
    ring: ringMs === 0 ? '' : timeText(createdMs + ringMs + offsetMs),
    answer: answeredMs === 0 ? '' : timeText(answeredMs + offsetMs),
    end: timeText(endMs + offsetMs),
    durationMs: answeredMs === 0 ? 0 : Math.max(0, Math.round(endMs - answeredMs)),
  };
}

/** Caches the day that was formatted last, and its prefix, such as `2026-12-24T`, because V8 formats dates slowly. */
let day = { number: NaN, start: '' };

function timeText(ms: number): string {
  const number = Math.floor(ms / DAY_MS);
  if (number !== day.number) day = { number, start: new Date(ms).toISOString().slice(0, -CLOCK.length) };
  const inDay = Math.floor(ms) - number * DAY_MS;
  const time = [digits(inDay / 3_600_000), digits((inDay / 60_000) % 60), digits((inDay / 1000) % 60)].join(
    ':',
  );
  return `${day.start}${time}.${digits(inDay % 1000, 3)}Z`;
}

function digits(value: number, length = 2): string {
  return String(Math.floor(value)).padStart(length, '0');
}

function firstPeerOf({ firstPeer, peer }: Leg): string {
  const { address, port } = firstPeer ?? peer;
  return formatHostPort(address, port);
}
