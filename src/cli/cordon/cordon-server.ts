import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import { annotationPatch } from '../../kube/patches.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { namesOfRelay } from '../../schema/reports/pod-report.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { cordonedServers } from '../../reconcile/config/cordoned-servers.ts';
import { askStatus } from '../pods/ask-pods.ts';
import type { Session } from '../console-context.ts';
import { proxiesIn } from '../pods/find-pods.ts';

/** Cordons or uncordons a server or media relay in each SipCluster of the namespace that has it. Resolves to whether one has changed. Rejects with UsageError. */
export async function cordonServer(session: Session, server: string, isCordoned: boolean): Promise<boolean> {
  const { api, namespace } = session;
  const { items } = await api.list(SIP_CLUSTERS, { namespace });
  const cordoning = items.filter(({ metadata }) => cordonedServers(metadata).includes(server));
  // An uncordon does not ask the pods, since the server may have left its target.
  const names = !isCordoned && cordoning.length > 0 ? [] : await clustersWith(session, server);
  const changing = isCordoned
    ? items.filter((cluster) => names.includes(cluster.metadata.name) && !cordoning.includes(cluster))
    : cordoning;
  for (const cluster of changing) {
    const { annotations, name } = cluster.metadata;
    const others = cordonedServers(cluster.metadata).filter((each) => each !== server);
    const value = (isCordoned ? [...others, server] : others).join(',') || undefined;
    await api.patch(SIP_CLUSTERS, { namespace, name }, [
      // The patch fails if the annotations have changed, since somebody else may be cordoning another server.
      ...(annotations ? [{ op: 'test', path: '/metadata/annotations', value: annotations } as const] : []),
      ...annotationPatch(cluster, ANNOTATIONS.cordonServers.key, value),
    ]);
  }
  return changing.length > 0;
}

/**
 * The names of the clusters that have this server. It asks the pods, which alone know the servers behind host names and
 * Services.
 */
async function clustersWith(session: Session, server: string): Promise<string[]> {
  const pods = await proxiesIn(session, session.namespace, undefined);
  const { failures, reports } = await askStatus(pods);
  const having = reports.filter(({ mediaRelays, targets }) =>
    [...targets.flatMap(({ names }) => names), ...mediaRelays.flatMap(namesOfRelay)].includes(server),
  );
  if (having.length > 0) return having.map(({ cluster }) => cluster);
  const problem = `no pod in namespace ${session.namespace} knows a server ${server}; "rehome status" lists them`;
  throw new UsageError([problem, ...failures].join('\n'));
}
