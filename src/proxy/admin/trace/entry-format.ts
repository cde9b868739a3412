import type { Transport } from '../../../common/transport.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord, Leg } from '../../../dialog/record/record.ts';
import type {
  CallOutline,
  DecisionCode,
  LegOutline,
  TracedDecision,
} from '../../../schema/reports/trace-report.ts';
import type { CallFacts } from '../../base/call-selector.ts';
import { factsOf } from '../../calls/dialog-filter.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Direction } from './captured-event.ts';
import { MAX_TEXT_BYTES, type Entry } from './event-block.ts';

/** The prefix of a decision's head; its code follows. The head of a message is its direction and flow instead. */
export const DECISION_HEAD = 'decision ';
/** The head of a decision that is stored as JSON, with its outline. */
export const OUTLINE_HEAD = `${DECISION_HEAD}outline`;

/** A decision as it is stored. */
export interface StoredDecision extends Omit<TracedDecision, 'atMs' | 'kind'> {
  /**
   * The facts by which a search selects the call, even if its first messages are gone. Only entries with an outline
   * have them.
   */
  readonly facts?: CallFacts;
}

export function messageHead(
  direction: Direction,
  { address, listener, port, target = '', transport }: Flow,
): string {
  return [direction, transport, address, port, listener, target].join(' ');
}

export function readMessageHead({ head }: Entry): { direction: Direction; flow: Flow } {
  const [direction, transport, address = '', port, listener = '', target = ''] = head.split(' ');
  return {
    direction: direction as Direction,
    flow: { listener, transport: transport as Transport, address, port: Number(port), target },
  };
}

/** The text of the entry for a decision with an outline. One that would be too long loses its details. */
export function decisionText(decision: StoredDecision): string {
  const text = JSON.stringify(decision);
  if (text.length <= MAX_TEXT_BYTES) return text;
  return JSON.stringify({ code: decision.code, text: decision.text.slice(0, 1_000), callIds: [] });
}

/**
 * Parses the entry of a decision. With an outline it is JSON. Otherwise it has a line for the Call-ID of each leg, and
 * then its text.
 */
export function readDecision({ head, text }: Entry): StoredDecision {
  if (head === OUTLINE_HEAD) return JSON.parse(text) as StoredDecision;
  const [callId = '', otherId = callId, ...lines] = text.split('\n');
  return {
    code: head.slice(DECISION_HEAD.length) as DecisionCode,
    text: lines.join('\n'),
    callIds: [...new Set([callId, otherId])],
  };
}

/** The Call-IDs of a call, the caller's first. */
function callIdsOf(record: DialogRecord): string[] {
  return [...new Set([firstCallerOf(record).callId, record.legs[0].callId, record.legs[1].callId])];
}

/** A decision with all that a ladder needs of a call whose messages are gone. */
export function withOutline(
  record: DialogRecord,
  { code, text }: { code: DecisionCode; text: string },
  nowMs: number,
): StoredDecision {
  const outline: CallOutline = {
    ageMs: Math.round(nowMs - record.createdMs),
    isAnswered: record.answeredMs > 0,
    isHungUp: record.hangUp !== undefined,
    formerPods: [...record.formerPods],
    legs: [legOutline(record.legs[0]), legOutline(record.legs[1])],
  };
  return { code, text, callIds: callIdsOf(record), outline, facts: factsOf(record) };
}

function legOutline({ listener, peer, remote, remoteTag, target, transport }: Leg): LegOutline {
  return {
    party: remote,
    tag: remoteTag,
    listener,
    transport,
    target,
    address: peer.address,
    port: peer.port,
  };
}
