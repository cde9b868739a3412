import type { V1PodSecurityContext } from '@kubernetes/client-node';
import type { Json } from '../../schema/resources/object-type.ts';
import type { PodTemplate } from '../../schema/resources/sip-cluster.ts';
import type { PodView } from '../views/pod-view.ts';

/** User and group of the image. */
const IMAGE_USER = 1000;

/**
 * Default user and groups of a new pod. Usually there are none, so that the image or the platform decides: OpenShift assigns a user, and
 * rejects pods that name another. Any user can read the mounted Secrets (mode 0644) and write to the `emptyDir` (mode 0777).
 */
export function podUser(
  { securityContext = {}, containerSecurityContext = {} }: PodTemplate,
  existing: readonly PodView[],
): Json<V1PodSecurityContext> {
  // A cluster whose pods name the user keeps it: its image may have no numeric USER, which `runAsNonRoot` would need.
  if (existing.some(({ object }) => object.runAsUser === IMAGE_USER))
    return { runAsUser: IMAGE_USER, runAsGroup: IMAGE_USER, fsGroup: IMAGE_USER };
  // A user that the image does not know would have the group of root.
  const isNamed = [securityContext, containerSecurityContext].some(
    (each) => typeof each['runAsUser'] === 'number',
  );
  return isNamed ? { runAsGroup: IMAGE_USER } : {};
}
