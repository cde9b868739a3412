// The one rule for the remembered nodes: each of them that is usable has a pod.
//
// 1. A new pod requires a vacant node if there is one. Any other pod goes where the scheduler puts it, and borrows that node.
// 2. A vacant node gets a pod even if no replica is missing. Without surge, a pod on a borrowed node leaves first.
// 3. The pod that keeps a remembered node is never surplus, so the borrowed nodes are the ones that are given back.
// 4. A node that is unusable or full costs no replica. A pod that waits for a full node is no part of `World.pods`.
// 5. Nothing loops. A waiting pod stays until the scheduler finds room. After a pod has failed on a node, or could not
//    wait, the node is tried again with exponential back-off.
//
// Example: a rollout on A, B and C starts its first pod on the spare node D, since no node is vacant. Each old pod that is
// gone leaves a vacant node to the next new pod. When C has its pod, the pod on D is surplus.

import { backOffMs } from '../../common/back-off.ts';
import { defined } from '../../common/defined.ts';
import { sortedBy } from '../../common/order.ts';
import { HOUR_MS, MINUTE_MS } from '../../common/time-units.ts';
import type { RememberedNode } from '../../schema/status/cluster-status-schema.ts';
import { podsWithAddress } from '../config/config-map.ts';
import { drainReason } from '../pods/node-drain.ts';
import { fitsNode } from '../pods/node-fit.ts';
import { needsReplacement } from '../pods/outdated-pods.ts';
import { isOverQuota } from '../pods/quota.ts';
import { isBroken, standInSpec } from '../pods/rollout-trial.ts';
import type { Step } from '../step.ts';
import { isLost } from '../views/evidence.ts';
import { timeOf, type PodView } from '../views/pod-view.ts';
import { mayBeSlow } from '../views/start-limit.ts';
import { nodeOf, type World } from '../views/world.ts';
import { rememberedNodes } from './remembered-nodes.ts';

/** For this long after a failed try, a missing pod is not sent to the node, so that the successor of the failed pod goes elsewhere. */
const AVOIDED_MS = MINUTE_MS;

/** The first and the longest pause between two tries of a node. Without surge they are longer, since each try moves calls. */
const PAUSES_MS = {
  withSurge: [2 * MINUTE_MS, HOUR_MS],
  without: [15 * MINUTE_MS, 24 * HOUR_MS],
} as const;

/** The remembered nodes that new pods are to require. */
export interface VacantNodes {
  /** The nodes for pods that are created anyway. It begins with `due`. */
  open: string[];
  /** The nodes that are worth an additional pod, or a move. */
  due: string[];
}

/** The usable nodes without a pod. One is left for each pod that the scheduler may still put anywhere. */
export function vacantNodes(world: World): VacantNodes {
  const { clock, pods, spec, waiting } = world;
  const living = [...pods, ...waiting].filter(({ dead }) => !dead);
  const unplaced = living.filter((pod) => placeOf(pod) === '' && !pod.terminating);
  const vacant = nodesWithTries(world)
    .filter(({ name }) => living.every((pod) => placeOf(pod) !== name) && isUsable(name, world))
    .slice(unplaced.length);
  const [firstMs, longestMs] = spec.rollout.maxSurge > 0 ? PAUSES_MS.withSurge : PAUSES_MS.without;
  const after = (pauseMs: (tries: number) => number): string[] =>
    vacant
      .filter(({ triedAt, tries = 1 }) => !triedAt || clock.hasReached(timeOf(triedAt) + pauseMs(tries)))
      .map(({ name }) => name);
  const due = after((tries) => backOffMs(firstMs, tries - 1, longestMs));
  return { due, open: [...new Set([...due, ...after(() => AVOIDED_MS)])] };
}

/** The pods among these that keep the remembered nodes, at most one for each. */
export function keepers(world: World, pods: readonly PodView[]): PodView[] {
  const bestFirst = sortedBy(
    pods.filter((pod) => !hasFailedThere(pod, world) && drainReason(pod, world) === undefined),
    (pod) => [world.outdated.has(pod), !pod.ready, pod.createdAtMs],
  );
  return rememberedNodes(world).flatMap(({ name }) => bestFirst.find((pod) => placeOf(pod) === name) ?? []);
}

/** Whether a pod has yet to return to a usable node, or to give a borrowed node back. */
export function isReturning(world: World): boolean {
  if (rememberedNodes(world).length === 0) return false;
  const pods = world.pods.filter((pod) => !isLost(pod, world));
  return vacantNodes(world).due.length > 0 || pods.length > world.spec.replicas;
}

/** Deletes the waiting pods that have nothing to wait for, or cannot afford to. */
export function waitingPodSteps(world: World): Step[] {
  return world.waiting.flatMap((pod): Step[] => {
    const { name, requiredNode, terminating, uid } = pod;
    const why = terminating ? undefined : whyStopsWaiting(pod, world);
    if (why === undefined) return [];
    return [
      { type: 'deletePod', name, uid, reason: `${name} stops waiting for node ${requiredNode}: ${why}` },
    ];
  });
}

/** The remembered nodes with their failed tries. These are forgotten when a pod works there, and when the node is out of use. */
export function nodesWithTries(world: World): RememberedNode[] {
  return rememberedNodes(world).map(({ triedAt, tries, ...node }) => {
    const { name } = node;
    if (!isUsable(name, world) || world.pods.some((pod) => pod.node === name && pod.ready)) return node;
    const failed = [
      ...world.pods.filter((pod) => hasFailedThere(pod, world)),
      ...(mayWait(world) ? [] : world.waiting),
    ].find(({ createdAtMs, requiredNode }) => requiredNode === name && createdAtMs > timeOf(triedAt));
    return failed === undefined
      ? defined<RememberedNode>({ ...node, triedAt, tries })
      : { ...node, triedAt: new Date(failed.createdAtMs).toISOString(), tries: (tries ?? 0) + 1 };
  });
}

/** Why no new pod can run on a node, as the end of a sentence about the node; undefined if one can, unless it is full. */
export function whyUnusable(name: string, world: World): string | undefined {
  const node = nodeOf({ node: name }, world);
  if (node === undefined) return 'is not known';
  if (!node.ready) return 'is not ready';
  const isFit = fitsNode(standInSpec(world) ?? world.spec, node);
  const misfit = 'has a taint that the pods do not tolerate, or is too small for them';
  return drainReason({ node: name }, world) ?? (isFit ? undefined : misfit);
}

function isUsable(name: string, world: World): boolean {
  return whyUnusable(name, world) === undefined;
}

/** The node that a pod has or will get; empty if that is up to the scheduler. */
function placeOf({ node, requiredNode }: PodView): string {
  return node || requiredNode;
}

function hasFailedThere(pod: PodView, world: World): boolean {
  return pod.object.phase === 'Failed' || (isBroken(pod, world) && !mayBeSlow(pod, world));
}

function whyStopsWaiting(pod: PodView, world: World): string | undefined {
  const { requiredNode } = pod;
  if (rememberedNodes(world).every(({ name }) => name !== requiredNode)) return 'the node is not remembered';
  const unusable = whyUnusable(requiredNode, world);
  if (unusable !== undefined) return `the node ${unusable}`;
  if (world.pods.some(({ node, ready }) => node === requiredNode && ready)) return 'the node has a pod';
  if (needsReplacement(pod, standInSpec(world) ?? world.spec)) return 'it has an older template';
  return mayWait(world) ? undefined : 'the cluster has no room for an additional pod';
}

/** Whether the cluster can spare the place of a waiting pod: in its surge, in its quota, and among the names of an `advertise.map`. */
function mayWait({ observed, spec }: World): boolean {
  const isQuotaFull = observed.rejectedPods?.some(({ why }) => isOverQuota(why)) === true;
  return spec.rollout.maxSurge > 0 && !isQuotaFull && podsWithAddress(spec) === undefined;
}
