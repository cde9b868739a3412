import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../workbench/until.ts';
import { ROOT } from '../repo/repository.ts';

const ENDS_WITHIN_MS = 30_000;

/** Options of an operator process. */
export interface OperatorStart {
  /** The API server, or a proxy in front of it. */
  url: string;
  tokenFile: string;
  /** Namespace of the Lease. */
  namespace: string;
  /** The namespace to watch; empty for all namespaces. */
  watched: string;
  /** The address that it binds. */
  address: string;
  logFile: string;
}

/** `rehome operator` as a process. */
export class OperatorProcess {
  readonly #child: ChildProcess;
  readonly #logFile: string;

  constructor({ url, tokenFile, namespace, watched, address, logFile }: OperatorStart) {
    this.#logFile = logFile;
    const log = openSync(logFile, 'a');
    const args = ['operator', '--api-server', url, '--token-file', tokenFile];
    this.#child = spawn(join(ROOT, 'bin/rehome'), args, {
      env: {
        ...process.env,
        NODE_OPTIONS: '',
        POD_NAMESPACE: namespace,
        POD_IP: address,
        REHOME_NAMESPACE: watched,
        REHOME_POLICY: JSON.stringify({ secrets: ['*'] }),
      },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    process.once('exit', () => this.#child.kill('SIGKILL'));
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Its log. */
  log(): string {
    return readFileSync(this.#logFile, 'utf8');
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await until(() => this.hasEnded, ENDS_WITHIN_MS, 'the operator to end');
  }
}
