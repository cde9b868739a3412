import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { at, FIRST_POD_HOST } from '../free-network.ts';
import { staticConfig, type ClusterPlan, type ConfigDocument, type PodPlace } from './static-config.ts';
import { StaticPod } from './static-pod.ts';
import { until } from '../until.ts';

/** Options of a static cluster. */
export interface StaticClusterOptions {
  /** host:port of the callees. */
  callees: readonly string[];
  /** Number of pods; three by default. */
  pods?: number;
  /** N in 127.0.N.11, 127.0.N.12 and so on, the addresses of the pods. */
  network: number;
  /** The pods, instead of `pods` alike ones in `network`. */
  places?: readonly PodPlace[];
  shards?: number;
  /** The program that the pods run; `bin/rehome` of the repository by default. */
  program?: string;
  /** Inspector port of the first pod after SIGUSR1; each further pod has the next port. */
  inspectorPort?: number;
  /** Changes a pod's config document before it is written. */
  configure?: (config: ConfigDocument, place: PodPlace) => void;
}

const DEFAULT_PODS = 3;
const DEFAULT_SHARDS = 12;
const READY_WITHIN_MS = 60_000;
/** Many pods share the cores of the machine while they start. */
const START_PER_POD_MS = 6000;
const PORTS = { public: 5060, internal: 5070, mesh: 7946, http: 9090 };

/** Pods in static mode, each a child process with its own address. */
export class StaticCluster {
  readonly pods: readonly StaticPod[];
  readonly #dir: string;
  readonly #stopAtExit: () => void;

  private constructor(pods: StaticPod[], dir: string) {
    this.pods = pods;
    this.#dir = dir;
    this.#stopAtExit = () => {
      for (const pod of pods) pod.signal('SIGKILL');
    };
    process.once('exit', this.#stopAtExit);
  }

  /** Writes the config files and starts all pods; resolves when all are ready. */
  static async start(options: StaticClusterOptions): Promise<StaticCluster> {
    const places =
      options.places ??
      Array.from({ length: options.pods ?? DEFAULT_PODS }, (_, index) => placeOf(options.network, index));
    const dir = mkdtempSync(join(tmpdir(), 'rehome-'));
    const { callees, shards = DEFAULT_SHARDS } = options;
    const plan: ClusterPlan = { name: 'edge', places, callees, shards, dataDir: dir };
    const pods = places.map((place, index) => {
      mkdirSync(join(dir, place.pod));
      const config = staticConfig(plan, place);
      // Tests and measurements expect shards to stay where they are.
      config['rebalance'] = { enabled: false };
      options.configure?.(config, place);
      const file = join(dir, `${place.pod}.json`);
      writeFileSync(file, JSON.stringify(config, undefined, 2));
      return new StaticPod(
        place,
        { config: file, log: join(dir, `${place.pod}.log`) },
        { program: options.program, nodeOptions: nodeOptions(options, index) },
      );
    });
    const cluster = new StaticCluster(pods, dir);
    for (const pod of pods) pod.start();
    try {
      const withinMs = Math.max(READY_WITHIN_MS, pods.length * START_PER_POD_MS);
      await until(() => cluster.#firstReady(), withinMs, 'all pods to be ready');
    } catch (error) {
      const tails = pods
        .map((pod) => `${pod.name}:\n${pod.logTail() || 'it has not logged anything yet'}`)
        .join('\n');
      await cluster.stop();
      throw new Error(`the pods did not become ready\n${tails}`, { cause: error });
    }
    return cluster;
  }

  /** Resolves when every running pod is ready. */
  async ready(): Promise<void> {
    await until(() => this.#allReady(), READY_WITHIN_MS, 'all running pods to be ready');
  }

  /** The pod with this name. */
  pod(name: string): StaticPod {
    const found = this.pods.find((pod) => pod.name === name);
    if (found === undefined) throw new Error(`no pod ${name}`);
    return found;
  }

  async #allReady(): Promise<boolean> {
    // One after the other, since asking many pods at each poll would slow down their start.
    for (const pod of this.pods) if (pod.running && !(await pod.ready())) return false;
    return true;
  }

  async #firstReady(): Promise<boolean> {
    const dead = this.pods.find((pod) => !pod.running);
    if (dead !== undefined) throw new Error(`${dead.name} exited`);
    return this.#allReady();
  }

  /** Kills all processes and deletes their files. */
  async stop(): Promise<void> {
    process.off('exit', this.#stopAtExit);
    await Promise.all(this.pods.map((pod) => pod.kill()));
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

function nodeOptions({ inspectorPort }: StaticClusterOptions, index: number): string {
  return inspectorPort === undefined ? '' : `--inspect-port=127.0.0.1:${String(inspectorPort + index)}`;
}

/** The name and the loopback addresses of the pod with this index. */
export function placeOf(network: number, index: number): PodPlace {
  const host = FIRST_POD_HOST + index;
  return {
    pod: `edge-${String(index)}`,
    public: at(network, host, PORTS.public),
    internal: at(network, host, PORTS.internal),
    mesh: at(network, host, PORTS.mesh),
    http: at(network, host, PORTS.http),
  };
}
