import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { MoveCause } from '../../schema/resources/dialog-shard.ts';
import { CANNOT_VOTE } from '../../schema/reports/pod-report.ts';
import { addressDrain } from '../network/address-changes.ts';
import { drainReason, reasonToWait } from './node-drain.ts';
import { isLost, isUnreadyForKubelet } from '../views/evidence.ts';
import { planInPlace, type InPlace } from './in-place.ts';
import { isUnschedulable, type PodView } from '../views/pod-view.ts';
import { inRemovalOrder, isBeingRemoved } from './removal-order.ts';
import { isRecovering, unprovenPods } from './rollout-trial.ts';
import { isReplacementStarting, replacementPod } from './shared-node.ts';
import { isInMinority } from '../sites/site-reports.ts';
import { whyUnsettled } from '../views/settled.ts';
import { shardsOn, type World } from '../views/world.ts';

/** Why a pod is drained, or a shard moved. */
export interface MoveReason {
  cause: MoveCause;
  reason: string;
}

/** Causes after which the pod is used again, so that it needs no replacement. */
const TEMPORARY_CAUSES: readonly MoveCause[] = ['AddressChanged', 'PodCordoned', 'PodUnready'];

type Check = (pod: PodView, world: World) => MoveReason | undefined;

/** In order of precedence. */
const CHECKS: readonly Check[] = [
  isDeleted,
  isGone,
  isCordoned,
  isOnCordonedNode,
  hasOtherAddress,
  isUnready,
];

/** The living pods that must be drained, by name, each with its first cause. */
export function podsToDrain(world: World): Map<string, MoveReason> {
  const disturbed = disturbedPods(world);
  const surplus = surplusPods(world, countedPods(world, disturbed));
  // Without a majority their shards cannot move, so they stay in service.
  if (isInMinority(world))
    for (const pod of world.pods) if (shardsOn(pod, world) > 0) surplus.delete(pod.name);
  // A removal that has begun goes on, since its own moves unsettle the pods.
  if (whyUnsettled(world) !== undefined)
    for (const pod of world.pods) if (pod.ready && !isBeingRemoved(pod, world)) surplus.delete(pod.name);
  return new Map([...disturbed, ...surplus]);
}

/** The pods that are drained whatever the spec says. */
function disturbedPods(world: World): Map<string, MoveReason> {
  const draining = new Map<string, MoveReason>();
  for (const pod of world.pods.filter(({ dead }) => !dead))
    for (const check of CHECKS) {
      const found = check(pod, world);
      if (found === undefined) continue;
      draining.set(pod.name, found);
      break;
    }
  return draining;
}

/** The pods that count towards `replicas`. */
export function countedPods({ pods }: World, draining: ReadonlyMap<string, MoveReason>): PodView[] {
  return pods.filter((pod) => !pod.dead && countsAsReplica(draining.get(pod.name)));
}

/** Whether a pod counts towards `replicas`: it is not drained, or only for a while. */
export function countsAsReplica(draining: MoveReason | undefined): boolean {
  return draining === undefined || TEMPORARY_CAUSES.includes(draining.cause);
}

/** Whether a pod that is drained for this cause must report itself as unready. An unready pod must not: it would stay unready forever. */
export function makesUnready(draining: MoveReason | undefined): boolean {
  return draining !== undefined && draining.cause !== 'PodUnready';
}

function isDeleted({ name, terminating }: PodView): MoveReason | undefined {
  return terminating ? { cause: 'PodDeleted', reason: `${name} is being deleted` } : undefined;
}

function isGone(pod: PodView, world: World): MoveReason | undefined {
  if (!isLost(pod, world)) return undefined;
  const reason = `${pod.name} is lost: neither the pod nor its node answers, and other pods cannot reach it`;
  return { cause: 'PodDied', reason };
}

function isCordoned({ name, object }: PodView): MoveReason | undefined {
  const why = object.metadata.annotations?.[ANNOTATIONS.cordon.key];
  if (why === undefined) return undefined;
  const detail = ['', 'true'].includes(why) ? '' : `: ${why}`;
  return { cause: 'PodCordoned', reason: `${name} is cordoned${detail}` };
}

function isOnCordonedNode(pod: PodView, world: World): MoveReason | undefined {
  const why = drainReason(pod, world);
  if (why === undefined || reasonToWait(pod, world) !== undefined) return undefined;
  return { cause: 'NodeCordoned', reason: `node ${pod.node} of ${pod.name} ${why}` };
}

function hasOtherAddress(pod: PodView, world: World): MoveReason | undefined {
  const reason = addressDrain(pod, world);
  return reason === undefined ? undefined : { cause: 'AddressChanged', reason };
}

/** Only if pod and kubelet agree, or the kubelet insists; if the pod owns shards; and if another pod can take them. */
function isUnready(pod: PodView, world: World): MoveReason | undefined {
  const { object, report } = pod;
  const { unreadyAfterMs } = world.spec.failover;
  if (pod.ready || !pod.reachable || report === undefined) return undefined;
  // Such a pod serves its shards well, and a handover may need the very vote that it cannot give.
  if (report.status.reason.startsWith(CANNOT_VOTE)) return undefined;
  if (report.status.ready && !isUnreadyForKubelet(pod, world)) return undefined;
  if (!(world.nowMs - object.readySinceMs >= unreadyAfterMs) || wasCordoned(pod, world)) return undefined;
  const canTake = world.pods.some(
    (other) => other !== pod && other.ready && !other.terminating && !other.dead,
  );
  if (!canTake || !ownsShards(pod, world)) return undefined;
  const reason = unreadyReason(report.status);
  return { cause: 'PodUnready', reason: `${pod.name} runs, but is not ready: ${reason}` };
}

function unreadyReason({ ready, reason }: { ready: boolean; reason: string }): string {
  if (ready) return 'its kubelet reports that, although the pod reports itself as ready';
  return reason === '' ? 'it reports no reason' : reason;
}

/** A pod that was just uncordoned is still unready because of its cordon. */
function wasCordoned(pod: PodView, { observed }: World): boolean {
  const before = observed.cluster.status?.pods.find((each) => each.uid === pod.uid)?.cause;
  return before !== undefined && before !== 'PodUnready';
}

function ownsShards(pod: PodView, { shards }: World): boolean {
  return shards.some((shard) => shard.owner === pod);
}

/** The pods to remove because `replicas` is lower or the template has changed; `counted` are the pods that count towards `replicas`. */
function surplusPods(world: World, counted: readonly PodView[]): Map<string, MoveReason> {
  const needless = needlessPods(world, counted);
  const staying = counted.filter((pod) => !needless.has(pod.name));
  const inPlace = planInPlace(world, staying);
  if (inPlace === undefined) return new Map([...needless, ...extraPods(world, staying)]);
  if (inPlace.state !== 'due') return needless;
  return needless.set(inPlace.pod.name, { cause: 'TemplateChanged', reason: inPlace.reason });
}

/** How the rollout goes on while no additional pod can run; undefined if one can, or if there is no rollout. */
export function inPlaceRollout(world: World): InPlace | undefined {
  return planInPlace(world, countedPods(world, disturbedPods(world)));
}

/** During a rollout, the pods without a node that nothing waits for: those with an old template, and those beyond `maxSurge`. */
function needlessPods(world: World, counted: readonly PodView[]): Map<string, MoveReason> {
  const { replicas, rollout } = world.spec;
  const isOld = (pod: PodView): boolean => world.outdated.has(pod);
  if (!counted.some(isOld)) return new Map();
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

/** The pods beyond `replicas`, those with an old template first. */
function extraPods(world: World, staying: readonly PodView[]): Map<string, MoveReason> {
  const extra = staying.length - world.spec.replicas - (isReplacementStarting(world) ? 1 : 0);
  const going = new Map<string, MoveReason>();
  if (extra <= 0) return going;
  const old = staying.filter((pod) => world.outdated.has(pod));
  const hasSuccessors = old.length < staying.length;
  for (const pod of supersededPods(world, staying, old))
    going.set(pod.name, hasSuccessors ? outdated(pod) : scaledIn(world, pod));
  const others = inRemovalOrder(
    world,
    staying.filter((pod) => !old.includes(pod)),
  );
  for (const pod of others.slice(0, Math.max(0, extra - old.length)))
    going.set(pod.name, scaledIn(world, pod));
  return going;
}

/** Old pods beyond `replicas`: unready ones at once, ready ones while enough ready and proven pods remain. */
function supersededPods(world: World, staying: readonly PodView[], old: readonly PodView[]): PodView[] {
  const { replicas } = world.spec;
  const extra = staying.length - replicas;
  const unproven = unprovenPods(world);
  let ready = staying.filter((pod) => pod.ready && !unproven.includes(pod)).length;
  const gone: PodView[] = [];
  for (const pod of inRemovalOrder(world, old)) {
    if (isRecovering(pod, world)) continue;
    if (gone.length === extra || (pod.ready && ready <= replicas)) break;
    gone.push(pod);
    if (pod.ready) ready--;
  }
  return gone;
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
  return { cause: 'ScaleIn', reason: `${pod.name} exceeds replicas: ${world.spec.replicas}` };
}

/** When pods have been unready for too long. */
export function unreadyDueTimes({ pods, spec }: World): number[] {
  return pods
    .filter((pod) => !pod.dead && !pod.ready && pod.reachable)
    .map((pod) => pod.object.readySinceMs + spec.failover.unreadyAfterMs);
}
