import type { Ladder, LadderRow } from '../../schema/reports/ladder.ts';
import type { DecisionCode } from '../../schema/reports/trace-report.ts';
import { withoutParam } from '../../sip/index.ts';
import { namedFacts } from '../calls/ended-calls-text.ts';
import { isFirstRequest, messagesOf, type CallStory } from './call-story.ts';
import { shown } from './decoded.ts';
import { LadderColumns } from './ladder-columns.ts';
import { gapsOf, startOf } from './ladder-gaps.ts';
import { Outcome } from './ladder-outcome.ts';
import { MessageRows } from './message-rows.ts';

/** The decisions that get no row, because the last line of the ladder reports them. */
const IN_LAST_LINE: ReadonlySet<DecisionCode> = new Set(['ended', 'live']);

/** Which pods could be asked. */
export interface AskedPods {
  readonly answered: ReadonlySet<string>;
  readonly haveAllAnswered: boolean;
}

/** The ladder of one call or request. */
export function ladderOf(story: CallStory, pods: AskedPods): Ladder {
  const columns = new LadderColumns(story);
  const rows = rowsOf(story, columns);
  const gaps = gapsOf(story, pods.answered);
  const startMs = startOf(story);
  for (const gap of gaps.toReversed())
    rows.splice(gap.atMs === startMs ? 0 : rows.findLastIndex(({ atMs }) => atMs <= gap.atMs) + 1, 0, gap);
  if (gaps.length > 0) rows.push(...audioRows(story, columns));
  const { from, method, to } = headOf(story);
  const outcome = new Outcome(story, columns, pods.haveAllAnswered && gaps.length === 0);
  return {
    callId: shown(story.callIds[0] ?? ''),
    method,
    from: shown(withoutParam(from, 'tag')),
    to: shown(withoutParam(to, 'tag')),
    startMs,
    status: outcome.status,
    columns: columns.all,
    rows,
    outcome: outcome.of(method),
  };
}

function rowsOf({ steps }: CallStory, columns: LadderColumns): LadderRow[] {
  const arrows = new MessageRows(columns);
  return steps.flatMap((step): LadderRow[] => {
    if (step.kind === 'message') return [arrows.rowOf(step)];
    const { atMs, code, pod, text } = step;
    const said = code === 'diagnosis' ? `diagnosis ${text}` : text;
    return IN_LAST_LINE.has(code)
      ? []
      : [{ kind: 'decision', atMs, column: columns.ofPod(pod), code, text: shown(said) }];
  });
}

/** A row with the audio facts from the outline, in place of the missing messages that would show them. */
function audioRows({ outlined }: CallStory, columns: LadderColumns): LadderRow[] {
  if (!outlined?.outline.audio) return [];
  const { calleeMedia, callerMedia, codec, mediaRelay } = outlined.outline.audio;
  const facts = { "caller's media": callerMedia, "callee's media": calleeMedia, codec, relay: mediaRelay };
  const text = namedFacts(facts).join(', ');
  const { atMs, code, pod } = outlined;
  return text === '' ? [] : [{ kind: 'decision', atMs, column: columns.ofPod(pod), code, text }];
}

/** The method and the parties, taken from the initial request, or else the outline, or else any message. */
function headOf({ outlined, steps }: CallStory): Pick<Ladder, 'from' | 'method' | 'to'> {
  const messages = messagesOf(steps);
  const first = messages.find((message) => message.direction === 'received' && isFirstRequest(message));
  const legs = outlined?.outline.legs;
  if (!first && legs) return { method: 'INVITE', from: legs[0].party, to: legs[1].party };
  const sip = (first ?? messages.find(isFirstRequest) ?? messages[0])?.sip;
  return sip ? { method: sip.method, from: sip.from, to: sip.to } : { method: '', from: '', to: '' };
}
