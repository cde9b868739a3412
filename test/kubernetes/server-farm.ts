import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import type { Pod } from '../../src/kube/objects.ts';
import { pause, until } from '../../workbench/until.ts';
import { E2eCluster, PUBLIC_PORT } from './e2e-cluster.ts';
import { kubectl, kubectlWait, kubectlWith, listObjects } from './kubectl.ts';
import { PROGRAM_VOLUMES, programsObject, running } from './program-files.ts';
import type { Load, SeenCall } from './programs/callers.ts';
import { readSettings } from './settings.ts';

const RECIPE = 'examples/recipes/rolling-servers/kubernetes.yaml';
const WITHIN_MS = 180_000;
const LOOK_EVERY_MS = 1000;
/** How long a change of the spec may take to reach the pods, which then have to probe the servers. */
const APPLIED_MS = 4000;

/** The objects of the recipe, with only the image and the command of the servers filled in, and callers beside them. */
export class ServerFarm {
  readonly cluster: E2eCluster;
  readonly #target: object;

  private constructor(cluster: E2eCluster, target: object) {
    this.cluster = cluster;
    this.#target = target;
  }

  static async start(): Promise<ServerFarm> {
    const documents = parseAllDocuments(readFileSync(RECIPE, 'utf8'));
    const [{ spec }, deployment, ...others] = documents.map((document) => document.toJS());
    const { listeners, routes, targets } = spec;
    const cluster = await E2eCluster.start('servers', { spec: { listeners, routes, targets } });
    const servers = deployment.spec.template.spec;
    servers.volumes = PROGRAM_VOLUMES;
    Object.assign(servers.containers[0], running('agent', readSettings().serverImage));
    const items = [
      await programsObject('agent', 'callers'),
      deployment,
      ...others,
      callersPod(servers, cluster.nodes[0]),
    ];
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await kubectlWith({ input }, 'apply', '--server-side', '-n', cluster.namespace, '-f', '-');
    await kubectlWait(WITHIN_MS / 1000, 'pod/callers', '-n', cluster.namespace, '--for=condition=Ready');
    return new ServerFarm(cluster, targets[0]);
  }

  /** The servers go first, because their hook needs a proxy. */
  async stop(): Promise<void> {
    await this.kubectl('delete', 'deployment/agents', '--cascade=foreground');
    await this.cluster.stop();
  }

  /** Runs kubectl in the namespace. */
  kubectl(...args: string[]): Promise<string> {
    return kubectlWith({ timeoutMs: WITHIN_MS }, '-n', this.cluster.namespace, ...args);
  }

  /** Returns to the recipe, with these further fields in its target. */
  async reset(fields: object): Promise<void> {
    await this.cluster.upgrade({ targets: [{ ...this.#target, ...fields }] });
    await this.kubectl('scale', 'deployment/agents', '--replicas=3');
    await this.settled();
    await pause(APPLIED_MS);
  }

  /** Waits until all servers are ready and none terminates. */
  async settled(): Promise<void> {
    await this.kubectl('rollout', 'status', 'deployment/agents');
    await this.until('old servers to end', async () =>
      (await this.servers()).every(({ metadata }) => metadata.deletionTimestamp === undefined),
    );
  }

  async servers(): Promise<Pod[]> {
    const pods = await listObjects<Pod>('pods', this.cluster.namespace);
    return pods.filter(({ metadata }) => metadata.labels?.['app'] === 'agents');
  }

  /** Resolves when the lasting calls are up. */
  async startCalls(load: Omit<Load, 'through'>): Promise<SeenCall[]> {
    const address = await this.kubectl('get', 'service/edge', '-o', 'jsonpath={.spec.clusterIP}');
    return this.#post('start', { ...load, through: { address, port: PUBLIC_PORT } });
  }

  async calls(): Promise<SeenCall[]> {
    return JSON.parse(await kubectl('get', '--raw', this.#path('calls'))) as SeenCall[];
  }

  /** The calls that are up at one of these servers. */
  async callsAt(...servers: Pod[]): Promise<SeenCall[]> {
    const addresses = servers.map(({ status }) => status?.podIP);
    return (await this.calls()).filter((call) => call.isUp && addresses.includes(call.servers.at(-1)));
  }

  stopCalls(): Promise<SeenCall[]> {
    return this.#post('stop', {});
  }

  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const look = async (): Promise<boolean> => (await condition()) || (await pause(LOOK_EVERY_MS), false);
    await until(look, WITHIN_MS, what).catch(async (error: unknown) => {
      throw new Error(`${String(error)}\n${await this.cluster.describe()}`, { cause: error });
    });
  }

  async #post(page: string, body: object): Promise<SeenCall[]> {
    const options = { input: JSON.stringify(body) };
    return JSON.parse(await kubectlWith(options, 'create', '--raw', this.#path(page), '-f', '-'));
  }

  #path(page: string): string {
    return `/api/v1/namespaces/${this.cluster.namespace}/pods/callers:8080/proxy/${page}`;
  }
}

/** A pod like those of the servers, without their hook, on the node that the tests do not disturb. */
function callersPod(servers: { containers: object[] }, nodeName: string): object {
  const containers = [
    { ...servers.containers[0], ...running('callers', readSettings().serverImage), lifecycle: undefined },
  ];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'callers' },
    spec: { ...servers, nodeName, containers },
  };
}
