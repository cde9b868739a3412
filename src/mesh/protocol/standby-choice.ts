import type { Location } from './directory.ts';

/** A pod that could become a standby. */
export interface StandbyCandidate extends Location {
  pod: string;
  /** Whether the shard's placement names it. */
  preferred: boolean;
}

/**
 * Chooses at least `count` standbys and orders them for succession. All preferred pods are taken, since the next owner of a planned move
 * is one of them. The others should not fail together with the owner or with another copy, so pods on other nodes and in other zones
 * come first. `candidates` is sorted by preference.
 */
export function chooseStandbys(
  owner: Location,
  candidates: readonly StandbyCandidate[],
  count: number,
): StandbyCandidate[] {
  const remaining = [...candidates];
  const chosen: StandbyCandidate[] = [];
  const total = Math.max(count, candidates.filter((candidate) => candidate.preferred).length);
  while (chosen.length < total && remaining.length > 0) {
    const costs = remaining.map((candidate) => costOf(candidate, owner, chosen));
    const best = costs.reduce((lowest, cost, index) => (isLess(cost, costs[lowest]) ? index : lowest), 0);
    chosen.push(...remaining.splice(best, 1));
  }
  return chosen;
}

/**
 * Chooses the standbys in the owner's site, followed by those in other sites. If the owner's site has too few pods,
 * remote standbys make up for them, unless `remoteCopies` is 0 (protocol §11).
 */
export function chooseAcrossSites(
  owner: Location,
  { local, remote }: Record<'local' | 'remote', readonly StandbyCandidate[]>,
  { remoteCopies, replicationFactor }: Record<'remoteCopies' | 'replicationFactor', number>,
): StandbyCandidate[] {
  const near = chooseStandbys(owner, local, replicationFactor);
  const count = remoteCopies === 0 ? 0 : Math.max(remoteCopies, replicationFactor - near.length);
  return [...near, ...chooseStandbys(owner, remote, count)];
}

/** Costs in descending importance: not preferred, shares the site with copies, shares the owner's node, shares nodes with copies, shares zones. */
function costOf(candidate: StandbyCandidate, owner: Location, chosen: readonly StandbyCandidate[]): number[] {
  const { node, site, zone, preferred } = candidate;
  const same = (a: string, b: string): boolean => a !== '' && a === b;
  if (preferred) return [0];
  return [
    1,
    chosen.filter((other) => same(site, other.site)).length,
    Number(same(node, owner.node)),
    chosen.filter((other) => same(node, other.node)).length,
    [owner, ...chosen].filter((other) => same(zone, other.zone)).length,
  ];
}

/** Lexicographic order. */
function isLess(cost: readonly number[], than: readonly number[] = []): boolean {
  const differs = cost.findIndex((part, index) => part !== than[index]);
  return differs >= 0 && (cost[differs] ?? 0) < (than[differs] ?? 0);
}
