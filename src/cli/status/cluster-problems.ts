import { KubeError } from '../../kube/api.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import {
  worstFirst,
  mergedNotes,
  mergedProblems,
  type ClusterProblem,
} from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { ALL_KINDS } from '../../schema/reports/problem-kinds.ts';
import { sipClusterStatusSchema } from '../../schema/status/cluster-status-schema.ts';
import type { Session } from '../console-context.ts';
import { mayServe } from './verdict.ts';

/**
 * The problems of a cluster, worst first: those that pods report, one for each pod that did not answer, and those that
 * only operators know. A cluster without a ready pod always has a critical one.
 */
export function clusterProblems(
  pods: readonly PodDetails[],
  silent: ReadonlyMap<string, string>,
  ofOperators: readonly ClusterProblem[],
): ClusterProblem[] {
  const reported = mergedProblems(pods);
  const known = [...reported, ...mergedNotes(pods)];
  const isReported = (pod: string): boolean =>
    known.some(({ kind, subject }) => kind === 'MemberDown' && subject === pod);
  const unheard = [...silent].filter(([pod]) => !isReported(pod));
  const all = [...reported, ...ofOperators, ...unheard.map(silenceOf)];
  const isUnexplained =
    pods.length > 0 && !mayServe(pods) && !all.some(({ severity }) => severity === 'critical');
  return worstFirst(isUnexplained ? [outageOf(pods), ...all] : all);
}

function outageOf(pods: readonly PodDetails[]): ClusterProblem {
  const { cost, severity } = ALL_KINDS.NoPodReady;
  const reasons = new Set(pods.filter(({ role }) => role === 'proxy').map(({ reason }) => reason));
  const what = ['no pod accepts new calls', ...reasons].join('; ');
  const action = 'Uncordon or start a pod, or wait for one that is starting.';
  return { kind: 'NoPodReady', severity, subject: '', what, cost, action, since: '', pods: [] };
}

function silenceOf([subject, why]: [string, string]): ClusterProblem {
  const { action, cost, severity } = ALL_KINDS.PodSilent;
  const what = `${subject} does not answer this command: ${why}`;
  return { kind: 'PodSilent', severity, subject, what, cost, action, since: '', pods: [] };
}

/** What the operator finds wrong with a SipCluster, or with all of them. Nothing for a user who may not read them. */
export async function operatorProblems(
  { api }: Session,
  namespace: string | undefined,
  cluster: string | undefined,
): Promise<ClusterProblem[]> {
  const { items } = await api
    .list(SIP_CLUSTERS, namespace === undefined ? {} : { namespace })
    .catch((error: unknown) => {
      if (error instanceof KubeError) return { items: [] };
      throw error;
    });
  return items
    .filter(({ metadata }) => metadata.name === (cluster ?? metadata.name))
    .flatMap(({ metadata: { name }, status }) =>
      (sipClusterStatusSchema.sanitise(status)?.problems ?? [])
        .filter(({ pods }) => pods.length === 0)
        .map((problem) => ({ ...problem, subject: name, what: `SipCluster ${name}: ${problem.what}` })),
    );
}
