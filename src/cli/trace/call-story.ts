import { fnv1a } from '../../common/fnv.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { DialogReport } from '../../schema/reports/pod-report.ts';
import type {
  CallOutline,
  TracedDecision,
  TracedMessage,
  TraceEventsReport,
} from '../../schema/reports/trace-report.ts';
import { callIdIn, parseMessage, SipMessage } from '../../sip/index.ts';

/** A message and its retransmissions. */
export interface MessageStep extends TracedMessage {
  /** Name of the pod that has seen it. */
  readonly pod: string;
  readonly callId: string;
  /** The parsed message; undefined if it is malformed. */
  readonly sip: SipMessage | undefined;
  readonly repeatsAtMs: number[];
}

export interface DecisionStep extends TracedDecision {
  readonly pod: string;
}

export type OutlinedStep = DecisionStep & { readonly outline: CallOutline };
export type Step = MessageStep | DecisionStep;

/** All that the pods know of one call or request. */
export interface CallStory {
  /** The Call-IDs of the call, with the caller's first. */
  readonly callIds: readonly string[];
  /** Sorted by time, but the steps of each pod keep the order in which it has recorded them. */
  readonly steps: readonly Step[];
  /** The last decision with an outline. */
  readonly outlined: OutlinedStep | undefined;
  /** When the pods were asked. */
  readonly nowMs: number;
  /** Whether a pod has left out old events. */
  readonly isShortened: boolean;
  /** The last attempt as its pod lists it, while it is live. */
  readonly dialog?: DialogReport;
  /** The CDR of the last attempt. */
  readonly cdr?: Cdr;
}

/** The story of each call in the reports. Several reports of one pod may overlap. */
export function storiesOf(reports: readonly TraceEventsReport[]): CallStory[] {
  const steps = mergedSteps(reports);
  const groups = callIdGroups(steps);
  const shortened = new Set(reports.flatMap((report) => report.shortened));
  const nowMs = Math.max(...reports.map((report) => report.nowMs));
  return [...new Set(groups.values())].map((callIds) => {
    const own = folded(steps.filter((step) => groups.get(callIdsOf(step)[0] ?? '') === callIds));
    const isShortened = callIds.some((callId) => shortened.has(fnv1a(callId)));
    return { callIds, steps: own, outlined: own.findLast(isOutlined), nowMs, isShortened };
  });
}

export function messagesOf(steps: readonly Step[]): MessageStep[] {
  return steps.filter((step) => step.kind === 'message');
}

/** Whether a message is an initial request: outside a dialog, and neither CANCEL nor ACK. */
export function isFirstRequest({ sip }: MessageStep): boolean {
  return sip?.isRequest === true && sip.toTag === '' && sip.method !== 'CANCEL' && sip.method !== 'ACK';
}

/** The decisions that come with an outline of the call. */
export function outlinedIn(steps: readonly Step[]): OutlinedStep[] {
  return steps.filter(isOutlined);
}

function isOutlined(step: Step): step is OutlinedStep {
  return step.kind === 'decision' && step.outline !== undefined;
}

function callIdsOf(step: Step): readonly string[] {
  return step.kind === 'message' ? [step.callId] : step.callIds;
}

function mergedSteps(reports: readonly TraceEventsReport[]): Step[] {
  const ordered = [...new Set(reports.map(({ pod }) => pod))].flatMap((member) => {
    const own = reports.filter((report) => report.pod === member);
    const byNumber = new Map(own.flatMap(({ events }) => events.map((event) => [event.number, event])));
    const events = [...byNumber.values()].sort((one, other) => one.number - other.number);
    let orderMs = 0;
    return [...events, ...own.flatMap(({ live }) => live)].map((event) => {
      orderMs = Math.max(orderMs, event.atMs);
      return { orderMs, step: stepOf(event, podNameOf(member)) };
    });
  });
  return ordered.sort((one, other) => one.orderMs - other.orderMs).map(({ step }) => step);
}

function stepOf(event: TracedMessage | TracedDecision, pod: string): Step {
  if (event.kind === 'decision') return { ...event, pod };
  const parsed = parseMessage(event.text);
  const sip = parsed instanceof SipMessage ? parsed : undefined;
  return { ...event, pod, callId: callIdIn(event.text), sip, repeatsAtMs: [] };
}

/** For each Call-ID, all Call-IDs of the same call. Decisions link the Call-IDs of two legs. */
function callIdGroups(steps: readonly Step[]): Map<string, string[]> {
  const groups = new Map<string, string[]>();
  for (const callIds of steps.map(callIdsOf)) {
    if (
      new Set(callIds.map((callId) => groups.get(callId) ?? callId)).size === 1 &&
      groups.has(callIds[0] ?? '')
    )
      continue;
    const group = [...new Set(callIds.flatMap((callId) => groups.get(callId) ?? [callId]))];
    for (const callId of group) groups.set(callId, group);
  }
  return groups;
}

/** Leaves out retransmissions, and the decisions that they have caused again. */
function folded(steps: readonly Step[]): Step[] {
  const firsts = new Map<string, MessageStep>();
  const decided = new Set<string>();
  let isAfterRepeat = false;
  return steps.filter((step) => {
    if (step.kind === 'decision') {
      const key = `${step.pod} ${step.text}`;
      const isKnown = decided.has(key);
      decided.add(key);
      return !(isKnown && isAfterRepeat);
    }
    const key = `${step.pod} ${step.direction} ${step.remote.address} ${step.text}`;
    const first = firsts.get(key);
    first?.repeatsAtMs.push(step.atMs);
    if (!first) firsts.set(key, step);
    isAfterRepeat = first !== undefined;
    return !isAfterRepeat;
  });
}
