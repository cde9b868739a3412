import { spawn, type ChildProcess } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DialogShard } from '../../src/schema/resources/dialog-shard.ts';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import type { SipCluster } from '../../src/schema/resources/sip-cluster.ts';
import type { ResourceKind } from '../../src/kube/api.ts';
import { DIALOG_SHARDS, EVENTS, PODS, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import type { Pod } from '../../src/kube/objects.ts';
import type { RestClient } from '../../src/kube/rest-client.ts';
import { ClusterSteps } from '../kubernetes/cluster-steps.ts';
import { LOG_FILE } from '../kubernetes/kubelet/pod-worker.ts';
import { localPaths, type LocalPaths } from '../kubernetes/machine/local-folder.ts';
import { REHOME } from '../rehome-command.ts';
import { until } from '../until.ts';

/** Output and exit code of a command. */
export interface CommandResult {
  code: number;
  stdout: string;
  stderr: string;
}

/** Options of `rehome local`. */
export interface DemoClusterOptions {
  /** The manifest that it applies, as YAML. */
  manifest: string;
  /** N in 127.0.N.x, the addresses of the pods. */
  network: number;
  nodes?: number;
  /** Additional environment variables of `rehome local`. */
  env?: Readonly<Record<string, string>>;
}

const STARTED_WITHIN_MS = 60_000;
const STOPPED_WITHIN_MS = 20_000;
const COMMAND_WITHIN_MS = 120_000;
const LOG_TAIL_LINES = 30;

/** A `rehome local` process, with access to its Kubernetes API. */
export class DemoCluster {
  readonly folder: string;
  readonly network: number;
  readonly #process: ChildProcess;
  readonly #env: NodeJS.ProcessEnv;
  readonly #paths: LocalPaths;
  readonly #ended: Promise<void>;
  #isRunning = true;
  #api: RestClient | undefined;
  #steps: ClusterSteps | undefined;

  private constructor(folder: string, options: DemoClusterOptions) {
    this.folder = folder;
    this.network = options.network;
    // The commands must not inherit the Node options of this process.
    const REHOME_LOCAL_DIR = join(folder, 'local');
    this.#paths = localPaths({ REHOME_LOCAL_DIR });
    const { kubeconfig: KUBECONFIG } = this.#paths;
    this.#env = { ...process.env, NODE_OPTIONS: '', REHOME_LOCAL_DIR, KUBECONFIG, ...options.env };
    const log = openSync(this.#log, 'a');
    const { nodes = 3, network } = options;
    const args = ['local', '-f', this.file('cluster.yaml', options.manifest)];
    this.#process = spawn(REHOME, [...args, '--nodes', String(nodes), '--network', String(network)], {
      stdio: ['ignore', log, log],
      env: this.#env,
    });
    closeSync(log);
    this.#ended = new Promise((resolve) => {
      const gone = (): void => {
        this.#isRunning = false;
        resolve();
      };
      this.#process.once('exit', gone);
      this.#process.once('error', gone);
    });
    process.once('exit', this.#endAtExit);
  }

  /** Starts it; resolves when its API responds. Rejects with the end of its log if it does not. */
  static async start(options: DemoClusterOptions): Promise<DemoCluster> {
    const folder = mkdtempSync(join(tmpdir(), 'rehome-'));
    mkdirSync(join(folder, 'local'));
    const cluster = new DemoCluster(folder, options);
    const answers = async (): Promise<boolean> => {
      if (!cluster.#isRunning) throw new Error('rehome local exited');
      if (!existsSync(cluster.#paths.kubeconfig)) return false;
      cluster.#api ??= await cluster.connect();
      return (await cluster.operators()).length > 0;
    };
    try {
      await until(answers, STARTED_WITHIN_MS, 'rehome local to answer');
    } catch (error) {
      const tail = cluster.logTail();
      await cluster.stop();
      throw new Error(`rehome local did not start\n${tail}`, { cause: error });
    }
    return cluster;
  }

  /** The steps that a person would do with kubectl. */
  get steps(): ClusterSteps {
    this.#steps ??= new ClusterSteps(this.#client());
    return this.#steps;
  }

  /** Path of a kubeconfig for this cluster. */
  get kubeconfig(): string {
    return this.#paths.kubeconfig;
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Runs `rehome ARGS` and waits for its end. */
  run(...args: string[]): Promise<CommandResult> {
    const child = spawn(REHOME, args, { stdio: ['ignore', 'pipe', 'pipe'], env: this.#env });
    const timer = setTimeout(() => child.kill('SIGKILL'), COMMAND_WITHIN_MS);
    const result: CommandResult = { code: -1, stdout: '', stderr: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      result.stdout += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      result.stderr += text;
    });
    return new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => {
        clearTimeout(timer);
        resolve({ ...result, code: code ?? -1 });
      });
    });
  }

  /** Runs `rehome ARGS` and resolves to its output; rejects when the exit code is not 0. */
  async must(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args);
    if (code !== 0) throw new Error(`rehome ${args.join(' ')} exited with code ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  /** The objects of one kind in a namespace. */
  async list<T extends KubeObject>(kind: ResourceKind<T>, namespace = 'default'): Promise<T[]> {
    const { items } = await this.#client().list(kind, kind.namespaced ? { namespace } : {});
    return items;
  }

  /** Process id of a pod, from the latest Event about its start. Throws if there is none. */
  async processOf(pod: { namespace: string; uid?: string }): Promise<number> {
    const events = await this.list(EVENTS, pod.namespace);
    const started = events.findLast(
      ({ reason, regarding }) => reason === 'Started' && (pod.uid === undefined || regarding.uid === pod.uid),
    );
    const pid = /process (\d+)/.exec(started?.note ?? '')?.[1];
    if (pid === undefined) throw new Error('no Event names the process');
    return Number(pid);
  }

  /** A new client of its API server, which the caller has to close. */
  async connect(): Promise<RestClient> {
    // The demos without Kubernetes do not load its library.
    const { readKubeconfig } = await import('../../src/kube/credentials/kubeconfig.ts');
    const { RestClient } = await import('../../src/kube/rest-client.ts');
    const access = readKubeconfig([this.#paths.kubeconfig]);
    if (access === undefined) throw new Error('rehome local does not run');
    return new RestClient({ ...access, random: Math.random });
  }

  /** The pods of the SipCluster, sorted by name. */
  async pods(): Promise<Pod[]> {
    return (await this.list(PODS)).sort((one, other) =>
      one.metadata.name.localeCompare(other.metadata.name, 'en', { numeric: true }),
    );
  }

  /** The pods of the operator. */
  operators(): Promise<Pod[]> {
    return this.list(PODS, 'rehome-system');
  }

  shards(): Promise<DialogShard[]> {
    return this.list(DIALOG_SHARDS);
  }

  /** The only SipCluster. */
  async sipCluster(): Promise<SipCluster> {
    const [found] = await this.list(SIP_CLUSTERS);
    if (found === undefined) throw new Error('there is no SipCluster');
    return found;
  }

  /** Writes a file for `-f` and returns its path. */
  file(name: string, text: string): string {
    const path = join(this.folder, name);
    writeFileSync(path, text);
    return path;
  }

  /** Paths of the logs of `rehome local` and of its pods. */
  logs(): string[] {
    const { pods } = this.#paths;
    const uids = existsSync(pods) ? readdirSync(pods) : [];
    return [this.#log, ...uids.map((uid) => join(pods, uid, LOG_FILE))];
  }

  /** The last lines in the log of `rehome local`. */
  logTail(): string {
    return readFileSync(this.#log, 'utf8').split('\n').slice(-LOG_TAIL_LINES).join('\n');
  }

  /** Stops the cluster and deletes its files. */
  async stop(): Promise<void> {
    process.off('exit', this.#endAtExit);
    this.#api?.close();
    this.#process.kill('SIGINT');
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), STOPPED_WITHIN_MS);
    await this.#ended;
    clearTimeout(timer);
    rmSync(this.folder, { recursive: true, force: true });
  }

  #client(): RestClient {
    if (this.#api === undefined) throw new Error('rehome local does not run');
    return this.#api;
  }

  get #log(): string {
    return join(this.folder, 'local.log');
  }

  readonly #endAtExit = (): void => {
    this.#process.kill('SIGKILL');
  };
}
