import { isDeepStrictEqual } from 'node:util';
import type { ControlReport } from '../../schema/reports/control.ts';
import type { DialogShard } from '../../schema/resources/dialog-shard.ts';
import { memberId } from '../../schema/base/member-id.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { parseKeyFile } from '../../schema/config/proxy-config-keys.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import type { SipCluster } from '../../schema/resources/sip-cluster.ts';
import type { ConfigMap, Node, Pod, PodDisruptionBudget, Secret } from '../../kube/objects.ts';
import { observe } from '../../operator/observe.ts';
import { CONTROL_KEYS } from '../../reconcile/config/config-map.ts';
import { KEY_SECRET } from '../../reconcile/config/key-secret.ts';
import type { Observed } from '../../reconcile/views/observed.ts';
import { objectsIn, parseDocuments } from '../../kube/manifest.ts';

/** Namespace of the operator in the installation instructions. */
const OPERATOR_NAMESPACE = 'rehome-system';

/** State of a cluster from files: objects as `kubectl get -o yaml` prints them, and reports of pods. */
export interface RecordedState {
  objects: readonly KubeObject[];
  reports: readonly ControlReport[];
}

/** Reads Kubernetes objects; a document or List can also have `reports`. Throws ManifestError naming `file`. */
export function parseState(text: string, file: string): RecordedState {
  const documents = parseDocuments(text, file);
  return {
    objects: documents
      .flatMap((document) => (isOnlyReports(document.value) ? [] : objectsIn(document, file)))
      .map(({ object }) => object),
    reports: documents.flatMap(({ value }) => reportsIn(value)),
  };
}

/** What the operator would observe of each SipCluster of `desired` after `desired` is applied to `present`. */
export function observeFiles(desired: readonly KubeObject[], present: RecordedState): Observed[] {
  const changed = desired.map((object) => applied(object, present.objects));
  const all = [
    ...changed,
    ...present.objects.filter((object) => !changed.some((each) => isSame(each, object))),
  ];
  return changed
    .filter((object): object is SipCluster => object.kind === 'SipCluster')
    .map((cluster) => observeCluster(cluster, all, present.reports));
}

function observeCluster(
  cluster: SipCluster,
  all: readonly KubeObject[],
  reports: readonly ControlReport[],
): Observed {
  const { name, namespace = 'default', uid = '' } = cluster.metadata;
  const inReach = all.filter((object) => (object.metadata.namespace ?? namespace) === namespace);
  const named = (kind: string, objectName: string): KubeObject | undefined =>
    inReach.find((object) => object.kind === kind && object.metadata.name === objectName);
  const configMap = named('ConfigMap', `${name}-proxy`) as ConfigMap | undefined;
  return observe(
    {
      cluster: { ...cluster, metadata: { ...cluster.metadata, namespace } },
      shards: inReach.filter((object): object is DialogShard => isShardOf(object, name)),
      pods: inReach.filter((object): object is Pod => isPodOf(object, name)),
      nodes: all.filter((object): object is Node => object.kind === 'Node'),
      configMap,
      keySecret: named('Secret', KEY_SECRET) as Secret | undefined,
      objects: [
        ...inReach.filter(
          ({ kind, metadata }) => kind === 'Service' && `${metadata.name}-`.startsWith(`${name}-`),
        ),
        named('NetworkPolicy', name),
      ].filter((object) => object !== undefined),
      disruptionBudget: named('PodDisruptionBudget', name) as PodDisruptionBudget | undefined,
    },
    (podUid) => linkOf(podUid, all, reports),
    {
      namespace: OPERATOR_NAMESPACE,
      member: memberId('operator', uid),
      mesh: '',
      controlKeys: controlKeysIn(configMap),
      term: 0,
      vote: undefined,
    },
  );
}

/** The control keys in the cluster's ConfigMap, which the operator would keep using. */
function controlKeysIn(configMap: ConfigMap | undefined): readonly MeshKey[] {
  const parsed = parseKeyFile(configMap?.data?.[CONTROL_KEYS] ?? '', 'control');
  return parsed.ok ? parsed.value : [];
}

type Link = ReturnType<Parameters<typeof observe>[1]>;

function linkOf(podUid: string, all: readonly KubeObject[], reports: readonly ControlReport[]): Link {
  const pod = all.find((object) => object.kind === 'Pod' && object.metadata.uid === podUid);
  const member = memberId(pod?.metadata.name ?? '', podUid);
  const report = reports.find((each) => each.status.pod === member);
  return report && { report, reportedAtMs: 0, unreachableSinceMs: undefined, sentState: '' };
}

function isShardOf({ kind, ...object }: KubeObject, cluster: string): boolean {
  const { spec } = object as { spec?: { clusterRef?: unknown } };
  return kind === 'DialogShard' && spec?.clusterRef === cluster;
}

function isPodOf({ kind, metadata }: KubeObject, cluster: string): boolean {
  return kind === 'Pod' && metadata.labels?.['sip.rehome.dev/cluster'] === cluster;
}

function isSame(left: KubeObject, right: KubeObject): boolean {
  const place = ({ metadata }: KubeObject): string => `${metadata.namespace ?? 'default'}/${metadata.name}`;
  return left.kind === right.kind && place(left) === place(right);
}

/** The object after `kubectl apply`: what Kubernetes and the operator wrote stays. */
function applied(object: KubeObject, present: readonly KubeObject[]): KubeObject {
  const before = present.find((each) => isSame(each, object)) as
    (KubeObject & { spec?: unknown }) | undefined;
  if (before === undefined) return { ...object, metadata: { ...object.metadata, generation: 1 } };
  const isChanged = !isDeepStrictEqual(before.spec, (object as { spec?: unknown }).spec);
  const generation = (before.metadata.generation ?? 1) + (isChanged ? 1 : 0);
  return { ...before, ...object, metadata: { ...before.metadata, ...object.metadata, generation } };
}

function isOnlyReports(value: unknown): boolean {
  return reportsIn(value).length > 0 && !('kind' in (value as object));
}

function reportsIn(value: unknown): ControlReport[] {
  const { reports } = (value ?? {}) as { reports?: unknown };
  return Array.isArray(reports) ? (reports as ControlReport[]) : [];
}
