import { byName } from '../../common/by-name.ts';
import { isSecure, socketProtocol, type Transport } from '../../common/transport.ts';
import { calledTargets, listenersByTarget, tableListeners, type Redirecting } from './called-targets.ts';
import type { DocumentPosition } from '../base/document-position.ts';

type Entries<T> = readonly (T | undefined)[] | undefined;

interface Listener {
  readonly name?: string | undefined;
  readonly transports?: Entries<Transport>;
  readonly tls?: object | undefined;
  readonly proxyProtocol?: object | undefined;
}

interface Address {
  readonly transport?: Transport | undefined;
  readonly byDns?: Entries<Transport>;
}

/** What is known of a target. */
export interface Target extends Redirecting {
  readonly addresses?: Entries<Address>;
  readonly service?: object | undefined;
  readonly mediaRelays?: object | undefined;
  readonly register?: { readonly via?: string | undefined } | undefined;
  readonly tls?: object | undefined;
}

/** What is known of a document with routes; fields that could not be read are undefined. */
export interface Transported {
  readonly listeners?: Entries<Listener>;
  readonly targets?: Entries<Target>;
  readonly routes?: Entries<{
    to?: string | undefined;
    overflow?: Entries<string>;
    via?: string | undefined;
  }>;
}

/** Checks the transports of listeners against those of the targets that they send to. */
export function checkTransports(document: Transported, root: DocumentPosition): void {
  checkRoutes(document, root.key('routes'));
  const connecting = tlsSenders(document);
  for (const [index, listener] of (document.listeners ?? []).entries())
    if (listener) checkCertificate(listener, connecting, root.key('listeners').index(index).key('tls'));
}

/** Reports routes whose listener lacks a transport that an address of the target needs: calls to it would be rejected. */
function checkRoutes({ listeners, routes, targets }: Transported, list: DocumentPosition): void {
  const listenersByName = byName(listeners);
  const needs = new Map([...byName(targets)].map(([name, target]) => [name, transportsTo(target)]));
  const calledBy = calledTargets(targets);
  for (const [index, route = {}] of (routes ?? []).entries()) {
    const { via } = route;
    const transports = listenersByName.get(via)?.transports;
    if (via === undefined || transports === undefined) continue;
    for (const name of calledBy(route)) {
      const needed = needs.get(name) ?? [];
      // Every listener can open TLS connections.
      const missing = needed.find((transport) => transport !== 'TLS' && !transports.includes(transport));
      if (missing === undefined) continue;
      const message = `is ${via}, which has no ${missing}, but target ${name} has an address with ${missing}`;
      list.index(index).key('via').tolerate('CONFIG_CONFLICT', message);
    }
  }
}

/** The transports that a target needs, except where DNS chooses them. */
function transportsTo({ addresses = [] }: Target): Transport[] {
  const transports = addresses.flatMap((address) =>
    isChosenByDns(address) ? [] : (address?.transport ?? []),
  );
  return [...new Set(transports)];
}

/** Whether DNS chooses the transport to an address. */
export function isChosenByDns(address: Address | undefined): boolean {
  return (address?.byDns?.length ?? 0) > 1;
}

/** Returns a function that names the listeners that send requests to a target. */
export function sendersIn(document: Transported): (target: Target) => (string | undefined)[] {
  const byTarget = listenersByTarget(document);
  return ({ name, register }) => [...(byTarget.get(name) ?? []), ...(register ? [register.via] : [])];
}

/** Names of the listeners that connect to a target by TLS, and of those that may if DNS says so. */
interface TlsSenders {
  always: Set<string | undefined>;
  byDns: Set<string | undefined>;
}

function tlsSenders(document: Transported): TlsSenders {
  const named = sendersIn(document);
  const byTable = tableListeners(document);
  const sendersTo = (target: Target): (string | undefined)[] => [...named(target), ...byTable];
  const targets = (document.targets ?? []).filter((target) => target !== undefined);
  const always = targets.filter((target) => target.tls !== undefined || transportsTo(target).includes('TLS'));
  const byDns = targets.filter(({ addresses = [] }) => addresses.some(isChosenByDns));
  return { always: new Set(always.flatMap(sendersTo)), byDns: new Set(byDns.flatMap(sendersTo)) };
}

/** TLS without a certificate only connects out, which is a mistake unless there is a target to connect to. */
function checkCertificate(
  { name, tls, transports = [] }: Listener,
  { always, byDns }: TlsSenders,
  at: DocumentPosition,
): void {
  if (tls !== undefined || at.hasProblem() || !transports.includes('TLS')) return;
  const hasOnlyTls = !transports.includes('UDP') && !transports.includes('TCP');
  if (always.has(name) || (hasOnlyTls && byDns.has(name))) return;
  at.problem(
    'CONFIG_REQUIRED',
    'is missing: TLS needs a certificate, unless the listener only connects to targets',
  );
}

/** Reports a listener that lacks the certificate for WSS, or has one that none of its transports uses. */
export function checkTls({ tls, transports = [] }: Listener, listener: DocumentPosition): void {
  const at = listener.key('tls');
  if (at.hasProblem() || listener.key('transports').hasProblem()) return;
  if (tls === undefined && transports.includes('WSS'))
    at.problem('CONFIG_REQUIRED', 'is missing: WSS needs a certificate');
  else if (tls !== undefined && !transports.some((each) => each !== undefined && isSecure(each)))
    at.problem('CONFIG_CONFLICT', 'is only for listeners with TLS or WSS in their transports');
}

/** Reports a listener that expects the PROXY protocol, but takes no connections. */
export function checkProxyProtocol(
  { proxyProtocol, transports }: Listener,
  listener: DocumentPosition,
): void {
  if (
    proxyProtocol === undefined ||
    listener.key('transports').hasProblem() ||
    protocolsOf(transports).has('TCP')
  )
    return;
  listener
    .key('proxyProtocol')
    .problem('CONFIG_CONFLICT', 'is only for listeners with TCP, TLS, WS or WSS in their transports');
}

/** The protocols of the sockets that a listener needs. */
export function protocolsOf(transports: Entries<Transport>): Set<string> {
  return new Set(transports?.flatMap((each) => (each === undefined ? [] : [socketProtocol(each)])));
}
