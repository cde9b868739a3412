import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { pause, until } from '../../workbench/until.ts';

const CONFIG = fileURLToPath(new URL('kamailio.cfg', import.meta.url));
const STARTS_WITHIN_MS = 10_000;
/** From its first worker to its last. */
const FORKS_MS = 500;
/** The default of 64 MB runs out at 500 calls per second. Kamailio then spends its time on errors and retransmissions. */
const SHARED_MEMORY_MB = '1024';
/** With its default allocator, Kamailio spends most of its time allocating memory, which would flatter Rehome. */
const ALLOCATOR = 'tlsf';
const LOG_CHARACTERS = 1000;

/** Whether Kamailio is installed. Without it, the comparison fails in CI and is skipped elsewhere. */
export function kamailioThere(): boolean {
  if (spawnSync('kamailio', ['-v']).error === undefined) return true;
  if (process.env['CI'] === 'true') throw new Error('kamailio is missing; .ci/kamailio gets it');
  process.stderr.write('SKIPPED: kamailio is missing; .ci/kamailio gets it\n');
  return false;
}

/** A Kamailio with one UDP worker that sends all calls to one callee. */
export class Kamailio {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #log = '';
  #firstError: string | undefined;

  private constructor(address: SocketAddress, callee: string) {
    // -DD -E: in the foreground, logging to stderr, with the workers as children.
    const options = ['-f', CONFIG, '-DD', '-E', '-m', SHARED_MEMORY_MB, '-l', `udp:${hostPort(address)}`];
    options.push('-x', ALLOCATOR, '-X', ALLOCATOR);
    this.#child = spawn('kamailio', [...options, '-A', `CALLEE="sip:${callee}"`], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#child.stderr?.on('data', (bytes: Buffer) => {
      const log = this.#log + bytes.toString('latin1');
      this.#firstError ??= /ERROR: .*(?:malloc|memory).*/.exec(log)?.[0];
      this.#log = log.slice(-LOG_CHARACTERS);
    });
    this.#exited = new Promise((resolve) => {
      this.#child.once('exit', resolve);
      this.#child.once('error', resolve);
    });
  }

  /** Starts it at an address of this machine; `callee` is host:port. */
  static async start(address: SocketAddress, callee: string): Promise<Kamailio> {
    const kamailio = new Kamailio(address, callee);
    const hasWorkers = (): Promise<boolean> => Promise.resolve(kamailio.pids.length > 1);
    try {
      await until(hasWorkers, STARTS_WITHIN_MS, 'the workers of Kamailio');
    } catch (error) {
      await kamailio.stop();
      throw new Error(`Kamailio did not start: ${kamailio.#log}`, { cause: error });
    }
    await pause(FORKS_MS);
    return kamailio;
  }

  /** The main process and its workers. */
  get pids(): number[] {
    const { exitCode, pid } = this.#child;
    if (pid === undefined || exitCode !== null) return [];
    const children = readFileSync(`/proc/${String(pid)}/task/${String(pid)}/children`, 'latin1');
    return [pid, ...children.split(' ').filter(Boolean).map(Number)];
  }

  /** Throws if it has run out of memory, since its CPU time is then not that of ordinary calls. */
  assertHealthy(): void {
    if (this.#firstError !== undefined) throw new Error(`Kamailio has logged ${this.#firstError}`);
  }

  async stop(): Promise<void> {
    this.#child.kill();
    await this.#exited;
  }
}
