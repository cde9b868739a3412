import { randomUUID } from 'node:crypto';
import { dialogShardDefinition, sipClusterDefinition } from '../../../src/schema/resources/crd.ts';
import type { KubeApi } from '../../../src/kube/api.ts';
import { SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { killOrphans } from '../kubelet/orphan-guard.ts';
import { ensureNamespace } from '../server/namespaces.ts';
import { ApiServer } from '../server/api-server.ts';
import { MemoryKubernetes } from '../api/memory-api.ts';
import { applyObject } from './apply.ts';
import { CUSTOM_RESOURCES } from './custom-resources.ts';
import { DeploymentController } from './deployment-controller.ts';
import { LocalMachine } from './local-machine.ts';
import { localNodes, type LocalNode } from './local-nodes.ts';
import { operatorDeployment } from './operator-deployment.ts';
import { releaseFolder, takeFolder, writeKubeconfig, type LocalPaths } from './local-folder.ts';

const HOST = '127.0.0.1';

/** Options of a local cluster. */
export interface LocalClusterOptions {
  paths: LocalPaths;
  nodes: number;
  zones: readonly string[];
  /** N in 127.0.N.x. */
  network: number;
  /** Port of the API server; 0 for any free port. */
  port: number;
  /** Whether an operator runs in it. */
  withOperator: boolean;
  /** Called with an unexpected error. */
  onError: (error: unknown) => void;
}

/** Kubernetes on one machine: API server, nodes, scheduler, kubelet, and the operator as a pod. */
export class LocalCluster {
  readonly api: KubeApi;
  readonly nodes: readonly LocalNode[];
  readonly #options: LocalClusterOptions;
  readonly #server: ApiServer;
  readonly #machine: LocalMachine;
  readonly #stop = new AbortController();
  #url = '';

  private constructor(options: LocalClusterOptions) {
    this.#options = options;
    const { paths, network, port, onError } = options;
    killOrphans(paths.processes);
    takeFolder(paths);
    const api = new MemoryKubernetes({ nowMs: Date.now, newUid: randomUUID, ...CUSTOM_RESOURCES });
    this.api = api;
    this.nodes = localNodes(options.nodes, options.zones, network);
    const { nodes } = this;
    const { pods: folder, processes } = paths;
    this.#machine = new LocalMachine({ api, nodes, network, folder, processes, onError });
    this.#server = new ApiServer({ api, host: HOST, port, processes: this.#machine.kubelet });
  }

  /** Starts all of it and writes the kubeconfig. Rejects if the port is taken. */
  static async start(options: LocalClusterOptions): Promise<LocalCluster> {
    const cluster = new LocalCluster(options);
    await cluster.#start();
    return cluster;
  }

  /** URL of the API server. */
  get url(): string {
    return this.#url;
  }

  /** Number of calls by the status of the SipClusters. */
  async calls(): Promise<number> {
    const { items } = await this.api.list(SIP_CLUSTERS, {});
    return items.reduce((sum, { status }) => sum + (status?.dialogs ?? 0), 0);
  }

  /** Kills all processes and closes the server; resolves when they are gone. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#machine.stop();
    await this.#server.close();
    releaseFolder(this.#options.paths);
  }

  async #start(): Promise<void> {
    const { paths, withOperator, onError } = this.#options;
    const access = await this.#server.listen();
    this.#url = access.server;
    writeKubeconfig(paths, access);
    await this.#machine.start();
    new DeploymentController(this.api).run(this.#stop.signal).catch(onError);
    await ensureNamespace(this.api, 'default');
    for (const definition of [sipClusterDefinition, dialogShardDefinition])
      await applyObject(this.api, definition);
    if (withOperator) await applyObject(this.api, operatorDeployment({ KUBECONFIG: paths.kubeconfig }));
  }
}
