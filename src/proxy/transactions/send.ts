import { withWriterAddress } from '../../dialog/gateway-address.ts';
import type { LegHop } from '../../dialog/hop.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Gateways } from '../cluster/gateways.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Standings } from '../cluster/standings.ts';
import type { Flow, Send } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import { isBound } from '../transport/path.ts';
import type { Wire } from '../transport/wire.ts';

export interface SendParts {
  readonly gateways: Gateways;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
  readonly standings: Standings;
  readonly wire: Wire;
}

/** How the pod sends every SIP message: through the pod that has the socket of its flow, which as a rule is this one. */
export function newSend(parts: SendParts): Send {
  const { gateways, mesh, standings, wire } = parts;
  return (flow, text, failed) => {
    const via = standings.detours.size === 0 ? flow.via : (flow.via ?? detourOf(standings, flow, text));
    const isBeyondReach = gateways.isBeyondReach(flow);

    if (
      isBeyondReach
        ? sendThroughGateway(parts, flow, text)
        : via !== undefined && sendThroughPod(parts, via, flow, text)
    )
      return;
    const needsOtherPod = isBeyondReach || (flow.via !== undefined && flow.via !== mesh.pod && isBound(flow));
    // If the pod with that socket is gone, a socket of this pod may still reach the receiver of a response.
    if (!needsOtherPod) wire.send(flow, text, failed);
    else if (failed) process.nextTick(failed);
  };
}

/** The exchanges that were open when the pod stepped back end through another pod. Probes stay here, to find out about the repair. */
function detourOf({ detours }: Standings, { address, transport }: Flow, text: string): string | undefined {
  return transport === 'UDP' && !text.startsWith('OPTIONS ') ? detours.get(address) : undefined;
}

/** False if this pod has to send the message itself. A datagram need not wait for a pod that has stalled. */
function sendThroughPod({ mesh, peers, stalled }: SendParts, via: string, flow: Flow, text: string): boolean {
  if (via === mesh.pod) return false;
  if (flow.transport !== 'UDP' || !stalled.has(via)) return peers.emit(via, flow, text);
  // That pod would handle its request again unless it sees the final response.
  if (/^SIP\/2.0 [2-6]/.test(text)) peers.emit(via, flow, text);
  return false;
}

/** The same address may be that of a stranger in this site, so no socket of this pod will do (protocol §11). False if sending has failed. */
function sendThroughGateway(
  { gateways, listeners, mesh, peers, runtime }: SendParts,
  flow: Flow,
  text: string,
): boolean {
  const { listener, transport, via = '' } = gateways.route(flow);
  const hop = listeners.hop(listener, transport);
  const written = hop?.sentBy ?? '';
  const mayConnect = !isBound(flow) && flow.site !== undefined;
  const isAlive = mesh.isAlive(via);
  if (isAlive && peers.emit(via, flow, forGateway(text, hop), { written, mayConnect })) return true;
  if (!isBound(flow)) runtime.metrics.drops.inc({ reason: 'other_site' });
  // A datagram is repeated, and the stream to that pod may be back by then.
  return isAlive && transport === 'UDP' && !isBound(flow);
}

function forGateway(text: string, hop: LegHop | undefined): string {
  if (hop === undefined || hop.contact === hop.sentBy) return text;
  const message = parseMessage(text);
  return message instanceof SipMessage ? withWriterAddress(message, hop) : text;
}
