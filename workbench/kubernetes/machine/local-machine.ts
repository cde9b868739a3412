import type { KubeApi } from '../../../src/kube/api.ts';
import { EventRecorder } from '../../../src/kube/event-recorder.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { ChildProcesses } from '../kubelet/child-processes.ts';
import { askHttpProbe } from '../kubelet/http-probe.ts';
import { Kubelet } from '../kubelet/kubelet.ts';
import { OrphanGuard } from '../kubelet/orphan-guard.ts';
import { PodAddresses } from '../kubelet/pod-addresses.ts';
import type { PodWorld } from '../kubelet/pod-world.ts';
import { until } from '../../until.ts';
import { follow, type Followed } from './follow.ts';
import { registerNode, renewLease, RENEW_MS, type LocalNode } from './local-nodes.ts';
import { ObjectCache } from './object-cache.ts';
import { Scheduler } from './scheduler.ts';

const GONE_WITHIN_MS = 5_000;

export interface LocalMachineOptions {
  readonly api: KubeApi;
  readonly nodes: readonly LocalNode[];
  /** N in 127.0.N.x, the addresses of pods. */
  readonly network: number;
  /** Contains a folder for each pod; `processes` is the file that lists their processes. */
  readonly folder: string;
  readonly processes: string;
  /** Goes before the command of each pod, for example to enter a network namespace. */
  readonly launcher?: readonly string[] | undefined;
  /** Called with an unexpected error. */
  readonly onError: (error: unknown) => void;
}

/**
 * Nodes with a kubelet each, and a scheduler, for any Kubernetes API: pods run as processes of this machine. They keep running while
 * the API is unreachable, and missed changes are applied afterwards.
 */
export class LocalMachine {
  readonly kubelet: Kubelet;
  readonly #options: LocalMachineOptions;
  readonly #stop = new AbortController();
  #leases: NodeJS.Timeout | undefined;

  constructor(options: LocalMachineOptions) {
    this.#options = options;
    const { api, nodes, network, folder, processes, onError } = options;
    this.kubelet = new Kubelet({
      api,
      clock: systemClock,
      runner: new ChildProcesses(new OrphanGuard(processes), options.launcher),
      askProbe: askHttpProbe,
      addresses: new PodAddresses(network),
      nodes: new Map(nodes.map(({ name, address }) => [name, address])),
      folder,
      now,
      recordEvent: eventRecorder(api, 'kubelet'),
      onError,
    });
  }

  /** Registers the nodes and starts the kubelet and the scheduler. */
  async start(): Promise<void> {
    const { api, nodes, onError } = this.#options;
    for (const node of nodes) await registerNode(api, node, now());
    this.#leases = setInterval(() => {
      for (const node of nodes) renewLease(api, node, now()).catch(onError);
    }, RENEW_MS);
    const { signal } = this.#stop;
    this.#runKubelet().catch(onError);
    new Scheduler({ api, signal, now, recordEvent: eventRecorder(api, 'default-scheduler') })
      .run()
      .catch(onError);
  }

  /** Kills all processes; resolves when they are gone. */
  async stop(): Promise<void> {
    this.#stop.abort();
    clearInterval(this.#leases);
    this.kubelet.killAll();
    await until(() => this.kubelet.running === 0, GONE_WITHIN_MS, 'all processes to end').catch(
      this.#options.onError,
    );
  }

  #runKubelet(): Promise<void> {
    const pods = new ObjectCache<Pod>();
    const { signal } = this.#stop;
    const take = (change: Followed<Pod>): void => {
      if (signal.aborted) return;
      for (const gone of pods.take(change)) this.kubelet.remove(gone);
      if (change.type === 'SEEN') for (const pod of change.objects) this.kubelet.take(pod);
      else if (change.type !== 'DELETED') this.kubelet.take(change.object);
    };
    return follow(this.#options.api, PODS, { signal, persists: true }, take);
  }
}

/** Writes Events as a component of Kubernetes; failures are ignored. */
function eventRecorder(api: KubeApi, controller: string): PodWorld['recordEvent'] {
  const recorder = new EventRecorder({
    api,
    clock: systemClock,
    wallMs: Date.now,
    controller,
    instance: 'rehome-local',
  });
  return (about, what) => {
    recorder.record(about, { ...what, action: what.reason });
  };
}

function now(): string {
  return new Date().toISOString();
}
