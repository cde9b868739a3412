// Derives the conditions of a SipCluster, such as Ready, Quorum and Protected, from the decisions of a plan.

import { answering, isLeavingSite, votersHeardBy } from '../sites/site-reports.ts';
import { whyHeld } from '../views/brake.ts';
import {
  disagreement,
  isLost,
  isReadyButDead,
  orphanedVoters,
  orphanStatus,
  presentPods,
} from '../views/evidence.ts';
import { troubleOf, type PodView } from '../views/pod-view.ts';
import { rejection, type World } from '../views/world.ts';
import { appliedFinding, type Delivery } from './applied-condition.ts';
import { isServed } from '../views/lease-gap.ts';
import { listed } from './listed.ts';
import { unsettled, type Decisions } from '../shards/moves.ts';
import { loadBalancerFinding } from './load-balancers.ts';
import { isRejectedForGood, rejectionText } from './pod-rejections.ts';
import type { Relocation } from '../pods/relocation.ts';
import { rolloutFinding } from './rollout-condition.ts';
import { isLive, majorityOf, podOfMember } from '../views/roster-view.ts';
import { sharedNode } from '../pods/shared-node.ts';
import { siteFindings, votersFinding } from '../sites/site-conditions.ts';
import { possibleStandbys } from '../shards/standbys.ts';
import { met, undecided, unmet, type Finding, type Findings } from './status.ts';
import { objectProblems } from './object-problems.ts';
import { areTargetsPending, targetsOfPods, unreadyRelays } from '../config/target-addresses.ts';
import { registeredFinding } from './target-registrations.ts';
import { tlsFinding } from './target-tls.ts';

/** What the conditions are derived from. */
export interface ConditionView extends Decisions {
  /** The relocation of a pod off a shared node, if this plan starts one. */
  relocation?: Relocation | undefined;
  delivery: Delivery;
}

/** The conditions of a SipCluster with a valid spec. */
export function clusterFindings(world: ConditionView): Findings {
  const rejected = rejection(world.observed.cluster);
  return {
    Accepted: acceptedFinding(rejected),
    Ready: readyFinding(world),
    Protected: protectedFinding(world),
    Quorum: quorumFinding(world),
    Moving: movingFinding(world),
    NodesVisible: nodesFinding(world),
    ReferencesFound: referencesFinding(world),
    EvidenceAgrees: evidenceFinding(world),
    UpToDate: rolloutFinding(world),
    Applied: appliedFinding(world, world.delivery, rejected),
    Spread: spreadFinding(world),
    TargetsRegistered: registeredFinding(world),
    Available: availableFinding(world),
    TlsReady: tlsFinding(world),
    MediaReady: mediaFinding(world),
    LoadBalancersReady: loadBalancerFinding(world),
    ...siteFindings(world),
  };
}

/** Whether the current spec is in force. */
export function acceptedFinding(rejected: string): Finding {
  if (rejected === '') return met('the current spec is in force');
  return unmet('SpecInvalid', rejected);
}

function readyFinding(world: World): Finding {
  const { spec, pods, shards } = world;
  const living = pods.filter((pod) => !pod.dead && !pod.terminating && !isLost(pod, world));
  const ready = living.filter((pod) => pod.ready && !isReadyButDead(pod, world)).length;
  const unowned = shards.filter((shard) => !isServed(shard, world)).map((shard) => shard.name);
  const counted = `${ready} of ${spec.replicas} pods are ready`;
  const why = (texts: readonly string[]): string => (texts.length === 0 ? '' : `; ${listed(texts)}`);
  if (living.length < spec.replicas)
    return unmet(
      isRejectedForGood(world) ? 'PodsRejected' : 'PodsMissing',
      `${living.length} of ${spec.replicas} pods exist${why(absences(world))}`,
    );
  if (ready < spec.replicas)
    return unmet(
      living.some((pod) => !pod.joined) ? 'PodsStarting' : 'PodsUnready',
      `${counted}${why(living.flatMap(troubleText))}`,
    );
  if (unowned.length > 0 || shards.length === 0)
    return unmet(
      'ShardsUnowned',
      unowned.length > 0 ? `no working owner: ${listed(unowned)}` : 'there are no shards yet',
    );
  return met(
    `${spec.replicas} pods ${answering(pods).some(isLeavingSite) ? 'pass new calls to another site' : 'accept calls'}`,
  );
}

/** Why pods are missing. */
function absences(world: World): string[] {
  const refusal = rejectionText(world);
  const failed = world.pods.filter((pod) => pod.dead).flatMap(troubleText);
  return refusal === undefined ? failed : [refusal, ...failed];
}

function troubleText(pod: PodView): string[] {
  const trouble = pod.ready ? undefined : troubleOf(pod);
  return trouble === undefined ? [] : [`${pod.name}: ${trouble}`];
}

/** Whether the calls survive the loss of any one node: they need their replicas, and a quorum that elects their new owners. */
function protectedFinding(world: Decisions): Finding {
  const replicas = replicasFinding(world);
  return replicas.status === 'True' ? (quorumRisk(world) ?? replicas) : replicas;
}

/** Why the loss of a node could cost the quorum; undefined if it cannot. */
function quorumRisk(world: Decisions): Finding | undefined {
  const quorum = quorumFinding(world);
  if (quorum.status === 'False') return quorum;
  const { left, voters } = reliableVoters(world);
  const needed = majorityOf(voters);
  if (left <= needed) {
    const counted = `${left} of ${voters.length} voters remain, and ${needed} are needed`;
    return unmet('VotersMissing', `the loss of a node could cost the quorum: ${counted}`);
  }
  if (world.spec.sites !== undefined) return undefined;
  const spread = spreadFinding(world);
  return spread.status === 'False' ? spread : undefined;
}

/**
 * All voters, and how many of them are alive and stay. The operator's vote does not count while it only fills in for a pod, since the
 * operator may run on the node of another voter.
 */
function reliableVoters(world: Decisions): { left: number; voters: readonly unknown[] } {
  const { pods, roster, spec } = world;
  if (spec.sites !== undefined)
    return { left: Math.max(0, ...answering(pods).map(votersHeardBy)), voters: spec.sites.voters };
  const voters = roster?.members ?? [];
  const left = voters.filter((member) => {
    const pod = podOfMember(world, member);
    const stays = pod === undefined ? spec.replicas <= 2 : !pod.terminating && !isReadyButDead(pod, world);
    return stays && isLive(world, member);
  });
  return { left: left.length, voters };
}

function replicasFinding(world: Decisions): Finding {
  const desired = possibleStandbys(world);
  const here = world.shards.filter(({ remote }) => remote === undefined);
  if (
    desired === 0 &&
    world.spec.sites &&
    here.every((each) => each.standbysInSync.length > each.localCopies)
  )
    return met('every shard has a standby in another site');
  if (desired === 0)
    return unmet('NoStandbyPossible', 'there is no second pod for replicas, or replication.factor is 0');
  const short = here.filter((shard) => shard.localCopies < desired).map((shard) => shard.name);
  if (short.length === 0) return met(`every shard has ${desired} standbys in sync`);
  return unmet('StandbysMissing', `fewer than ${desired} standbys in sync: ${listed(short)}`);
}

function quorumFinding(world: Decisions): Finding {
  const { roster } = world;
  if (world.spec.sites !== undefined) return votersFinding(world, world.spec.sites);
  if (roster === undefined) return unmet('RosterMissing', 'there is no roster yet');
  const live = roster.members.filter((member) => isLive(world, member)).length;
  const message = `${live} of ${roster.members.length} voters of roster ${roster.number} are alive`;
  if (live < majorityOf(roster.members)) return unmet('MajorityLost', message);
  if (roster.adoptedAt === undefined) return undecided('RosterPending', message);
  return met(message);
}

function movingFinding(world: Decisions): Finding {
  const { moves, paused } = world;
  if (paused !== undefined)
    return undecided('OperatorPaused', `sip.rehome.dev/paused is set${paused === '' ? '' : `: ${paused}`}`);
  const held = heldDrains(world);
  if (held.length > 0) return unmet('MovesHeld', listed(held));
  if (moves.length > 0) {
    const message = listed(
      moves.map(({ shard, from, to }) => `${shard.name} from ${from.name} to ${to.name}`),
    );
    return met(message, 'MovingShards');
  }
  const rehoming = unsettled(world).map((shard) => shard.name);
  if (rehoming.length > 0) return met(`re-homing calls of ${listed(rehoming)}`, 'RehomingCalls');
  return unmet('NothingMoves', 'no shard is moving');
}

/** The drains that the brake holds, each with its reason. A held rebalance is not listed, since it blocks no change. */
function heldDrains({ draining, pods, spec }: Decisions): string[] {
  if (spec.rehoming.brake === false) return [];
  return pods.flatMap((pod) => {
    const why = draining.has(pod.name) && !pod.terminating ? whyHeld(pod) : undefined;
    return why === undefined ? [] : `${pod.name}: ${why}`;
  });
}

function nodesFinding(world: World): Finding {
  const { nodesHidden } = world.observed;
  if (nodesHidden === undefined) return met('the operator can read nodes');
  const message = `the operator cannot read nodes and ignores their cordons, taints and health: ${nodesHidden}`;
  return unmet('NodesForbidden', message);
}

function referencesFinding(world: World): Finding {
  const problems = objectProblems(world);
  const [first] = problems;
  if (first === undefined) return met('all references exist');
  const message = listed(problems.map((each) => each.message));
  return unmet(first.reason, message);
}

function evidenceFinding(world: World): Finding {
  const doubts = world.pods.flatMap((pod) => {
    const doubt = pod.dead ? undefined : disagreement(pod, world);
    return doubt === undefined ? [] : [`${pod.name}: ${doubt}`];
  });
  const gone = orphanedVoters(world).map(
    (member) => `${member}: its pod was deleted, but other pods consider it alive`,
  );
  if (doubts.length === 0 && gone.length > 0)
    return { status: orphanStatus(world), reason: 'EvidenceDisagrees', message: listed(gone) };
  if (doubts.length === 0) return met('Kubernetes, the mesh and the pods agree');
  return unmet('EvidenceDisagrees', listed([...doubts, ...gone]));
}

/** Whether the media relays answer; undefined if the spec has none. */
function mediaFinding(world: World): Finding | undefined {
  const groups = targetsOfPods(world).filter(({ mediaRelays }) => mediaRelays !== undefined);
  if (groups.length === 0) return undefined;
  const empty = groups.filter(({ addresses }) => addresses.length === 0).map(({ name }) => name);
  if (empty.length > 0 && !areTargetsPending(world))
    return unmet('ReferencesMissing', `targets without a media relay: ${listed(empty)}`);
  const living = presentPods(world);
  const silent = [
    ...unreadyRelays(world),
    ...living.flatMap(({ report }) => report?.status.unavailableMediaRelays ?? []),
  ];
  if (silent.length === 0) return met('all media relays answer');
  const message = `media relays that do not answer every pod: ${listed([...new Set(silent)].sort())}`;
  return unmet('MediaRelayUnavailable', message);
}

/** Whether the loss of any single node would leave a majority. Several pods can share a node, for example after a drain. */
function spreadFinding(world: Decisions): Finding {
  const shared = sharedNode(world, world.roster);
  const hasSites = world.spec.sites !== undefined;
  if (shared === undefined)
    return met(hasSites ? 'no node has all of several pods' : 'a quorum survives the loss of any node');
  const { node, pods } = shared;
  const cost = hasSites ? 'send all calls to another site' : 'cost the quorum';
  const message = `${pods.map(({ name }) => name).join(', ')} run on node ${node}: its loss would ${cost}`;
  return unmet('NodeHasMajority', message);
}

/**
 * Whether any pod accepts new calls. Kubernetes keeps the pods of dead nodes ready for a while, so a pod must also
 * answer the operator. The pod's own report of its readiness is ignored: when a voter joins, all pods renew their
 * leases at once, and report themselves unready for a moment that no Service notices.
 */
function availableFinding({ pods }: World): Finding {
  const ready = pods.filter((pod) => pod.ready && !pod.dead);
  if (ready.some(({ reachable }) => reachable)) return met('at least one pod is ready');
  if (ready.length > 0) return undecided('PodsSilent', 'no ready pod answers the operator');
  return unmet('NoPodReady', 'no pod accepts new calls');
}
