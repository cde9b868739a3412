import { noteFailedAttempt } from '../../../dialog/record/billing.ts';
import { startCall, type LegStart } from '../../../dialog/record/call-start.ts';
import type { LegHop } from '../../../dialog/addresses/hop.ts';
import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import { SECRET_DIGITS } from '../../../dialog/addresses/token.ts';
import type { ProxyConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { RandomSource, Runtime } from '../../base/runtime.ts';
import { headersForCdr } from '../../cdr/cdr-extras.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { legAt } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { RequestTargets } from './request-targets.ts';

/** How a call or subscription starts, besides its request. */
export interface NewCall {
  targets: RequestTargets;
  shard: string;
  /** Set if the pod has given up the shard since the request came: the epoch in which it owned it. */
  epoch?: number | undefined;
  /** Id of the new dialog, from `mintToken`. */
  id: string;
  /** This pod's address as the caller sees it. */
  callerHop: LegHop;
  /**
   * If set, the callee's leg gets a new Call-ID. The callee may have had an INVITE with the caller's Call-ID from a pod
   * that died, and would reject another one (RFC 3261 §8.2.2.2).
   */
  isResumed: boolean;
  /** Called when the call has ended, or has moved to another pod. */
  left: () => void;
}

/** What the record of a call is made from. */
export type RecordStart = Pick<NewCall, 'epoch' | 'id' | 'isResumed' | 'shard'> & {
  targets: Pick<RequestTargets, 'current'>;
};

/** A Call-ID and a From tag for a target that must not see those of the sender. */
export function newMask(random: RandomSource): { callId: string; tag: string } {
  return { callId: random.hex(32), tag: random.hex(16) };
}

/** The function `newRecord`, bound to the services of a pod. */
export type NewRecord = (
  source: Pick<ServerHandle, 'flow' | 'request'>,
  start: RecordStart,
) => EditableRecord;

export interface NewCallParts {
  readonly config: ProxyConfig;
  readonly gateways: GatewayPods;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly routes: RouteTable;
}

/** Creates the record of the dialog that a request begins. */
export function newRecord(
  { clock, random, wallMs }: Runtime,
  { config, gateways, knownTargets, listeners, mesh, routes }: NewCallParts,
  { flow, request }: Pick<ServerHandle, 'flow' | 'request'>,
  { epoch, id, shard, targets, isResumed }: RecordStart,
): EditableRecord {
  const destination = targets.current;
  const callerLeg = legAt(flow, mesh.pod);
  noteSender(callerLeg, knownTargets.senderOf(request, flow));
  callerLeg.serverName = flow.serverName;
  gateways.locate(callerLeg, flow);
  const [firstHop] = destination.hops;
  const record = startCall({
    ...destination,
    invite: request,
    id,
    secrets: [random.hex(SECRET_DIGITS), random.hex(SECRET_DIGITS)],
    shard,
    epoch: epoch ?? epochOf(shard, mesh),
    pod: mesh.pod,
    callerLeg,
    calleeLeg: firstHop ?? callerLeg,
    requestUri: (firstHop ?? request).requestUri,
    nowMs: wallMs(),
    mask: isResumed || needsMask(config, request) ? newMask(random) : undefined,
  });
  record.legs[0].stableContact = knownTargets.contactOf(record.legs[0].target, flow.listener);
  if (listeners.contacts.size > 0) listeners.noteContacts(record);
  record.legs[0].gateway = gateways.ofCaller(flow, record.legs[0]);
  // The numbers of a call to a phone are read here, since no route has read them.
  if (destination.target === '') record.numbers ??= routes.dialings.read(request, flow).numbers;
  if (config.cdr?.headers) record.cdrHeaders = headersForCdr(request, config.cdr.headers);
  record.clock = clock.stamp;
  return record;
}

function noteSender(leg: LegStart, sender: TargetConfig | undefined): void {
  leg.target = sender?.name ?? '';
  // The calls of a target follow no phone, since the source of a REGISTER may be forged.
  if (sender && leg.transport === 'UDP') leg.registeredAs = undefined;
  if (sender?.sources) leg.sharedSource = leg.peer.address;
}

/**
 * Whether the callee's leg gets its own Call-ID and tag. A caller without a From tag (RFC 2543) always needs that, or
 * the callee's requests would have no To tag to be told apart by.
 */
function needsMask({ topologyHiding }: ProxyConfig, { fromTag }: SipMessage): boolean {
  return topologyHiding.callId === 'mask' || fromTag === '';
}

/**
 * Copies the history that the CDR needs, such as the start time and the attempts, into the record of a call that is
 * begun again.
 */
export function continueRecord(former: DialogRecord, nowMs: number, record: EditableRecord): void {
  const { attempts, createdMs, formerPods, isBetweenAttempts, legs, ringMs } = former;
  const callee = {
    ...record.legs[1],
    localCSeq: legs[1].localCSeq,
    peer: legs[1].peer,
    target: legs[1].target,
  };
  const interrupted: EditableRecord = {
    ...record,
    attempts,
    createdMs,
    isBetweenAttempts,
    legs: [record.legs[0], callee],
  };
  noteFailedAttempt(interrupted, { outcome: 'failover', status: 487 }, nowMs);
  record.attempts = interrupted.attempts;
  record.createdMs = createdMs;
  record.ringMs = ringMs;
  record.formerPods = formerPods;
}

/** The epoch of a shard's owner; 0 without one. */
export function epochOf(shard: string, mesh: MeshView): number {
  return mesh.ownerOf(shard)?.epoch ?? 0;
}
