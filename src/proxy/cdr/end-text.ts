import type { DialogRecord } from '../../dialog/record.ts';
import type { CdrCause } from '../../schema/reports/cdr.ts';
import { REFUSAL_RULES } from '../base/refusal-rules.ts';
import type { CallEnd } from './cdr.ts';

/** What the cause adds to who ended a call. */
const CAUSES: Readonly<Partial<Record<CdrCause, string>>> = {
  unreachable: 'the other endpoint did not respond to the BYE',
  left: 'an endpoint no longer knew the call',
  lost: 'the call could not go on after a change of pods',
  session_expired: 'nobody refreshed the session in time',
  max_duration: 'the call reached calls.maxDuration',
  keep_alive: 'an endpoint no longer answered the keep-alive',
  server_lost: 'its server was lost',
  site_lost: 'the site of an endpoint stayed silent',
  shutdown: 'the pod was stopping, and no other one could take the call',
  hangup: 'somebody ran "rehome hangup"',
};

/** Who ended a call, when and why, for its trace. */
export function endText(record: DialogRecord, end: CallEnd, nowMs: number): string {
  const reason = record.hangUp?.reason ?? end.reason ?? '';
  const cause = end.rule ? `${REFUSAL_RULES[end.rule]} (${end.rule})` : CAUSES[end.cause];
  const text =
    cause === undefined ? whoEnded(record, end, nowMs) : `${whoEnded(record, end, nowMs)}: ${cause}`;
  return `${text}${reason && ` (Reason: ${reason})`}${silenceIn(end)}`;
}

function whoEnded({ answeredMs, createdMs, hangUp }: DialogRecord, end: CallEnd, nowMs: number): string {
  const tenths = Math.max(0, Math.round(((hangUp?.atMs ?? nowMs) - (answeredMs || createdMs)) / 100));
  const after = `after ${String(tenths / 10)} s`;
  if (answeredMs > 0)
    return hangUp
      ? `the ${hangUp.by === 0 ? 'caller' : 'callee'} hung up ${after}`
      : `the pod ended the call ${after}`;
  if (end.cause === 'cancelled') return `the caller cancelled the call ${after}`;
  return hangUp ? 'the callee refused the call' : `the pod answered the caller with ${String(end.status)}`;
}

function silenceIn({ media }: CallEnd): string {
  if (!media?.quality) return '';
  const { calleePackets, callerPackets } = media.quality;
  if (callerPackets > 0 && calleePackets > 0) return '';
  const side = callerPackets > 0 ? 'the callee' : 'the caller';
  return `; the relay got no media from ${callerPackets + calleePackets === 0 ? 'either side' : side}`;
}
