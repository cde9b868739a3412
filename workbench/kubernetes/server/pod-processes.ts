import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ResourceKind } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';

/** The processes of pods, as the kubelet shows them to the API server. */
export interface PodProcesses {
  /** Sends a signal to a pod's process; its process id, undefined if it has none. */
  signal(uid: string, signal: PodSignal['signal']): number | undefined;
  /** File with what the pod's process wrote, or the process before it. */
  logFile(uid: string, previous: boolean): string;
}

/** A signal to the process of the pod that `metadata` names. */
export interface PodSignal extends KubeObject {
  kind: 'PodSignal';
  signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';
  /** Process that got it, in the answer. */
  pid?: number;
}

/** Like a Binding, a PodSignal is only ever created and never stored. Only `rehome local` serves this kind. */
export const POD_SIGNALS: ResourceKind<PodSignal> = {
  group: 'local.rehome.dev',
  version: 'v1',
  kind: 'PodSignal',
  plural: 'podsignals',
  namespaced: true,
};

const SIGNALS: readonly unknown[] = ['SIGKILL', 'SIGSTOP', 'SIGCONT'];

/** Carries out a PodSignal; returns it with the process id. */
export async function signalPod(
  api: KubeApi,
  processes: PodProcesses | undefined,
  asked: KubeObject,
): Promise<PodSignal> {
  const { signal, ...rest } = asked as PodSignal;
  if (!SIGNALS.includes(signal))
    throw new KubeError(400, 'BadRequest', `signal must be one of ${SIGNALS.join(', ')}`);
  const { namespace = '', name } = asked.metadata;
  const { metadata } = await api.get(PODS, { namespace, name });
  const pid = processes?.signal(metadata.uid ?? '', signal);
  if (pid === undefined) throw new KubeError(409, 'Conflict', `pod "${name}" has no process`);
  return { ...rest, signal, pid };
}
