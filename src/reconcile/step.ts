import type { DialogShardStatus } from '../schema/resources/dialog-shard.ts';
import { eventTypeOf, type EventReason } from '../schema/status/event-reasons.ts';
import type { KubeObject, OwnerReference } from '../schema/resources/object-type.ts';
import type { SipClusterStatus } from '../schema/resources/sip-cluster.ts';
import type { StateForPod } from './digest.ts';
import type { KeyRingName, Observed } from './views/observed.ts';

/** The step that writes an Event; its note is also the reason of the step. */
export function eventStep(about: EventSubject, eventReason: EventReason, note: string): StepOf<'event'> {
  return { type: 'event', about, eventType: eventTypeOf(eventReason), eventReason, note, reason: note };
}

/** The SipCluster as what an Event is about. */
export function clusterSubject({ cluster: { metadata } }: Observed): EventSubject {
  return { kind: 'SipCluster', name: metadata.name, uid: metadata.uid ?? '' };
}

/** The next steps for one cluster. They are performed in order, each at most once. */
export interface Plan {
  steps: Step[];
  /** When to plan again even if nothing changes; Infinity if nothing is pending. */
  againAtMs: number;
}

/** One action. Its reason appears in the log, in Events and in statuses. */
export type Step = { reason: string } &
  /**
   * In `createPod`, `defaulted` names the resource requests that the operator chose itself. The defaults of the
   * namespace take precedence over them.
   */
  (
    | { type: 'createPod'; name: string; object: KubeObject; defaulted?: readonly string[] }
    /**
     * Deletes a pod with its grace period. With `isForced` there is no grace period, even if it is already terminating.
     */
    | { type: 'deletePod'; name: string; uid: string; isForced?: true }
    /** Writes the condition Ready, and with it an Event. */
    | { type: 'setPodReady'; name: string; uid: string; ready: boolean }
    | { type: 'applyObject'; object: KubeObject }
    /**
     * Rewrites a key ring. `from` and `to` are the current and the desired key ids, the one in use first. Missing keys
     * are created.
     */
    | { type: 'writeKeys'; ring: KeyRingName; from: readonly string[]; to: readonly string[] }
    | { type: 'createShard'; object: KubeObject }
    /** Adds an owner to an object that has no controller. */
    | { type: 'adoptObject'; kind: string; name: string; uid: string; owner: OwnerReference }
    /** Deletes an object that the operator created. */
    | { type: 'deleteObject'; kind: string; name: string; uid: string }
    /**
     * Compare-and-swap on status.roster. If it fails, the remaining steps are skipped. `previousNumber` is 0 if there is no roster. With an
     * unchanged number, it only records when a majority adopted the roster.
     */
    | { type: 'storeRoster'; status: NonNullable<SipClusterStatus['roster']>; previousNumber: number }
    | { type: 'sendState'; pod: string; uid: string; state: StateForPod }
    | { type: 'clusterStatus'; status: Omit<SipClusterStatus, 'roster'> }
    | { type: 'shardStatus'; name: string; status: Omit<DialogShardStatus, 'vote'> }
    | { type: 'removeAnnotation'; kind: 'DialogShard' | 'Pod' | 'SipCluster'; name: string; key: string }
    | {
        type: 'event';
        about: EventSubject;
        eventType: 'Normal' | 'Warning';
        eventReason: string;
        note: string;
        /** The Event is written only if this pod was created. */
        creationOf?: string;
      }
  );

/** A step of one type. */
export type StepOf<T extends Step['type']> = Extract<Step, { type: T }>;

/** The object that an Event is about. */
export interface EventSubject {
  kind: 'SipCluster' | 'DialogShard' | 'Pod';
  name: string;
  uid: string;
}

/** The earliest of these times that is in the future; Infinity if none is. */
export function earliest(nowMs: number, times: readonly number[]): number {
  return Math.min(...times.filter((time) => time > nowMs));
}
