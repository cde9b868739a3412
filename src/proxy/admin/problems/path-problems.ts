import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Level } from '../../../schema/reports/problem-kinds.ts';
import type { Core } from '../../calls/core.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';
import { inabilityOf } from '../../routing/paths/inability.ts';
import type { FailoverServices } from '../../failover/services.ts';
import { atLevel, type Finding } from './problem-list.ts';

/**
 * A target counts as idle once its last call is this long ago, in ms. The delay keeps a problem's level from changing
 * with each call.
 */
const IDLE_MS = 300_000;

type Parts = Pick<Core, 'leaving' | 'listeners' | 'mesh' | 'reach' | 'serviceStates'> &
  Pick<FailoverServices, 'scarceTargets'>;

/** What this pod cannot reach, although other pods can. */
export function pathProblems(parts: Parts): Finding[] {
  const { listeners, mesh, reach } = parts;
  return reach.broken.map((row) => {
    const { dependency } = row;
    const fault = `${podNameOf(mesh.pod)} cannot ${inabilityOf(dependency)}${evidenceOf(row)}`;
    const address = dependency.flow && listeners.advertisedBy(dependency.flow.listener).address;
    const remedy = address === undefined ? '' : `. Allow ${address} at that server`;
    return {
      kind: 'PathBroken',
      subject: dependency.name,
      what: `${fault}, but other pods can; ${reactionTo(row, parts)}${remedy}`,
      ...atLevel(levelOf(row, parts)),
    };
  });
}

/**
 * How severe a broken path is. It is only a warning if two other pods have the path, since one of them may then fail. A
 * pod that is being replaced counts as one of them.
 */
function levelOf(
  { dependency, key }: ReachRow,
  { leaving, mesh, reach, scarceTargets, serviceStates }: Parts,
): Level {
  const target = dependency.flow?.target;
  const isIdle = target !== undefined && !scarceTargets.wasUsed(target, IDLE_MS);
  if (isIdle) return serviceStates.reason === undefined ? 'note' : 'warning';
  const having = reach.sitePods.filter(
    (pod) => pod !== dependency.name && reach.entryOf(pod, key)?.isBroken !== true,
  );
  const replaced = mesh
    .report()
    .members.filter(({ pod, role }) => role === 'proxy' && leaving.hasJustLeft(pod));
  return having.length + replaced.length >= 2 ? 'warning' : 'critical';
}

function evidenceOf({ last, verdict }: ReachRow): string {
  if (verdict?.state === 'refused') return ` (it is refused with ${verdict.status})`;
  return verdict?.by === 'calls' && last.status > 0
    ? ' (its OPTIONS get a response, and its INVITEs none; check the MTU)'
    : '';
}

function reactionTo(row: ReachRow, { reach, serviceStates }: Parts): string {
  if (serviceStates.reason !== undefined) return 'it has stepped back';
  if (row.dependency.kind === 'pod') return 'it stays in service';
  return `calls that need it go through ${reach.betterPods(row).map(podNameOf).sort().join(' or ')}`;
}
