import { join } from 'node:path';
import type { Pod } from '../../../src/kube/objects.ts';
import type { PodWorld } from './pod-world.ts';
import { LOG_FILE, PodWorker } from './pod-worker.ts';
import { previousLog } from './process-runner.ts';

export interface KubeletOptions extends Omit<PodWorld, 'hostIP' | 'finished'> {
  /** Node name to address. */
  readonly nodes: ReadonlyMap<string, string>;
}

/**
 * The kubelet of every node of this machine: runs pods that are bound to them as processes of `bin/rehome`.
 *
 * It does not support images, several containers, init containers, probes other than HTTP, resources, security contexts, hooks, node-pressure
 * eviction, volumes other than configMap, secret, emptyDir and claims, and variables from ConfigMaps and Secrets. Changed ConfigMaps and Secrets
 * reach running pods within seconds. Processes share the file tree of the machine: mount paths in the command line and in the data of
 * ConfigMaps are replaced by folders of this machine; those in the environment are not. Files of a container survive its restart. The
 * processes end with the kubelet.
 */
export class Kubelet {
  readonly #options: KubeletOptions;
  /** By uid: a replaced pod may still run when its successor starts. */
  readonly #workers = new Map<string, PodWorker>();

  constructor(options: KubeletOptions) {
    this.#options = options;
  }

  /** Runs or updates a pod that is bound to one of the nodes; ignores others. */
  take(pod: Pod): void {
    const { uid = '' } = pod.metadata;
    const hostIP = this.#options.nodes.get(pod.spec.nodeName ?? '');
    if (hostIP === undefined) return;
    const worker = this.#workers.get(uid);
    if (worker !== undefined) {
      worker.update(pod);
      return;
    }
    const fresh = new PodWorker(pod, {
      ...this.#options,
      hostIP,
      finished: () => {
        this.#workers.delete(uid);
      },
    });
    this.#workers.set(uid, fresh);
    fresh.start();
  }

  /** Ends a pod whose object was deleted. */
  remove(pod: Pod): void {
    this.#workers.get(pod.metadata.uid ?? '')?.remove();
  }

  /** Sends a signal to a pod's process; its process id, undefined if it has none. */
  signal(uid: string, signal: NodeJS.Signals): number | undefined {
    return this.#workers.get(uid)?.signal(signal);
  }

  /** File with what a pod's process wrote, or the process before it. */
  logFile(uid: string, previous: boolean): string {
    const file = join(this.#options.folder, uid, LOG_FILE);
    return previous ? previousLog(file) : file;
  }

  /** Number of pods that still have a process or an object. */
  get size(): number {
    return this.#workers.size;
  }

  /** Number of running processes. */
  get running(): number {
    return [...this.#workers.values()].filter((worker) => worker.isRunning).length;
  }

  /** Kills all processes at once, and starts no further ones. */
  killAll(): void {
    for (const worker of this.#workers.values()) worker.abandon();
  }
}
