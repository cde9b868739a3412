import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HTTP_PORT } from '../../src/schema/resources/pod-ports.ts';
import { until } from '../../workbench/until.ts';
import { ROOT } from '../../scripts/repository.ts';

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
  readonly #address: string;

  constructor({ url, tokenFile, namespace, watched, address, logFile }: OperatorStart) {
    this.#logFile = logFile;
    this.#address = address;
    const log = openSync(logFile, 'a');
    const args = ['operator', '--api-server', url, '--token-file', tokenFile];
    this.#child = spawn(join(ROOT, 'bin/rehome'), args, {
      env: {
        ...process.env,
        NODE_OPTIONS: '',
        POD_NAMESPACE: namespace,
        POD_IP: address,
        REHOME_NAMESPACE: watched,
        REHOME_POLICY: JSON.stringify({ hostNetwork: true, secrets: ['*'], siteSecrets: ['*'] }),
      },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    process.once('exit', () => this.#child.kill('SIGKILL'));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Its log. */
  log(): string {
    return readFileSync(this.#logFile, 'utf8');
  }

  /** Its metrics; empty until it answers. */
  async metrics(): Promise<string> {
    const response = await fetch(`http://${this.#address}:${HTTP_PORT}/metrics`).catch(() => undefined);
    return response?.text() ?? '';
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await until(() => this.hasEnded, ENDS_WITHIN_MS, 'the operator to end');
  }
}
