import { list, MAX_ENTRIES, object, record } from './schema.ts';
import { anyText, choice, cidr, flag, labelValue, metadataKey, listenerName } from './schema-value.ts';

/** Field `service` of a SipCluster: the Service for new calls. */
export const service = {
  schema: object({
    enabled: { schema: flag, doc: 'Whether the operator creates the Service.', default: true },
    type: {
      schema: choice('ClusterIP', 'NodePort', 'LoadBalancer'),
      doc: 'Type of the Service: reachable inside the Kubernetes cluster, on a port of every node, or through a load balancer.',
      default: 'ClusterIP',
    },
    annotations: {
      schema: record(anyText, MAX_ENTRIES),
      doc: 'Annotations of the Service. Cloud load balancers are configured with them.',
      default: {},
    },
    labels: {
      schema: record(labelValue, MAX_ENTRIES),
      doc: 'Additional labels of the Service.',
      default: {},
    },
    externalTrafficPolicy: {
      schema: choice('Local', 'Cluster'),
      doc: 'Local: only pods on the receiving node get traffic, and they see the source address. Cluster: any pod may get it, and the source address is lost. Ignored for type ClusterIP.',
      default: 'Local',
    },
    loadBalancerClass: {
      schema: metadataKey,
      doc: 'Load balancer implementation; only for type LoadBalancer.',
      optional: true,
    },
    loadBalancerSourceRanges: {
      schema: list(cidr, { maxItems: MAX_ENTRIES }),
      doc: 'Networks (CIDR) that may use the load balancer, all if empty; only for type LoadBalancer.',
      default: [],
    },
    listeners: {
      schema: list(listenerName, { maxItems: MAX_ENTRIES }),
      doc: 'Names of the listeners that the Service exposes; all if empty.',
      default: [],
    },
  }),
  doc: 'The Service for new calls. It has the name of the cluster and leads to any pod. Later messages of a call go to the address that its pod advertises.',
  default: {},
} as const;
