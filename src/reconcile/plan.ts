import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import { publishedDueTimes } from './network/address-changes.ts';
import { newPodDueTimes } from './pods/node-drain.ts';
import type { ConditionView } from './status/cluster-conditions.ts';
import { clusterEvents, rosterEvents } from './status/cluster-events.ts';
import { budgetSteps, objectSteps } from './cluster-objects.ts';
import {
  clusterStatus,
  decideClusterWrite,
  deletingStatus,
  rejectedClusterStatus,
  type ClusterStatus,
} from './status/cluster-status.ts';
import { rolloutDueTimes } from './status/rollout-condition.ts';
import { disagreementDueTimes, lostDueTimes, orphanedVoters, orphansDueAtMs } from './views/evidence.ts';
import { withoutForeign } from './views/foreign-objects.ts';
import type { Assignment, AssignablePods } from './shards/assignment.ts';
import { podsBehindRouting, withFormerRouting, type OldPod } from './config/held-routing.ts';
import { keySteps, rotationDueTimes } from './config/key-rotation.ts';
import { lossesDueAtMs } from './status/lost-calls.ts';
import { podsToDrain, unreadyDueTimes } from './pods/pods-to-drain.ts';
import { planMoves, settledDueTimes, type Move } from './shards/moves.ts';
import { gapDueTimes } from './views/lease-gap.ts';
import type { Observed } from './views/observed.ts';
import { planOwners, findCandidates } from './shards/placement.ts';
import { creationSteps, failedDueTimes } from './pods/pod-creation.ts';
import { deletionDueTimes, deletionSteps } from './pods/pod-deletion.ts';
import { planStates } from './config/pod-state.ts';
import { rejectionPlan } from './shards/ignored-shards.ts';
import { planRelocation, relocationDueTimes, relocationSteps } from './pods/relocation.ts';
import { planRoster, storeSteps } from './shards/rosters.ts';
import { planEndpoints } from './network/service-endpoints.ts';
import { shardEvents } from './status/shard-events.ts';
import { shardStatus, decideShardWrite } from './status/shard-status.ts';
import { siteDueTimes } from './sites/site-conditions.ts';
import { placeStandbys } from './shards/standbys.ts';
import { clusterSubject, earliest, eventStep, type Plan, type Step } from './step.ts';
import { rejection, specInForce, viewWorld, type SpecInForce, type World } from './views/world.ts';

/**
 * Plans the next steps for one cluster, in this order: the spec in force, the pods to drain, the roster, the owner of each shard, the
 * moves, the objects, pods and states to send, and the statuses with their Events.
 *
 * Equal inputs give equal plans, and a plan for the result of a plan has no steps.
 */
export function plan(observed: Observed, nowMs: number): Plan {
  const { metadata } = observed.cluster;
  if (metadata.deletionTimestamp !== undefined)
    return statusOnly(observed, deletingStatus(observed, nowMs), nowMs);
  const wanted = specInForce(observed.cluster);
  const rejected = rejection(observed.cluster);
  if (wanted === undefined)
    return statusOnly(observed, rejectedClusterStatus(observed, rejected, nowMs), nowMs);
  const withWanted = viewWorld(observed, wanted, nowMs);
  const behind = podsBehindRouting(withWanted);
  const inForce = behind.length === 0 ? wanted : withFormerRouting(withWanted, wanted);
  const world = inForce === wanted ? withWanted : viewWorld(observed, inForce, nowMs);
  const stillBehind = world === withWanted ? behind : podsBehindRouting(world);
  const verdict = { inForce, rejected, behind, stillBehind };
  const paused = metadata.annotations?.[ANNOTATIONS.paused.key];
  return paused === undefined ? act(world, verdict) : watch(world, verdict, paused);
}

/** The spec that the pods run on, and why it may not be the current one. */
interface Verdict {
  inForce: SpecInForce;
  rejected: string;
  /** Pods that do not understand the routes and targets of the current spec. */
  behind: readonly OldPod[];
  /** Those that do not understand the ones in force either. */
  stillBehind: readonly OldPod[];
}

function act(world: World, { inForce, rejected, behind, stillBehind }: Verdict): Plan {
  const { observed } = world;
  const draining = podsToDrain(world);
  const rosterPlan = planRoster(world, draining);
  const { roster, target } = rosterPlan;
  const members = roster?.members ?? [];
  const candidates = findCandidates(world, draining, members);
  const assignments = planOwners(world, candidates);
  const moves = planMoves(world, candidates, assignments);
  const placements = placeStandbys(
    world,
    candidates,
    assignments,
    (shard) => moves.find((move) => move.shard === shard)?.to,
  );
  const relocation = planRelocation(world, draining);
  const deletion = { world, draining, moves, members, target };
  const states = planStates({ world, draining, roster, placements, moves, behind: stillBehind });
  const delivery = { behind, served: states.served };
  const status = statusPlan(
    { world, candidates, roster, moves, relocation, rejected, paused: undefined, delivery },
    inForce,
    assignments,
  );
  const endpoints = planEndpoints(world);
  return {
    steps: withoutForeign(
      [
        // New calls fail until these steps are done.
        ...endpoints.steps,
        ...keySteps(world),
        ...objectSteps(world),
        ...storeSteps(rosterPlan, world),
        ...rosterEvents(clusterSubject(observed), rosterPlan),
        ...creationSteps(world, draining),
        ...relocationSteps(world, relocation),
        ...status.steps,
        ...states.steps,
        ...arrivedSteps(world),
        ...budgetSteps(world, candidates, assignments),
        ...deletionSteps(deletion),
      ],
      world,
    ),
    againAtMs: earliest(world.nowMs, [
      endpoints.againAtMs,
      rosterPlan.againAtMs,
      status.againAtMs,
      ...deletionDueTimes(deletion),
      ...dueTimes(world),
    ]),
  };
}

/** When the passing of time alone changes what is concluded from the observed state. */
function dueTimes(world: World): number[] {
  return [
    ...settledDueTimes(world),
    ...rotationDueTimes(world),
    ...unreadyDueTimes(world),
    ...disagreementDueTimes(world),
    ...lostDueTimes(world),
    ...newPodDueTimes(world),
    ...gapDueTimes(world),
    lossesDueAtMs(world),
    ...failedDueTimes(world),
    ...rolloutDueTimes(world),
    ...relocationDueTimes(world),
    ...publishedDueTimes(world),
    ...siteDueTimes(world),
    orphanedVoters(world).length > 0 ? orphansDueAtMs(world) : Infinity,
  ];
}

/** While the operator is paused: only statuses, and the settings of running pods. */
function watch(world: World, { inForce, rejected, behind, stillBehind }: Verdict, paused: string): Plan {
  const { roster } = world.observed.cluster.status ?? {};
  const candidates = findCandidates(world, podsToDrain(world), roster?.members ?? []);
  const assignments: Assignment[] = world.shards.map((shard) => ({
    shard,
    owner: shard.owner,
    move: undefined,
    refused: undefined,
  }));
  const placements = world.shards.map((shard) => ({ shard, owner: undefined, standbys: [] }));
  const states = planStates({
    world,
    draining: new Map(),
    roster,
    placements,
    moves: [],
    behind: stillBehind,
    isPaused: true,
  });
  const delivery = { behind, served: states.served };
  const view = { world, candidates, roster, moves: [], relocation: undefined, rejected, paused, delivery };
  const { steps, againAtMs } = statusPlan(view, inForce, assignments);
  return { steps: [...steps, ...states.steps], againAtMs: earliest(world.nowMs, [againAtMs]) };
}

function statusOnly({ cluster, ...rest }: Observed, status: ClusterStatus, nowMs: number): Plan {
  const { due, againAtMs } = decideClusterWrite(cluster.status, status, nowMs);
  if (!due) return { steps: [], againAtMs };
  return {
    steps: [...clusterEvents({ cluster, ...rest }, status), writeCluster(status)],
    againAtMs: Infinity,
  };
}

/** The Events for all changes, then the statuses that are due. */
function statusPlan(view: ConditionView, inForce: SpecInForce, assignments: readonly Assignment[]): Plan {
  const { world, candidates, moves } = view;
  const shards = assignments.map((assignment) => shardPlan(world, candidates, assignment, moves));
  const rejected = world.rejected.map((each) => rejectionPlan(each, world.nowMs));
  const cluster = statusOnly(world.observed, clusterStatus(view, inForce), world.nowMs);
  const all = [...shards, ...rejected, cluster];
  const steps = [...rebalanceEvents(world, moves), ...all.flatMap((each) => each.steps)];
  const isEvent = ({ type }: Step): boolean => type === 'event';
  return {
    // Neighbours of one type are written in parallel.
    steps: [...steps.filter(isEvent), ...steps.filter((step) => !isEvent(step))],
    againAtMs: Math.min(...all.map((each) => each.againAtMs)),
  };
}

function shardPlan(
  world: World,
  candidates: AssignablePods,
  assignment: Assignment,
  moves: readonly Move[],
): Plan {
  const { shard } = assignment;
  const { name } = shard.resource.metadata;
  const status = shardStatus(
    world,
    candidates,
    assignment,
    moves.find((move) => move.shard === shard),
  );
  const { due, againAtMs } = decideShardWrite(shard.resource.status, status, world.nowMs);
  if (!due) return { steps: [], againAtMs };
  const reason = status.pendingMove?.reason ?? status.conditions[0]?.message ?? '';
  return { steps: [...shardEvents(shard, status), { type: 'shardStatus', name, status, reason }], againAtMs };
}

function writeCluster(status: ClusterStatus): Step {
  const ready = status.conditions.find((each) => each.type === 'Ready') ?? status.conditions[0];
  return { type: 'clusterStatus', status, reason: `${status.phase}: ${ready?.message ?? ''}` };
}

/** For the first shard of a rebalance. */
function rebalanceEvents({ observed, shards }: World, moves: readonly Move[]): Step[] {
  const wasOnItsWay = shards.some(({ resource: { status } }) => status?.pendingMove?.cause === 'Rebalance');
  const [first] = moves.filter((move) => move.cause === 'Rebalance');
  if (first === undefined || wasOnItsWay) return [];
  return [eventStep(clusterSubject(observed), 'RebalanceStarted', first.reason)];
}

/** Removes the request to move a shard when the shard has arrived. */
function arrivedSteps({ shards }: World): Step[] {
  const { key } = ANNOTATIONS.moveTo;
  return shards.flatMap(({ resource, owner }): Step[] => {
    const to = resource.metadata.annotations?.[key];
    if (to === undefined || (to !== '' && owner?.name !== to)) return [];
    const { name } = resource.metadata;
    return [
      { type: 'removeAnnotation', kind: 'DialogShard', name, key, reason: `${name} is owned by ${to}` },
    ];
  });
}
