import type { PeerAddress } from '../../dialog/record.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { CapturedDecision, CapturedMessage } from './captured-event.ts';
import { PAYLOAD, type HepContent } from './hep/hep-encoder.ts';

/** Collectors drop a log without a correlation id. */
const NO_CALL_ID = 'unknown';

/** A message as a packet between its real addresses. Collectors drop SIP without a Call-ID or CSeq, so that becomes a log. */
export function messageContent(message: CapturedMessage, method: string): HepContent {
  const { atMs, correlationId, direction, local, remote, text, transport } = message;
  const isReceived = direction === 'received';
  return {
    kind: correlationId === '' || method === '' ? PAYLOAD.log : PAYLOAD.sip,
    atMs,
    protocol: transport === 'UDP' ? 'UDP' : 'TCP',
    source: isReceived ? remote : local,
    destination: isReceived ? local : remote,
    correlationId: correlationId || NO_CALL_ID,
    payload: text,
  };
}

/** A decision as a log from the pod to itself. */
export function decisionContent(
  { atMs, code, correlationId, text }: CapturedDecision,
  pod: PeerAddress,
): HepContent {
  return {
    kind: PAYLOAD.log,
    atMs,
    protocol: 'UDP',
    source: pod,
    destination: pod,
    correlationId: correlationId || NO_CALL_ID,
    payload: `${code}: ${text}`,
  };
}

/** A CDR, given as its line of JSON. It is a log, because Homer takes the type for CDRs for a report of media quality. */
export function cdrContent(line: string, atMs: number, pod: PeerAddress): HepContent {
  const payload = Buffer.from(line).toString('latin1');
  return {
    kind: PAYLOAD.log,
    atMs,
    protocol: 'UDP',
    source: pod,
    destination: pod,
    correlationId: (JSON.parse(payload) as Cdr).callId || NO_CALL_ID,
    payload,
  };
}
