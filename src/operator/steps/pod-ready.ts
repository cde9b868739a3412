import { PODS } from '../../kube/kinds.ts';
import type { PodCondition } from '../../kube/objects.ts';
import { TAKEN_OUT } from '../../reconcile/service-endpoints.ts';
import { eventStep, type StepOf } from '../../reconcile/step.ts';
import { unless } from './objects.ts';
import type { StepContext } from './step-context.ts';

type PodReadyContext = Pick<StepContext, 'api' | 'namespace' | 'wallMs' | 'writes' | 'event'>;

/**
 * Writes the condition Ready of a pod, and an Event. It never makes a pod ready that its kubelet has made unready. If the kubelet or
 * another operator writes first, nothing happens: their change leads to a new plan.
 */
export async function setPodReady(context: PodReadyContext, step: StepOf<'setPodReady'>): Promise<void> {
  await unless('NotFound', () => unless('Conflict', () => writeReady(context, step)));
}

async function writeReady(context: PodReadyContext, step: StepOf<'setPodReady'>): Promise<void> {
  const { api, namespace, wallMs, writes } = context;
  const { name, uid, ready, reason } = step;
  const pod = await api.get(PODS, { namespace, name });
  if (pod.metadata.uid !== uid) return;
  writes.record(PODS, pod);
  const conditions = pod.status?.conditions ?? [];
  const index = conditions.findIndex(({ type }) => type === 'Ready');
  const isDue = ready ? conditions[index]?.reason === TAKEN_OUT : conditions[index]?.status === 'True';
  if (!isDue) return;
  const written = await api.patch(
    PODS,
    { namespace, name },
    [
      { op: 'replace', path: '/metadata/resourceVersion', value: pod.metadata.resourceVersion },
      { op: 'replace', path: `/status/conditions/${index}`, value: readyCondition(ready, wallMs()) },
    ],
    { subresource: 'status' },
  );
  writes.record(PODS, written);
  context.event(eventStep({ kind: 'Pod', name, uid }, ready ? 'PodPutBack' : 'PodTakenOut', reason));
}

function readyCondition(ready: boolean, nowMs: number): PodCondition {
  const lastTransitionTime = new Date(nowMs).toISOString();
  if (ready) return { type: 'Ready', status: 'True', lastTransitionTime };
  const message = 'other pods of the SipCluster consider this pod dead';
  return { type: 'Ready', status: 'False', reason: TAKEN_OUT, message, lastTransitionTime };
}
