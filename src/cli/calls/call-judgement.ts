// The one judgement of a call: from the report of its pod while it is live, and from its CDR afterwards. The rows of the web
// UI, the notes of `rehome calls` and the last line of a ladder only lay it out.

import { SECOND_MS } from '../../common/time-units.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import { diagnosisText, faultOf, spoilsCall } from '../../schema/reports/diagnoses.ts';
import type { CallVerdict } from '../../schema/reports/ladder.ts';
import { audioFault } from '../../schema/reports/packets.ts';
import type { DialogReport, LegReport } from '../../schema/reports/pod-report.ts';
import { mediaDoubtOf, type AudioEnd } from '../../schema/reports/private-media.ts';

/** Something that is, or may be, wrong with a call. */
export interface Finding {
  /** A `doubt` may pass or become a fault. A `hint` is a guess that no message proves. A `remark` does no harm. */
  readonly level: 'fault' | 'doubt' | 'hint' | 'remark';
  /** A few words for a row; '' if the row says enough without it. */
  readonly brief: string;
  /** A part of a sentence; for a hint, whole sentences. */
  readonly text: string;
  /** The leg that it is about; absent for the whole call. */
  readonly side?: LegReport['side'];
  /** Messages can tell more about an ACK than the text does. */
  readonly isAboutAck?: boolean;
}

/** How a call stands, or how it went. */
export interface Judgement {
  readonly verdict: CallVerdict;
  readonly findings: readonly Finding[];
  /** The state of the call or the cause of its end, and the findings, in a few words. */
  readonly summary: string;
}

const ACK_DIAGNOSES: readonly string[] = ['no_ack', 'ack_lost'];

export const LIVE_STATES = { early: 'ringing', confirmed: 'answered' } as const;

export function judgeLive(call: DialogReport): Judgement {
  const { ageSeconds, calleeMedia, callerMedia, lacksAck, legs, losesAck, owner, packets, relay, state } =
    call;
  const silence = packets && state === 'confirmed' ? audioFault(packets, ageSeconds * SECOND_MS) : '';
  const findings = [
    ...legs.flatMap((leg) => legFindings(leg, owner)),
    ...(lacksAck ? [ackFault('no ACK', 'an answer has no ACK')] : []),
    ...(losesAck ? [ackFault('ACK lost', 'the ACK does not reach the callee')] : []),
    ...(silence === '' ? [] : [{ level: 'fault', brief: silence, text: silence } as const]),
    ...(relay ? [] : audioHints({ ...legs[0], media: callerMedia }, { ...legs[1], media: calleeMedia })),
  ];
  const summary = [LIVE_STATES[state], ...briefsOf(findings)].join(', ');
  return { verdict: verdictOf('open', findings), findings, summary };
}

export function judgeEnded(cdr: Cdr): Judgement {
  const { answer, calleeMedia, callerMedia, destination, diagnosis, mediaRelay, source, statusLine } = cdr;
  const state = hasFailed(cdr) ? 'failed' : 'ended';
  const findings = [
    ...(mediaRelay
      ? []
      : audioHints({ address: source, media: callerMedia }, { address: destination, media: calleeMedia })),
    ...diagnosisFindings(diagnosis, cdr.suspect, answer === '' && state === 'failed'),
  ];
  const facts = [answer === '' && statusLine, endOf(cdr), reasonIn(cdr), ...briefsOf(findings)];
  return {
    verdict: verdictOf(state, findings, diagnosis),
    findings,
    summary: facts.filter(Boolean).join(' · '),
  };
}

/** Whether a call has neither been answered nor given up by its caller, or was cut off. */
function hasFailed({ answer, cause, diagnosis, endedBy, status }: Cdr): boolean {
  if (answer === '') return status !== 487;
  const isCutOff = endedBy === 'pod' && cause !== 'hangup';
  return isCutOff || diagnosis === 'interrupted' || ACK_DIAGNOSES.includes(diagnosis);
}

/** The verdict that follows from the state of a call or request, and from its findings. */
export function verdictOf(
  state: CallVerdict['state'],
  findings: readonly Finding[],
  diagnosis = 'normal',
): CallVerdict {
  const textsOf = (wanted: Finding['level']): string[] =>
    findings.flatMap(({ level, text }) => (level === wanted ? text : []));
  const hints = textsOf('hint');
  return {
    state,
    ...(state !== 'failed' && textsOf('fault').length > 0 && { hasFault: true }),
    ...(textsOf('doubt').length > 0 && { hasDoubt: true }),
    ...(diagnosis !== 'normal' && { diagnosis }),
    ...(hints.length > 0 && { hints }),
  };
}

/** What a diagnosis shows of a single call. `isRefusal`: the status of the call tells its fault already. */
export function diagnosisFindings(diagnosis: string, suspect: string, isRefusal: boolean): Finding[] {
  const text = diagnosisText(diagnosis, suspect);
  const isSpoilt = spoilsCall(diagnosis) || (diagnosis === 'interrupted' && !isRefusal);
  const fault = faultOf(diagnosis);
  const findings: Finding[] = [];
  if (isSpoilt)
    findings.push({ level: 'fault', brief: text, text, isAboutAck: ACK_DIAGNOSES.includes(diagnosis) });
  if (fault?.namedAt === 'most') {
    const brief = isSpoilt || isRefusal ? '' : text;
    findings.push({ level: 'hint', brief, text: `Likely cause of ${diagnosis}: ${fault.cause}` });
  }
  return findings;
}

/** Why audio that passes no relay may not arrive. */
export function audioHints(caller: AudioEnd, callee: AudioEnd): Finding[] {
  const doubts = { caller: mediaDoubtOf(caller, callee), callee: mediaDoubtOf(callee, caller) };
  return Object.entries(doubts).flatMap(([side, doubt]): Finding[] => {
    if (!doubt) return [];
    const text = `The ${side} ${doubt.text}. If it hears nothing, check its NAT settings or use a media relay.`;
    return [{ level: 'hint', brief: 'private media address', text }];
  });
}

export function ackFault(brief: string, text: string): Finding {
  return { level: 'fault', brief, text, isAboutAck: true };
}

function briefsOf(findings: readonly Finding[]): string[] {
  return [...new Set(findings.map(({ brief }) => brief))].filter(Boolean);
}

/** The findings as notes under a call in a table. Hints are too long for that, so they have their brief form. */
export function notesOf(findings: readonly Finding[]): string[] {
  return [...new Set(findings.map(({ brief, level, text }) => (level === 'hint' ? brief : text)))].filter(
    Boolean,
  );
}

function legFindings(leg: LegReport, owner: string): Finding[] {
  const { side, unreachable } = leg;
  const [level, brief, text] = moveOf(leg, owner) ?? [];
  if (unreachable) {
    const mark = text === undefined ? 'cannot be reached' : `cannot be reached, and ${text}`;
    return [{ level: 'fault', brief: `${side} unreachable`, text: `the ${side} ${mark}`, side }];
  }
  return level
    ? [{ level, brief: brief ? `${side} ${brief}` : '', text: `the ${side} ${text ?? ''}`, side }]
    : [];
}

/** How far an endpoint has followed its call to the owner; undefined if it has. */
function moveOf(
  { attempts, awaitedSeconds, home, leftAlone, rehomeResult, rehoming, status }: LegReport,
  owner: string,
): [level: Finding['level'], brief: string, text: string] | undefined {
  const behind = `has not followed to ${podNameOf(owner)}`;
  const tries = attempts === 1 ? '1 try' : `${attempts} tries`;
  if (leftAlone)
    return ['doubt', 'left alone', 'is left alone, because another site may still carry the call'];
  if (awaitedSeconds !== undefined)
    return ['fault', 'unreachable', `has not reconnected for ${awaitedSeconds} s`];
  if (rehomeResult === 'refused')
    return ['fault', 'has not followed', `${behind}: it has refused with ${status} (${tries})`];
  if (rehomeResult === 'unreached')
    return ['fault', 'unreachable', `${behind}: it does not answer (${tries})`];
  if (rehoming) return ['doubt', 'has not followed yet', `${behind} yet`];
  return [owner, ''].includes(home.pod)
    ? undefined
    : ['remark', '', `may still send to ${podNameOf(home.pod)}`];
}

/** Who or what has ended a call, in a few words. */
export function endOf({ cause, endedBy, rule }: Cdr): string {
  if (rule) return `${cause}: ${rule}`;
  return cause === 'bye' ? `${endedBy} hung up` : cause;
}

/** The text of the Reason header that has ended a call, or else its value; '' for a normal clearing. */
export function reasonIn({ reason }: Cdr): string {
  if (/^Q\.850 *; *cause=16(?: *; *text="normal[^"]*")?$/i.test(reason)) return '';
  return /text="([^"]*)"/.exec(reason)?.[1] ?? reason;
}
