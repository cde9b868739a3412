import { DIALOG_SHARDS, SIP_CLUSTERS } from '../../kube/kinds.ts';
import type { Step, StepOf } from '../../reconcile/step.ts';
import { adoptObject } from './adoption.ts';
import { writeKeys } from './key-secret.ts';
import {
  applyObject,
  createObject,
  createPod,
  deleteObject,
  deletePod,
  kindNamed,
  removeAnnotation,
} from './objects.ts';
import { setPodReady } from './pod-ready.ts';
import { storeRoster } from './roster.ts';
import { applyStatus } from './status.ts';
import type { StepContext } from './step-context.ts';

const ACTS: { [Type in Step['type']]: (context: StepContext, step: StepOf<Type>) => Promise<void> | void } = {
  adoptObject,
  createPod,
  createShard: (context, { object }) => createObject(context, object),
  applyObject: (context, { object }) => applyObject(context, object),
  deletePod,
  setPodReady,
  deleteObject: (context, step) => deleteObject(context, kindNamed(step.kind), step),
  removeAnnotation,
  storeRoster,
  clusterStatus: (context, { status }) => applyStatus(context, SIP_CLUSTERS, { ...context.cluster, status }),
  shardStatus: (context, step) => applyStatus(context, DIALOG_SHARDS, step),
  writeKeys,
  sendState: ({ links }, { uid, state }) => {
    links.setState(uid, state);
  },
  event: ({ event, namespace }, step) => {
    event(step, namespace);
  },
};

/** Number of steps of one type that run in parallel. */
const MAX_PARALLEL = 8;

/** The step was skipped, because another operator may be the leader. */
export class LeadershipLost extends Error {
  constructor() {
    super('this operator is not the leader any more');
    this.name = 'LeadershipLost';
  }
}

/** A failed step and its error. */
export interface FailedStep {
  step: Step;
  error: unknown;
}

/**
 * Performs the steps of a plan in order, and consecutive steps of one type in parallel. A failed step does not stop the
 * others, except for a failed write of the roster. The steps in `refused` count as failed without an attempt.
 */
export async function perform(
  steps: readonly Step[],
  context: StepContext,
  refused: readonly FailedStep[] = [],
): Promise<FailedStep[]> {
  const failed = [...refused];
  const allowed = steps.filter((step) => !refused.some((each) => each.step === step));
  for (const planned of batchesOf(allowed)) {
    const batch = planned.filter((step) => !isObsolete(step, failed));
    const results = await Promise.allSettled(batch.map((step) => performOne(step, context)));
    for (const [index, result] of results.entries()) {
      const step = batch[index];
      if (step !== undefined && result.status === 'rejected') failed.push({ step, error: result.reason });
    }
    if (failed.some(({ step }) => step.type === 'storeRoster')) break;
  }
  return failed;
}

/** Whether a step is the Event for a pod whose creation has failed. */
function isObsolete(step: Step, failed: readonly FailedStep[]): boolean {
  if (step.type !== 'event' || step.creationOf === undefined) return false;
  return failed.some((each) => each.step.type === 'createPod' && each.step.name === step.creationOf);
}

/** Groups consecutive steps of the same type; they do not depend on each other. */
function batchesOf(steps: readonly Step[]): Step[][] {
  const batches: Step[][] = [];
  for (const step of steps) {
    const last = batches.at(-1);
    if (last?.[0]?.type === step.type && last.length < MAX_PARALLEL) last.push(step);
    else batches.push([step]);
  }
  return batches;
}

async function performOne(step: Step, context: StepContext): Promise<void> {
  if (!context.leads()) throw new LeadershipLost();
  // Each function in the table accepts the steps of its type.
  const act = ACTS[step.type] as (context: StepContext, step: Step) => Promise<void> | void;
  await act(context, step);
}
