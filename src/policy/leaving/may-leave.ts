// The one decision whether a pod may leave of its own accord (design §8). The operator asks it for the disruption budget, node drains,
// cordons, rollouts and scale-in. Without an operator, the pod asks it for a cordon or a restart, and so does `rehome restart`.
//
// Invariants:
//
// 1. A wait that prevents an outage has no deadline. A wait for calls has one if Kubernetes is waiting for the pod.
// 2. A broken pod waits for no other pod, so a change that repairs a broken cluster always gets through.
// 3. The moves of a drain unsettle the cluster, so a drain that has begun is stopped only by an outage.
// 4. What is not known holds nothing up, such as a path that no pod has tried.
//
// Example: a carrier admits only A and B, and the nodes of all three pods are drained. A may leave, since B reaches the carrier. B then waits
// for the successor of A to be ready, and after that with `OnlyPath` until the carrier admits another pod. C may leave meanwhile.
import type { RegistrationHandoverState } from '../../schema/reports/pod-report.ts';
import type { WaitReason } from '../../schema/status/wait-reasons.ts';

/**
 * How a pod would leave.
 * - `eviction`: Kubernetes stops it, and nothing prepares that.
 * - `nodeDrain`: it hands over its calls, because its node is drained.
 * - `inPlace`: a rollout removes it before its successor can start.
 * - `surplus`: a rollout or scale-in removes it after the pods that stay have started.
 * - `cordon`: it stays out of service, but goes on voting.
 * - `restart`: it comes back at once, at the same address.
 */
export type Departure = 'cordon' | 'eviction' | 'inPlace' | 'nodeDrain' | 'restart' | 'surplus';

/** Another pod of the same site that is not dead. */
export interface OtherPod {
  readonly name: string;
  /** `unproven`: it is ready, but a rollout does not trust it yet. `aside`: it is out of service on purpose, as by a cordon. */
  readonly state: 'aside' | 'leaving' | 'serving' | 'unproven' | 'unready';
  /** Ends the sentence that names the pod as the reason of a wait. */
  readonly detail?: string | undefined;
}

/** A target in use that a pod reaches, and the other pods that miss it or have yet to check it. */
export interface ScarceTarget {
  readonly target: string;
  readonly missedBy: readonly string[];
}

/** A registration of a pod at a target. With `handover`, another pod has to take it. */
export interface OwnRegistration {
  readonly target: string;
  readonly handover?: RegistrationHandoverState | undefined;
}

/** The calls that keep a pod. */
export interface KeptCalls {
  readonly exist: boolean;
  readonly lackReplicas?: boolean;
  /** Why the brake holds the calls. */
  readonly whyHeld?: string | undefined;
  /** Whether the calls have kept the pod for as long as Kubernetes can be made to wait. */
  readonly areOverdue?: boolean;
}

/** The pod that is to leave, and its cluster. */
export interface LeaveFacts {
  readonly departure: Departure;
  /** The pod has been told to hand over its calls. */
  readonly hasBegun?: boolean;
  /** A person accepts the harm. */
  readonly isForced?: boolean;
  /** `serving` also if the pod is unready only because of its drain. `faltering`: it was ready a moment ago, and may be back soon. */
  readonly state: 'aside' | 'faltering' | 'serving' | 'unready';
  readonly calls?: KeptCalls;
  readonly scarceTargets?: readonly ScarceTarget[] | undefined;
  readonly registrations?: readonly OwnRegistration[] | undefined;
  readonly others: readonly OtherPod[];
  /** The number of pods that the cluster should have. */
  readonly replicas: number;
  /** `needsPod`: the other voters are no majority. `lost`: the shards of the pod cannot get another owner. */
  readonly quorum?: 'lost' | 'needsPod' | undefined;
  /** Names what lacks its replicas. */
  readonly whyUnprotected?: string | undefined;
  /** Whether another site would take the calls. */
  readonly hasOtherSite?: boolean;
}

export interface Wait {
  readonly reason: WaitReason;
  /** A clause about the pod that waits. */
  readonly why: string;
  /** The wait has begun with the drain of the pod, and ends without a return of its calls. */
  readonly isAfterDrain?: boolean;
}

type Rule = (facts: LeaveFacts) => Wait | undefined;

/** The rules of each departure, in the order in which their reasons are named. */
const RULES: Readonly<Record<Departure, readonly Rule[]>> = {
  eviction: [lostQuorum, ifServing(turn), lastPod, readyPods, replicas, paths, calls, registrations],
  nodeDrain: [lostQuorum, turn, neededVote, lastPod, readyPods, replicas, paths, calls, registrations],
  inPlace: [lostQuorum, turn, neededVote, lastPod, readyPods, replicas, paths, calls, registrations],
  surplus: [lostQuorum, ifServing(turn), lastPod, readyPods, replicas, paths, calls, registrations],
  cordon: [lastPod, unlessAside(paths), calls, registrations],
  restart: [turn, lastPod, neededVote, readyPods, replicas, calls],
};

/** Returns `yes`, or why the pod has to wait. */
export function mayLeave(facts: LeaveFacts): Wait | 'yes' {
  const { departure, isForced } = facts;
  if (isForced === true && (departure === 'cordon' || departure === 'restart')) return 'yes';
  for (const rule of RULES[departure]) {
    const wait = rule(facts);
    if (wait) return wait;
  }
  return 'yes';
}

/** Whether the pod may hand over its calls. A pod that waits only for its calls may, since that is what ends its wait. */
export function mayDrain(verdict: Wait | 'yes'): boolean {
  if (verdict === 'yes' || verdict.isAfterDrain === true) return true;
  return ['CallsHeld', 'CallsMoving', 'CallsNotReplicated'].includes(verdict.reason);
}

/** A wait in one sentence, with its typed reason. */
export function waitText(pod: string, { reason, why }: Wait): string {
  return `${pod} may not leave yet (${reason}): ${why}`;
}

function ifServing(rule: Rule): Rule {
  return (facts) => (facts.state === 'serving' ? rule(facts) : undefined);
}

function unlessAside(rule: Rule): Rule {
  return (facts) => (facts.state === 'aside' ? undefined : rule(facts));
}

function lostQuorum({ quorum }: LeaveFacts): Wait | undefined {
  return quorum === 'lost' ? { reason: 'QuorumAtRisk', why: 'the site cannot reach a quorum' } : undefined;
}

function turn({ hasBegun, others }: LeaveFacts): Wait | undefined {
  const first = hasBegun === true ? undefined : others.find(({ state }) => state === 'leaving');
  return first && { reason: 'AnotherPodFirst', why: `${first.name} is drained first${first.detail ?? ''}` };
}

function neededVote({ hasBegun, quorum }: LeaveFacts): Wait | undefined {
  if (hasBegun === true || quorum !== 'needsPod') return undefined;
  return { reason: 'QuorumAtRisk', why: 'its loss would cost the quorum' };
}

/**
 * Makes the last ready pod wait. A cluster of one pod is the exception: replacing that pod in place always leaves a gap,
 * which whoever changes its template accepts, so it waits only for its calls.
 */
function lastPod(facts: LeaveFacts): Wait | undefined {
  const { departure, hasOtherSite, others, state } = facts;
  if (state === 'aside' || state === 'unready' || others.some(isReady)) return undefined;
  if (departure === 'inPlace' && facts.replicas === 1)
    return facts.calls?.exist === true
      ? { reason: 'LastPod', why: 'it is the only pod, and has calls' }
      : undefined;
  return hasOtherSite === true
    ? undefined
    : { reason: 'LastPod', why: `no other pod accepts calls${lackOf(others)}` };
}

function readyPods(facts: LeaveFacts): Wait | undefined {
  const { hasBegun, others, state } = facts;
  if (hasBegun === true || state !== 'serving' || countIn('serving', others) >= podsToRemain(facts))
    return undefined;
  return { reason: 'PodsNotReady', why: whyFewer(others) ?? 'a pod is missing' };
}

/**
 * How many other pods must be serving. An eviction needs all of them, since a disruption budget lets any pod go. A pod
 * that a person has set aside delays no drain of a node, and no restart.
 */
function podsToRemain({ departure, others, replicas: wanted }: LeaveFacts): number {
  if (departure === 'surplus') return wanted;
  if (departure === 'eviction') return Math.max(wanted - 1, others.length);
  return wanted - 1 - (departure === 'inPlace' ? 0 : countIn('aside', others));
}

function replicas({ hasBegun, state, whyUnprotected: why }: LeaveFacts): Wait | undefined {
  if (hasBegun === true || state !== 'serving' || why === undefined) return undefined;
  return { reason: 'ReplicasMissing', why };
}

/** Makes a pod wait if no ready pod that stays reaches one of its targets. One is enough, as a gateway (protocol §12). */
function paths({ isForced, others, scarceTargets = [], state }: LeaveFacts): Wait | undefined {
  const successors = others.filter(isReady);
  if (isForced === true || state === 'unready' || successors.length === 0) return undefined;
  const lost = scarceTargets.find(({ missedBy }) => successors.every(({ name }) => missedBy.includes(name)));
  return lost && { reason: 'OnlyPath', why: `no pod that stays reaches target ${lost.target}` };
}

/**
 * Makes a pod wait for its calls. Only an eviction or a node drain gives up when they are overdue. A rollout, cordon or
 * restart keeps nobody but a person waiting, so it never drops a call by itself.
 */
function calls({ calls: kept, departure, hasBegun, isForced }: LeaveFacts): Wait | undefined {
  if (kept === undefined) return undefined;
  if (kept.areOverdue === true && (departure === 'eviction' || departure === 'nodeDrain')) return undefined;
  if (kept.lackReplicas === true)
    return { reason: 'CallsNotReplicated', why: 'no other pod has a replica of its calls' };
  if (isForced === true) return undefined;
  if (kept.whyHeld !== undefined) return { reason: 'CallsHeld', why: kept.whyHeld };
  return hasBegun === true && kept.exist
    ? { reason: 'CallsMoving', why: 'it is handing over its calls' }
    : undefined;
}

/**
 * Makes a pod wait until another pod has taken over its registrations, which move with its last shard. Only the REGISTER
 * of the next pod shows whether the carrier admits another address.
 */
function registrations({ isForced, registrations: own = [], state }: LeaveFacts): Wait | undefined {
  if (isForced === true || state === 'unready') return undefined;
  const failed = own.find(({ handover }) => handover === 'Failed');
  if (failed)
    return {
      reason: 'OnlyPath',
      why: `no other pod could register at target ${failed.target}`,
      isAfterDrain: true,
    };
  const pending = own.find(({ handover }) => handover === 'Pending');
  return (
    pending && {
      reason: 'CallsMoving',
      why: `it is handing over its registration at target ${pending.target}`,
    }
  );
}

function isReady({ state }: OtherPod): boolean {
  return state === 'serving' || state === 'unproven';
}

function countIn(state: OtherPod['state'], pods: readonly OtherPod[]): number {
  return pods.filter((pod) => pod.state === state).length;
}

function lackOf(others: readonly OtherPod[]): string {
  const why = whyFewer(others);
  return why === undefined ? '' : `; ${why}`;
}

const LACKS = [
  ['unready', 'must become ready first'],
  ['unproven', 'must show no new problem first'],
  ['aside', 'is out of service'],
] as const;

function whyFewer(others: readonly OtherPod[]): string | undefined {
  for (const [state, lack] of LACKS) {
    const pod = others.find((each) => each.state === state);
    if (pod) return `${pod.name} ${lack}${pod.detail === undefined ? '' : ` (${pod.detail})`}`;
  }
  return undefined;
}
