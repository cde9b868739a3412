import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import { sessionEndsAtMs } from '../../../dialog/session-timer.ts';
import type { Cdr, CdrCause } from '../../../schema/reports/cdr.ts';
import type { Diagnosis } from '../../../schema/reports/diagnoses.ts';
import { AUDIO_START_MS } from '../../../schema/reports/packets.ts';
import { mediaDoubtOf } from '../../../schema/reports/private-media.ts';
import type { MediaQuality } from '../../media/engines/media-quality.ts';
import { isErrorReason, isExpiryReason } from './reason-causes.ts';
import { failedRequest, type CallSigns, type Diagnosed } from './signs.ts';

/** How long after the answer a missing ACK counts as a fault, in ms. By then, the answer has been sent four times. */
const ACK_OVERDUE_MS = 4_000;
/** An endpoint without its ACK hangs up after about 32 s (RFC 3261 §13.3.1.4). */
const GIVING_UP_MS = { from: 28_000, to: 45_000 };
/** An endpoint's timer may run out this much sooner than that of the pod, in ms. */
const EXPIRY_SLACK_MS = 2_000;
/** A call that lasts this long is assumed to have had audio, since nobody stays that long in a silent call, in ms. */
export const HEARD_MS = 30_000;
const POOR_MOS = 3;

const AUDIO_FORMATS = /^m=audio [1-9]\S* \S+ (.{1,512})/m;
/** Matches a static RTP payload type, except 13, which is comfort noise (RFC 3551 §6). */
const STATIC_CODEC = /^(?!13)1?\d$/;

const SIDES = ['caller', 'callee'] as const;
const NORMAL: Diagnosed = { diagnosis: 'normal', suspect: '' };

/**
 * The causes of a call's end that determine its diagnosis. Except for `interrupted`, an earlier fault takes precedence.
 */
const BY_CAUSE: Readonly<Partial<Record<CdrCause, Diagnosis>>> = {
  lost: 'interrupted',
  server_lost: 'interrupted',
  site_lost: 'interrupted',
  shutdown: 'interrupted',
  max_duration: 'time_limit',
  no_media: 'audio_stopped',
};

/** What is known about an answered call at its end. */
export interface EndedCall {
  readonly record: DialogRecord;
  readonly cdr: Cdr;
  readonly signs: CallSigns;
  /** The quality that the media relay has reported; undefined without such a report. */
  readonly quality: MediaQuality | undefined;
}

/** The diagnosis of an answered call. Of several faults, the first one counts, since it often causes the others. */
export function diagnoseAnswered(call: EndedCall): Diagnosed {
  const byCause = BY_CAUSE[call.cdr.cause];
  if (byCause === 'interrupted') return found(byCause);
  return (
    ackFault(call) ??
    audioFault(call) ??
    expiry(call) ??
    requestFault(call) ??
    (byCause ? found(byCause) : endFault(call)) ??
    privateMedia(call) ??
    NORMAL
  );
}

function found(diagnosis: Diagnosis, leg?: LegIndex): Diagnosed {
  return { diagnosis, suspect: leg === undefined ? '' : SIDES[leg] };
}

function ackFault({ cdr: { cause, durationMs, endedBy }, signs }: EndedCall): Diagnosed | undefined {
  const { lacksAck, lateRepeats = 0, unknownTo } = signs;
  if (lacksAck) return durationMs >= ACK_OVERDUE_MS ? found('no_ack', 0) : undefined;
  if (lateRepeats === 0) return undefined;
  // An ACK that is lost by chance gets through with a later repeat, and the call goes on.
  const hasGivenUp = endedBy === 'callee' && durationMs >= GIVING_UP_MS.from && durationMs <= GIVING_UP_MS.to;
  return hasGivenUp || isAckLost(signs, durationMs) || cause === 'unreachable' || unknownTo === 1
    ? found('ack_lost', 1)
    : undefined;
}

/** Whether the callee keeps repeating its answer. A call that has outlasted the callee's patience has had its ACK after all. */
export function isAckLost(signs: CallSigns | undefined, talkMs: number): boolean {
  return (signs?.lateRepeats ?? 0) > 1 && talkMs <= GIVING_UP_MS.to;
}

function audioFault(call: EndedCall): Diagnosed | undefined {
  return call.record.media ? (lossFault(call) ?? relayedAudioFault(call)) : codecFault(call);
}

function relayedAudioFault({ cdr, quality, record, signs }: EndedCall): Diagnosed | undefined {
  if (!quality || cdr.durationMs < AUDIO_START_MS) return undefined;
  const { calleePackets, callerPackets, mos } = quality;
  if (callerPackets > 0 && calleePackets > 0)
    return mos > 0 && mos < POOR_MOS ? found('poor_audio') : undefined;
  if (signs.wasHeld === true || mayBeSilent(record) || !hasAudio(record)) return undefined;
  if (callerPackets + calleePackets === 0) return found('no_audio');
  return found('one_way_audio', callerPackets === 0 ? 0 : 1);
}

function lossFault({ signs: { lossy } }: EndedCall): Diagnosed | undefined {
  return lossy === undefined ? undefined : found('poor_audio', lossy);
}

/** Whether the SDPs of both endpoints have an audio stream. A fax or a chat has none, and so no RTP. */
function hasAudio({ legs }: DialogRecord): boolean {
  return legs.every(({ sdpOriginal }) => /^m=audio [1-9]/m.test(sdpOriginal));
}

/**
 * Finds a short call whose endpoints share no codec. It applies only to calls without a relay, since a relay may
 * transcode.
 */
function codecFault({ cdr, record }: EndedCall): Diagnosed | undefined {
  if (cdr.codec !== '' || cdr.durationMs >= HEARD_MS) return undefined;
  const [caller, callee] = record.legs.map(({ sdpReceived }) =>
    AUDIO_FORMATS.exec(sdpReceived)?.[1]?.split(' '),
  );
  // Endpoints have several names for some static types, such as G729 and G729A.
  const isShared = (format: string): boolean =>
    STATIC_CODEC.test(format) && callee?.includes(format) === true;
  return caller && callee && !caller.some(isShared) ? found('no_common_codec') : undefined;
}

/**
 * Finds a call that ended because its session timer expired. Many endpoints give no Reason, so the time counts, too: a
 * session that is refreshed at half its interval never comes near its end (RFC 4028 §10).
 */
function expiry({ cdr, record: { answeredMs, legs } }: EndedCall): Diagnosed | undefined {
  if (!legs[0].session && !legs[1].session && cdr.reason === '') return undefined;
  const lateMs = answeredMs + cdr.durationMs + EXPIRY_SLACK_MS;
  const overdue = ([0, 1] as const).filter((leg) => sessionEndsAtMs(legs[leg]) <= lateMs);
  if (overdue.length === 0 && !isExpiryReason(cdr.reason)) return undefined;
  const refresher = overdue.find((leg) => legs[leg].session?.refresher === 'endpoint');
  return found('session_expired', refresher ?? overdue[0]);
}

function requestFault({ signs }: EndedCall): Diagnosed | undefined {
  const failed = failedRequest(signs);
  return failed && found(failed.method === 'BYE' ? 'bye_refused' : 'request_failed', failed.to);
}

function endFault({ cdr: { cause, reason }, record: { hangUp }, signs }: EndedCall): Diagnosed | undefined {
  const { haveByesCrossed = false, silent, unknownTo } = signs;
  const hasSentBye = haveByesCrossed || (cause === 'bye' && unknownTo === hangUp?.by);
  if (unknownTo !== undefined && !hasSentBye) return found('bye_lost', unknownTo);
  if (cause === 'keep_alive') return found('endpoint_gone', silent);
  if (!hangUp) return undefined;
  if (cause === 'unreachable') return found('bye_unanswered', otherLeg(hangUp.by));
  return reason !== '' && isErrorReason(reason) ? found('aborted', hangUp.by) : undefined;
}

function privateMedia({ cdr }: EndedCall): Diagnosed | undefined {
  const leg = cdr.durationMs < HEARD_MS ? legWithPrivateMedia(cdr) : undefined;
  return leg === undefined ? undefined : found('private_media', leg);
}

/** The endpoint that wants its audio at a private address, although the call crosses the Internet without a relay. */
export function legWithPrivateMedia(cdr: Cdr): LegIndex | undefined {
  if (cdr.mediaRelay !== '') return undefined;
  const caller = { address: cdr.source, media: cdr.callerMedia };
  const callee = { address: cdr.destination, media: cdr.calleeMedia };
  if (mediaDoubtOf(caller, callee)?.crossesInternet) return 0;
  return mediaDoubtOf(callee, caller)?.crossesInternet ? 1 : undefined;
}
