import type { Plan, Step } from '../../reconcile/step.ts';
import type { Problem } from '../../schema/base/problem.ts';
import { table } from '../output/table.ts';

/** The plan for a SipCluster, and the problems of its spec. */
export interface ClusterPlan extends Plan {
  cluster: string;
  problems: Problem[];
}

/** The steps of the operator as a table. */
export function stepsText({ cluster, problems, steps, againAtMs }: ClusterPlan, nowMs: number): string {
  // Events that repeat the reason of the previous step are left out.
  const shown = steps.filter(
    (step, index) => step.type !== 'event' || steps[index - 1]?.reason !== step.reason,
  );
  const title = `SipCluster ${cluster}: ${shown.length === 0 ? 'nothing to do' : `${shown.length} steps`}\n`;
  const rows = shown.map((step, index) => [
    String(index + 1),
    ...actOf(step),
    problems.length > 0 ? withoutProblems(step.reason) : step.reason,
  ]);
  const again = Number.isFinite(againAtMs)
    ? `The next plan is due in ${((againAtMs - nowMs) / 1000).toFixed(1)} s.\n`
    : '';
  return `${title}${table(['STEP', 'DO', 'TO', 'WHY'], rows)}${again}`;
}

/** A reason that goes on to list problems, without them: they are printed once, with their lines. */
function withoutProblems(reason: string): string {
  const start = reason.search(/\b(?:spec(?:\.\w|: )|metadata\.name: )/);
  return start < 0 ? reason : `${reason.slice(0, start)}the spec has problems`;
}

/** Verb and object of a step. */
function actOf(step: Step): [string, string] {
  switch (step.type) {
    case 'createPod':
      return ['create', `Pod ${step.name}`];
    case 'deletePod':
      return ['delete', `Pod ${step.name}`];
    case 'setPodReady':
      return ['write', `condition Ready of Pod ${step.name}`];
    case 'applyObject':
      return ['apply', `${step.object.kind} ${step.object.metadata.name}`];
    case 'createShard':
      return ['create', `DialogShard ${step.object.metadata.name}`];
    case 'writeKeys':
      return ['write', `keys of the ${step.ring}`];
    case 'adoptObject':
      return ['adopt', `${step.kind} ${step.name}`];
    case 'deleteObject':
      return ['delete', `${step.kind} ${step.name}`];
    case 'sendState':
      return ['send', `state to Pod ${step.pod}`];
    case 'storeRoster':
      return ['store', `roster ${step.status.number}`];
    case 'clusterStatus':
      return ['write', 'status of the SipCluster'];
    case 'shardStatus':
      return ['write', `status of DialogShard ${step.name}`];
    case 'removeAnnotation':
      return ['remove', `annotation ${step.key} of ${step.kind} ${step.name}`];
    case 'event':
      return ['record', `Event ${step.eventReason} of ${step.about.kind} ${step.about.name}`];
  }
}
