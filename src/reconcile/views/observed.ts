import type { V1PodSpec } from '@kubernetes/client-node';
import { controlReportSchema, type ControlReport } from '../../schema/reports/control.ts';
import type { DialogShardSpec, DialogShardStatus } from '../../schema/resources/dialog-shard.ts';
import type { DesiredTable } from '../../schema/routing/number-settings.ts';
import type { Json, KubeObject, ObjectMeta } from '../../schema/resources/object-type.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import type { SipClusterSpec, SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import { sipClusterStatusSchema } from '../../schema/status/cluster-status-schema.ts';
import { dialogShardStatusSchema } from '../../schema/status/shard-status-schema.ts';

/** Observed state of one cluster, the input of a plan; times are milliseconds since 1970. */
export interface Observed {
  cluster: ObservedCluster;
  shards: ObservedShard[];
  pods: ObservedPod[];
  /** Names that a new pod cannot have, because other pods of the namespace have them. */
  takenNames?: string[];
  /** The UDP ports that pods of any SipCluster have at all addresses of their nodes. */
  udpHostPorts?: number[];
  /** Pods that the API server rejected at the last attempt, and why. With `isLasting`, waiting will not help. */
  rejectedPods?: { name: string; why: string; isLasting?: true }[];
  /** Other objects that the API server rejected at the last attempt, such as `Service edge`, and why. */
  rejectedObjects?: { name: string; why: string }[];
  /** Objects of the operator that another client keeps changing, such as `Service edge`. */
  contestedObjects?: string[];
  nodes: ObservedNode[];
  /** Services of targets, by `namespace/name`. */
  services?: Record<string, ObservedService>;
  /** The last warning about each load balancer without an address, by the name of its Service. */
  serviceWarnings?: Record<string, string>;
  /** The number tables of the spec in force. */
  numberTables?: DesiredTable[];
  /** The sources of the number tables whose content an operator has put in force, but this one refuses. */
  refusedTables?: string[];
  /** The sources of the number tables whose newest content has not been read yet. */
  unreadTables?: string[];
  /**
   * The resourceVersions of the tables' ConfigMaps by name, as far as the API server has answered; empty for a missing
   * ConfigMap.
   */
  tableVersions?: Record<string, string>;
  /** Why the operator cannot read nodes; undefined if it can. */
  nodesHidden?: string;
  operator: ObservedOperator;
}

export interface ObservedCluster {
  metadata: ObjectMeta;
  /** The current spec, if it is valid. */
  spec: SipClusterSpec | undefined;
  problems: Problem[];
  /** The current spec as the user wrote it. */
  written: unknown;
  /**
   * The spec that an operator has last accepted, from status.specInForce. The pods run on it while `spec` is invalid, even if this
   * release refuses it too.
   */
  accepted: { generation: number; spec: SipClusterSpec } | undefined;
  status: SipClusterStatus | undefined;
  /** Undefined while the ConfigMap does not exist. */
  configMap: { data: Record<string, string> } | undefined;
  /** Ids of the keys of each ring, the one in use first; empty if they are invalid, and absent if there are none. */
  keys?: Partial<Record<KeyRingName, readonly string[]>>;
  /** Metadata of the Secret with these keys, if it exists. */
  keySecret?: ObjectMeta;
  /** What is wrong with the Secret of `sites.keysSecretName`; absent without sites, or if its state is unknown. */
  siteKeyProblems?: readonly string[];
  /**
   * All objects with names that the operator uses, whoever owns them, and all Services whose names begin with the
   * cluster's name. Only Services and the NetworkPolicy have more than their metadata.
   */
  objects?: KubeObject[];
  /** Undefined while the PodDisruptionBudget does not exist. */
  disruptionBudget: { minAvailable: number; unhealthyPodEvictionPolicy?: string | undefined } | undefined;
}

/** Purpose of keys: `mesh` for connections between members, `tokens` for the tokens in Contact headers. */
export type KeyRingName = 'mesh' | 'tokens';

export interface ObservedShard {
  metadata: ObjectMeta;
  spec: DialogShardSpec | undefined;
  problems: Problem[];
  status: DialogShardStatus | undefined;
  /** The last count of dialogs from the owner that the status names, if that pod is gone. */
  formerOwnerDialogs?: number;
}

export interface ObservedPod {
  metadata: ObjectMeta;
  /** Its spec, as the API server has stored it. */
  spec?: Json<V1PodSpec>;
  nodeName: string;
  podIP: string;
  /** Internal address of its node, once its kubelet has reported it. */
  hostIP?: string;
  /** When its container started, while it runs. */
  runningSinceMs?: number;
  /** Port of its mesh, if the pod names it; otherwise the default. */
  meshPort?: number;
  /** Address of its node, if the port of its mesh is open there. */
  meshHostIP?: string;
  /** User in its security context, if it names one. */
  runAsUser?: number;
  phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';
  /** Condition Ready, and since when. */
  ready: boolean;
  readySinceMs: number;
  /** Set while the condition Ready is False because the operator has written it, not the kubelet. */
  takenOut?: boolean;
  /** Whether all of its containers have terminated. */
  ended: boolean;
  /** Why it does not run, as the scheduler or the kubelet reports it. */
  trouble?: string;
  /**
   * Set while the scheduler finds no node for it. `NoRoom`: on some node, other pods are in its way, by their ports, their resources or an
   * anti-affinity. `NoMatch`: it would not get a node if other pods left.
   */
  unschedulable?: 'NoRoom' | 'NoMatch';
  /** When it got its node, if that is known. */
  scheduledAtMs?: number;
  /** Latest report of its control API, and when it arrived; undefined if the pod has never answered. */
  report: ControlReport | undefined;
  reportedAtMs: number;
  /** Since when its control API has not answered; undefined if it answers. */
  unreachableSinceMs: number | undefined;
  /** `stateDigest` of the last state that it acknowledged in this term; empty before the first. */
  sentState: string;
}

export interface ObservedNode {
  metadata: ObjectMeta;
  unschedulable: boolean;
  /** Keys of its taints with the effect NoSchedule or NoExecute. */
  taints: string[];
  ready: boolean;
  /** Resources for all its pods together, as quantities by name. */
  allocatable?: Record<string, string>;
  /** Addresses of type ExternalIP. */
  externalAddresses?: string[];
  /** Its IP addresses, and the networks of its pods, if it has any of its own. */
  networks?: string[];
  /** When its kubelet last renewed the Lease of the node; undefined if the operator cannot read Leases. */
  renewedAtMs?: number;
}

/** A Service with the endpoints of its EndpointSlices. */
export interface ObservedService {
  /** Its EndpointSlices have not been read yet. */
  pending: boolean;
  /** Why it has no endpoints; absent if it has some. */
  problem?: string;
  /** Ports of the Service; absent if the operator cannot read it. */
  ports?: { name: string; port: number }[];
  /** Set for a headless Service, whose DNS name resolves to the addresses of its endpoints. */
  isHeadless?: true;
  endpoints: ObservedEndpoint[];
}

export interface ObservedEndpoint {
  address: string;
  /** Empty for a single unnamed port. */
  portName: string;
  port: number;
  transport: 'UDP' | 'TCP';
  ready: boolean;
  /** Name of its node; absent if it is unknown. */
  node?: string;
  /** Whether its pod has the annotation for a cordon, or is being deleted. */
  cordoned?: boolean;
  /** Set if its pod is being deleted: whether it still passes its readiness probe. */
  terminating?: 'serving' | 'unready';
}

export interface ObservedOperator {
  /** Its release. */
  version?: string;
  /** Namespace of its pods. */
  namespace: string;
  /** Public keys by which pods recognise it, in the form of a key file. */
  controlKeys: readonly MeshKey[];
  /** Member id and host:port of the operator, which is the third voter while there are two pods. */
  member: string;
  mesh: string;
  /** Number of the leadership; it increases with every new leader. */
  term: number;
  /** State of the operator's own vote in this cluster; undefined if it has none. */
  vote: { rosterNumber: number; granted: Record<string, number> } | undefined;
  /** The last list of the site that this leader has issued; absent before the first. */
  siteList?: IssuedList | undefined;
}

/** The number (term and revision) of a site's list of pods and shards, and a hash of its content. */
export interface IssuedList {
  term: number;
  revision: number;
  digest: string;
}

/**
 * Sanitises the statuses and reports: anyone may have edited a status, and a pod of another version may report less than this version
 * expects.
 */
export function sanitise(observed: Observed): Observed {
  const { cluster, shards, pods } = observed;
  return {
    ...observed,
    cluster: { ...cluster, status: sipClusterStatusSchema.sanitise(cluster.status) },
    shards: shards.map((shard) => ({ ...shard, status: dialogShardStatusSchema.sanitise(shard.status) })),
    pods: pods.map((pod) => ({ ...pod, report: controlReportSchema.sanitise(pod.report) })),
  };
}
