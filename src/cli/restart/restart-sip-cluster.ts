import { printable } from '../../common/printable.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import { conditionIn } from '../../reconcile/status/status.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { SipCluster } from '../../schema/resources/sip-cluster.ts';
import { sipClusterStatusSchema } from '../../schema/status/cluster-status-schema.ts';
import type { Condition } from '../../schema/status/status-schema.ts';
import type { Session, ConsoleContext } from '../console-context.ts';
import { proxiesIn } from '../pods/find-pods.ts';
import { setForced } from '../cordon/force-moves.ts';
import { OrderError } from '../pods/give-order.ts';
import { ignoreMissingRole } from '../pods/missing-role.ts';
import { FORCE_HINT } from '../cordon/move-harm.ts';
import { announceConnections } from './restart-connections.ts';
import { whyUnableToStart } from './restart-obstacles.ts';
import { WATCH_EVERY_MS } from '../pods/show-reports.ts';

/**
 * The annotation that triggers a rollout. `kubectl rollout restart` sets the same one, so deployment tools leave it
 * alone.
 */
const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';

/** How long a rollout must be halted before the command fails, in ms. A shorter halt may come from a hiccup. */
const HALTED_MS = 30_000;

/** Has the operator replace the pods of a SipCluster, or of the only one in the namespace. Rejects with OrderError, UsageError and KubeError. */
export async function restartSipCluster(
  session: Session,
  given: string | undefined,
  context: ConsoleContext & { isForced: boolean; waits: boolean },
): Promise<void> {
  const { api, namespace } = session;
  const ref = { namespace, name: given ?? (await onlyCluster(session)) };
  const { metadata, spec, status } = await api.get(SIP_CLUSTERS, ref);
  if (metadata.annotations?.[ANNOTATIONS.paused.key] !== undefined)
    throw new OrderError(`the operator is paused for ${ref.name}, and replaces no pods`);
  const obstacle = whyUnableToStart(sipClusterStatusSchema.sanitise(status)?.problems ?? []);
  if (obstacle !== '') throw new OrderError(`${printable(obstacle)}; no pod is restarted`);
  await proxiesIn(session, namespace, ref.name)
    .then((pods) => announceConnections(pods, context))
    .catch(ignoreMissingRole);
  if (context.isForced) await forceAll(session, ref.name);
  const { podTemplate = {} } = spec as { podTemplate?: { annotations?: object } };
  const annotations = { ...podTemplate.annotations, [RESTARTED_AT]: new Date().toISOString() };
  const patched = await api.patch(SIP_CLUSTERS, ref, [
    { op: 'test', path: '/metadata/generation', value: metadata.generation },
    { op: 'add', path: '/spec/podTemplate', value: { ...podTemplate, annotations } },
  ]);
  context.stdout.write(`sipcluster.sip.rehome.dev/${ref.name} restarts\n`);
  if (context.waits)
    await untilRolledOut(() => api.get(SIP_CLUSTERS, ref), patched.metadata.generation ?? 0, context);
}

/**
 * Turns the brake off at all present pods. The annotation disappears with them, so the next rollout has its brake
 * again.
 */
async function forceAll(session: Session, cluster: string): Promise<void> {
  for (const { name } of await proxiesIn(session, session.namespace, cluster))
    await setForced(session, name, true);
}

async function onlyCluster({ api, namespace }: Session): Promise<string> {
  const names = (await api.list(SIP_CLUSTERS, { namespace })).items.map(({ metadata }) => metadata.name);
  const [name] = names;
  if (name !== undefined && names.length === 1) return name;
  throw new UsageError(`name a SIPCLUSTER; namespace ${namespace} has ${names.join(', ') || 'none'}`);
}

async function untilRolledOut(
  read: () => Promise<SipCluster>,
  generation: number,
  { interrupted, pause, stdout }: ConsoleContext,
): Promise<void> {
  let shown = '';
  let movingAtMs = Date.now();
  while (!interrupted.aborted) {
    const conditions = conditionsSince(generation, await read());
    const [stalled, ready, upToDate] = (['Stalled', 'Ready', 'UpToDate'] as const).map((type) =>
      conditionIn(conditions, type),
    );
    if (upToDate?.reason !== 'RolloutHalted') movingAtMs = Date.now();
    throwIfStopped(stalled, Date.now() - movingAtMs > HALTED_MS ? upToDate : undefined);
    const awaited = [upToDate, ready].find((each) => each?.status === 'False') ?? upToDate;
    const text = `${printable(awaited?.message ?? 'waiting for the operator')}\n`;
    if (text !== shown) stdout.write((shown = text));
    if (awaited?.status === 'True') return;
    await pause(WATCH_EVERY_MS);
  }
  throw new OrderError('interrupted; the rollout goes on');
}

/** The conditions of a SipCluster; undefined until the operator has seen this generation. */
function conditionsSince(generation: number, { status }: SipCluster): readonly Condition[] | undefined {
  const { conditions, observedGeneration = 0 } = sipClusterStatusSchema.sanitise(status) ?? {};
  return observedGeneration >= generation ? conditions : undefined;
}

function throwIfStopped(stalled: Condition | undefined, halted: Condition | undefined): void {
  if (stalled?.reason === 'MovesHeld') throw new OrderError(`${printable(stalled.message)}\n${FORCE_HINT}`);
  if (stalled?.status === 'True') throw new OrderError(printable(stalled.message));
  if (halted) throw new OrderError(`${printable(halted.message)}; it goes on when that is fixed`);
}
