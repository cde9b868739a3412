import { sortedBy } from './order.ts';
import { Tally } from './tally.ts';

/** The part of a static config that decides where its shards belong. */
export interface PlacedConfig {
  readonly placement: Readonly<Record<string, string>>;
  readonly roster: { readonly members: readonly Member[] };
  readonly shardGroups?: Readonly<Record<string, string>>;
  readonly shards: readonly string[];
}

interface Member {
  readonly pod: string;
  readonly role: string;
  readonly site?: string | undefined;
}

interface Placed {
  readonly group: string;
  readonly pod: string;
  readonly site: string;
}

/**
 * The first owner of each shard in a static cluster with sites; its site is the shard's home. New calls stay in their site, so the shards of
 * each group are dealt out to the sites in equal numbers, however many pods those have. Empty without sites.
 */
export function firstOwners(config: PlacedConfig): Map<string, Placed> {
  const { placement, roster, shardGroups = {}, shards } = config;
  const members = roster.members.flatMap(({ pod, role, site }) =>
    role === 'proxy' && site !== undefined ? [{ pod, site }] : [],
  );
  const proxies = sortedBy(members, ({ pod, site }) => [site, pod]);
  const counts = new Tally();
  const keysOf = ({ group, pod, site }: Placed): string[] =>
    [site, `${site} ${pod}`].flatMap((place) => [`${place}\n${group}`, place]);
  const placed = new Map<string, Placed>();
  const isPinned = (shard: string): boolean => proxies.some(({ pod }) => pod === placement[shard]);
  for (const shard of sortedBy(shards, (each) => [!isPinned(each), each])) {
    const group = shardGroups[shard] ?? '';
    const places = proxies
      .filter(({ pod }) => !isPinned(shard) || pod === placement[shard])
      .map((proxy) => ({ ...proxy, group }));
    const [best] = sortedBy(places, (place) => keysOf(place).map((key) => counts.countOf(key)));
    if (best === undefined) break;
    placed.set(shard, best);
    for (const key of keysOf(best)) counts.add(key, 1);
  }
  return placed;
}

/** One line for each site that has proxies, and no shard of a group. */
export function sitesWithoutShards(config: PlacedConfig): string[] {
  const placed = [...firstOwners(config).values()];
  const sites = config.roster.members.flatMap(({ role, site }) => (role === 'proxy' ? (site ?? []) : []));
  return [...new Set(placed.map(({ group }) => group))].flatMap((group) =>
    [...new Set(sites)]
      .filter((site) => !placed.some((each) => each.site === site && each.group === group))
      .map(
        (site) =>
          `site ${site} has no shard${group && ` of group ${group}`}, so it passes such calls to other sites; add shards, or change placement`,
      ),
  );
}
