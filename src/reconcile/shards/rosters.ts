// Plans the roster, the list of a cluster's voters (protocol §7). A roster changes by one voter at a time, and only
// after a majority has adopted the previous one. It is reset if its majority is lost for good, or if a user asks.

import { defined } from '../../common/defined.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { RosterMember, RosterStatus } from '../../schema/resources/sip-cluster.ts';
import { MAX_RESETS, resetsOf } from '../../common/epoch.ts';
import { countsAsReplica, type MoveReason } from '../pods/departures.ts';
import { compareText, sortedBy } from '../../common/order.ts';
import { isServed } from '../views/lease-gap.ts';
import { isUnschedulable, timeOf, type PodView } from '../views/pod-view.ts';
import {
  adoptedSinceMs,
  adopters,
  hasEnded,
  highestEpochs,
  isPresent,
  majorityOf,
  podOfMember,
  voterReport,
} from '../views/roster-view.ts';
import type { Step } from '../step.ts';
import { shardsOn, type World } from '../views/world.ts';

/** How long a roster waits for pods that have not joined yet. */
const JOIN_TIMEOUT_MS = 10_000;

/** The roster in force after this plan. */
export interface RosterPlan {
  roster: RosterStatus | undefined;
  /** Why the roster is stored; undefined if it has not changed. */
  store: { kind: 'issued' | 'reset' | 'adopted'; reason: string } | undefined;
  /** The desired members, which the roster reaches in steps of one voter. */
  target: RosterMember[];
}

/** Decides whether the roster changes now (protocol §7). */
export function planRoster(world: World, draining: ReadonlyMap<string, MoveReason>): RosterPlan {
  // Sites have fixed voters, which the operator leaves alone: the operators of two sites could each reset them
  // (protocol §11).
  if (world.spec.sites !== undefined) return { roster: undefined, store: undefined, target: [] };
  const present = world.observed.cluster.status?.roster;
  if (present === undefined) return firstRoster(world, undefined, 'the first roster');
  const giveUp = reasonToReset(world, present);
  if (giveUp !== undefined) return firstRoster(world, present, giveUp);
  const target = targetMembers(world, draining, present.members);
  const idle: RosterPlan = { roster: present, store: undefined, target };
  const since = adoptedSinceMs(present);
  if (since === undefined) return recordAdoption(world, idle, present);
  const next = changeOne(world, present, target);
  if (next === undefined) return idle;
  const dueAtMs = since + world.spec.failover.suspectAfterMs;
  if (!world.clock.hasReached(dueAtMs)) return idle;
  return {
    ...idle,
    roster: defined({
      handledRequest: present.handledRequest,
      number: highestNumber(world, present) + 1,
      resets: present.resets,
      members: next.members,
      floor: floorAfterChange(world, present),
    }),
    store: { kind: 'issued', reason: next.reason },
  };
}

/** The step that stores the roster. */
export function storeSteps(plan: RosterPlan, world: World): Step[] {
  const { roster, store } = plan;
  if (roster === undefined || store === undefined) return [];
  const previousNumber = world.observed.cluster.status?.roster?.number ?? 0;
  return [{ type: 'storeRoster', status: roster, previousNumber, reason: store.reason }];
}

function recordAdoption(world: World, idle: RosterPlan, present: RosterStatus): RosterPlan {
  const adopted = adopters(world, present).length;
  if (adopted < majorityOf(present.members)) return idle;
  return {
    ...idle,
    roster: { ...present, adoptedAt: new Date(world.nowMs).toISOString() },
    store: {
      kind: 'adopted',
      reason: `roster ${present.number} was adopted by ${adopted} of ${present.members.length} voters`,
    },
  };
}

/**
 * The members after the next change towards `target`; undefined if it is reached. Voters are added before others are
 * removed, so that their number never drops below the previous one. The operator is added first and removed last. Only a pod that has
 * ended leaves before the operator takes its place, so that no quorum depends on the operator's vote meanwhile.
 */
function changeOne(
  world: World,
  { members }: RosterStatus,
  target: readonly RosterMember[],
): { members: RosterMember[]; reason: string } | undefined {
  const [added] = sortedBy(without(target, members), ({ pod, role }) => [role !== 'witness', pod]);
  const surplus = without(members, target);
  const ended = surplus.filter((member) => hasEnded(world, member));
  if (added !== undefined && (added.role !== 'witness' || ended.length === 0))
    return { members: [...members, added], reason: `adding ${nameOf(added)}` };
  const removed = sortedBy(added === undefined ? surplus : ended, (each) => [
    !isPresent(world, each),
    each.role !== 'witness',
    each.pod,
  ]).at(-1);
  if (removed === undefined) return undefined;
  return {
    members: members.filter((member) => member !== removed),
    reason: `removing ${nameOf(removed)}`,
  };
}

function without(members: readonly RosterMember[], others: readonly RosterMember[]): RosterMember[] {
  return members.filter((member) => !others.some((other) => other.pod === member.pod));
}

function nameOf({ pod, role }: RosterMember): string {
  return role === 'witness' ? 'the operator' : pod;
}

/** Why the roster must be reset; undefined if it need not. */
function reasonToReset(world: World, present: RosterStatus): string | undefined {
  const request = resetRequest(world);
  if (request !== undefined && request !== present.handledRequest)
    return `a user requested a reset: ${request}`;
  const ended = present.members.filter((member) => hasEnded(world, member));
  if (present.members.length - ended.length >= majorityOf(present.members)) return undefined;
  return `${ended.length} of ${present.members.length} voters are lost for good`;
}

/** The first roster, or one after a reset: all pods that have joined and answer. It waits for missing pods for a limited time. */
function firstRoster(world: World, former: RosterStatus | undefined, reason: string): RosterPlan {
  const voters = world.pods.filter((pod) => isVoter(pod) && isResponsive(pod) && !pod.terminating);
  const waiting = world.pods.filter((pod) => !pod.dead && !pod.terminating);
  const idle: RosterPlan = {
    roster: former,
    store: undefined,
    target: voters.map(memberOf),
  };
  if (voters.length === 0) return idle;
  const allAreThere = voters.length >= world.spec.replicas && voters.length === waiting.length;
  // Adopted pods are older than their cluster.
  const createdAtMs = timeOf(world.observed.cluster.metadata.creationTimestamp);
  const dueAtMs = Math.max(createdAtMs, ...waiting.map((pod) => pod.createdAtMs)) + JOIN_TIMEOUT_MS;
  if (!allAreThere && !world.clock.hasReached(dueAtMs)) return idle;
  const members = voters.map(memberOf);
  const number = highestNumber(world, former) + 1;
  const isFirst = former === undefined && number === 1;
  return {
    ...idle,
    roster: defined({
      handledRequest: resetRequest(world),
      number,
      resets: isFirst ? 0 : nextResets(world, former),
      members: needsWitness(members.length) ? [...members, witness(world)] : members,
      floor: {},
    }),
    store: { kind: former === undefined ? 'issued' : 'reset', reason },
  };
}

/** The value of the annotation that asks for a reset; undefined if it is missing or empty. */
function resetRequest({ observed }: World): string | undefined {
  const request = observed.cluster.metadata.annotations?.[ANNOTATIONS.newRoster.key];
  return request === '' ? undefined : request;
}

/** The highest roster number in the status and in all reports. */
function highestNumber(world: World, present: RosterStatus | undefined): number {
  const reported = world.pods.map((pod) => pod.report?.status.roster.number ?? 0);
  return Math.max(0, ...[present?.number ?? 0, ...reported].filter(Number.isFinite));
}

/**
 * The `floor` of the next roster: for each shard, the highest epoch that the adopters have voted for, and at least the
 * previous floor.
 */
function floorAfterChange(world: World, present: RosterStatus): Record<string, number> {
  const granted = adopters(world, present).map(({ pod }) => voterReport(world, pod)?.granted ?? {});
  return record(highestEpochs([present.floor, ...granted, ...votes(world)]));
}

/**
 * The count of resets for a new roster. It must void all former epochs, including those that only pods know because the
 * status was lost.
 */
function nextResets(world: World, former: RosterStatus | undefined): number {
  const granted = highestEpochs(world.pods.map((pod) => pod.report?.granted ?? {}));
  const highest = Math.max(former?.resets ?? 0, ...[...granted.values()].map(resetsOf));
  return Math.min(highest + 1, MAX_RESETS);
}

/** Votes of the operator, which are stored in the DialogShards. */
function votes({ shards }: World): Record<string, number>[] {
  return shards.flatMap(({ name, resource }) => {
    const epoch = resource.status?.vote?.epoch;
    return epoch === undefined ? [] : [{ [name]: epoch }];
  });
}

function record(epochs: ReadonlyMap<string, number>): Record<string, number> {
  return Object.fromEntries([...epochs].sort(([left], [right]) => compareText(left, right)));
}

/** With this number of pods, the operator is the third voter (protocol §7). */
const PODS_WITH_WITNESS = 2;

/** The desired members of the roster. */
export function targetMembers(
  world: World,
  draining: ReadonlyMap<string, MoveReason>,
  present: readonly RosterMember[],
): RosterMember[] {
  const isMember = ({ member }: PodView): boolean => present.some(({ pod }) => pod === member);
  const staying = world.pods.filter(
    (pod) => isVoter(pod) && (isMember(pod) || mayVoteAtOnce(pod)) && countsAsReplica(draining.get(pod.name)),
  );
  const members = staying.map(memberOf);
  const desired = Math.max(world.spec.replicas, members.length);
  const isVacant = isSuccessorLate(world) && world.shards.every((shard) => isServed(shard, world));
  for (const member of placeholders(world, present)) {
    const places = isVacant && hasEnded(world, member) ? Math.min(desired, PODS_WITH_WITNESS) : desired;
    const isNeeded = members.length < places || ownsShards(world, member);
    if (isNeeded && !members.some(({ pod }) => pod === member.pod)) members.push(member);
  }
  return needsWitness(members.length) ? [...members, witness(world)] : members;
}

/**
 * Whether a new pod will not vote soon. A pod that has ended then gives up its place as soon as its shards have new owners, because
 * it raises the majority without ever voting again. Otherwise, it waits for its successor, which saves two changes of the roster.
 */
export function isSuccessorLate({ clock, observed, pods }: World): boolean {
  const isLate = (pod: PodView): boolean =>
    !pod.joined &&
    !pod.terminating &&
    (isUnschedulable(pod) || clock.hasReached(pod.createdAtMs + JOIN_TIMEOUT_MS));
  return (observed.rejectedPods ?? []).length > 0 || pods.some(isLate);
}

/** Whether a pod can vote. */
function isVoter(pod: PodView): boolean {
  return pod.joined && !pod.dead && pod.mesh !== '';
}

/** Whether a pod answers. A silent voter could prevent the adoption of the roster. */
function isResponsive(pod: PodView): boolean {
  return pod.reachable || pod.ready;
}

/**
 * Whether a pod can join the roster now. A pod that has just started does not vote for a while, and a roster that needs
 * its vote would block every claim until then.
 */
function mayVoteAtOnce(pod: PodView): boolean {
  return isResponsive(pod) && pod.report?.settling !== true;
}

/** The roster member for a pod. */
function memberOf({ member, mesh }: PodView): RosterMember {
  return { pod: member, role: 'proxy', mesh };
}

/** The roster member for the operator. */
function witness({ observed: { operator } }: World): RosterMember {
  return { pod: operator.member, role: 'witness', mesh: operator.mesh };
}

/** Whether the operator is a voter in clusters of this size. */
function needsWitness(pods: number): boolean {
  return pods === PODS_WITH_WITNESS;
}

/** The members that may keep their place, even if drained or dead, until a new pod replaces them; living ones first. */
function placeholders(world: World, present: readonly RosterMember[]): RosterMember[] {
  const proxies = present.filter((member) => member.role === 'proxy');
  return sortedBy(proxies, (member) => [!isPresent(world, member)]);
}

function ownsShards(world: World, member: RosterMember): boolean {
  const pod = podOfMember(world, member);
  return pod !== undefined && !pod.dead && shardsOn(pod, world) > 0;
}
