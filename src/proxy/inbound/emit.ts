import { parseMessage, SipMessage } from '../../sip/index.ts';
import { localFlow } from '../cluster/peers.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import type { SharedConnections } from '../cluster/shared-connections.ts';
import type { Wire } from '../transport/wire.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';

/** Dependencies of `emit`. */
export interface EmitParts {
  readonly forwarded: ForwardedRequests;
  readonly sharedConnections: SharedConnections;
  readonly wire: Wire;
}

/** Sends what the pod `from` has written: a request to an endpoint, or the answer to a request that this pod forwarded. */
export function emit(
  { forwarded, sharedConnections, wire }: EmitParts,
  from: string,
  emitted: PodMessage & { kind: 'emit' },
): void {
  const { text } = emitted;
  const flow = localFlow(emitted.flow);
  const isAnswer = text.startsWith('SIP/2.0 ');
  const message = isAnswer && forwarded.size === 0 ? undefined : parseMessage(text);
  if (isAnswer) {
    if (message instanceof SipMessage) forwarded.answered(message, from);
    wire.send(flow, text);
  } else if (message instanceof SipMessage) {
    sharedConnections.send(from, flow, message);
  }
}
