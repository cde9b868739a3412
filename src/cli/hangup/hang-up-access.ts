import { failedWith } from '../../kube/api.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import { annotationPatch } from '../../kube/patches.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { HANG_UP_PAGE } from '../../schema/reports/orders.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { askPods, type DirectPod, type PodSource } from '../pods/ask-pods.ts';
import { bareName, type CommandLine } from '../command-line.ts';
import type { ConsoleContext, Session } from '../console-context.ts';
import { directPods, proxiesIn, withOtherMembers } from '../pods/find-pods.ts';
import { OrderError } from '../pods/give-order.ts';
import { MissingRoleError } from '../pods/missing-role.ts';

/** The pods of a cluster, and a way to send them a hang-up. */
export interface HangUpAccess {
  pods: () => Promise<PodSource[]>;
  /**
   * Tells all pods to end these calls; an empty list says that the command is done. Resolves to the refusals of single
   * pods, and rejects if no pod accepts the request.
   */
  request: (keys: readonly string[]) => Promise<string[]>;
}

/**
 * How the command reaches the pods. In Kubernetes a hang-up goes through the operator and not by token, because anyone
 * who may read a pod knows its token.
 */
export async function hangUpAccess(line: CommandLine, context: ConsoleContext): Promise<HangUpAccess> {
  const [name] = line.operands.map(bareName);
  const named = await directPods(line, name);
  const pods = withOtherMembers(named);
  if (named.length > 0) return { pods, request: async (keys) => tellPods(await pods(), keys) };
  if (name === undefined) throw new UsageError('SIPCLUSTER is missing');
  const session = await context.connect(line);
  return {
    pods: () => proxiesIn(session, session.namespace, name),
    request: (keys) => annotate(session, name, keys).then(() => []),
  };
}

/**
 * Sends the keys to all pods, and resolves to their refusals. A pod that is dead or too old is not reported here, since
 * the next list shows that.
 */
async function tellPods(pods: readonly DirectPod[], keys: readonly string[]): Promise<string[]> {
  if (keys.length === 0) return [];
  const asked = pods.map(({ name, put }) => ({ name, read: (path: string) => put(path, keys.join()) }));
  const { failures, reports } = await askPods(asked, HANG_UP_PAGE);
  const refusals = failures.filter((failure) => /: HTTP 40[39] /.test(failure));
  if (reports.length === 0 && refusals.length > 0) throw new OrderError(refusals.join('\n'));
  return refusals;
}

async function annotate({ api, namespace }: Session, name: string, keys: readonly string[]): Promise<void> {
  const ref = { namespace, name };
  try {
    const cluster = await api.get(SIP_CLUSTERS, ref);
    await api.patch(
      SIP_CLUSTERS,
      ref,
      annotationPatch(cluster, ANNOTATIONS.hangUp.key, keys.join() || undefined),
    );
  } catch (error) {
    if (!failedWith(error, 'Forbidden')) throw error;
    throw new MissingRoleError(
      `to hang up, you need the rights to get and patch the SipCluster ${name}, as in the role "edit"`,
      { cause: error },
    );
  }
}
