import { podsWithAddress } from '../config/config-map.ts';
import { vacantNodes } from '../nodes/node-rule.ts';
import type { PlacementView } from '../shards/assignment.ts';
import { presentPods, isLost } from '../views/evidence.ts';
import { dialogsOn, type World } from '../views/world.ts';
import { newPod, type PodOptions } from './outdated-pods.ts';
import { countedPods } from './departures.ts';
import { failureProblem, mayGetRoom } from './failed-successor.ts';
import { defaultRequests } from './pod-resources.ts';
import { faultyPods, standInSpec } from './rollout-trial.ts';
import type { PodView } from '../views/pod-view.ts';
import { clusterSubject, eventStep, type Step } from '../step.ts';

/** Creates missing pods and those for vacant nodes, each with an Event. */
export function creationSteps(world: PlacementView): Step[] {
  const lastGood = standInSpec(world);
  const wanted = newPods(world, lastGood !== undefined);
  return freeNames(world, wanted.length).flatMap((name, index): Step[] => {
    const { asStandIn = false, dead, reason = '', required } = wanted[index] ?? {};
    const note = [
      `creating ${name}`,
      required === undefined ? '' : ` on node ${required}`,
      asStandIn ? ' from the last good template' : '',
      dead === undefined ? `: ${reason}` : ` to replace ${dead}`,
    ].join('');
    const event = eventStep(
      clusterSubject(world.observed),
      dead === undefined ? 'PodCreated' : 'PodReplaced',
      note,
    );
    const source = lastGood && asStandIn ? { ...world, spec: lastGood } : world;
    return [creationStep(source, name, note, { asStandIn, required }), { ...event, creationOf: name }];
  });
}

interface NewPod extends PodOptions {
  reason: string;
  /** The pod that it replaces, if that has died. */
  dead?: string | undefined;
}

/** The missing pods, which take the vacant nodes, and an additional pod for each vacant node that is left. */
function newPods(world: PlacementView, isHalted: boolean): NewPod[] {
  const { count, standIns, reason, replaced } = creation(world, isHalted);
  const { due, open } = vacantNodes(world);
  const missing = Array.from({ length: count }, (_, index): NewPod => {
    const asStandIn = index < standIns;
    // A template that has failed gets no remembered node.
    return {
      asStandIn,
      dead: replaced[index],
      reason,
      required: isHalted && !asStandIn ? undefined : open[index],
    };
  });
  const left = due.slice(count, Math.max(0, roomForReturns(world, isHalted)));
  return [
    ...missing,
    ...left.map((required) => ({ asStandIn: isHalted, reason: 'peers know its address', required })),
  ];
}

/** How many pods may be created if vacant nodes need them. In a halted rollout, the failed pod has used up the surge. */
function roomForReturns(world: World, isHalted: boolean): number {
  const { replicas, rollout } = world.spec;
  return rollout.maxSurge === 0 ? 0 : replicas + rollout.maxSurge + Number(isHalted) - podsInTheWay(world);
}

/** Creates one pod. */
export function creationStep(world: World, name: string, reason: string, options: PodOptions): Step {
  const defaulted = Object.keys(defaultRequests(world.spec.podTemplate));
  return { type: 'createPod', name, object: newPod(world, name, options), defaulted, reason };
}

interface Creation {
  count: number;
  /** How many of the new pods get the last good template. */
  standIns: number;
  reason: string;
  /** Names of pods that died, according to the previous status. */
  replaced: string[];
}

/** While a mistake is uncorrected, the new template is not tried: all missing pods get the last good one, if there is one. */
function creation(world: PlacementView, hasStandIns: boolean): Creation {
  if (!hasStandIns) return podsToCreate(world);
  if (world.uncorrected === undefined) return podsWhileHalted(world);
  const missing = podsToCreate(world);
  return { ...missing, standIns: missing.count };
}

/** The missing pods, and during a rollout with surge one more at a time. */
function podsToCreate(world: PlacementView): Creation {
  const { spec, pods } = world;
  const living = pods.filter((pod) => !pod.dead);
  const capacity = countedPods(world, world.draining);
  const isOutdated = capacity.some((pod) => world.outdated.has(pod));
  const { maxSurge } = spec.rollout;
  // The next pod is replaced only when the previous one is gone, and its successor runs.
  const isStarting = capacity.some((pod) => !world.outdated.has(pod) && !pod.joined);
  const isNext = isOutdated && !isStarting && living.every((pod) => !pod.terminating || isLost(pod, world));
  const mayGoOn = world.uncorrected === undefined && faultyPods(world).length === 0;
  const desired = spec.replicas + (isNext && mayGoOn ? maxSurge : 0);
  const failed = pods.filter((pod) => hasFailedOnStart(pod, world)).length;
  const count = Math.min(desired - capacity.length - failed, spec.replicas + maxSurge - podsInTheWay(world));
  const isSurge = capacity.length >= spec.replicas;
  return {
    count: Math.max(0, count),
    standIns: 0,
    reason: isSurge
      ? 'it will replace a pod with an older template'
      : `${capacity.length} of ${spec.replicas} pods exist`,
    replaced: isSurge ? [] : deadPods(world),
  };
}

/**
 * The pods to create while a rollout is halted. One pod with the new template is kept, because its recovery shows that
 * the rollout can go on. All other missing pods get the last good template. The new pod is the additional one of the
 * surge, unless it waits for the room of an old pod.
 */
function podsWhileHalted(world: PlacementView): Creation {
  const { replicas, rollout } = world.spec;
  const capacity = countedPods(world, world.draining);
  const failed = world.pods.filter((pod) => hasFailedOnStart(pod, world));
  const fresh = [...capacity, ...failed].filter((pod) => !world.outdated.has(pod));
  const awaitsRoom = fresh[0]?.object.unschedulable === 'NoRoom' && mayGetRoom(fresh[0], world);
  const isAdditional = fresh.length <= 1 && !awaitsRoom;
  const desired = replicas + (isAdditional ? rollout.maxSurge : 0);
  const room = desired + rollout.maxSurge - podsInTheWay(world);
  const count = Math.max(0, Math.min(desired - capacity.length - failed.length, room));
  return {
    ...(fresh.length === 0 ? withoutNewPod(world, capacity, count) : { count, standIns: count }),
    reason: 'the rollout is halted',
    replaced: deadPods(world),
  };
}

/**
 * The pods to create if a halted rollout has no pod with the new template. After a failed pod has given up its place,
 * the new pod is created last, so that it cannot take the node of a good one.
 */
function withoutNewPod(
  world: PlacementView,
  old: readonly PodView[],
  missing: number,
): Pick<Creation, 'count' | 'standIns'> {
  if (failureProblem(world) === undefined) return { count: missing, standIns: missing - 1 };
  const standIns = Math.min(missing, Math.max(0, world.spec.replicas - old.length));
  const isNodeAwaited = old.some(({ node, object }) => node === '' && object.unschedulable !== 'NoMatch');
  return { count: standIns > 0 || isNodeAwaited ? standIns : Math.min(missing, 1), standIns };
}

/**
 * The number of pods that count against the limit on pods. Without surge, dead, terminating and waiting pods count too: their
 * names, host ports and addresses are free only when their objects are gone.
 */
function podsInTheWay(world: World): number {
  const countsAll = world.spec.rollout.maxSurge === 0 && !needsSuccessors(world);
  const pods = countsAll
    ? [...world.pods, ...world.waiting]
    : world.pods.filter((pod) => !pod.dead && !pod.terminating);
  return pods.filter((pod) => !isLost(pod, world)).length;
}

/** Whether all pods are being deleted while they have calls, which end unless new pods start beside them. */
function needsSuccessors(world: World): boolean {
  const present = presentPods(world);
  return present.every((pod) => pod.terminating) && present.some((pod) => dialogsOn(pod, world) > 0);
}

/** Pods that were alive in the previous status and have died since. */
function deadPods(world: World): string[] {
  const { observed, pods } = world;
  const before = observed.cluster.status?.pods ?? [];
  return before
    .filter(({ uid, phase }) => {
      const pod = [...pods, ...world.waiting].find((each) => each.uid === uid);
      return phase !== 'Draining' && (pod === undefined || pod.dead || isLost(pod, world));
    })
    .map(({ name }) => name);
}

/**
 * A pod that fails this soon after its creation was rejected by its kubelet. Its replacement is created only after this
 * time, since it would probably fail, too.
 */
const FAILED_START_PAUSE_MS = 10_000;

/** Whether a pod failed right after its creation. */
export function hasFailedOnStart({ object, createdAtMs }: PodView, { clock }: World): boolean {
  if (object.phase !== 'Failed' || !clock.hasReached(createdAtMs)) return false;
  return !clock.hasReached(createdAtMs + FAILED_START_PAUSE_MS);
}

/** Number of ordinals to try after those in use. */
const MAX_UNUSED_ORDINALS = 100;

/** The first free names. Where addresses are listed by pod name, only names with an address. */
export function freeNames({ prefix, spec, observed }: World, count: number): string[] {
  const taken = new Set([...observed.pods.map((pod) => pod.metadata.name), ...(observed.takenNames ?? [])]);
  const named = podsWithAddress(spec);
  const names: string[] = [];
  for (
    let ordinal = 0;
    names.length < count && ordinal <= taken.size + count + MAX_UNUSED_ORDINALS;
    ordinal++
  ) {
    const name = `${prefix}-${ordinal}`;
    if (!taken.has(name) && (named === undefined || named.includes(name))) names.push(name);
  }
  return names;
}
