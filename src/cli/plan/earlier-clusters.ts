import { ignoring } from '../../kube/api.ts';
import { NODES, SIP_CLUSTERS } from '../../kube/kinds.ts';
import { ManifestError, readManifest } from '../../kube/manifest.ts';
import { trimNode } from '../../operator/trimmed-objects.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { parseSipClusterSpec, type SipCluster } from '../../schema/resources/sip-cluster.ts';
import type { Session } from '../console-context.ts';

/** The SipClusters of an earlier file, as if they were in force. Throws ManifestError. */
export function clustersInFile(file: string): KubeObject[] {
  const clusters = readManifest(file).filter(isCluster);
  if (clusters.length === 0) throw new ManifestError(`${file}: there is no SipCluster`);
  return clusters.map((cluster) => {
    const parsed = parseSipClusterSpec(cluster.spec, cluster.spec);
    const [problem] = parsed.ok ? [] : parsed.problems;
    if (problem !== undefined) throw new ManifestError(`${file}: ${problem.path}: ${problem.message}`);
    return { ...cluster, status: { specInForce: { generation: 1, json: JSON.stringify(cluster.spec) } } };
  });
}

/** The SipClusters that these objects would replace in a running cluster, and its nodes if they may be read. Rejects with KubeError. */
export async function clustersInForce(
  { api }: Session,
  objects: readonly KubeObject[],
): Promise<KubeObject[]> {
  const found = objects
    .filter(isCluster)
    .map(({ metadata: { name, namespace = 'default' } }) =>
      api.get(SIP_CLUSTERS, { namespace, name }).catch(ignoring('NotFound')),
    );
  const clusters = (await Promise.all(found)).filter((cluster) => cluster !== undefined);
  const hasNodes = clusters.some(({ status }) => status?.nodes !== undefined);
  const nodes = hasNodes ? await api.list(NODES, { trim: trimNode }).catch(ignoring('Forbidden')) : undefined;
  return [...clusters, ...(nodes?.items ?? [])];
}

/** The SipClusters that `kubectl get` has printed. Their status has the spec in force. */
export function exportedClusters(objects: readonly KubeObject[]): KubeObject[] {
  return objects.filter(isCluster).filter(({ status }) => status?.specInForce !== undefined);
}

function isCluster(object: KubeObject): object is SipCluster {
  return object.kind === 'SipCluster';
}
