import { nodeListeners, nodeText } from '../../reconcile/nodes/remembered-nodes.ts';
import { isEqual } from '../../reconcile/equal.ts';
import { isAllowed } from '../../reconcile/pods/node-fit.ts';
import type { Observed } from '../../reconcile/views/observed.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import type { RememberedNode } from '../../schema/status/cluster-status-schema.ts';

const FORGOTTEN = 'The Event NodeForgotten says so. Tell your peers to stop sending there.';
const REMEMBERED = 'The Event NodeRemembered names them. Give them to your peers.';

/** Sentences on what a change of the spec means for the addresses of nodes that peers know. */
export function nodeChanges(before: SipClusterSpec, after: SipClusterSpec, observed: Observed): string[] {
  const [was, is] = [sourcesOf(before), sourcesOf(after)];
  if (is.length === 0)
    return was.length === 0 ? [] : [`The addresses of all nodes are given up. ${FORGOTTEN}`];
  if (was.length === 0)
    return [`The pods advertise addresses of their nodes, and keep these nodes. ${REMEMBERED}`];
  const other =
    'The pods advertise other addresses of their nodes. The Events NodeForgotten and NodeRemembered name them.';
  return [
    ...(isEqual(was, is) ? [] : [other]),
    ...exclusions(before, after, observed),
    ...scaling(before, after, observed),
  ];
}

function exclusions(before: SipClusterSpec, after: SipClusterSpec, { cluster, nodes }: Observed): string[] {
  if (nodes.length === 0 && !isEqual(limitsOf(before), limitsOf(after)))
    return [`If the spec no longer allows a node that has a pod, its address is given up. ${FORGOTTEN}`];
  const excluded = (cluster.status?.nodes ?? []).filter(({ name }) =>
    nodes.some((node) => node.metadata.name === name && !isAllowed(after, node)),
  );
  return excluded.length === 0
    ? []
    : [`The spec no longer allows ${listOf(excluded)}, so other nodes take over. ${FORGOTTEN}`];
}

function scaling(before: SipClusterSpec, { replicas }: SipClusterSpec, { cluster }: Observed): string[] {
  if (replicas === before.replicas) return [];
  if (replicas > before.replicas) return [`The new pods add addresses of further nodes. ${REMEMBERED}`];
  const last = cluster.status?.nodes?.slice(replicas) ?? [];
  return [
    `The addresses of the nodes that came last are given up${last.length > 0 ? `: ${listOf(last)}` : ''}. ${FORGOTTEN}`,
  ];
}

/** Which addresses of a node the listeners advertise. */
function sourcesOf(spec: SipClusterSpec): string[] {
  const kinds = nodeListeners(spec).map(({ advertise }) =>
    advertise.from === 'NodeExternalIP' ? 'external' : 'internal',
  );
  return [...new Set(kinds)].sort();
}

function limitsOf({ nodeSelector, podTemplate }: SipClusterSpec): unknown {
  return [nodeSelector, podTemplate.affinity?.['nodeAffinity']];
}

function listOf(nodes: readonly RememberedNode[]): string {
  return nodes.map(nodeText).join(', ');
}
