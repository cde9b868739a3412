import { build } from 'esbuild';
import { PUBLIC_PORT, type E2eCluster } from './e2e-cluster.ts';
import { applyObjects, kubectl, kubectlWait, kubectlWith } from './kubectl.ts';
import type { Habits } from './programs/carrier.ts';

const READY_WITHIN_SECONDS = 180;

/** A carrier and its callers, beside the phones. */
export class CarrierPod {
  readonly address: string;
  readonly #namespace: string;

  private constructor(namespace: string, address: string) {
    this.#namespace = namespace;
    this.address = address;
  }

  static async start({ namespace }: E2eCluster): Promise<CarrierPod> {
    const { outputFiles } = await build({
      entryPoints: ['test/kubernetes/programs/carrier.ts'],
      bundle: true,
      platform: 'node',
      format: 'esm',
      write: false,
    });
    const phones = JSON.parse(await kubectl('get', '-n', namespace, 'pod/phones', '-o', 'json')).spec;
    const container = {
      ...phones.containers[0],
      command: ['node', '/programs/carrier.mjs'],
      args: [],
      resources: { requests: { cpu: '100m' } },
      volumeMounts: [{ name: 'programs', mountPath: '/programs' }],
    };
    const metadata = { name: 'carrier', namespace };
    const volumes = [{ name: 'programs', configMap: { name: 'carrier' } }];
    const program = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data: { 'carrier.mjs': outputFiles[0].text },
    };
    await kubectlWith({ input: JSON.stringify(program) }, 'create', '-f', '-');
    await applyObjects({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { ...phones, containers: [container], volumes },
    });
    await kubectlWait(READY_WITHIN_SECONDS, 'pod/carrier', '-n', namespace, '--for=condition=Ready');
    return new CarrierPod(
      namespace,
      await kubectl('get', '-n', namespace, 'pod/carrier', '-o', 'jsonpath={.status.podIP}'),
    );
  }

  async setHabits(habits: Habits): Promise<void> {
    await this.#post('habits', habits);
  }

  /** Places calls through these pods in turn. Resolves to the number of all calls that are up. */
  async call(count: number, addresses: readonly string[]): Promise<number> {
    const pods = addresses.map((address) => ({ address, port: PUBLIC_PORT }));
    return (await this.#post('calls', { count, pods })).up;
  }

  async callsUp(): Promise<number> {
    return this.call(0, []);
  }

  /** The carrier ends its calls. Resolves to the number of all calls that have ended at their callers. */
  async hangUp(): Promise<number> {
    return (await this.#post('hang-up', {})).ended;
  }

  async #post(page: string, body: object): Promise<{ up: number; ended: number }> {
    const path = `/api/v1/namespaces/${this.#namespace}/pods/carrier:8080/proxy/${page}`;
    const input = JSON.stringify(body);
    return JSON.parse(await kubectlWith({ input, timeoutMs: 120_000 }, 'create', '--raw', path, '-f', '-'));
  }
}
