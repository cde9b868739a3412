import { failedWith, type KubeApi, type KubeErrorReason } from '../../kube/api.ts';
import { PODS } from '../../kube/kinds.ts';
import type { Pod } from '../../kube/objects.ts';

/** How quotas, policies and webhooks refuse a pod that lacks requests. */
const REFUSALS: readonly KubeErrorReason[] = ['Forbidden', 'Invalid', 'BadRequest'];

/**
 * The pod without those of its `defaulted` requests that a LimitRange or a webhook fills in. The operator's own might be lower than
 * these, or exceed a default limit. A dry run tells which they are, and needs no further permission.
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
