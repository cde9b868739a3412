// Lets a busy pod pass new calls on to pods with more time, so that one address can use the whole cluster.
//
// A pod measures its spare time: the part of the time in which it waits for input. For each shard group, it adjusts the share of the calls
// that it passes on, in small steps, until it has `KEPT_SPARE` left, or nearly as much as the other pod that has most.
//
// Example: a pod that carries 100 calls a second is offered 150. After 0.75 s without a pause it begins to pass calls on. Some seconds
// later it passes on four of five, and has 30 % of its time to spare.
import { fnv1a } from '../../../common/fnv.ts';
import { sumOf } from '../../../common/sum.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { NewCallPlacement } from '../../cluster/placement.ts';
import { PLENTY_OF_TIME, type ServiceStates } from '../../cluster/service-states.ts';
import type { NewCallNeeds } from '../../routing/paths/new-call-needs.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';
import type { CallLimits } from './call-limits.ts';
import type { CallRoom } from './call-room.ts';
import type { OverloadRefusals } from './overload-refusals.ts';
import { RecentCount } from './recent-count.ts';

/** The interval of the measurements, in ms. It spans more than two periods of a CPU limit. */
const LOOK_MS = 250;
/** The weight of one measurement in the average. */
const WEIGHT = 0.25;
/** The spare time that a pod tries to keep. */
const KEPT_SPARE = 0.3;
/** How much more spare time another pod must have. Pods that are equally busy would only add the work of forwarding. */
const MARGIN = 0.1;
/** How much a share grows in one step, for the spare time that is missing. */
const GAIN = 0.4;
/** A share starts below zero, so that a burst or a pause passes nothing on. */
const AT_REST = -0.25;
/** A pod takes no calls of others when this part of its room is taken, since it might have to refuse them. */
const ROOM_SHARE = 0.9;
/** An overloaded pod has idle moments between its refusals, but none as long as this, in ms. */
const LULL_MS = 5_000;
/**
 * After a longer stall than this, a pod starts from rest, in ms. It does not know which pods still run, and another pod may have answered
 * the INVITEs that have waited. That pod remembers them only for a few seconds, so they must not wait again.
 */
const STALL_MS = 1_000;
const LOTS = 1_000;

export interface CallSharingParts {
  readonly callLimits: CallLimits;
  readonly newCallNeeds: NewCallNeeds;
  readonly overloadRefusals: OverloadRefusals;
  readonly placement: NewCallPlacement;
  readonly room: CallRoom;
  readonly runtime: Runtime;
  readonly serviceStates: ServiceStates;
}

/** Decides which new calls a busy pod passes on, and to which pods. */
export class CallSharing {
  readonly #parts: CallSharingParts;
  readonly #passed: RecentCount;
  /** The share of each shard group that is not at rest. */
  readonly #shares = new Map<string, number>();
  #spare = 1;
  /** Whether a new call has come since the last measurement. Without one, a greater share would relieve the pod of nothing. */
  #hasNewCalls = false;
  #last = { atMs: 0, idleMs: 0 };

  constructor(parts: CallSharingParts) {
    this.#parts = parts;
    this.#passed = new RecentCount(parts.runtime.monotonicMs);
  }

  /** The calls that the pod has passed on since it last had a calm minute. */
  get recent(): number {
    return this.#passed.value;
  }

  start(): void {
    this.#measure();
    new RepeatedTask(this.#parts.runtime.wheel, LOOK_MS, () => {
      if (this.#hasStalled()) this.#shares.clear();
      this.#adjust(this.#measure());
      this.#hasNewCalls = false;
      return true;
    }).wake();
  }

  /** The pod to pass a new call on to; undefined if the call stays. An emergency call stays, and so does one that might exceed a limit. */
  podFor(callId: string, flow: Flow, route: Route): string | undefined {
    this.#hasNewCalls = true;
    const share = this.#shares.get(route.group) ?? 0;
    if (share <= 0 || this.#hasStalled()) return undefined;
    const { callLimits, newCallNeeds, placement, serviceStates } = this.#parts;
    const lot = (fnv1a(callId) % LOTS) / LOTS / share;
    if (lot >= 1 || route.isEmergency || !callLimits.mayPassOn(flow, route)) return undefined;
    const weightOf = (pod: string): number => Math.min(PLENTY_OF_TIME, serviceStates.spareOf(pod));
    const pods = placement.peersIn(route.group).filter((pod) => newCallNeeds.areMetAt(pod, route, flow));
    let left = lot * sumOf(pods, weightOf);
    return pods.find((pod) => (left -= weightOf(pod)) < 0);
  }

  /** Counts a call that was passed on. */
  count(flow: Flow, route: Route): void {
    this.#parts.callLimits.passOn(flow, route);
    this.#passed.add();
    this.#parts.runtime.metrics.callsPassedOn.inc();
  }

  #hasStalled(): boolean {
    return this.#parts.runtime.loop.nowMs() - this.#last.atMs > LOOK_MS + STALL_MS;
  }

  /** The spare time since the last measurement. A pod that has refused requests had none, although it may have waited between bursts. */
  #measure(): number {
    const { overloadRefusals, runtime } = this.#parts;
    const { loop } = runtime;
    const before = this.#last;
    this.#last = { atMs: loop.nowMs(), idleMs: loop.idleMs() };
    const elapsedMs = Math.max(1, this.#last.atMs - before.atMs);
    return overloadRefusals.ageMs <= elapsedMs ? 0 : (this.#last.idleMs - before.idleMs) / elapsedMs;
  }

  #adjust(spare: number): void {
    const { overloadRefusals, placement, room, serviceStates } = this.#parts;
    this.#spare += WEIGHT * (spare - this.#spare);
    const takesMore =
      placement.takesCallsOfOthers && room.hasRoom(ROOM_SHARE) && overloadRefusals.ageMs > LULL_MS;
    serviceStates.announceSpare(takesMore ? this.#spare : 0);
    if (this.#spare >= PLENTY_OF_TIME && spare >= KEPT_SPARE) this.#shares.clear();
    else for (const group of placement.ownGroups()) this.#adjustShare(group, spare);
  }

  #adjustShare(group: string, spare: number): void {
    const { overloadRefusals, placement, serviceStates } = this.#parts;
    const most = Math.max(0, ...placement.peersIn(group).map((pod) => serviceStates.spareOf(pod)));
    const wanted = overloadRefusals.ageMs <= LOOK_MS ? 1 : KEPT_SPARE - spare;
    const missing = Math.min(wanted, most - MARGIN - this.#spare, this.#hasNewCalls ? 1 : 0);
    const share = (this.#shares.get(group) ?? AT_REST) + GAIN * missing;
    this.#shares.set(group, Math.min(1, Math.max(AT_REST, share)));
  }
}
