import { keepers, vacantNodes } from '../nodes/node-rule.ts';
import { rememberedNodes } from '../nodes/remembered-nodes.ts';
import { isUnschedulable, type PodView } from '../views/pod-view.ts';
import { shardsOn, type World } from '../views/world.ts';
import { countedPods, type Departures, type MoveReason } from './departures.ts';
import { whyGivesWay } from './failed-successor.ts';
import { planInPlace, type InPlace } from './in-place.ts';
import { inRemovalOrder, isBeingRemoved } from './removal-order.ts';
import { hasFailed, isHalted, standInSpec, successors } from './rollout-trial.ts';
import { isReplacementStarting, replacementPod } from './shared-node.ts';

/**
 * Drains the pods to remove because `replicas` is lower, the template has changed, or their node is borrowed. Returns how the rollout goes on
 * while no additional pod can run; undefined if one can, or if there is no rollout.
 */
export function removeSurplus(world: World, departures: Departures): InPlace | undefined {
  const { draining } = departures;
  if (world.uncorrected !== undefined) {
    removeUntried(world, departures);
    return undefined;
  }
  for (const [name, reason] of needlessPods(world, countedPods(world, draining))) draining.set(name, reason);
  const staying = countedPods(world, draining);
  const inPlace = planInPlace(world, staying, (pod) => departures.ask(pod, 'inPlace'));
  if (inPlace === undefined) removeExtra(world, staying, departures);
  if (inPlace?.state === 'due')
    draining.set(inPlace.pod.name, { cause: 'TemplateChanged', reason: inPlace.reason });
  return inPlace;
}

/**
 * While a mistake is uncorrected, no pod is removed for its template. New pods that have failed give way to pods with the last good
 * template, and of the pods beyond `replicas`, the new ones go first.
 */
function removeUntried(world: World, departures: Departures): void {
  const { draining } = departures;
  const fresh = standInSpec(world) === undefined ? [] : successors(world);
  for (const pod of fresh)
    if (hasFailed(pod, world) && !draining.has(pod.name) && shardsOn(pod, world) === 0)
      draining.set(pod.name, notReady(pod));
  removeExtra(world, countedPods(world, draining), departures);
}

/** During a rollout, the pods that have never served and that nothing waits for. */
function needlessPods(world: World, counted: readonly PodView[]): Map<string, MoveReason> {
  if (!counted.some((pod) => world.outdated.has(pod))) return new Map();
  if (standInSpec(world) === undefined) return withoutNode(world, counted);
  return new Map([...furtherFailures(world, counted), ...spareStandIns(world, counted)]);
}

/** The old pods without a node that exceed `replicas`, as after the drain of a node was called off. A pod that is being removed needs its stand-in. */
function spareStandIns(world: World, counted: readonly PodView[]): [string, MoveReason][] {
  const old = counted.filter((pod) => world.outdated.has(pod) && !isBeingRemoved(pod, world));
  const spare = old.filter(isUnschedulable).slice(0, Math.max(0, old.length - world.spec.replicas));
  return spare.map((pod) => [pod.name, scaledIn(world, pod)]);
}

/**
 * The failed new pods that a halted rollout removes. One new pod is enough to show when the rollout can go on, so pods
 * with the last good template replace the others. The last new pod is removed too if the good pods lack room.
 */
function furtherFailures(world: World, counted: readonly PodView[]): Map<string, MoveReason> {
  const fresh = successors(world).filter((pod) => counted.includes(pod));
  const [only] = fresh.length === 1 ? fresh : [];
  const reason = only && whyGivesWay(only, world, counted);
  if (only && reason !== undefined) return new Map([[only.name, { cause: 'ScaleIn', reason }]]);
  const failed = fresh.filter((pod) => hasFailed(pod, world) && shardsOn(pod, world) === 0);
  return new Map(
    inRemovalOrder(world, failed)
      .slice(0, fresh.length - 1)
      .map((pod) => [pod.name, notReady(pod)]),
  );
}

/** The pods without a node that have an old template, or exceed `maxSurge`. */
function withoutNode(world: World, counted: readonly PodView[]): Map<string, MoveReason> {
  const { replicas, rollout } = world.spec;
  const isOld = (pod: PodView): boolean => world.outdated.has(pod);
  const pending = counted.filter(isUnschedulable);
  const needless = new Map(pending.filter(isOld).map((pod) => [pod.name, outdated(pod)]));
  const excess = Math.max(0, counted.length - needless.size - replicas - rollout.maxSurge);
  for (const { name } of pending
    .filter((pod) => !isOld(pod))
    .reverse()
    .slice(0, excess)) {
    const reason = `${name} has no node, and exceeds replicas: ${replicas} and rollout.maxSurge: ${rollout.maxSurge}`;
    needless.set(name, { cause: 'ScaleIn', reason });
  }
  return needless;
}

/** Drains the pods beyond `replicas`, those with an old template first unless a mistake is uncorrected. Only its template makes a pod leave a remembered node. */
function removeExtra(world: World, staying: readonly PodView[], departures: Departures): void {
  const extra = staying.length - world.spec.replicas - (isReplacementStarting(world) ? 1 : 0);
  const kept = keepers(world, staying);
  const free = staying.filter((pod) => !kept.includes(pod));
  if (extra === 0) returnInPlace(world, free, departures);
  const remove = (pods: readonly PodView[], count: number, why: (pod: PodView) => MoveReason): void => {
    let left = count;
    for (const pod of left > 0 ? inRemovalOrder(world, pods) : []) {
      if (departures.ask(pod, 'surplus') !== undefined) continue;
      departures.draining.set(pod.name, why(pod));
      if (--left === 0) return;
    }
  };
  const old = staying.filter((pod) => world.outdated.has(pod));
  // While the rollout is halted, the successor of an old pod would be an old pod too.
  const oldToGo = old.filter((pod) => !isHalted(world) || free.includes(pod) || isBeingRemoved(pod, world));
  const current = free.filter((pod) => !old.includes(pod));
  const surplus = (pod: PodView): MoveReason => scaledIn(world, pod);
  if (world.uncorrected === undefined) {
    remove(oldToGo, extra, old.length < staying.length ? outdated : surplus);
    remove(current, extra - old.length, surplus);
  } else {
    remove(current, extra, surplus);
    remove(oldToGo, extra - current.length, surplus);
  }
}

/** Without surge, a pod on a borrowed node has to leave before a vacant node can get its successor. */
function returnInPlace(world: World, free: readonly PodView[], departures: Departures): void {
  if (world.spec.rollout.maxSurge > 0) return;
  const [node] = vacantNodes(world).due;
  if (node === undefined) return;
  const pod = inRemovalOrder(world, free).find((each) => departures.ask(each, 'inPlace') === undefined);
  if (pod)
    departures.draining.set(pod.name, {
      cause: 'ScaleIn',
      reason: `${pod.name} makes way for a pod on node ${node}`,
    });
}

function notReady({ name }: PodView): MoveReason {
  return { cause: 'ScaleIn', reason: `${name} is not ready, and the rollout is halted` };
}

function outdated(pod: PodView): MoveReason {
  return { cause: 'TemplateChanged', reason: `${pod.name} has an older template` };
}

function scaledIn(world: World, pod: PodView): MoveReason {
  const replacement = replacementPod(world);
  if (replacement?.ready === true && world.observed.cluster.status?.relocation?.node === pod.node) {
    const reason = `${pod.name} shares node ${pod.node} with other pods, and ${replacement.name} replaces it`;
    return { cause: 'NodeShared', reason };
  }
  const nodes = rememberedNodes(world);
  const isBorrowed = nodes.length > 0 && pod.node !== '' && nodes.every(({ name }) => name !== pod.node);
  const detail = isBorrowed ? `, and its node ${pod.node} is not remembered` : '';
  return { cause: 'ScaleIn', reason: `${pod.name} exceeds replicas: ${world.spec.replicas}${detail}` };
}
