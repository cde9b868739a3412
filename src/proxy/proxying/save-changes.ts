import type { Call } from '../calls/call.ts';
import type { CallsLayer } from '../calls/layer.ts';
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

/** Lets the outbox of a call wait a moment if this pod may have lost the call during a pause, and is about to learn that. */
export function awaitOwner({ mesh, wheel }: CallsLayer, { outbox, phase, record }: Call): void {
  if (outbox.isWaiting || phase.name !== 'up' || !mesh.hasOverslept(record.shard)) return;
  outbox.after(
    (done) => wheel.set(OWNER_CHECK_MS, done),
    () => undefined,
  );
}
