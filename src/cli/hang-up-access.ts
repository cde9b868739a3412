import { printable } from '../common/printable.ts';
import { failedWith } from '../kube/api.ts';
import { SIP_CLUSTERS } from '../kube/kinds.ts';
import { annotationPatch } from '../kube/patches.ts';
import { UsageError } from '../runtime/usage-error.ts';
import { HANG_UP_PAGE } from '../schema/reports/hang-ups.ts';
import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import { PageError, type DirectPod, type PodSource } from './ask-pods.ts';
import { bareName } from './bare-name.ts';
import type { CommandLine } from './command-line.ts';
import type { ConsoleContext, Session } from './console-context.ts';
import { directPods, proxiesIn, withPeers } from './find-pods.ts';
import { OrderError } from './give-order.ts';
import { MissingRoleError } from './missing-role.ts';

/** The pods of a cluster, and the way of a hang-up to them. */
export interface HangUpAccess {
  pods: () => Promise<PodSource[]>;
  /** Tells all pods to end these calls, or with none that the command is done. Rejects if the user may not. */
  request: (keys: readonly string[]) => Promise<void>;
}

/** In Kubernetes the request goes through the operator, because whoever may read a pod knows its token. */
export async function hangUpAccess(line: CommandLine, context: ConsoleContext): Promise<HangUpAccess> {
  const [name] = line.operands.map(bareName);
  const named = await directPods(line, name);
  const pods = withPeers(named);
  if (named.length > 0) return { pods, request: async (keys) => tellPods(await pods(), keys) };
  if (name === undefined) throw new UsageError('SIPCLUSTER is missing');
  const session = await context.connect(line);
  return {
    pods: () => proxiesIn(session, session.namespace, name),
    request: (keys) => annotate(session, name, keys),
  };
}

/** A pod that is dead or too old shows in the next list. */
async function tellPods(pods: readonly DirectPod[], keys: readonly string[]): Promise<void> {
  if (keys.length === 0) return;
  const refusals: string[] = [];
  await Promise.all(
    pods.map(({ name, put }) =>
      put(HANG_UP_PAGE, keys.join()).catch((error: unknown) => {
        if (error instanceof PageError && [403, 409].includes(error.status))
          refusals.push(printable(`${name}: ${error.body}`));
      }),
    ),
  );
  if (refusals.length > 0) throw new OrderError(refusals.sort().join('\n'));
}

async function annotate({ api, namespace }: Session, name: string, keys: readonly string[]): Promise<void> {
  try {
    const cluster = await api.get(SIP_CLUSTERS, { namespace, name });
    await api.patch(
      SIP_CLUSTERS,
      { namespace, name },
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
