import { byName } from '../common/by-name.ts';
import { defaultPort, isSecure } from '../common/transport.ts';
import type { DocumentPosition } from './document-position.ts';
import type { TargetAddress } from './target-address.ts';
import { isChosenByDns, sendersIn, type Target, type Transported } from './transport-checks.ts';

/** A target with `tls` is reached only by TLS, also where DNS would choose the transport. Other targets stay as they are. */
export function securedTarget<Given extends { addresses: readonly TargetAddress[]; tls?: object }>(
  target: Given,
): Given {
  return target.tls === undefined ? target : { ...target, addresses: target.addresses.map(securedAddress) };
}

function securedAddress(address: TargetAddress): TargetAddress {
  if (address.byDns?.includes('TLS') !== true) return address;
  return { ...address, port: defaultPort('TLS'), transport: 'TLS', byDns: ['TLS'] };
}

/**
 * Reports targets with `tls` that would get requests in plain text. One that does so in `former`, the spec in force, is tolerated: an
 * upgrade of the operator must not stop a cluster.
 */
export function checkSecuredTargets(
  document: Transported,
  root: DocumentPosition,
  former: Transported = {},
): void {
  const causesOf = plainTextCauses(document);
  const formerCausesOf = plainTextCauses(former);
  const formerTargets = byName(former.targets);
  for (const [index, target] of (document.targets ?? []).entries()) {
    const before = formerTargets.get(target?.name);
    const tolerated = new Set(before === undefined ? [] : formerCausesOf(before));
    for (const cause of target === undefined ? [] : causesOf(target))
      if (!tolerated.has(cause))
        root
          .key('targets')
          .index(index)
          .key('tls')
          .problem('CONFIG_CONFLICT', `has no effect, because ${cause}`);
  }
}

/** Returns a function that says why a target of the document gets requests in plain text in spite of its `tls`, each with the remedy. */
export function plainTextCauses(document: Transported): (target: Target) => string[] {
  const sendersTo = sendersIn(document);
  return (target) => causesFor(target, sendersTo(target).length > 0);
}

function causesFor(target: Target, getsRequests: boolean): string[] {
  if (target.tls === undefined) return [];
  if (target.mediaRelays !== undefined) return ['media relays are reached in plain text: remove tls'];
  // A trunk that only calls in has `tls` for the connections back to its Contact.
  if (!getsRequests) return [];
  if (target.service !== undefined)
    return [
      'a Service is reached in plain text: put its DNS name with ;transport=tls into addresses instead, or remove tls',
    ];
  return (target.addresses ?? []).flatMap((address, index) => {
    const transport = isChosenByDns(address) ? undefined : address?.transport;
    if (transport === undefined || isSecure(transport)) return [];
    const remedy = `write it with ;transport=${transport === 'WS' ? 'wss' : 'tls'}, or remove tls`;
    return [`addresses[${index}] is reached in plain text over ${transport}: ${remedy}`];
  });
}
