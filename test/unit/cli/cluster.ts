import type { CommandName } from '../../../src/cli/command-table.ts';
import type { ConsoleContext } from '../../../src/cli/console-context.ts';
import { runCommand } from '../../../src/cli/run-command.ts';
import type { CommandLine } from '../../../src/cli/command-line.ts';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import { parseManifest } from '../../../src/kube/manifest.ts';
import { MemoryKubernetes } from '../../../workbench/kubernetes/api/memory-api.ts';
import { applyObject } from '../../../workbench/kubernetes/machine/apply.ts';

/** What a command wrote and how it ended. */
export interface Ran {
  code: number;
  stdout: string;
  stderr: string;
}

type Run = (line: CommandLine, context: ConsoleContext) => Promise<number> | number;

/** A cluster in memory that commands run against. */
export class TestCluster {
  readonly api: MemoryKubernetes;
  /** What pods serve, by their name and path. */
  readonly pages: Map<string, string> = new Map();
  /** Called each time that a command waits. */
  onPause: () => void = () => undefined;
  readonly #interrupt = new AbortController();
  #uids = 0;

  constructor() {
    this.api = new MemoryKubernetes({ nowMs: () => 0, newUid: () => `uid-${(this.#uids += 1)}` });
  }

  /** Applies YAML documents. */
  async apply(text: string): Promise<void> {
    for (const object of parseManifest(text, 'test')) await applyObject(this.api, object);
  }

  /** As a Ctrl-C. */
  interrupt(): void {
    this.#interrupt.abort();
  }

  /** Runs a command on a command line to its end; `api` is what it speaks to. */
  async run(name: CommandName, run: Run, argv: readonly string[], api: KubeApi = this.api): Promise<Ran> {
    const ran: Ran = { code: -1, stdout: '', stderr: '' };
    const sink = (stream: 'stdout' | 'stderr'): { write(data: string | Uint8Array): void } => ({
      write: (data) => {
        ran[stream] += typeof data === 'string' ? data : Buffer.from(data).toString();
      },
    });
    const context: ConsoleContext = {
      stdout: sink('stdout'),
      stderr: sink('stderr'),
      interrupted: this.#interrupt.signal,
      pause: () => {
        this.onPause();
        return Promise.resolve();
      },
      connect: (line) =>
        Promise.resolve({
          api,
          namespace: line.text('namespace') || 'default',
          readPath: (path) => this.#read(path),
          readPod: async (pod, port, path) => {
            const { metadata } = await this.api.get(PODS, pod);
            const token = `token=${metadata.uid ?? ''}`;
            if (!path.endsWith(token)) throw new KubeError(403, 'Forbidden', 'wrong token');
            return this.#read(`${pod.name}:${port}${path.slice(0, -token.length - 1)}`);
          },
        }),
    };
    ran.code = await runCommand(name, (line) => run(line, context), argv, context);
    return ran;
  }

  #read(page: string): Promise<string> {
    const found = this.pages.get(page);
    return found === undefined
      ? Promise.reject(new KubeError(503, 'InternalError', 'error trying to reach the pod'))
      : Promise.resolve(found);
  }
}
