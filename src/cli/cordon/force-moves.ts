import { PODS } from '../../kube/kinds.ts';
import { annotationPatch } from '../../kube/patches.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { Session } from '../console-context.ts';

/** Sets whether a pod in Kubernetes hands over its calls even if their peers do not follow. */
export async function setForced({ api, namespace }: Session, name: string, isForced: boolean): Promise<void> {
  const { key } = ANNOTATIONS.forceMoves;
  const pod = await api.get(PODS, { namespace, name });
  if ((pod.metadata.annotations?.[key] !== undefined) !== isForced)
    await api.patch(PODS, { namespace, name }, annotationPatch(pod, key, isForced ? 'true' : undefined));
}
