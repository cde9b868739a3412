import { withGatewayAddress } from '../../../dialog/addresses/gateway-address.ts';
import { parseMessage, SipMessage } from '../../../sip/index.ts';
import { localFlow } from '../../cluster/pod-messenger.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import type { SharedConnections } from '../../cluster/flows/shared-connections.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { Wire } from '../../transport/wire.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';

export interface EmitParts {
  readonly forwarded: ForwardedRequests;
  readonly listeners: Listeners;
  readonly sharedConnections: SharedConnections;
  readonly wire: Wire;
}

/** Sends what the pod `from` has written: a request to an endpoint, or the answer to a request that this pod forwarded. */
export function emit(
  { forwarded, listeners, sharedConnections, wire }: EmitParts,
  from: string,
  emitted: PodMessage & { kind: 'emit' },
): void {
  const { gateway } = emitted;
  const flow = localFlow(emitted.flow);
  const isAnswer = emitted.text.startsWith('SIP/2.0 ');
  const message = isAnswer && !gateway && forwarded.size === 0 ? undefined : parseMessage(emitted.text);
  if (!(message instanceof SipMessage)) {
    if (isAnswer) wire.send(flow, emitted.text);
    return;
  }
  const own = gateway && listeners.hop(flow.listener, flow.transport);
  const text =
    gateway && own !== undefined ? withGatewayAddress(message, gateway.written, own) : emitted.text;
  if (isAnswer) {
    forwarded.answered(message, from);
    wire.send(flow, text);
  } else {
    sharedConnections.send(from, flow, message, { text, mayConnect: gateway?.mayConnect === true });
  }
}
