import { list, MAX_ENTRIES, object, record, type ValueOf } from '../base/schema.ts';
import {
  anyText,
  choice,
  cidr,
  flag,
  labelValue,
  listenerName,
  matching,
  metadataKey,
  port,
} from '../base/schema-value.ts';

const MAX_SERVICES = 8;
/**
 * The longest `name` of a further Service. With the longest name of a cluster and a hyphen, it fills the 63 characters
 * of a Service's name.
 */
const MAX_SUFFIX_LENGTH = 14;

/** What follows the name of a cluster and a hyphen in the names of its headless Services. */
export const HEADLESS_SERVICES = { mesh: 'mesh', ready: 'ready', pods: 'pods' } as const;

const serviceFields = {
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
  nodePorts: {
    schema: record(port, MAX_ENTRIES),
    doc: 'The port on the nodes for each listener, by its name, such as `{ public: 30060 }`; only for the types NodePort and LoadBalancer. It holds for UDP and TCP, and must be in the range of the Kubernetes cluster, usually 30000 to 32767. Default: Kubernetes chooses.',
    optional: true,
  },
  protocols: {
    schema: list(choice('UDP', 'TCP'), { minItems: 1, maxItems: 2 }),
    doc: 'Protocols that the Service exposes; TCP includes TLS and WebSocket. Many load balancers take only one. Default: both.',
    optional: true,
  },
} as const;

const furtherService = object({
  name: {
    schema: matching(
      'a short name in lower case, such as tcp',
      '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$',
      MAX_SUFFIX_LENGTH,
    ),
    doc: 'The Service is named CLUSTER-NAME. `mesh`, `ready` and `pods` are taken.',
  },
  ...serviceFields,
});

/** What `service` and the entries of `services` have in common. */
export type ServiceSettings = Omit<ValueOf<typeof furtherService>, 'name'>;

/** Field `services` of a SipCluster. */
export const services = {
  schema: list(furtherService, { maxItems: MAX_SERVICES, keys: ['name'] }),
  doc: 'Further Services for new calls, such as a second load balancer for TCP, or an internal Service for the PBXs. The operator deletes one that is no longer listed.',
  optional: true,
} as const;

/** Field `service` of a SipCluster: the Service for new calls. */
export const service = {
  schema: object({
    enabled: { schema: flag, doc: 'Whether the operator creates the Service.', default: true },
    ...serviceFields,
  }),
  doc: 'The Service for new calls. It has the name of the cluster and leads to any pod. Later messages of a call go to the address that its pod advertises, or to the `contact` of the listener.',
  default: {},
} as const;
