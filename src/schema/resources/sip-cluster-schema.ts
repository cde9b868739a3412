// The schema of a SipCluster's spec. The settings that a config file has too are defined in other files.

import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS, YEAR_MS } from '../../common/time-units.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { parsePeer, PEER } from '../base/address.ts';
import { clusterListenerAccounts } from '../config/account-settings.ts';
import { clusterCdr } from '../config/cdr-settings.ts';
import { dialing } from '../routing/dialing-settings.ts';
import { clusterSites } from './cluster-sites.ts';
import { MAX_PORT } from '../../common/host-port.ts';
import { dns } from './dns-schema.ts';
import { duration } from '../base/duration-schema.ts';
import { failoverFields, replicationFields } from '../config/failover-settings.ts';
import { hostnameTemplate } from './hostname-template.ts';
import { BINDS_SOCKET, KNOWN_TO_ENDPOINTS } from '../base/restart-reasons.ts';
import { HOST_NETWORK_PORTS, MAX_PORT_NAME_LENGTH, USUAL_PORTS, type OwnPorts } from './pod-ports.ts';
import { kubernetesObject, podTemplate } from './pod-template-schema.ts';
import { clusterRoute } from '../routing/route-settings.ts';
import { Invalid, list, MAX_ENTRIES, object, quoted, record, value } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import {
  choice,
  flag,
  integer,
  labelValue,
  matching,
  metadataKey,
  name,
  network,
  objectName,
  port,
  text,
  withoutRule,
} from '../base/schema-value.ts';
import { service, services } from './service-schema.ts';
import {
  endpoints,
  digestVariantsDoc,
  realm,
  sharedSettings,
  origins,
  proxyProtocol,
  sources,
  targetFields,
  transports,
  trusted,
} from '../config/shared-settings.ts';
import { AFTER_ADDRESS, BEFORE_ADDRESS, withoutScheme } from '../base/sip-address.ts';
import { targetAddress, targetAddressDoc } from '../routing/target-address.ts';
import {
  clusterListenerContact,
  clusterTargetContact,
  contactTransports,
} from '../config/contact-settings.ts';
import { clusterListenerTls, clusterTargetTls } from '../config/tls-settings.ts';

/** The default of `rollout.progressDeadline`, the same as that of a Deployment. */
export const DEFAULT_PROGRESS_DEADLINE_MS = 600_000;

/**
 * The default of `drain.callWait`. Together with the grace period of a pod, it stays below the 15 minutes after which
 * EKS gives up the drain of a node. AKS and GKE wait longer.
 */
export const DEFAULT_CALL_WAIT_MS = 600_000;

/** Image of the proxies if the spec has none. */
const DEFAULT_IMAGE = 'rehome:0.10.0';
/**
 * The limits on the lists of a spec. With more entries, the rules of the CRD would exceed the cost limit of the API
 * server.
 */
const MAX_ROUTES = 4_096;
const MAX_TARGETS = 2_048;
const MAX_LISTENERS = 16;
const MAX_TARGET_ADDRESSES = 32;
/** RFC 6335 §5.1: at least one letter, and no hyphen at either end. */
const PORT_NAME = /^([0-9][0-9-]*)?[a-z]([a-z0-9-]*[a-z0-9])?$/;
/** A repository in lower case, optionally after host:port, then a tag, a digest or both. */
const IMAGE =
  '^([A-Za-z0-9.-]+(:[0-9]+)?/)?[a-z0-9]+([._/-]+[a-z0-9]+)*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?(@[a-z0-9]+:[0-9a-f]+)?$';
/** Taints with which people and autoscalers drain a node. */
const DRAIN_TAINTS: readonly string[] = [
  'node.kubernetes.io/unschedulable',
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
];

const IN_TEMPLATE = 'It is part of the manifest of a pod.';
const IN_GRACE_PERIOD = 'It is part of the termination grace period of a pod.';

const advertisedAddress: Schema<string> = text({
  expected: 'host or host:port such as 192.0.2.1:5060, IPv6 in brackets',
  parse: (given) => {
    const address = withoutScheme(given) ?? '';
    return parsePeer(address, SIP_PORT) && address;
  },
  json: { pattern: `${BEFORE_ADDRESS}${PEER}${AFTER_ADDRESS}`, maxLength: 261 },
});

const listener = object({
  name: {
    schema: name,
    doc: 'Name of the listener. Routes refer to it, and calls that move keep it.',
    restart: BINDS_SOCKET,
  },
  transports,
  sources,
  accounts: clusterListenerAccounts,
  trusted,
  dialing,
  endpoints,
  origins,
  proxyProtocol,
  tls: clusterListenerTls,
  port: {
    schema: port,
    doc: 'Port on the address of the pod, for all transports of the listener.',
    restart: BINDS_SOCKET,
    default: SIP_PORT,
  },
  hostPort: {
    schema: flag,
    doc: 'Whether the port is also opened on the node (hostPort). A node then has room for one such pod, or for several with a portStep.',
    restart: IN_TEMPLATE,
    default: false,
  },
  advertise: {
    schema: object({
      from: {
        schema: choice('PodIP', 'HostIP', 'NodeExternalIP', 'Annotation', 'Map'),
        doc: 'Source of the address. PodIP: the pod. HostIP: the internal address of its node. NodeExternalIP: the external address of its node. Annotation: an annotation of the pod. Map: a map by pod name.',
        default: 'PodIP',
      },
      annotation: {
        schema: metadataKey,
        doc: 'Name of the annotation with host or host:port; only for `from: Annotation`. The pod is unready until it has the annotation.',
        optional: true,
      },
      map: {
        schema: record(advertisedAddress, MAX_ENTRIES),
        doc: 'host or host:port by pod name (CLUSTER-0, CLUSTER-1 and so on), IPv6 in brackets; only for `from: Map`. Every pod needs an entry.',
        optional: true,
      },
      hostname: {
        schema: hostnameTemplate,
        doc: 'A name that is advertised in place of the address, as trunks with TLS need it, such as `{pod}.sip.example.com`. {pod}: the name of the pod. {index}: the number at its end. {node}: the name of its node, up to the first dot. {ip}: the address, with hyphens for dots and colons. {site}: `sites.self`.',
        optional: true,
      },
      port: {
        schema: port,
        doc: 'Advertised port, if a NAT or firewall changes it. Default: the port of the listener.',
        optional: true,
      },
    }),
    doc: 'Address and port that a pod puts into Contact and Via. Endpoints send all later messages of a call there, unless the listener has a `contact`.',
    restart: KNOWN_TO_ENDPOINTS,
    default: {},
  },
  contact: clusterListenerContact,
  contactTransports,
  reservedAddresses: {
    schema: list(network, { minItems: 1, maxItems: MAX_ENTRIES }),
    doc: 'The addresses or networks that the listener may advertise, such as those that a carrier allows; only for `advertise.from` NodeExternalIP and Annotation. A pod is unready until it has one of them. Default: any.',
    optional: true,
  },
});

const servicePort: Schema<number | string> = value(
  {
    oneOf: [port.json, { type: 'string', pattern: '^[a-z0-9-]+$', maxLength: MAX_PORT_NAME_LENGTH }],
  },
  (given) => {
    if (isPortName(given)) return given;
    const number = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : given;
    const message = `must be the number or the name of a port of the Service, is ${quoted(given)}`;
    return port.sanitise(number) ?? new Invalid('CONFIG_VALUE', message);
  },
);

function isPortName(given: unknown): given is string {
  return typeof given === 'string' && given.length <= MAX_PORT_NAME_LENGTH && PORT_NAME.test(given);
}

const target = object({
  ...targetFields,
  addresses: {
    schema: list(withoutRule(targetAddress), { maxItems: MAX_TARGET_ADDRESSES }),
    doc: `${targetAddressDoc} A target has either addresses, a service or an account.`,
    default: [],
  },
  service: {
    schema: object({
      name: { schema: objectName, doc: 'Name of the Service.' },
      namespace: {
        schema: objectName,
        doc: 'Namespace of the Service. Default: the namespace of the SipCluster.',
        optional: true,
      },
      port: {
        schema: servicePort,
        doc: 'Number or name of a port of the Service. The protocol of the port is the transport.',
      },
    }),
    doc: 'A Service whose ready endpoints are the addresses, or all of its endpoints while none is ready. The operator follows its EndpointSlices.',
    optional: true,
  },
  balance: {
    ...targetFields.balance,
    doc: `${targetFields.balance.doc} Default: Ordered with addresses, CallId with a service.`,
  },
  contact: clusterTargetContact,
  tls: clusterTargetTls,
  credentials: {
    schema: object({
      secretName: {
        schema: objectName,
        doc: 'Name of a Secret in the same namespace with the keys `username` and `password`.',
        mount: 'Secret',
      },
      realm,
    }),
    doc: `Digest credentials, with which the pods answer 401 and 407 of the target: to new calls, to other out-of-dialog requests except REGISTER, to in-dialog requests, and to requests of the pods themselves. The callers do not see these responses. ${digestVariantsDoc}`,
    optional: true,
  },
});

function ownPort(
  name: keyof OwnPorts,
  what: string,
): { schema: Schema<number>; doc: string; optional: true } {
  const doc = `${what} Default: ${USUAL_PORTS[name]}, or ${HOST_NETWORK_PORTS[name]} with hostNetwork.`;
  return { schema: integer(1024, MAX_PORT), doc, optional: true };
}

/** The schema of `spec` of a SipCluster. */
export const sipClusterSchema = object({
  replicas: {
    schema: integer(1, 50),
    doc: 'Number of proxy pods; `kubectl scale` changes it. Calls are moved off a pod before it is removed.',
    default: 3,
  },
  shards: {
    schema: integer(1, 1024),
    doc: 'Number of shards (DialogShards) that the operator creates. Calls are distributed over the shards and move with them. Use at least one per pod, preferably four. The number can only grow, because the calls of a removed shard would have no owner.',
    default: 12,
  },
  image: {
    schema: matching('the name of an image, such as registry.example/rehome:0.10.0', IMAGE, 512),
    doc: 'Container image of the pods.',
    restart: IN_TEMPLATE,
    default: DEFAULT_IMAGE,
  },
  podTemplate: { ...podTemplate, restart: IN_TEMPLATE },
  nodeSelector: {
    schema: record(labelValue, MAX_ENTRIES),
    doc: 'Labels that a node must have to run the pods.',
    restart: IN_TEMPLATE,
    default: {},
  },
  hostNetwork: {
    schema: flag,
    doc: 'Whether the pods use the network and the address of their node. A node then has room for one pod, or for several with a portStep, and a NetworkPolicy has no effect.',
    restart: IN_TEMPLATE,
    default: false,
  },
  ports: {
    schema: object({
      mesh: ownPort('mesh', 'UDP and TCP port of the mesh.'),
      control: ownPort('control', 'TCP port of the control API.'),
      http: ownPort('http', 'TCP port for health, metrics and the commands.'),
    }),
    doc: 'The ports of the pods that are not listeners. A cluster whose pods already have 7946, 7947 or 9090 with hostNetwork keeps that port until you set another.',
    restart: BINDS_SOCKET,
    optional: true,
  },
  portStep: {
    schema: integer(0, 1000),
    doc: 'Lets pods share an address: pod CLUSTER-K adds K times this number to all of its ports. 0 if each pod has its own address.',
    restart: BINDS_SOCKET,
    default: 0,
  },
  listeners: {
    schema: list(listener, { minItems: 1, maxItems: MAX_LISTENERS, keys: ['name'] }),
    doc: 'Ports that receive SIP. They are the same on every pod, so that calls can move.',
  },
  routes: {
    schema: list(clusterRoute, { maxItems: MAX_ROUTES }),
    doc: 'Where new requests are sent. The first matching route wins; a request without a matching route is rejected with 404. In-dialog requests need no route.',
    default: [],
  },
  targets: {
    schema: list(target, { maxItems: MAX_TARGETS, keys: ['name'] }),
    doc: 'Groups of addresses that new calls are sent to, such as media servers, PBXs and trunks.',
    default: [],
  },
  service,
  services,
  dns,
  networkPolicy: {
    schema: object({
      enabled: {
        schema: flag,
        doc: 'Whether a NetworkPolicy restricts the mesh and the control API to the pods and the operator.',
        default: true,
      },
      httpFrom: {
        schema: list(kubernetesObject, { maxItems: MAX_ENTRIES }),
        doc: 'Peers that may connect to health, metrics and `/servers/drain` (networking/v1 NetworkPolicyPeer); all if empty. `rehome status` connects from the API server.',
        default: [],
      },
      meshFrom: {
        schema: list(kubernetesObject, { maxItems: MAX_ENTRIES }),
        doc: 'With `sites`: the voters and the pods of other sites, which may connect to the mesh (networking/v1 NetworkPolicyPeer). Default: all; the mesh still requires its key.',
        optional: true,
      },
    }),
    doc: 'The NetworkPolicy of the pods.',
    default: {},
  },
  keys: {
    schema: object({
      rotateEveryMs: {
        schema: duration(0, YEAR_MS),
        doc: 'Age at which the operator replaces a key that it created; 0s disables that. No pod restarts, and an old key is kept while a call uses it.',
        default: '0s',
      },
    }),
    doc: 'Keys in the Secret `rehome-keys`: those of the mesh, and of the tokens by which pods recognise their calls.',
    default: {},
  },
  deletionWaitMs: {
    schema: duration(0, HOUR_MS),
    doc: 'How long a pod that is shutting down keeps calls that no other pod can take. After that it ends them with BYE.',
    restart: IN_GRACE_PERIOD,
    default: '30s',
  },
  relayWaitMs: {
    schema: duration(0, MINUTE_MS),
    doc: 'How long a drained pod forwards the messages that endpoints still send to it. Endpoints retransmit a request for 32 s (64*T1). With less, rollouts take less time, and a late message may get lost. The pod stays longer while other pods still re-home its calls, until about a minute after the handover.',
    restart: IN_GRACE_PERIOD,
    default: '32s',
  },
  drain: {
    schema: object({
      taints: {
        schema: list(metadataKey, { maxItems: MAX_ENTRIES }),
        doc: 'Keys of taints that drain a node like `kubectl cordon` does, if their effect is NoSchedule or NoExecute.',
        default: DRAIN_TAINTS,
      },
      callWaitMs: {
        schema: duration(0, DAY_MS),
        doc: 'How long calls that cannot move keep their pod from being evicted, unless the eviction comes before the operator has seen the cordon, as it usually does with `kubectl drain`. On a node that is drained, they then move even if their peer drops them. Keep it at least 3 minutes below the drain timeout of your provider. Default: 10m.',
        optional: true,
      },
    }),
    doc: 'How the pods of a node are drained.',
    default: {},
  },
  replication: {
    schema: object({
      ...replicationFields,
      factor: {
        schema: integer(0, 16),
        doc: 'Number of standbys with a replica of each dialog. Calls survive as long as the owner or one standby is left. It must be below spec.replicas, the number of pods. Default: 2, or as many as there are other pods.',
        optional: true,
      },
    }),
    doc: 'How dialogs are replicated to other pods, which take the calls over when their pod dies.',
    default: {},
  },
  failover: {
    schema: object({
      ...failoverFields,
      unreadyAfterMs: {
        schema: duration(0, HOUR_MS),
        doc: 'How long a running pod may be unready before its calls are moved.',
        default: '5s',
      },
    }),
    doc: 'When the calls of a dead or unready pod are taken over.',
    default: {},
  },
  rollout: {
    schema: object({
      maxSurge: {
        schema: integer(0, 1),
        doc: 'Number of additional pods during a rollout. 1: the new pod starts first; if no node has room for it within 30 s (2 minutes with one or two replicas), an old pod is drained and deleted to make room. 0: the old pod is always drained and deleted first. 0 is also used while an `advertise.map` has no entry for another pod.',
        default: 1,
      },
      progressDeadlineMs: {
        schema: duration(30 * SECOND_MS, DAY_MS),
        doc: 'How long a rollout may make no progress, or no pod may be ready, before the cluster is `Stalled`. `dns.lag`, or the grace period of a pod that is stopping, is added. The rollout still goes on when it can. Default: 10m.',
        optional: true,
      },
    }),
    doc: 'How pods are replaced after a change of image or template. They are always drained first, one at a time.',
    default: {},
  },
  rebalance: {
    schema: object({
      enabled: {
        schema: flag,
        doc: 'Whether a new pod gets its share of the shards, with their calls.',
        default: true,
      },
      maxShardsInFlight: {
        schema: integer(1, 1024),
        doc: 'Maximum number of shards that move at the same time to balance the load.',
        default: 2,
      },
    }),
    doc: 'How calls are distributed again when a pod joins.',
    default: {},
  },
  sites: {
    schema: clusterSites,
    doc: 'Joins the SipClusters of this name in several Kubernetes clusters, so that calls move between them. It cannot be added or removed later.',
    optional: true,
  },
  ...sharedSettings,
  cdr: clusterCdr,
});

/** A spec with its defaults, except for those that depend on other fields. */
export type SipClusterDocument = ValueOf<typeof sipClusterSchema>;
/** A listener, which every pod of the cluster has. */
export type ClusterListener = ValueOf<typeof listener>;
/** A target; its addresses are listed, or those of a Service. */
export type ClusterTarget = ValueOf<typeof target>;
/** A Service whose ready endpoints are the addresses of a target. */
export type TargetService = NonNullable<ClusterTarget['service']>;
