import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { unknownFields } from '../../schema/reports/understanding.ts';
import type { Observed } from '../views/observed.ts';
import { STAND_IN } from '../config/config-map.ts';
import { settingsOfPods } from '../config/pod-settings.ts';
import { peerPorts } from '../network/peer-ports.ts';
import { withPortsInUse } from '../network/ports-in-use.ts';
import { lacksPartOf } from './missing-parts.ts';
import type { NodeChoice } from './node-affinity.ts';
import { podObject } from './pod-template.ts';
import type { PodView } from '../views/pod-view.ts';
import { restartHash } from './restart-hash.ts';
import { templateHash } from './template-hash.ts';

/** Whether a pod was created with all the settings of a spec. */
export function hasStartedWith({ object }: PodView, spec: SipClusterSpec): boolean {
  return object.metadata.annotations?.[ANNOTATIONS.settingsHash.key] === templateHash(spec);
}

/** Whether a pod is known to take the settings of a spec while it runs. */
export function followsSettings({ report }: PodView, spec: SipClusterSpec): boolean {
  return report !== undefined && unknownFields(report, { settings: settingsOfPods(spec) }).length === 0;
}

/**
 * Whether a pod cannot take the settings of this spec while it runs, so that a change replaces it. A pod that has never
 * reported is assumed to be able to.
 */
export function hasFixedSettings(pod: PodView, spec: SipClusterSpec): boolean {
  return pod.report !== undefined && !followsSettings(pod, spec);
}

/** Whether a pod must be replaced for a spec. */
export function needsReplacement(pod: PodView, spec: SipClusterSpec): boolean {
  if (restartHash(spec) !== restartHashOf(pod)) return true;
  return !hasStartedWith(pod, spec) && hasFixedSettings(pod, spec);
}

/**
 * Whether an operator of another release has created a pod without something that this one would give it. That happens when the
 * operator and the cluster are upgraded at once. This release's own pods are exempt, or a webhook that removes a field would
 * cause an endless rollout.
 */
export function isIncomplete(pod: PodView, spec: SipClusterSpec, observed: Observed): boolean {
  const { metadata, spec: given } = pod.object;
  const creator = metadata.annotations?.[ANNOTATIONS.operatorVersion.key];
  if (given === undefined || creator === observed.operator.version) return false;
  const wanted = newPod({ observed, pods: [], spec }, pod.name);
  return lacksPartOf(wanted.spec, given) || lacksPartOf(wanted.metadata.labels, metadata.labels);
}

/** Whether a pod was created from the last good spec while a rollout was halted. It has a config of its own for as long as it lives. */
export function isStandIn({ object }: PodView): boolean {
  return object.metadata.annotations?.[ANNOTATIONS.restartHash.key]?.startsWith(STAND_IN) === true;
}

function restartHashOf({ object }: PodView): string | undefined {
  return object.metadata.annotations?.[ANNOTATIONS.restartHash.key]?.replace(STAND_IN, '');
}

export interface PodOptions extends NodeChoice {
  asStandIn?: boolean;
}

/** The manifest of a new pod, with the hashes by which it is judged later. A prefix of the restart hash marks a stand-in. */
export function newPod(
  { observed, pods, spec }: { observed: Observed; pods: readonly PodView[]; spec: SipClusterSpec },
  name: string,
  { asStandIn = false, ...nodes }: PodOptions = {},
): ReturnType<typeof podObject> {
  const { metadata } = observed.cluster;
  const { version } = observed.operator;
  const configPrefix = asStandIn ? STAND_IN : '';
  const owner = {
    metadata,
    spec: withPortsInUse(spec, observed),
    pods,
    templateHash: templateLabel(pods, spec),
    configPrefix,
  };
  const pod = podObject({ ...owner, peerPorts: peerPorts(spec, observed, name) }, name, nodes);
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATIONS.restartHash.key]: configPrefix + restartHash(spec),
    [ANNOTATIONS.settingsHash.key]: templateHash(spec),
    ...(nodes.required !== undefined && { [ANNOTATIONS.requiredNode.key]: nodes.required }),
    ...(version !== undefined && { [ANNOTATIONS.operatorVersion.key]: version }),
  };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

/**
 * The template hash for the label of new pods. Pods with the same label are spread over the nodes, so new pods take the
 * label of the pods that stay.
 */
function templateLabel(pods: readonly PodView[], spec: SipClusterSpec): string {
  const staying = pods.find((pod) => !pod.dead && followsSettings(pod, spec) && !needsReplacement(pod, spec));
  return staying?.templateHash ?? templateHash(spec);
}
