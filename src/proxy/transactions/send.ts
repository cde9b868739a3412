import {
  GATEWAY_HOST,
  withGatewayContact,
  withWriterAddress,
} from '../../dialog/addresses/gateway-address.ts';
import type { LegHop } from '../../dialog/addresses/hop.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { GatewayPods } from '../cluster/reach/gateway-pods.ts';
import type { LocalGateways } from '../cluster/reach/local-gateways.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { ReachTable } from '../cluster/reach/reach-table.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Flow, Send } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import { isBound } from '../transport/path.ts';
import type { Wire } from '../transport/wire.ts';

export interface SendParts {
  readonly gateways: GatewayPods;
  readonly listeners: Listeners;
  readonly localGateways: LocalGateways;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly reach: ReachTable;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
  readonly wire: Wire;
}

/** How the pod sends every SIP message: through the pod that has the socket of its flow, which as a rule is this one. */
export function newSend(parts: SendParts): Send {
  const { gateways, mesh, wire } = parts;
  return (given, text, failed) => {
    const isBeyondReach = gateways.isBeyondReach(given);
    // The registration may have moved since the transaction began.
    const isRouted =
      gateways.registered.accounts.has(given.target) && !isBeyondReach && !text.startsWith('SIP/2.0 ');
    const flow = isRouted ? gateways.registered.route(given) : given;
    if (isBeyondReach ? sendThroughGateway(parts, flow, text) : sendWithinSite(parts, flow, text)) return;
    const needsOtherPod = isBeyondReach || (flow.via !== undefined && isBoundElsewhere(flow, mesh.pod));
    // If the pod with that socket is gone, a socket of this pod may still reach the receiver of a response.
    if (!needsOtherPod) wire.send(flow, text, failed);
    else if (failed) process.nextTick(failed);
  };
}

/** Hands a message to another pod if its flow needs one. Returns false if no other pod has taken it. */
function sendWithinSite(parts: SendParts, flow: Flow, text: string): boolean {
  const { gateways, reach } = parts;
  const { via, way } = flow;
  const mayNeedGateway =
    reach.judged.size > 0 ||
    way !== undefined ||
    (via !== undefined && gateways.registered.accounts.size > 0);
  if (mayNeedGateway && sendThroughSitePod(parts, flow, text)) return true;
  return via !== undefined && sendThroughPod(parts, via, flow, text);
}

function isBoundElsewhere(flow: Flow, self: string): boolean {
  return flow.via !== self && isBound(flow);
}

/**
 * Sends through a pod of this site that has registered at the server or has a better path to it, if need be with the
 * Contact of that pod. The Via stays, so a transaction can change its way at any retransmission. False if the message
 * takes its usual way.
 */
function sendThroughSitePod(
  { gateways, listeners, localGateways, mesh, messenger }: SendParts,
  given: Flow,
  text: string,
): boolean {
  const isResponse = text.startsWith('SIP/2.0 ');
  const flow = isResponse ? given : localGateways.route(given);
  const { listener, transport, via = mesh.pod } = flow;
  if (via === mesh.pod) {
    const second = isResponse ? localGateways.forResponse(flow) : undefined;
    if (second !== undefined) messenger.emit(second, flow, text);
    return false;
  }
  if (!mesh.isAlive(via)) return false;
  if (flow.way === 'transit')
    return messenger.emit(via, flow, text, { written: GATEWAY_HOST, mayConnect: true });
  if (!localGateways.isMissed(flow) && !gateways.registered.leadsThroughGateway(flow)) return false;
  const written = withGatewayContact(text, listeners.hop(listener, transport));
  return messenger.emit(via, flow, written.text, {
    written: written.hostPort,
    mayConnect: flow.way === 'detour',
  });
}

/**
 * Hands a message to the pod `via`. False if this pod has to send it itself, as it does with a datagram if `via` has
 * stalled.
 */
function sendThroughPod(
  { mesh, messenger, stalled }: SendParts,
  via: string,
  flow: Flow,
  text: string,
): boolean {
  if (via === mesh.pod) return false;
  if (flow.transport !== 'UDP' || !stalled.has(via)) return messenger.emit(via, flow, text);
  // The stalled pod still gets a final response, or it would handle the request again when it wakes up.
  if (/^SIP\/2.0 [2-6]/.test(text)) messenger.emit(via, flow, text);
  return false;
}

/**
 * Sends to a private address of another site through a pod of that site. No socket of this pod will do, since the same
 * address may be a stranger's here (protocol §11). False if sending has failed.
 */
function sendThroughGateway(
  { gateways, listeners, mesh, messenger, runtime }: SendParts,
  flow: Flow,
  text: string,
): boolean {
  const { listener, transport, via = '' } = gateways.route(flow);
  const hop = listeners.hop(listener, transport);
  const written = hop?.sentBy ?? '';
  const mayConnect = !isBound(flow) && flow.site !== undefined;
  const isAlive = mesh.isAlive(via);
  if (isAlive && messenger.emit(via, flow, forGateway(text, hop), { written, mayConnect })) return true;
  if (!isBound(flow)) runtime.metrics.drops.inc({ reason: 'other_site' });
  // Over UDP this is no failure: the message is retransmitted, and the stream to the gateway may be back by then.
  return isAlive && transport === 'UDP' && !isBound(flow);
}

function forGateway(text: string, hop: LegHop | undefined): string {
  if (hop === undefined || hop.contact === hop.sentBy) return text;
  const message = parseMessage(text);
  return message instanceof SipMessage ? withWriterAddress(message, hop) : text;
}
