import type {
  ConfigMap,
  EndpointSlice,
  KubeEvent,
  KubeLease,
  PodDisruptionBudget,
  Secret,
  Service,
} from '../../../../src/kube/objects.ts';
import type { Deployment, Namespace } from '../../api/client-kinds.ts';
import { ageText } from './age.ts';
import { NONE, type Column } from './columns.ts';

const NAME: Column = { name: 'Name', cell: ({ metadata }) => metadata.name };
const AGE: Column = {
  name: 'Age',
  cell: ({ metadata }, nowMs) => ageText(metadata.creationTimestamp, nowMs),
};

export const EVENT_COLUMNS: readonly Column<KubeEvent>[] = [
  { name: 'Last Seen', cell: (event, nowMs) => ageText(lastSeen(event), nowMs) },
  { name: 'Type', cell: ({ type }) => type },
  { name: 'Reason', cell: ({ reason }) => reason },
  { name: 'Object', cell: ({ regarding }) => `${(regarding.kind ?? '').toLowerCase()}/${regarding.name}` },
  { name: 'Source', wide: true, cell: ({ reportingController }) => reportingController ?? '' },
  { name: 'Message', cell: ({ note }) => note },
  { name: 'Count', wide: true, cell: ({ series, deprecatedCount }) => series?.count ?? deprecatedCount ?? 1 },
  { ...NAME, wide: true },
];

/** When an Event was seen last, RFC 3339. */
function lastSeen({ series, eventTime, deprecatedLastTimestamp, metadata }: KubeEvent): string {
  const times = [series?.lastObservedTime, deprecatedLastTimestamp, eventTime, metadata.creationTimestamp];
  return times.find((time) => typeof time === 'string') ?? '';
}

export const NAMESPACE_COLUMNS: readonly Column<Namespace>[] = [
  NAME,
  { name: 'Status', cell: ({ status }) => status?.phase ?? 'Active' },
  AGE,
];

export const DEPLOYMENT_COLUMNS: readonly Column<Deployment>[] = [
  NAME,
  { name: 'Ready', cell: ({ spec, status }) => `${status?.readyReplicas ?? 0}/${spec.replicas ?? 1}` },
  { name: 'Up-to-date', cell: ({ status }) => status?.updatedReplicas ?? 0 },
  { name: 'Available', cell: ({ status }) => status?.availableReplicas ?? 0 },
  AGE,
];

export const SERVICE_COLUMNS: readonly Column<Service>[] = [
  NAME,
  { name: 'Type', cell: ({ spec }) => spec.type ?? 'ClusterIP' },
  { name: 'Cluster-IP', cell: ({ spec }) => spec.clusterIP ?? NONE },
  { name: 'External-IP', cell: ({ status }) => status?.loadBalancer?.ingress?.[0]?.ip ?? NONE },
  { name: 'Port(s)', cell: ({ spec }) => portsText(spec.ports) },
  AGE,
  { name: 'Selector', wide: true, cell: ({ spec }) => pairsText(spec.selector) },
];

export const LEASE_COLUMNS: readonly Column<KubeLease>[] = [
  NAME,
  { name: 'Holder', cell: ({ spec }) => spec.holderIdentity ?? '' },
  { name: 'Renewed', wide: true, cell: ({ spec }, nowMs) => `${ageText(spec.renewTime, nowMs)} ago` },
  AGE,
];

export const CONFIG_MAP_COLUMNS: readonly Column<ConfigMap>[] = [
  NAME,
  { name: 'Data', cell: ({ data = {} }) => Object.keys(data).length },
  AGE,
];

export const SECRET_COLUMNS: readonly Column<Secret>[] = [
  NAME,
  { name: 'Type', cell: ({ type = 'Opaque' }) => type },
  { name: 'Data', cell: ({ data = {} }) => Object.keys(data).length },
  AGE,
];

export const BUDGET_COLUMNS: readonly Column<PodDisruptionBudget>[] = [
  NAME,
  { name: 'Min Available', cell: ({ spec }) => spec.minAvailable ?? 'N/A' },
  { name: 'Allowed Disruptions', cell: ({ status }) => status?.disruptionsAllowed ?? 0 },
  AGE,
];

export const ENDPOINT_SLICE_COLUMNS: readonly Column<EndpointSlice>[] = [
  NAME,
  { name: 'AddressType', cell: ({ addressType }) => addressType },
  { name: 'Ports', cell: ({ ports }) => ports?.map(({ port }) => port).join(',') ?? NONE },
  {
    name: 'Endpoints',
    cell: ({ endpoints }) => endpoints?.flatMap((each) => each.addresses).join(',') ?? NONE,
  },
  AGE,
];

/** For kinds without columns of their own. */
export const PLAIN_COLUMNS: readonly Column[] = [NAME, AGE];

function portsText(ports: Service['spec']['ports'] = []): string {
  const texts = ports.map(({ port, nodePort, protocol = 'TCP' }) =>
    nodePort === undefined ? `${port}/${protocol}` : `${port}:${nodePort}/${protocol}`,
  );
  return texts.length === 0 ? NONE : texts.join(',');
}

function pairsText(pairs: Readonly<Record<string, string>> = {}): string {
  const texts = Object.entries(pairs).map(([key, value]) => `${key}=${value}`);
  return texts.length === 0 ? NONE : texts.join(',');
}
