import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import type { Host } from './hosts.ts';

/** A process on one of the hosts. It ends with the scene. */
export class Program {
  output = '';
  readonly #child: ChildProcess;

  constructor(host: Host, command: readonly string[], log: string, env: object = {}) {
    this.#child = spawn('ip', ['netns', 'exec', host, ...command], { env: { ...process.env, ...env } });
    const note = (text: unknown): void => {
      this.output += String(text);
      appendFileSync(log, String(text));
    };
    this.#child.stdout.on('data', note);
    this.#child.stderr.on('data', note);
    this.#child.stdin.on('error', note);
  }

  type(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  /** The process keeps its sockets, and does nothing any more. */
  freeze(): void {
    this.#child.kill('SIGSTOP');
  }
}
