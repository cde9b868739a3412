import { isIP } from 'node:net';
import { isPrivateAddress, plainAddress, subscriberOf } from '../../common/ip-address.ts';
import { SIP_PORT, type Transport } from '../../common/transport.ts';
import type { RequestSource } from '../../dialog/record/apply.ts';
import type { LegStart } from '../../dialog/record/call-start.ts';
import type { Leg } from '../../dialog/record/record.ts';
import type { Reach } from '../../schema/config/proxy-config.ts';
import { isGroupAddress, parseMessage, SipMessage, type Via } from '../../sip/index.ts';

/** Names that DNS cannot resolve (RFC 2606 §2, RFC 6762 §3). Kubernetes resolves names with more labels before `local`. */
const UNKNOWN_TO_DNS = /\.invalid$|^[^.]+\.local$/;

/**
 * Where a message came from and how to answer it: a listener's socket or connection, of this pod or of `via`. Messages may
 * share this object, so do not change it.
 */
export interface Flow {
  listener: string;
  transport: Transport;
  /** Literal address of the far end. */
  address: string;
  port: number;
  /** The pod that has the socket; this one if left out. */
  via?: string;
  /**
   * How a request deals with a broken path. `transit`: it leaves through `via`. `detour`: it also has the Contact of that pod. `direct`: it
   * tries the path.
   */
  way?: 'detour' | 'direct' | 'transit';
  /** At a listener with a floating address, whether a datagram has arrived there or at the machine's own address. */
  socket?: 'floating' | 'own';
  /** The site that the address belongs to. If left out, a private address belongs to the site of the pod with the socket. */
  site?: string;
  /** Name of the target whose settings apply to this flow. Each target has its own TLS connections and WebSockets. */
  target?: string;
  /** `sharedSource` of the leg. The caller who has named the far end may be another customer of that target. */
  sharedSource?: string;
  /** The host name that was resolved to `address`, if any. A new TLS connection needs a certificate for that name. */
  serverName?: string;
  /** The account whose password the request on this flow has proven. */
  login?: string;
  /** The address of record for which the sender of a request has sent a REGISTER over this flow. */
  registeredAs?: string;
  /** A fingerprint of the password that a REGISTER has proven, so that its binding ends when the password changes. */
  passwordStamp?: string;
}

/** Sends one message along a flow; `failed` is called at most once, if a transport reports that it could not be sent. */
export type Send = (flow: Flow, text: string, failed?: () => void) => void;

/**
 * Where responses to a request go: over UDP to the port of its sent-by (RFC 3261 §18.2.2). They go to its source port if it has rport
 * (RFC 3581), or its sender is behind a NAT. `reach` is that of the listener.
 */
export function responseFlow({ method, via }: SipMessage, flow: Flow, reach: Reach): Flow {
  if (flow.transport !== 'UDP' || !via) return flow;
  // Access rights depend on the address of a flow, so only an OPTIONS may change that address by maddr.
  const address = method === 'OPTIONS' && hasUsableMaddr(via, flow) ? via.maddr : flow.address;
  const port = via.port ?? SIP_PORT;
  if (address !== flow.address) return { ...flow, address, port };
  if (via.rport !== undefined || port === flow.port) return flow;
  const isTranslated = reach === 'Auto' ? isOtherHost(via.host, address) : reach === 'Source';
  return isTranslated ? flow : { ...flow, port };
}

/** Whether the host of a Via is not the source of its request. A name may stand for the source, unless DNS cannot know it. */
export function isOtherHost(host: string, source: string): boolean {
  return isIP(host) === 0 ? UNKNOWN_TO_DNS.test(host) : plainAddress(host) !== plainAddress(source);
}

/**
 * The flow to the sent-by of a response's top Via, if only its port differs from that of `flow`, as after a translation on the way to a
 * Service (design §5). Undefined for a public address: there, the port may belong to another device behind the same NAT.
 */
export function sentByFlow(response: string, flow: Flow): Flow | undefined {
  if (flow.transport !== 'UDP' || !isPrivateAddress(flow.address)) return undefined;
  const message = parseMessage(response);
  const via = message instanceof SipMessage ? message.via : undefined;
  const port = via?.port ?? SIP_PORT;
  return via?.host === flow.address && port !== flow.port ? { ...flow, port } : undefined;
}

/** Whether maddr is another host in the network of the sender. Otherwise a sender could direct responses to anyone. */
function hasUsableMaddr({ maddr }: Via, { address }: Flow): boolean {
  return (
    maddr !== '' && isIP(maddr) !== 0 && !isGroupAddress(maddr) && networkOf(maddr) === networkOf(address)
  );
}

/** The first 64 bits of an IPv6 address, and 24 of an IPv4 address. */
function networkOf(address: string): string {
  return subscriberOf(address).replace(/\.\d+$/, '');
}

/**
 * Whether a retransmission over UDP has come from the same host, but through another pod or port. A load balancer has
 * then dropped the first flow, which may lead nowhere. Another host does not count, since a sender could direct
 * responses to anyone.
 */
export function isOtherWay(repeat: Flow, first: Flow): boolean {
  if (repeat.transport !== 'UDP' || first.transport !== 'UDP') return false;
  const isSameHost = repeat.address === first.address && repeat.listener === first.listener;
  return isSameHost && (repeat.port !== first.port || repeat.via !== first.via);
}

/** The flow to one side of a call. */
export function flowTo(leg: LegStart): Flow {
  const { connectedTo = '', listener, peer, serverName = '', site = '', target = '', transport } = leg;
  const flow: Flow = { listener, transport, address: peer.address, port: peer.port };
  if (connectedTo !== '') flow.via = connectedTo;
  if (site !== '') flow.site = site;
  if (leg.login) flow.login = leg.login;
  if (leg.registeredAs) flow.registeredAs = leg.registeredAs;
  if (target !== '') flow.target = target;
  if (leg.sharedSource) flow.sharedSource = leg.sharedSource;
  if (serverName !== '') flow.serverName = serverName;
  return flow;
}

/** The side of a call whose endpoint has sent a message over this flow of pod `self`. */
export function legAt(flow: Flow, self: string): LegStart & { connectedTo: string } {
  const { address, listener, login, port, registeredAs, transport, via = self } = flow;
  return {
    listener,
    login,
    registeredAs,
    transport,
    peer: { address, port },
    connectedTo: transport === 'UDP' ? '' : via,
  };
}

/** The source of a request that this pod has got over a flow, as the leg of its sender stores it. */
export function sourceOf(
  flow: Flow,
  leg: Leg,
  mesh: { readonly pod: string; isUp(pod: string): boolean },
): RequestSource {
  const { connectedTo, listener, peer, transport } = legAt(flow, mesh.pod);
  if (listener !== leg.listener) return { connectedTo: '', isAside: peer.address !== leg.peer.address, peer };
  const receiver = flow.via ?? mesh.pod;
  const staysBound = mesh.isUp(leg.connectedTo) && isOverSameFlow(flow, leg, receiver);
  return { connectedTo: staysBound ? leg.connectedTo : connectedTo, peer, receiver, transport };
}

/**
 * Whether a request over UDP leaves its leg bound to the pod `leg.connectedTo`. A phone sends to any pod, but its NAT is
 * kept open only for that pod, which is therefore the first to see a new port.
 */
function isOverSameFlow({ address, port, transport }: Flow, leg: Leg, receiver: string): boolean {
  if (transport !== 'UDP' || leg.transport !== 'UDP') return false;
  return receiver === leg.connectedTo || (address === leg.peer.address && port === leg.peer.port);
}
