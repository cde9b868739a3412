import { failedWith, type KubeApi, type KubeErrorReason } from '../../kube/api.ts';
import { PODS } from '../../kube/kinds.ts';
import type { Pod } from '../../kube/objects.ts';

/** How quotas, policies and webhooks refuse a pod that lacks requests. */
const REFUSALS: readonly KubeErrorReason[] = ['Forbidden', 'Invalid', 'BadRequest'];

/**
 * Removes from a pod the operator's default requests (`defaulted`) for which a LimitRange or a webhook of the namespace
 * fills in a value. The operator's value might be lower than that, or exceed a default limit. A dry run shows which
 * requests are filled in, and needs no further permission.
 */
export async function yieldingToNamespace(
  api: KubeApi,
  pod: Pod,
  defaulted: readonly string[],
): Promise<Pod> {
  if (defaulted.length === 0) return pod;
  try {
    const admitted = await api.create(PODS, withoutRequests(pod, defaulted), { isDryRun: true });
    // A webhook may have added containers.
    const proxy = admitted.spec.containers.find(({ name }) => name === pod.spec.containers[0]?.name);
    const filled = defaulted.filter((name) => proxy?.resources?.requests?.[name] !== undefined);
    return withoutRequests(pod, filled);
  } catch (error) {
    if (failedWith(error, ...REFUSALS)) return pod;
    throw error;
  }
}

function withoutRequests(pod: Pod, names: readonly string[]): Pod {
  const containers = pod.spec.containers.map(({ resources, ...container }) => {
    const kept = Object.entries(resources?.requests ?? {}).filter(([name]) => !names.includes(name));
    return { ...container, resources: { ...resources, requests: Object.fromEntries(kept) } };
  });
  return { ...pod, spec: { ...pod.spec, containers } };
}
