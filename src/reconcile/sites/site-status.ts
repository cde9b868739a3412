import { siteOfVoter, voterOf } from '../../common/voter-names.ts';
import type { MemberStatus, ShardStatus } from '../../schema/reports/pod-report.ts';
import type { SiteStatus } from '../../schema/status/site-status-schema.ts';
import { compareText } from '../../common/order.ts';
import { answering, knownMembers } from './site-reports.ts';
import type { World } from '../views/world.ts';

/** `status.sites`: the sites in the spec, and the sites that pods know from a newer roster; undefined without sites. */
export function siteStatuses(world: World): SiteStatus[] | undefined {
  const { sites } = world.spec;
  if (sites === undefined) return undefined;
  const members = knownMembers(world.pods);
  const voters = [...members.values()].filter(({ role }) => role === 'witness');
  const names = [
    ...sites.voters.map(({ site }) => site),
    ...voters.flatMap(({ pod }) => siteOfVoter(pod) ?? []),
  ];
  const shards = newestShards(world);
  return [...new Set(names)].sort(compareText).map((name) => {
    const own = shards.filter(({ home }) => home === name);
    const places = own.flatMap(({ owner }) => siteOfLiving(owner, members, world) ?? []);
    return {
      name,
      voterHeard: members.get(voterOf(name))?.alive === true,
      // Server-side apply turns a map that has become empty into null, which the API server then refuses.
      ...(places.length > 0 && { shardsAt: countBySite(places) }),
      ...(name === sites.self ? ownSite(world) : { ...otherSite(name, members), shards: own.length }),
    };
  });
}

/**
 * The shards that the pods of this site own, whatever their home site, split by whether they have a complete replica in
 * another site.
 */
export function remoteCopies({ pods, spec }: World): { copied: string[]; uncopied: string[] } {
  const members = knownMembers(pods);
  const isRemote = (member: string): boolean => {
    const found = members.get(member);
    return found?.alive === true && found.site !== spec.sites?.self;
  };
  const owned = answering(pods).flatMap(
    ({ report }) => report?.status.shards.filter(({ role }) => role === 'owner') ?? [],
  );
  const copied = new Set(
    owned.filter((each) => each.standbysInSync.some(isRemote)).map(({ shard }) => shard),
  );
  const uncopied = new Set(owned.map(({ shard }) => shard).filter((shard) => !copied.has(shard)));
  return { copied: [...copied], uncopied: [...uncopied].sort(compareText) };
}

function ownSite(world: World): Omit<SiteStatus, 'name' | 'voterHeard' | 'shardsAt'> {
  const { pods, shards, spec } = world;
  const drainTo = spec.sites?.drainTo;
  return {
    own: true,
    pods: pods.filter(({ dead }) => !dead).length,
    alivePods: answering(pods).length,
    shards: shards.length,
    remoteCopiesInSync: remoteCopies(world).copied.length,
    ...(drainTo !== undefined && { drainTo }),
  };
}

function otherSite(
  name: string,
  members: ReadonlyMap<string, MemberStatus>,
): Pick<SiteStatus, 'own' | 'pods' | 'alivePods'> {
  const pods = [...members.values()].filter(({ role, site }) => role === 'proxy' && site === name);
  return { own: false, pods: pods.length, alivePods: pods.filter(({ alive }) => alive).length };
}

/** Each shard of any site, from the report with its highest epoch. */
function newestShards({ pods }: World): ShardStatus[] {
  const newest = new Map<string, ShardStatus>();
  for (const { report } of answering(pods))
    for (const each of report?.status.shards ?? [])
      if (each.epoch > (newest.get(each.shard)?.epoch ?? -1)) newest.set(each.shard, each);
  return [...newest.values()];
}

function siteOfLiving(
  member: string,
  members: ReadonlyMap<string, MemberStatus>,
  { pods, spec }: World,
): string | undefined {
  if (answering(pods).some((pod) => pod.member === member)) return spec.sites?.self;
  const found = members.get(member);
  return found?.alive === true ? found.site : undefined;
}

function countBySite(sites: readonly string[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const site of sites.toSorted(compareText)) counts.set(site, (counts.get(site) ?? 0) + 1);
  return Object.fromEntries(counts);
}
