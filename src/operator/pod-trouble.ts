import type { ContainerStatus, Pod } from '../kube/objects.ts';
import type { ObservedPod } from '../reconcile/views/observed.ts';

/** The most characters of a message. A message of the scheduler may list all nodes. */
const MAX_LENGTH = 300;

/** Reasons of a kubelet that cannot pull an image. They alternate while it retries. */
const IMAGE_REASONS: readonly string[] = [
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
  'ErrImageNeverPull',
  'ImageInspectError',
  'RegistryUnavailable',
];

/** Reasons that do not indicate a problem. */
const TRANSIENT_REASONS: readonly string[] = ['ContainerCreating', 'PodInitializing'];

/**
 * Why a pod does not run, as the scheduler or its kubelet reports it; undefined if they report nothing. The text does not change between
 * retries, because every change is written to a status.
 */
export function podTrouble({ status }: Pod): string | undefined {
  if (status === undefined) return undefined;
  if (status.phase === 'Failed') return failure(status);
  const scheduled = status.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False') return withMessage('it has no node', scheduled.message);
  return status.containerStatuses?.map(containerTrouble).find((trouble) => trouble !== undefined);
}

/** What the filters NodePorts, NodeResourcesFit and InterPodAffinity of the scheduler say about a node on which other pods are in the way. */
const NO_ROOM = /free ports|Insufficient |Too many pods|anti-affinity/;

/** Why the scheduler finds no node for a pod; undefined if the pod has one, or if the scheduler has not tried yet. */
export function whyUnschedulable({ spec, status }: Pod): ObservedPod['unschedulable'] {
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  if (spec.nodeName !== undefined || scheduled?.reason !== 'Unschedulable') return undefined;
  return NO_ROOM.test(scheduled.message ?? '') ? 'NoRoom' : 'NoMatch';
}

function failure({ reason, message }: NonNullable<Pod['status']>): string | undefined {
  return reason === undefined ? undefined : withMessage(reason, message);
}

function containerTrouble({ ready, image, state, lastState }: ContainerStatus): string | undefined {
  const { reason = '', message } = state?.waiting ?? {};
  const ofImage = imageTrouble(image, reason, message);
  if (ofImage !== undefined) return ofImage;
  const ended = state?.terminated ?? lastState?.terminated;
  if (!ready && ended !== undefined) return endText(ended);
  return reason === '' || TRANSIENT_REASONS.includes(reason) ? undefined : withMessage(reason, message);
}

function imageTrouble(image: string, reason: string, message = ''): string | undefined {
  if (IMAGE_REASONS.includes(reason)) return `its image ${image} cannot be pulled`;
  if (!message.includes('container has runAsNonRoot and image')) return undefined;
  return `its image ${image} has no numeric USER other than root: add one, or set podTemplate.securityContext.runAsUser`;
}

function endText({ reason, exitCode }: { reason?: string; exitCode: number }): string {
  return reason === 'OOMKilled'
    ? 'its container was killed because it reached its memory limit (OOMKilled)'
    : `its container exited with code ${exitCode}`;
}

function withMessage(what: string, why: string | undefined): string {
  return (why === undefined || why === '' ? what : `${what}: ${why}`).slice(0, MAX_LENGTH);
}
