import type { Leg } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import { pathKey, type Path, type PathList } from '../../transport/path.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import { PHONE_WAIT_MS } from '../location/flow-probes.ts';

/** How often a request without a response looks for a new flow of its phone, in ms. */
const CHECK_INTERVAL_MS = 250;

export interface PhonePathsParts {
  readonly connections: SipConnections;
  readonly mesh: MeshView;
  readonly reconnections: Reconnections;
  readonly runtime: Runtime;
}

/** The INVITE of a new call to a registered phone. */
export interface PhoneInvite {
  readonly callee: Leg;
  readonly flow: Flow;
  /** Whether the INVITE waits for the phone if its connection ends, because the call has nowhere else to go. */
  readonly mayWait: boolean;
  /** Whether the phone is still to get the INVITE, or else its CANCEL. */
  readonly isWanted: () => boolean;
}

/**
 * The path of an INVITE to a registered phone, followed by each flow over which that phone registers again (RFC 5626 §6). The INVITE
 * keeps its branch, so a phone that has got it over the former flow sees a retransmission. The CANCEL takes the same paths.
 */
export function pathToPhone(
  { connections, mesh, reconnections, runtime }: PhonePathsParts,
  { callee, flow, isWanted, mayWait }: PhoneInvite,
): Path {
  // A copy of the leg is used, since the call may go on to another callee.
  const leg = { ...callee };
  const { via = mesh.pod } = flow;
  // A call that has found no open connection has waited for the phone already.
  const isAwaited =
    mayWait && flow.transport !== 'UDP' && (via !== mesh.pod || connections.hasConnection(flow));
  let hasMoved = false;
  let untilMs = 0;
  const list: PathList = {
    patienceMs: CHECK_INTERVAL_MS,
    retryMs: CHECK_INTERVAL_MS,
    next: (tried, _failure, use) => {
      hasMoved = reconnections.follow(leg) || hasMoved;
      const key = pathKey(flowTo(leg), mesh.pod);
      const isNew = hasMoved && !tried.some((each) => pathKey(each, mesh.pod) === key);
      use(isNew && isWanted() ? { ...flowTo(leg), kind: 'own', list } : undefined);
    },
    failed: () => {
      untilMs = runtime.monotonicMs() + PHONE_WAIT_MS;
    },
    isAwaited: () => isAwaited && isWanted() && runtime.monotonicMs() < untilMs,
  };
  return { ...flow, list };
}
