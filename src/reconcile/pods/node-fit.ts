import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { allowsNode } from './node-affinity.ts';
import type { ObservedNode } from '../views/observed.ts';
import { podResources } from './pod-resources.ts';
import { quantityValue } from './quantity.ts';

/** Whether the scheduler may place a new pod on a node unless other pods are in its way, as far as the operator can tell. */
export function fitsNode(spec: SipClusterSpec, node: ObservedNode): boolean {
  const { tolerations } = spec.podTemplate;
  const isTolerated = (taint: string): boolean =>
    tolerations.some(({ key }) => key === undefined || key === taint);
  const isOpen = node.ready && !node.unschedulable && node.taints.every(isTolerated);
  return isOpen && isAllowed(spec, node) && isLargeEnough(spec, node);
}

/** Whether `nodeSelector` and the affinity of a spec allow a node. */
export function isAllowed(spec: SipClusterSpec, node: ObservedNode): boolean {
  return isSelected(spec, node) && allowsNode(spec.podTemplate.affinity ?? {}, node.metadata);
}

/** Whether a node has the labels of `nodeSelector`. */
export function isSelected({ nodeSelector }: SipClusterSpec, { metadata }: ObservedNode): boolean {
  return Object.entries(nodeSelector).every(([label, value]) => metadata.labels?.[label] === value);
}

function isLargeEnough({ podTemplate }: SipClusterSpec, { allocatable }: ObservedNode): boolean {
  if (allocatable === undefined) return true;
  const { limits, requests } = podResources(podTemplate);
  // Kubernetes uses a limit as the request if there is none.
  return Object.entries({ ...limits, ...requests }).every(
    ([name, amount]) => quantityValue(amount) <= quantityValue(allocatable[name] ?? '0'),
  );
}
