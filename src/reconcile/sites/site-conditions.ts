import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { ClusterSites } from '../../schema/resources/cluster-sites.ts';
import { isEstablished } from '../views/evidence.ts';
import { listed } from '../status/listed.ts';
import { timeOf } from '../views/pod-view.ts';
import { answering, hearsVoters, knownMembers, votersHeardBy } from './site-reports.ts';
import { remoteCopies, siteStatuses } from './site-status.ts';
import {
  conditionIn,
  met,
  undecided,
  unmet,
  type ConditionType,
  type Finding,
  type Findings,
} from '../status/status.ts';
import type { World } from '../views/world.ts';

/** After a move or the start of a pod, a remote copy has this long to become complete. */
const COPY_LIMIT_MS = 15_000;

const NOT_KNOWN_YET = undecided(
  'PodsStarting',
  'no pod of this site has been running for long enough to tell',
);

/** The conditions that only a cluster with sites has. */
export function siteFindings(world: World): Findings {
  const { sites } = world.spec;
  if (sites === undefined) return {};
  return {
    SitesConnected: connectedFinding(world),
    RemoteCopies: copiesFinding(world, sites),
    SitesAgree: agreeFinding(world),
    SiteDrained: drainedFinding(world, sites),
  };
}

/** The condition Quorum of a cluster with sites. */
export function votersFinding(world: World, { voters }: ClusterSites): Finding {
  const pods = answering(world.pods);
  const heard = Math.max(0, ...pods.map(votersHeardBy));
  const message = `the pods hear ${heard} of ${voters.length} voters`;
  if (pods.some(hearsVoters)) return met(message);
  if (!canTell(world, 'Quorum')) return NOT_KNOWN_YET;
  return unmet(
    'MajorityLost',
    `${message}: no shard can move or fail over, and no pod with shards is replaced`,
  );
}

/**
 * Whether the pods' reports can decide a condition. A pod that has just started hears nobody yet, so its report only
 * confirms a condition that is False already.
 */
function canTell(world: World, type: ConditionType): boolean {
  const wasFalse = conditionIn(world.observed.cluster.status?.conditions, type)?.status === 'False';
  return answering(world.pods).some((pod) => wasFalse || isEstablished(pod, world));
}

function connectedFinding(world: World): Finding {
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
  if (problems.length === 0) return met('all voters and sites are heard');
  if (!canTell(world, 'SitesConnected')) return NOT_KNOWN_YET;
  const reason = silent.length > 0 ? 'SiteUnreachable' : 'VoterUnreachable';
  return unmet(reason, problems.join('; '));
}

function copiesFinding(world: World, { remoteCopies: wanted }: ClusterSites): Finding {
  if (wanted === 0) return undecided('NoStandbyPossible', 'sites.remoteCopies is 0');
  const { copied, uncopied } = remoteCopies(world);
  if (copied.length === 0 && !canTell(world, 'RemoteCopies')) return NOT_KNOWN_YET;
  if (uncopied.length === 0) return met('every shard here has a replica in another site');
  const before = conditionIn(world.observed.cluster.status?.conditions, 'RemoteCopies');
  const isLate =
    before?.status === 'False' ||
    (before?.status === 'Unknown' &&
      world.clock.hasReached(timeOf(before.lastTransitionTime) + COPY_LIMIT_MS));
  const message = `no complete replica in another site: ${listed(uncopied)}`;
  return { status: isLate ? 'False' : 'Unknown', reason: 'RemoteCopyMissing', message };
}

function agreeFinding({ observed, pods }: World): Finding {
  const statuses = answering(pods).flatMap(({ report }) => report?.status ?? []);
  const conflict = statuses.find(({ roster }) => roster.conflict);
  if (conflict !== undefined) {
    const message = `roster ${conflict.roster.number} has other voters elsewhere: list the same in all SipClusters and voters, and raise rosterNumber`;
    return unmet('RosterConflict', message);
  }
  const problems = statuses
    .flatMap(({ lists }) => lists?.problems ?? [])
    .map(({ site, why }) => `${site}: ${why}`);
  if (problems.length > 0) return unmet('ListConflict', listed([...new Set(problems)].sort()));
  const { key } = ANNOTATIONS.newRoster;
  if ((observed.cluster.metadata.annotations?.[key] ?? '') !== '') {
    const message = `${key} has no effect with sites, because two sites could each reset. Remove it. If most voters are off for good, raise sites.rosterNumber and sites.rosterResets in the remaining SipClusters and voters`;
    return unmet('ResetRefused', message);
  }
  return met('all sites have the same voters, and valid lists');
}

function drainedFinding({ pods }: World, { drainTo }: ClusterSites): Finding {
  const drains = answering(pods).flatMap(({ report }) => report?.status.siteDrain ?? []);
  const [first] = drains;
  if (drainTo === undefined) return unmet('SiteInService', 'sites.drainTo is not set');
  if (first === undefined) return undecided('SiteDraining', 'no pod has begun the drain yet');
  if (first.to === '') return unmet('DrainImpossible', first.problem ?? 'no site takes calls');
  const shards = Math.max(...drains.map((each) => each.shards));
  const calls = Math.max(...drains.map((each) => each.calls));
  const to = `${first.to}${first.problem === undefined ? '' : ` (${first.problem})`}`;
  if (shards + calls === 0) return met(`drained to ${to}: no call needs this site`);
  const message = `draining to ${to}: ${shards} shards are here, and ${calls} calls need this site`;
  return undecided('SiteDraining', message);
}
