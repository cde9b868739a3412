import { groupBy } from '../common/group-by.ts';
import type { ContainerStatus, Pod } from '../kube/objects.ts';
import type { ObservedPod } from '../reconcile/views/observed.ts';
import { PROXY_CONTAINER } from '../schema/resources/pod-ports.ts';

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
export function podTrouble({ spec, status }: Pod): string | undefined {
  if (status === undefined) return undefined;
  if (status.phase === 'Failed') return failure(status);
  const scheduled = status.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False') {
    const trouble = withMessage('it has no node', scheduled.message);
    if (scheduled.message?.includes('free ports') !== true) return trouble;
    return `${trouble.replace(/\.$/, '')}. It needs ${hostPortsOf(spec)} on its node: add a node, or ${movePorts(spec)}`;
  }
  return status.containerStatuses
    ?.map((container) => containerTrouble(container, spec))
    .find((trouble) => trouble !== undefined);
}

/** The ports that a pod takes on its node, such as `UDP 5060, 7613 and TCP 7613`. */
function hostPortsOf({ containers, hostNetwork = false }: Pod['spec']): string {
  const taken = containers
    .flatMap(({ ports = [] }) => ports)
    .filter(({ hostPort }) => hostNetwork || hostPort !== undefined);
  return [...groupBy(taken, ({ protocol = 'TCP' }) => protocol)]
    .map(
      ([protocol, ports]) =>
        `${protocol} ${ports.map((each) => each.hostPort ?? each.containerPort).join(', ')}`,
    )
    .join(' and ');
}

function movePorts({ hostNetwork }: Pod['spec']): string {
  const settings = hostNetwork === true ? 'spec.ports or spec.listeners' : 'spec.listeners';
  return `free the port that another program has, or choose another in ${settings}`;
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

function containerTrouble(
  { name, ready, image, state, lastState }: ContainerStatus,
  spec: Pod['spec'],
): string | undefined {
  const { reason = '', message } = state?.waiting ?? {};
  const ofImage = imageTrouble(image, reason, message);
  if (ofImage !== undefined) return ofImage;
  const ended = state?.terminated ?? lastState?.terminated;
  if (!ready && ended !== undefined) return exitTrouble(name, ended, spec);
  return reason === '' || TRANSIENT_REASONS.includes(reason) ? undefined : withMessage(reason, message);
}

function imageTrouble(image: string, reason: string, message = ''): string | undefined {
  if (IMAGE_REASONS.includes(reason)) return `its image ${image} cannot be pulled`;
  if (!message.includes('container has runAsNonRoot and image')) return undefined;
  return `its image ${image} has no numeric USER other than root: add one, or set podTemplate.securityContext.runAsUser`;
}

function exitTrouble(name: string, ended: { reason?: string; exitCode: number }, spec: Pod['spec']): string {
  if (name !== PROXY_CONTAINER) return `its container ${name} ${endText(ended)}`;
  return `its container ${endText(ended)}${bindHint(ended, spec)}`;
}

function endText({ reason, exitCode }: { reason?: string; exitCode: number }): string {
  return reason === 'OOMKilled'
    ? 'was killed because it reached its memory limit (OOMKilled)'
    : `exited with code ${exitCode}`;
}

/** The scheduler does not know the ports of programs outside Kubernetes. A proxy that cannot bind a port exits with code 1. */
function bindHint({ exitCode }: { exitCode: number }, spec: Pod['spec']): string {
  if (exitCode !== 1 || spec.hostNetwork !== true) return '';
  return `, as it does if it cannot bind ${hostPortsOf(spec)} on its node: see kubectl logs, and ${movePorts(spec)}`;
}

function withMessage(what: string, why: string | undefined): string {
  return (why === undefined || why === '' ? what : `${what}: ${why}`).slice(0, MAX_LENGTH);
}
