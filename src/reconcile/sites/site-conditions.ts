import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { ClusterSites } from '../../schema/resources/cluster-sites.ts';
import { establishedAtMs, isEstablished } from '../views/evidence.ts';
import { listed } from '../status/listed.ts';
import { timeOf } from '../views/pod-view.ts';
import { fillEndsAtMs } from './site-readiness.ts';
import { answering, hearsVoters, knownMembers, votersHeardBy } from './site-reports.ts';
import { remoteCopies, siteStatuses } from './site-status.ts';
import { conditionIn, type Finding } from '../status/status.ts';
import type { World } from '../views/world.ts';

/** After a move or the start of a pod, a remote copy has this long to become complete. */
const COPY_LIMIT_MS = 15_000;

const NOT_KNOWN_YET = {
  status: 'Unknown',
  reason: 'PodsStarting',
  message: 'no pod of this site has been running for long enough to tell',
} as const;

/** The conditions that only a cluster with sites has. */
export function siteFindings(world: World): Finding[] {
  const { sites } = world.spec;
  if (sites === undefined) return [];
  return [
    connectedFinding(world),
    copiesFinding(world, sites),
    agreeFinding(world),
    drainedFinding(world, sites),
  ];
}

/** The condition Quorum of a cluster with sites. */
export function votersFinding(world: World, { voters }: ClusterSites): Finding {
  const type = 'Quorum';
  const pods = answering(world.pods);
  const heard = Math.max(0, ...pods.map(votersHeardBy));
  const message = `the pods hear ${heard} of ${voters.length} voters`;
  if (pods.some(hearsVoters)) return { type, status: 'True', reason: 'AsDesired', message };
  if (!canTell(world, type)) return { type, ...NOT_KNOWN_YET };
  return {
    type,
    status: 'False',
    reason: 'MajorityLost',
    message: `${message}: no shard can move or fail over, and no pod with shards is replaced`,
  };
}

/** When the passing of time alone changes these conditions. */
export function siteDueTimes({ observed, pods, spec }: World): number[] {
  if (spec.sites === undefined) return [];
  const { status } = observed.cluster;
  const copies = conditionIn(status?.conditions, 'RemoteCopies');
  return [
    ...pods.filter(({ ready }) => ready).map(establishedAtMs),
    fillEndsAtMs(status),
    copies?.status === 'Unknown' ? timeOf(copies.lastTransitionTime) + COPY_LIMIT_MS : Infinity,
  ];
}

/** A pod that has just started hears nobody yet, so it only confirms a condition that is False already. */
function canTell(world: World, type: Finding['type']): boolean {
  const wasFalse = conditionIn(world.observed.cluster.status?.conditions, type)?.status === 'False';
  return answering(world.pods).some((pod) => wasFalse || isEstablished(pod, world));
}

function connectedFinding(world: World): Finding {
  const type = 'SitesConnected';
  const sites = siteStatuses(world) ?? [];
  const silent = sites.filter(({ alivePods, own, pods }) => !own && pods > 0 && alivePods === 0);
  const voteless = [...knownMembers(world.pods).values()].filter(
    ({ alive, role, voter }) => role === 'witness' && alive && !voter,
  );
  const problems = [
    ...silent.map(({ name }) => `no pod of site ${name} is heard`),
    ...sites.filter(({ voterHeard }) => !voterHeard).map(({ name }) => `the voter of ${name} is not heard`),
    ...voteless.map(({ pod }) => `${pod} has no vote: if it has lost its volume, raise rosterNumber`),
  ];
  if (problems.length === 0)
    return { type, status: 'True', reason: 'AsDesired', message: 'all voters and sites are heard' };
  if (!canTell(world, type)) return { type, ...NOT_KNOWN_YET };
  const reason = silent.length > 0 ? 'SiteUnreachable' : 'VoterUnreachable';
  return { type, status: 'False', reason, message: problems.join('; ') };
}

function copiesFinding(world: World, { remoteCopies: wanted }: ClusterSites): Finding {
  const type = 'RemoteCopies';
  if (wanted === 0)
    return { type, status: 'Unknown', reason: 'NoStandbyPossible', message: 'sites.remoteCopies is 0' };
  const { copied, uncopied } = remoteCopies(world);
  if (copied.length === 0 && !canTell(world, type)) return { type, ...NOT_KNOWN_YET };
  if (uncopied.length === 0)
    return {
      type,
      status: 'True',
      reason: 'AsDesired',
      message: 'every shard here has a copy in another site',
    };
  const before = conditionIn(world.observed.cluster.status?.conditions, type);
  const isLate =
    before?.status === 'False' ||
    (before?.status === 'Unknown' && world.nowMs >= timeOf(before.lastTransitionTime) + COPY_LIMIT_MS);
  const message = `no complete copy in another site: ${listed(uncopied)}`;
  return { type, status: isLate ? 'False' : 'Unknown', reason: 'RemoteCopyMissing', message };
}

function agreeFinding({ observed, pods }: World): Finding {
  const type = 'SitesAgree';
  const statuses = answering(pods).flatMap(({ report }) => report?.status ?? []);
  const conflict = statuses.find(({ roster }) => roster.conflict);
  if (conflict !== undefined) {
    const message = `roster ${conflict.roster.number} has other voters elsewhere: list the same in all SipClusters and voters, and raise rosterNumber`;
    return { type, status: 'False', reason: 'RosterConflict', message };
  }
  const problems = statuses
    .flatMap(({ lists }) => lists?.problems ?? [])
    .map(({ site, why }) => `${site}: ${why}`);
  if (problems.length > 0)
    return { type, status: 'False', reason: 'ListConflict', message: listed([...new Set(problems)].sort()) };
  const { key } = ANNOTATIONS.newRoster;
  if ((observed.cluster.metadata.annotations?.[key] ?? '') !== '') {
    const message = `${key} has no effect with sites, because two sites could each reset. Remove it. If most voters are off for good, raise sites.rosterNumber and sites.rosterResets in the remaining SipClusters and voters`;
    return { type, status: 'False', reason: 'ResetRefused', message };
  }
  return {
    type,
    status: 'True',
    reason: 'AsDesired',
    message: 'all sites have the same voters, and valid lists',
  };
}

function drainedFinding({ pods }: World, { drainTo }: ClusterSites): Finding {
  const type = 'SiteDrained';
  const drains = answering(pods).flatMap(({ report }) => report?.status.siteDrain ?? []);
  const [first] = drains;
  if (drainTo === undefined)
    return { type, status: 'False', reason: 'SiteInService', message: 'sites.drainTo is not set' };
  if (first === undefined)
    return { type, status: 'Unknown', reason: 'SiteDraining', message: 'no pod has begun the drain yet' };
  if (first.to === '')
    return {
      type,
      status: 'False',
      reason: 'DrainImpossible',
      message: first.problem ?? 'no site takes calls',
    };
  const shards = Math.max(...drains.map((each) => each.shards));
  const calls = Math.max(...drains.map((each) => each.calls));
  const to = `${first.to}${first.problem === undefined ? '' : ` (${first.problem})`}`;
  if (shards + calls === 0)
    return {
      type,
      status: 'True',
      reason: 'AsDesired',
      message: `drained to ${to}: no call needs this site`,
    };
  const message = `draining to ${to}: ${shards} shards are here, and ${calls} calls need this site`;
  return { type, status: 'Unknown', reason: 'SiteDraining', message };
}
