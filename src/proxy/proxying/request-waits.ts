import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { ServerHandle } from '../transactions/handles.ts';

/** Requests that would do harm twice, such as digits or the result of a transfer. */
const CARRIED_OUT_ONCE: ReadonlySet<string> = new Set(['INFO', 'MESSAGE', 'NOTIFY', 'REFER']);

/**
 * Whether a request waits until a standby has it. The next owner would take its retransmission for a new request, or could not finish
 * the INVITE.
 */
export function needsCopy({ phase, record }: Call, { flow, request }: ServerHandle): boolean {
  if (phase.name !== 'up' || record.subscription) return false;
  return request.method === 'INVITE' || (flow.transport === 'UDP' && CARRIED_OUT_ONCE.has(request.method));
}

const OWNER_CHECK_MS = 50;

export interface RequestWaitsParts {
  readonly mesh: MeshView;
  readonly runtime: Runtime;
}

/** Lets the outbox of a call wait a moment if this pod may have lost the call during a pause, and is about to learn that. */
export function awaitOwner({ mesh, runtime }: RequestWaitsParts, { outbox, phase, record }: Call): void {
  if (outbox.isWaiting || phase.name !== 'up' || !mesh.hasOverslept(record.shard)) return;
  outbox.after(
    (done) => runtime.wheel.set(OWNER_CHECK_MS, done),
    () => undefined,
  );
}
