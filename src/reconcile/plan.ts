import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import { asAdopted, withAdoptions } from './adoption.ts';
import { budgetSteps } from './pods/evictions.ts';
import type { ConditionView } from './status/cluster-conditions.ts';
import { clusterEvents, rosterEvents } from './status/cluster-events.ts';
import { objectSteps } from './cluster-objects.ts';
import {
  clusterStatus,
  decideClusterWrite,
  deletingStatus,
  rejectedClusterStatus,
  type ClusterStatus,
} from './status/cluster-status.ts';
import { withoutForeign } from './views/foreign-objects.ts';
import type { Assignment } from './shards/assignment.ts';
import { podsBehindRouting, withFormerRouting, type OldPod } from './config/held-routing.ts';
import { keySteps } from './config/key-rotation.ts';
import { podsToDrain } from './pods/pods-to-drain.ts';
import { planMoves, type Decisions } from './shards/moves.ts';
import { waitingPodSteps } from './nodes/node-rule.ts';
import type { Observed } from './views/observed.ts';
import { PlanClock } from './plan-clock.ts';
import { planOwners, findCandidates } from './shards/placement.ts';
import { creationSteps } from './pods/pod-creation.ts';
import { deletionSteps } from './pods/pod-deletion.ts';
import { planStates } from './config/pod-state.ts';
import { rejectionPlan } from './shards/ignored-shards.ts';
import { planRelocation, relocationSteps } from './pods/relocation.ts';
import { planRoster, storeSteps } from './shards/rosters.ts';
import { endpointSteps } from './network/service-endpoints.ts';
import { shardEvents } from './status/shard-events.ts';
import { shardStatus, decideShardWrite } from './status/shard-status.ts';
import { placeStandbys } from './shards/standbys.ts';
import { clusterSubject, eventStep, type Plan, type Step } from './step.ts';
import { specInForce, viewWorld, type World } from './views/world.ts';

/**
 * Plans the next steps for one cluster, in this order: adoptions, the spec in force, the pods to drain, the roster, the owner of each shard, the
 * moves, the objects, pods and states to send, and the statuses with their Events.
 *
 * Equal inputs give equal plans, and a plan for the result of a plan has no steps.
 */
export function plan(observed: Observed, nowMs: number): Plan {
  if (observed.cluster.metadata.deletionTimestamp !== undefined)
    return statusOnly(observed, deletingStatus(observed, nowMs), nowMs);
  const { steps, againAtMs } = planForSpec(asAdopted(observed), nowMs);
  return { steps: withAdoptions(steps, observed), againAtMs };
}

function planForSpec(observed: Observed, nowMs: number): Plan {
  const { metadata } = observed.cluster;
  const wanted = specInForce(observed.cluster);
  if (wanted === undefined) return statusOnly(observed, rejectedClusterStatus(observed, nowMs), nowMs);
  const clock = new PlanClock(nowMs);
  const withWanted = viewWorld(observed, wanted, clock);
  const behind = podsBehindRouting(withWanted);
  const inForce = behind.length === 0 ? wanted : withFormerRouting(withWanted, wanted);
  const world = inForce === wanted ? withWanted : viewWorld(observed, inForce, clock);
  const stillBehind = world === withWanted ? behind : podsBehindRouting(world);
  const old = { behind, stillBehind };
  const paused = metadata.annotations?.[ANNOTATIONS.paused.key];
  const { steps, againAtMs } = paused === undefined ? act(world, old) : planWhilePaused(world, old, paused);
  return { steps, againAtMs: Math.min(againAtMs, clock.nextDeadlineMs) };
}

/** Pods of earlier releases. */
interface OldPods {
  /** Pods that do not understand the routes and targets of the current spec. */
  behind: readonly OldPod[];
  /** The pods that do not even understand the routes and targets in force, which may be older than those of the spec. */
  stillBehind: readonly OldPod[];
}

function act(seen: World, { behind, stillBehind }: OldPods): Plan {
  const drains = podsToDrain(seen);
  const rosterPlan = planRoster(seen, drains.draining);
  const { roster, target } = rosterPlan;
  const candidates = findCandidates(seen, drains, roster?.members ?? []);
  const assignments = planOwners(candidates);
  const moves = planMoves(candidates, assignments);
  const world: Decisions = { ...candidates, roster, assignments, moves, paused: undefined };
  const relocation = planRelocation(world);
  const states = planStates({ ...world, placements: placeStandbys(world), behind: stillBehind });
  const status = statusPlan({ ...world, relocation, delivery: { behind, served: states.served } });
  const steps = [
    // New calls fail until these steps are done.
    ...endpointSteps(world),
    ...keySteps(world),
    ...objectSteps(world),
    ...storeSteps(rosterPlan, world),
    ...rosterEvents(world, rosterPlan),
    ...creationSteps(world),
    ...relocationSteps(world, relocation),
    ...status.steps,
    // The budget must protect a pod before its drain makes it unready.
    ...budgetSteps(world),
    ...states.steps,
    ...arrivedSteps(world),
    ...deletionSteps({ ...world, target }),
    ...waitingPodSteps(world),
  ];
  return { steps: withoutForeign(steps, world), againAtMs: status.againAtMs };
}

/** The plan while the operator is paused: it only writes statuses, and sends settings to running pods. */
function planWhilePaused(world: World, { behind, stillBehind }: OldPods, paused: string): Plan {
  const { roster } = world.observed.cluster.status ?? {};
  const candidates = findCandidates(world, podsToDrain(world), roster?.members ?? []);
  const assignments = world.shards.map((shard) => ({ shard, owner: shard.owner }));
  const decisions: Decisions = { ...candidates, roster, assignments, moves: [], paused };
  const placements = world.shards.map((shard) => ({ shard, owner: undefined, standbys: [] }));
  const states = planStates({ ...decisions, draining: new Map(), placements, behind: stillBehind });
  const { steps, againAtMs } = statusPlan({ ...decisions, delivery: { behind, served: states.served } });
  return { steps: [...steps, ...states.steps], againAtMs };
}

function statusOnly(observed: Observed, status: ClusterStatus, nowMs: number): Plan {
  const { due, againAtMs } = decideClusterWrite(observed.cluster.status, status, nowMs);
  return { steps: due ? [...clusterEvents(observed, status), writeCluster(status)] : [], againAtMs };
}

/** The Events for all changes, then the statuses that are due. */
function statusPlan(world: ConditionView): Plan {
  const shards = world.assignments.map((assignment) => shardPlan(world, assignment));
  const rejected = world.rejected.map((each) => rejectionPlan(each, world.nowMs));
  const cluster = statusOnly(world.observed, clusterStatus(world), world.nowMs);
  const all = [...shards, ...rejected, cluster];
  const steps = [...rebalanceEvents(world), ...all.flatMap((each) => each.steps)];
  const isEvent = ({ type }: Step): boolean => type === 'event';
  return {
    // Events come first and together, because consecutive steps of one type are performed in parallel.
    steps: [...steps.filter(isEvent), ...steps.filter((step) => !isEvent(step))],
    againAtMs: Math.min(...all.map((each) => each.againAtMs)),
  };
}

function shardPlan(world: Decisions, assignment: Assignment): Plan {
  const { shard } = assignment;
  const { name } = shard.resource.metadata;
  const status = shardStatus(world, assignment);
  const { due, againAtMs } = decideShardWrite(shard.resource.status, status, world.nowMs);
  if (!due) return { steps: [], againAtMs };
  const reason = status.pendingMove?.reason ?? status.conditions[0]?.message ?? '';
  return {
    steps: [...shardEvents(shard, status, world), { type: 'shardStatus', name, status, reason }],
    againAtMs,
  };
}

function writeCluster(status: ClusterStatus): Step {
  const ready = status.conditions.find((each) => each.type === 'Ready') ?? status.conditions[0];
  return { type: 'clusterStatus', status, reason: `${status.phase}: ${ready?.message ?? ''}` };
}

/** The Event RebalanceStarted, if this plan begins a rebalance and no shard was already moving for one. */
function rebalanceEvents({ moves, observed, shards }: Decisions): Step[] {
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
