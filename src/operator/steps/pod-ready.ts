import { ignoring } from '../../kube/api.ts';
import { PODS } from '../../kube/kinds.ts';
import type { PodCondition } from '../../kube/objects.ts';
import { TAKEN_OUT } from '../../reconcile/network/service-endpoints.ts';
import { eventStep, type StepOf } from '../../reconcile/step.ts';
import type { StepContext } from './step-context.ts';

type PodReadyContext = Pick<StepContext, 'api' | 'namespace' | 'wallMs' | 'writes' | 'event'>;

/**
 * The conditions that are written. Services follow Ready, but the AWS Load Balancer Controller keeps an unready pod as
 * a target while it has ContainersReady.
 */
const TYPES: readonly string[] = ['Ready', 'ContainersReady'];

/**
 * Writes the readiness of a pod, and an Event. It never makes a pod ready that its kubelet has made unready. If the kubelet or
 * another operator writes first, nothing happens: their change leads to a new plan.
 */
export async function setPodReady(context: PodReadyContext, step: StepOf<'setPodReady'>): Promise<void> {
  await writeReady(context, step).catch(ignoring('NotFound', 'Conflict'));
}

async function writeReady(context: PodReadyContext, step: StepOf<'setPodReady'>): Promise<void> {
  const { api, namespace, wallMs, writes } = context;
  const { name, uid, ready, reason } = step;
  const pod = await api.get(PODS, { namespace, name });
  if (pod.metadata.uid !== uid) return;
  writes.record(PODS, pod);
  const conditions = pod.status?.conditions ?? [];
  const due = conditions.filter(
    (each) => TYPES.includes(each.type) && (ready ? each.reason === TAKEN_OUT : each.status === 'True'),
  );
  if (!due.some(({ type }) => type === 'Ready')) return;
  const value = conditions.map((each) =>
    due.includes(each) ? readyCondition(each.type, ready, wallMs()) : each,
  );
  const written = await api.patch(
    PODS,
    { namespace, name },
    [
      { op: 'replace', path: '/metadata/resourceVersion', value: pod.metadata.resourceVersion },
      { op: 'replace', path: '/status/conditions', value },
    ],
    { subresource: 'status' },
  );
  writes.record(PODS, written);
  const event = eventStep({ kind: 'Pod', name, uid }, ready ? 'PodPutBack' : 'PodTakenOut', reason);
  context.event(event, namespace);
}

function readyCondition(type: string, ready: boolean, nowMs: number): PodCondition {
  const lastTransitionTime = new Date(nowMs).toISOString();
  if (ready) return { type, status: 'True', lastTransitionTime };
  const message = 'other pods of the SipCluster consider this pod dead';
  return { type, status: 'False', reason: TAKEN_OUT, message, lastTransitionTime };
}
