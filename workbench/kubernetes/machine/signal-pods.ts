import { bareName, type CommandLine } from '../../../src/cli/command-line.ts';
import type { ConsoleContext } from '../../../src/cli/console-context.ts';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { apiVersionOf, PODS } from '../../../src/kube/kinds.ts';
import { POD_SIGNALS, type PodSignal } from '../server/pod-processes.ts';

const DONE: Readonly<Record<PodSignal['signal'], string>> = {
  SIGKILL: 'killed',
  SIGSTOP: 'paused',
  SIGCONT: 'resumed',
};

/** `rehome kill`, `rehome pause` and `rehome resume`: sends a signal to the processes of pods. */
export async function signalPods(
  signal: PodSignal['signal'],
  line: CommandLine,
  context: ConsoleContext,
): Promise<number> {
  const { api, namespace } = await context.connect(line);
  for (const name of line.operands.map(bareName)) {
    const pid = await signalPod(api, { namespace, name }, signal);
    context.stdout.write(`pod/${name} ${DONE[signal]} (process ${pid})\n`);
  }
  return 0;
}

/** Sends a signal to the process of a pod; its process id. Rejects with KubeError. */
export async function signalPod(
  api: KubeApi,
  metadata: { namespace: string; name: string },
  signal: PodSignal['signal'],
): Promise<number | undefined> {
  const asked: PodSignal = { apiVersion: apiVersionOf(POD_SIGNALS), kind: 'PodSignal', metadata, signal };
  try {
    return (await api.create(POD_SIGNALS, asked)).pid;
  } catch (error) {
    if (!(error instanceof KubeError) || error.reason !== 'NotFound') throw error;
    // Either there is no such pod, or the cluster does not know this kind.
    await api.get(PODS, metadata);
    throw new KubeError(404, 'NotFound', 'only "rehome local" can signal the processes of its pods');
  }
}
