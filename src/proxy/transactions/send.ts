import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Send } from '../transport/flow.ts';
import type { Wire } from '../transport/wire.ts';
import { fallbackOf, hasFallback } from './fallback.ts';

/** Dependencies of `newSend`. */
export interface SendParts {
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly stalled: StalledPods;
  readonly wire: Wire;
}

/** How the pod sends every SIP message: through the pod that has the socket of its flow, which as a rule is this one. */
export function newSend({ mesh, peers, stalled, wire }: SendParts): Send {
  const send: Send = (flow, text, failed) => {
    const { transport, via = mesh.pod } = flow;
    // A datagram need not wait for a pod that has stalled.
    const isThrough = via !== mesh.pod && !(transport === 'UDP' && stalled.has(via));
    if (isThrough && peers.emit(via, flow, text)) return;
    // An ACK has no transaction that would repeat it.
    const repeat = (): void => {
      const again = fallbackOf(flow, text);
      if (again) send(again.flow, again.text);
    };
    if (flow.otherwise) process.nextTick(failed ?? repeat);
    // If the pod with that socket is gone, a socket of this pod may still reach the receiver of a response.
    else wire.send(flow, text, failed ?? (hasFallback(flow) ? repeat : undefined));
  };
  return send;
}
