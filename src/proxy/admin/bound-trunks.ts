import { sortedBy } from '../../common/order.ts';
import { isSecure } from '../../common/transport.ts';
import type { Leg } from '../../dialog/record/record.ts';
import type { BoundTrunk } from '../../schema/reports/contact-report.ts';
import type { Core } from '../calls/core.ts';
import { isPhoneLeg } from '../routing/next-hop/phone-leg.ts';

const MAX_LISTED = 10;

export type BoundTrunksParts = Pick<Core, 'calls' | 'nextHops' | 'reach' | 'routes'>;

/** The trunks with the most calls that would lose their signalling together with the connection that the trunk has opened. */
export function boundTrunks(parts: BoundTrunksParts): BoundTrunk[] {
  const found = new Map<string, BoundTrunk>();
  for (const { phase, record } of parts.calls.values())
    for (const leg of phase.name === 'up' ? record.legs : []) {
      if (leg.transport === 'UDP' || !needsConnection(leg, parts)) continue;
      const { listener, peer, target, transport } = leg;
      const key = [listener, target || peer.address, transport].join(' ');
      const trunk = found.get(key) ?? { listener, target, address: peer.address, transport, calls: 0 };
      trunk.calls++;
      found.set(key, trunk);
    }
  return sortedBy([...found.values()], ({ calls }) => [-calls]).slice(0, MAX_LISTED);
}

/**
 * Whether a trunk's leg can be reached only over the connection that the trunk has opened. Without a target, a pod
 * cannot open TLS: it has no name to verify and no certificate to show. With a target, the checks tell whether the
 * trunk accepts connections.
 */
function needsConnection(leg: Leg, { nextHops, reach, routes }: BoundTrunksParts): boolean {
  if (leg.connectedTo === '' || isPhoneLeg(leg, routes)) return false;
  if (leg.target === '') return isSecure(leg.transport) || nextHops.isAwaited(leg);
  const rows = reach
    .keysOfTarget(leg.target)
    .flatMap((key) => reach.get(key) ?? [])
    .filter(({ dependency, entry }) => dependency.flow?.transport !== 'UDP' && entry.state !== 'unknown');
  if (rows.length === 0) return nextHops.isAwaited(leg);
  return rows.every((row) => row.entry.state === 'silent' && !reach.isBroken(row) && !row.hasConnected);
}
