import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import type {
  BindingReport,
  BindingsReport,
  DialogReport,
  DialogsReport,
  PodStatus,
} from '../../src/schema/reports/pod-report.ts';
import { hostPort } from '../phones/phone-address.ts';
import { REHOME } from '../rehome-command.ts';
import type { PodPlace } from './static-config.ts';

const HTTP_TIMEOUT_MS = 1000;
const LOG_TAIL_LINES = 20;

/** A `rehome proxy` process on this machine. */
export class StaticPod {
  readonly place: PodPlace;
  readonly files: { readonly config: string; readonly log: string };
  readonly #program: string;
  readonly #nodeOptions: string;
  #child: ChildProcess | undefined;
  #exited: Promise<number | undefined> = Promise.resolve(undefined);

  constructor(place: PodPlace, files: StaticPod['files'], { program = REHOME, nodeOptions = '' } = {}) {
    this.place = place;
    this.files = files;
    this.#program = program;
    this.#nodeOptions = nodeOptions;
  }

  get name(): string {
    return this.place.pod;
  }

  get url(): string {
    return `http://${hostPort(this.place.http)}`;
  }

  /** Process id; undefined when the process is not running. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get running(): boolean {
    return this.#child !== undefined;
  }

  /** Starts the process; its output is appended to the log file. */
  start(): void {
    const log = openSync(this.files.log, 'a');
    const [program, ...options] = [...(this.place.launcher ?? []), this.#program];
    const child = spawn(program, [...options, 'proxy', '--config', this.files.config], {
      stdio: ['ignore', log, log],
      // The pod must not inherit the Node options of this process.
      env: { ...process.env, NODE_OPTIONS: this.#nodeOptions },
    });
    closeSync(log);
    this.#child = child;
    this.#exited = new Promise((resolve) => {
      const gone = (code?: number): void => {
        if (this.#child === child) this.#child = undefined;
        resolve(code);
      };
      child.once('exit', (code) => {
        gone(code ?? undefined);
      });
      child.once('error', () => {
        gone();
      });
    });
  }

  /** Sends a signal to the process if it is running. */
  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Kills the process and waits for its end. */
  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.#exited;
  }

  /** Waits for the process to end; resolves to its exit code, undefined after a signal. */
  async ended(): Promise<number | undefined> {
    return this.#exited;
  }

  /** Whether the pod reports that it is ready and has its copies. */
  async ready(): Promise<boolean> {
    return (await this.#fetch('/settledz'))?.ok ?? false;
  }

  /** The pod's status report; undefined when it does not respond. */
  status(): Promise<PodStatus | undefined> {
    return this.#report('/debug/status');
  }

  /** The pod's calls; none when it does not respond. */
  async dialogs(): Promise<DialogReport[]> {
    return (await this.#report<DialogsReport>('/debug/dialogs'))?.dialogs ?? [];
  }

  /** The phones that are registered in the pod's shards; none when it does not respond. */
  async bindings(): Promise<BindingReport[]> {
    return (await this.#report<BindingsReport>('/debug/registrations'))?.bindings ?? [];
  }

  /** The last lines of its log. */
  logTail(): string {
    return readFileSync(this.files.log, 'utf8').split('\n').slice(-LOG_TAIL_LINES).join('\n');
  }

  async #report<Report>(path: string): Promise<Report | undefined> {
    const response = await this.#fetch(path);
    if (response?.ok !== true) return undefined;
    // The pod may die in the middle of its response.
    return (await response.json().catch(() => undefined)) as Report | undefined;
  }

  async #fetch(path: string): Promise<Response | undefined> {
    try {
      return await fetch(this.url + path, { signal: AbortSignal.timeout(HTTP_TIMEOUT_MS) });
    } catch {
      return undefined;
    }
  }
}
