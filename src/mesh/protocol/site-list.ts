import { list, shape, text, uint, type Decoded } from '../../common/codec.ts';
import { fnv1a } from '../../common/fnv.ts';

/** The version of a site's list. Only lists of the same site and origin can be compared. */
export interface ListNumber {
  term: number;
  revision: number;
}

/** Why a list is not in force, or what else is wrong with a site. */
export interface SiteProblem {
  site: string;
  kind: 'claimed' | 'collision' | 'invalid' | 'timing';
  why: string;
}

/** The most pods in the placement of a shard. */
export const MAX_PLACEMENT = 8;
const MAX_PODS = 200;
const MAX_SHARDS = 1024;
/** Leaves room among the shards that a pod can keep for those that no list names any more. */
const MAX_SHARDS_OF_ALL = 3072;
/** Limit on all texts of a list together, so that the list fits into a frame. */
const MAX_CHARACTERS = 512 * 1024;
const MAX_TEXT_LENGTH = 300;

/** A proxy of a site. */
const listedPod = shape({
  pod: [1, text],
  /** host:port of its mesh listener. */
  mesh: [2, text],
  node: [3, text],
  zone: [4, text],
});

/** A shard whose home is the site. */
const listedShard = shape({ shard: [1, text], group: [2, text], placement: [3, list(text)] });

/** The pods and shards of one site, as its operator has numbered them (protocol §11). */
export const siteList = shape({
  site: [1, text],
  /** Identifies the SipCluster that the list comes from. */
  origin: [2, text],
  term: [3, uint],
  revision: [4, uint],
  pods: [5, list(listedPod)],
  shards: [6, list(listedShard)],
});
export type SiteList = Decoded<typeof siteList>;

/** Positive if `a` is the newer one. */
export function compareLists(a: ListNumber, b: ListNumber): number {
  return a.term - b.term || a.revision - b.revision;
}

/** Whether a list names this pod. */
export function namesPod(given: SiteList | undefined, pod: string): boolean {
  return given?.pods.some((each) => each.pod === pod) === true;
}

/** Whether two lists of a site differ only in their numbers. */
export function hasSameContent(a: SiteList, b: SiteList): boolean {
  return a === b || (a.origin === b.origin && contentOf(a) === contentOf(b));
}

function contentOf({ pods, shards }: SiteList): string {
  return JSON.stringify([
    pods.map(({ pod, mesh, node, zone }) => [pod, mesh, node, zone]),
    shards.map(({ shard, group, placement }) => [shard, group, placement]),
  ]);
}

/** The rule or limit that a list breaks by itself; undefined if there is none. */
export function faultOf(given: SiteList): string | undefined {
  const { site, pods, shards } = given;
  if (pods.length > MAX_PODS) return `it has more than ${String(MAX_PODS)} pods`;
  if (shards.length > MAX_SHARDS) return `it has more than ${String(MAX_SHARDS)} shards`;
  if (isTooLong(given)) return 'its names are too long';
  const names = new Set(pods.map(({ pod }) => pod));
  if (names.size < pods.length || names.has('')) return 'it names a pod twice, or one without a name';
  for (const { shard, placement } of shards) {
    if (!shard.startsWith(`${site}-`)) return `the name of shard ${shard} does not begin with ${site}-`;
    if (placement.length > MAX_PLACEMENT) return `the placement of ${shard} is too long`;
    const stranger = placement.find((pod) => !names.has(pod));
    if (stranger !== undefined) return `it places ${shard} on ${stranger}, which is not a pod of the site`;
  }
  return undefined;
}

function isTooLong({ site, origin, pods, shards }: SiteList): boolean {
  const texts = [
    site,
    origin,
    ...pods.flatMap(({ pod, mesh, node, zone }) => [pod, mesh, node, zone]),
    ...shards.flatMap(({ shard, group, placement }) => [shard, group, ...placement]),
  ];
  const characters = texts.reduce((sum, each) => sum + each.length, 0);
  return characters > MAX_CHARACTERS || texts.some((each) => each.length > MAX_TEXT_LENGTH);
}

/** Why a list cannot be in force beside the voters and the lists of the other sites; undefined if it can. */
export function collisionOf(
  given: SiteList,
  others: readonly SiteList[],
  isVoter: (pod: string) => boolean,
): string | undefined {
  const sites = new Map(others.flatMap(({ site, pods }) => pods.map(({ pod }) => [pod, site] as const)));
  for (const { pod } of given.pods) {
    if (isVoter(pod)) return `pod ${pod} has the name of a voter`;
    const site = sites.get(pod);
    if (site !== undefined) return `pod ${pod} is also in the list of ${site}`;
  }
  // Tokens name a shard by the hash of its name, so no two shards may have the same hash.
  const byHash = new Map(others.flatMap(({ shards }) => shards.map(({ shard }) => [fnv1a(shard), shard])));
  for (const { shard } of given.shards) {
    const other = byHash.get(fnv1a(shard));
    if (other === shard) return `shard ${shard} is listed twice; rename one of them`;
    if (other !== undefined) return `shards ${shard} and ${other} have the same hash; rename one of them`;
    byHash.set(fnv1a(shard), shard);
  }
  return byHash.size > MAX_SHARDS_OF_ALL
    ? `all sites together would have more than ${String(MAX_SHARDS_OF_ALL)} shards`
    : undefined;
}
