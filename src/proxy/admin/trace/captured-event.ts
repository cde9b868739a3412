import type { TracedDecision, TracedMessage } from '../../../schema/reports/trace-report.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';

/** Whether a message was received or sent. */
export type Direction = TracedMessage['direction'];

interface Correlated {
  /** The caller's Call-ID, on both legs; '' for a message without a Call-ID. */
  readonly correlationId: string;
}

/** A SIP message at a socket of this pod, with its secrets. */
export type CapturedMessage = Readonly<TracedMessage> & Correlated;
/** A decision of this pod. */
export type CapturedDecision = Readonly<Pick<TracedDecision, 'atMs' | 'code' | 'kind' | 'text'>> & Correlated;
/** What the listener of `CapturedEvents` gets. */
export type CapturedEvent = CapturedMessage | CapturedDecision;

/** Both ends of a flow. The pod's end is its advertised address, since a socket may be bound to all addresses. */
export function endsOf(
  { address, listener, port, target = '', transport }: Flow,
  listeners: Listeners,
): Pick<TracedMessage, 'listener' | 'local' | 'remote' | 'target' | 'transport'> {
  return { listener, transport, target, local: listeners.advertisedBy(listener), remote: { address, port } };
}
