import type { PodTemplate } from '../../schema/resources/sip-cluster.ts';

/**
 * The default resource requests of a pod. They are not part of the spec or its hashes, so
 * changing them replaces no pod.
 */
const DEFAULT_REQUESTS = { cpu: '250m', memory: '256Mi' } as const;

/** Requests for the resources that a template does not mention. Kubernetes uses a limit as the request if there is none. */
export function defaultRequests({ resources: { limits, requests } }: PodTemplate): Record<string, string> {
  const given = { ...limits, ...requests };
  return Object.fromEntries(Object.entries(DEFAULT_REQUESTS).filter(([name]) => given[name] === undefined));
}

/** The resources of a new pod. */
export function podResources(template: PodTemplate): PodTemplate['resources'] {
  const { resources } = template;
  const requests = { ...defaultRequests(template), ...resources.requests };
  return Object.keys(requests).length === 0 ? resources : { ...resources, requests };
}
