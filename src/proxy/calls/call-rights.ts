// What this pod may do with a call (protocol §4 and §5). Features ask through `call.may` or `call.whyNot`, and do not
// combine the phase, the lease and the history of the call themselves.

import type { DialogRecord } from '../../dialog/record/record.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { SiteReach } from '../cluster/reach/site-reach.ts';
import type { CallPhase, PhaseName } from './call-phase.ts';

/** What the pod may want to do with a call. */
export type Action =
  /** Anything on its own initiative: ask an endpoint, change the call, or end it. */
  | 'act'
  /** Like `act`, and also while the BYE of an endpoint is under way. */
  | 'conclude'
  /** Send the offers that refresh a session or re-home a leg. They go on in a site that is partitioned (protocol §11). */
  | 'refresh'
  /** Have the media relay play a sound. */
  | 'play'
  /** Take a new request of an endpoint, instead of leaving it to the owner. */
  | 'take'
  /** Pass on an offer or its answer. The Contact of a pod that has lost the call would undo the re-home. */
  | 'relayOffer'
  /** Like `relayOffer`, for an offer that the pod answers itself. */
  | 'answerOffer'
  /** Retransmit a message. */
  | 'repeat';

/** Why the pod may not: the phase of the call, or what it lacks. */
export type Obstacle =
  | PhaseName
  /** Another pod owns the shard, or this one has yet to take its calls over. */
  | 'notOwner'
  | 'noLease'
  /** The process was paused until its lease ended, and is about to learn whether it has lost the call. */
  | 'stalled'
  /** The next owner acts for the call without waiting for this pod. */
  | 'takenOver';

/** The parts of a `Call` that its rights depend on. */
interface CallState {
  readonly isTakenOver: boolean;
  readonly needsLease: boolean;
  readonly phase: CallPhase;
  readonly record: DialogRecord;
}

export interface Leases {
  readonly mesh: MeshView;
  readonly siteReach: SiteReach;
}

/** The phases in which an action is possible at all; any phase if it is not listed. */
const PHASES: Readonly<Partial<Record<Action, readonly PhaseName[]>>> = {
  act: ['up'],
  conclude: ['up', 'ending'],
  refresh: ['up'],
  play: ['ringing', 'up'],
  take: ['ringing', 'up', 'ending', 'finishing', 'relayed', 'ended'],
  answerOffer: ['ringing', 'up', 'ending', 'awaited', 'finishing'],
};

/** Why this pod may not do something with a call now; undefined if it may. */
export function whyNot({ mesh, siteReach }: Leases, call: CallState, action: Action): Obstacle | undefined {
  const { phase, record } = call;
  if (PHASES[action]?.includes(phase.name) === false) return phase.name;
  switch (action) {
    case 'act':
    case 'conclude':
      return mesh.mayAct(record.shard) ? undefined : 'noLease';
    case 'refresh':
      return siteReach.mayRefresh(record) ? undefined : 'noLease';
    case 'play':
      return phase.name === 'ringing' || mesh.owns(record.shard) ? undefined : 'notOwner';
    case 'take':
      return whyNotTake(mesh, call);
    case 'relayOffer':
    case 'answerOffer':
      return phase.name === 'finishing' && call.isTakenOver ? 'takenOver' : undefined;
    case 'repeat':
      return mesh.hasLostLeaseInStall(record.shard) ? 'stalled' : undefined;
  }
}

/** A call that rings, has ended or has an open exchange stays with the pod that has relayed it. Any other belongs to the owner of its shard. */
function whyNotTake(
  mesh: MeshView,
  { isTakenOver, needsLease, phase, record }: CallState,
): Obstacle | undefined {
  if (phase.name === 'ringing' || phase.name === 'ended') return undefined;
  // The next owner has no copy of a subscription that is still early.
  if (phase.name === 'finishing')
    return needsLease || (isTakenOver && record.state !== 'early') ? 'takenOver' : undefined;
  if (!mesh.isReady(record.shard)) return 'notOwner';
  // Another pod may have the call by now, and what has waited must not be relayed with the CSeq numbers of this one.
  return (needsLease || mesh.hasJustWoken()) && !mesh.mayAct(record.shard) ? 'noLease' : undefined;
}
