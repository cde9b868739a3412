import { fieldIn, jsonIn } from '../../common/plain-object.ts';
import type { ResourceKind } from '../../kube/api.ts';
import {
  DIALOG_SHARDS,
  EVENTS,
  NODES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SERVICES,
  SIP_CLUSTERS,
} from '../../kube/kinds.ts';
import type { Pod } from '../../kube/objects.ts';
import { trimNode } from '../../operator/trimmed-objects.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { LABELS } from '../../schema/resources/annotations.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { PROXY_CONTAINER } from '../../schema/resources/pod-ports.ts';
import { sipClusterSchema } from '../../schema/resources/sip-cluster-schema.ts';
import type { Session } from '../console-context.ts';
import { proxiesIn } from '../pods/find-pods.ts';
import { LOG_LINES, type ReportFiles } from './report-files.ts';

const OPERATOR_CONTAINER = 'operator';

/** Adds a SipCluster, or all of the namespace, with their objects, Events and logs, and those of the operator. No Secret or ConfigMap is read. */
export async function addKubernetes(
  files: ReportFiles,
  session: Session,
  name: string | undefined,
): Promise<void> {
  const pods = await addObjects(files, session, name);
  await files.addStatuses(
    (await files.attempt('statuses', () => proxiesIn(session, session.namespace, name))) ?? [],
  );
  await Promise.all(pods.map((pod) => addLogs(files, session, pod, PROXY_CONTAINER)));
  await addOperator(files, session);
  await files.attempt('version of Kubernetes', async () => {
    files.versions['Kubernetes'] = String(fieldIn(jsonIn(await session.readPath('/version')), 'gitVersion'));
  });
}

/** Resolves to the pods among the objects. */
async function addObjects(
  files: ReportFiles,
  { api, namespace }: Session,
  name: string | undefined,
): Promise<Pod[]> {
  const list = <T extends KubeObject>(
    kind: ResourceKind<T>,
    isWanted: (object: T) => boolean,
  ): Promise<T[] | undefined> =>
    files.attempt(kind.plural, async () => (await api.list(kind, { namespace })).items.filter(isWanted));
  const isMeant = (cluster: unknown): boolean => cluster !== undefined && cluster === (name ?? cluster);
  const isOwn = ({ metadata }: KubeObject): boolean => isMeant(metadata.labels?.[LABELS.cluster.key]);
  const clusters = await list(SIP_CLUSTERS, ({ metadata }) => isMeant(metadata.name));
  if (clusters?.length === 0)
    throw new UsageError(`namespace ${namespace} has no SipCluster${name === undefined ? '' : ` ${name}`}`);
  const objects = {
    sipclusters: clusters?.map((each) => ({
      ...each,
      spec: files.redaction.settings(each.spec, sipClusterSchema.json),
    })),
    pods: await list(PODS, isOwn),
    dialogshards: await list(DIALOG_SHARDS, ({ spec }) => isMeant(fieldIn(spec, 'clusterRef'))),
    services: await list(SERVICES, isOwn),
    poddisruptionbudgets: await list(POD_DISRUPTION_BUDGETS, isOwn),
    nodes: await files.attempt('nodes', async () => (await api.list(NODES, { trim: trimNode })).items),
    // The name also finds the Events of pods that are gone.
    events: await list(EVENTS, (event) =>
      (clusters ?? []).some(({ metadata }) =>
        `${String(fieldIn(event.regarding, 'name'))}-`.startsWith(`${metadata.name}-`),
      ),
    ),
  };
  for (const [kind, items] of Object.entries(objects)) if (items) files.add(`${kind}.json`, items);
  return objects.pods ?? [];
}

async function addOperator(files: ReportFiles, session: Session): Promise<void> {
  const labels = { [LABELS.component.key]: 'operator' };
  const found = await files.attempt('pods of the operator', () => session.api.list(PODS, { labels }));
  if (found === undefined) return;
  files.add('operator-pods.json', found.items);
  for (const { metadata, spec } of found.items)
    files.versions[metadata.name] = spec.containers[0]?.image ?? '';
  await Promise.all(found.items.map((pod) => addLogs(files, session, pod, OPERATOR_CONTAINER)));
}

/** Adds the log of a container, and after a restart also that of the process which has ended. */
async function addLogs(
  files: ReportFiles,
  { readPath }: Session,
  { metadata, status }: Pod,
  container: string,
): Promise<void> {
  const { name, namespace = '' } = metadata;
  const state = status?.containerStatuses?.find((each) => each.name === container);
  if (state === undefined) return;
  for (const previous of state.restartCount > 0 ? [false, true] : [false]) {
    const file = previous ? `${name}-previous` : name;
    const query = new URLSearchParams({
      container,
      previous: String(previous),
      tailLines: String(LOG_LINES),
    });
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/log?${query.toString()}`;
    const text = await files.attempt(`log of ${file}`, () => readPath(path));
    if (text !== undefined) files.addLog(file, text);
  }
}
