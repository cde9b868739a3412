import type { Cdr } from '../../schema/reports/cdr.ts';
import { toneOf, type Ladder } from '../../schema/reports/ladder.ts';
import type { DialogReport } from '../../schema/reports/pod-report.ts';
import { judgeEnded, judgeLive } from '../calls/call-judgement.ts';
import { talkOf, userOf } from '../calls/ended-calls-text.ts';
import { durationText } from '../output/list-text.ts';
import { shown } from '../trace/decoded.ts';
import type { CallRow } from './answers.ts';

export function liveRow(call: DialogReport): CallRow {
  const { ageSeconds, id, legs, startMs, target } = call;
  const { summary, verdict } = judgeLive(call);
  return {
    id,
    callId: shown(legs[0].callId),
    startMs,
    from: shown(userOf(legs[0].party)),
    to: shown(userOf(legs[1].party)),
    target,
    duration: durationText(ageSeconds),
    result: summary,
    tone: toneOf(verdict),
    isFinal: false,
  };
}

export function endedRow(cdr: Cdr): CallRow {
  const { summary, verdict } = judgeEnded(cdr);
  return {
    id: cdr.cdr,
    callId: cdr.callId,
    startMs: Date.parse(cdr.start),
    from: userOf(cdr.from),
    to: userOf(cdr.to),
    target: cdr.target,
    duration: talkOf(cdr),
    result: summary,
    tone: toneOf(verdict),
    isFinal: true,
  };
}

/** The row of a request that is no live call and has no CDR. */
export function requestRow({ callId, columns, from, method, outcome, startMs, status, to }: Ladder): CallRow {
  return {
    id: callId,
    callId,
    startMs: Math.floor(startMs),
    from: userOf(from),
    to: userOf(to),
    target: columns.findLast(({ role }) => role === 'callee')?.name ?? '',
    duration: '',
    result: [method, status || outcome.state, outcome.hasDoubt && 'state unknown']
      .filter(Boolean)
      .join(' · '),
    tone: toneOf(outcome),
    isFinal: outcome.state !== 'open',
  };
}
