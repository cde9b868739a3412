import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { unknownFields } from '../../schema/reports/understanding.ts';
import type { Observed } from '../views/observed.ts';
import { settingsOfPods } from '../config/pod-settings.ts';
import { podObject } from './pod-template.ts';
import type { PodView } from '../views/pod-view.ts';
import { restartHash } from './restart-hash.ts';
import { templateHash } from './template-hash.ts';

/** Whether a pod was created with all the settings of a spec. Pods of an operator of release 0.2 have that hash only in their label. */
export function hasStartedWith(pod: PodView, spec: SipClusterSpec): boolean {
  const annotated = pod.object.metadata.annotations?.[ANNOTATIONS.settingsHash.key];
  return (annotated ?? pod.templateHash) === templateHash(spec);
}

/** Whether a pod is known to take the settings of a spec while it runs. */
export function followsSettings({ report }: PodView, spec: SipClusterSpec): boolean {
  return report !== undefined && unknownFields(report, { settings: settingsOfPods(spec) }).length === 0;
}

/** Whether other settings take another pod. One that has never answered may yet follow them. */
export function hasFixedSettings(pod: PodView, spec: SipClusterSpec): boolean {
  return restartHashOf(pod) === undefined || (pod.report !== undefined && !followsSettings(pod, spec));
}

/** Whether a pod must be replaced for a spec. */
export function needsReplacement(pod: PodView, spec: SipClusterSpec): boolean {
  const annotated = restartHashOf(pod);
  if (annotated !== undefined && annotated !== restartHash(spec)) return true;
  return !hasStartedWith(pod, spec) && hasFixedSettings(pod, spec);
}

function restartHashOf({ object }: PodView): string | undefined {
  return object.metadata.annotations?.[ANNOTATIONS.restartHash.key];
}

/** The manifest of a new pod, with the hashes by which it is judged later; it must not run on the nodes in `avoided`. */
export function newPod(
  { observed, pods, spec }: { observed: Observed; pods: readonly PodView[]; spec: SipClusterSpec },
  name: string,
  avoided: readonly string[] = [],
): ReturnType<typeof podObject> {
  const { metadata } = observed.cluster;
  const pod = podObject({ metadata, spec, pods, templateHash: templateLabel(pods, spec) }, name, avoided);
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATIONS.restartHash.key]: restartHash(spec),
    [ANNOTATIONS.settingsHash.key]: templateHash(spec),
  };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

/** The label of new pods. They spread over the nodes among the pods with the same one, so they take that of the pods that stay. */
function templateLabel(pods: readonly PodView[], spec: SipClusterSpec): string {
  const staying = pods.find((pod) => !pod.dead && followsSettings(pod, spec) && !needsReplacement(pod, spec));
  return staying?.templateHash ?? templateHash(spec);
}
