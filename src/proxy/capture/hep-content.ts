import type { PeerAddress } from '../../dialog/record.ts';
import type { CapturedMessage } from './captured-event.ts';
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

/** A log from the pod to itself. */
export function logContent(payload: string, callId: string, atMs: number, pod: PeerAddress): HepContent {
  const correlationId = callId || NO_CALL_ID;
  return { kind: PAYLOAD.log, atMs, protocol: 'UDP', source: pod, destination: pod, correlationId, payload };
}
