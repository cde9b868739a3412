import { statusOfWait } from '../../../dialog/messages/in-dialog-check.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Responder } from '../requests/responder.ts';
import type { LaterTurns } from './call-requests.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';

const ROUND_MS = 250;

interface Parts {
  readonly forwarded: ForwardedRequests;
  readonly mesh: MeshView;
  readonly responder: Responder;
}

/**
 * Answers the requests within calls that a pod may have carried out before its stream got stuck. A second pod must not carry them out
 * again, but a timeout would end their calls (RFC 3261 §12.2.1.2). Only a BYE does no harm twice, so it is located again.
 */
export function answerStuckRequests(runtime: Runtime, parts: Parts, retry: LaterTurns['retry']): void {
  const { forwarded, mesh, responder } = parts;
  const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => {
    const stuck = mesh.alivePods().filter((pod) => mesh.isStuck(pod));
    for (const { flow, request } of forwarded.takeOverdue(stuck, runtime.monotonicMs()))
      if (request.method === 'BYE') retry(request, flow);
      else responder.respondInTransaction(request, flow, statusOfWait(request));
    return stuck.length > 0;
  });
  mesh.onStream(rounds.wake.bind(rounds));
  mesh.onAlive(rounds.wake.bind(rounds));
}
