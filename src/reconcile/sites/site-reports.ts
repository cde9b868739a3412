import type { MemberStatus, ShardStatus } from '../../schema/reports/pod-report.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import type { PodView } from '../views/pod-view.ts';

// What the pods of a cluster with sites report about other sites and the voters. The operator has no other view of them.

/** The pods whose reports are current. */
export function answering(pods: readonly PodView[]): PodView[] {
  return pods.filter(({ dead, reachable }) => reachable && !dead);
}

/** The members that these pods know, by member id. A member is alive if one of them hears it. */
export function knownMembers(pods: readonly PodView[]): Map<string, MemberStatus> {
  const members = new Map<string, MemberStatus>();
  for (const { report } of answering(pods))
    for (const member of report?.status.members ?? [])
      if (members.get(member.pod)?.alive !== true) members.set(member.pod, member);
  return members;
}

/** Number of the fixed voters that a pod hears, and that have their vote. */
export function votersHeardBy({ report }: PodView): number {
  return (report?.status.members ?? []).filter(
    ({ alive, role, voter }) => role === 'witness' && alive && voter,
  ).length;
}

/** Whether a pod hears a majority of the fixed voters. */
export function hearsVoters(pod: PodView): boolean {
  const { number = 0, majority = 0 } = pod.report?.status.roster ?? {};
  return number > 0 && votersHeardBy(pod) >= majority;
}

/** Whether no shard can change its owner, because the site hears no majority of the fixed voters; false without sites. */
export function isInMinority({ pods, spec }: { pods: readonly PodView[]; spec: SipClusterSpec }): boolean {
  return spec.sites !== undefined && !answering(pods).some(hearsVoters);
}

/** The shards of other sites that a pod owns. */
export function foreignShardsOn({ dead, report }: PodView): ShardStatus[] {
  const site = report?.status.site;
  if (dead || report === undefined || site === undefined) return [];
  return report.status.shards.filter(({ home = site, role }) => role === 'owner' && home !== site);
}

/** Whether a pod is handing its shards to another site, or has done so. */
export function isLeavingSite({ report }: PodView): boolean {
  return (report?.status.siteDrain?.to ?? '') !== '';
}
