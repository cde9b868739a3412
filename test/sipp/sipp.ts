import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { renderScenario } from './sipp-scenario.ts';
import type { Step } from './sipp-steps.ts';
import type { Side } from './sipp-message.ts';
import { until } from '../../workbench/until.ts';
import { hasBound } from './bound-port.ts';

/** Whether sipp is installed. Without it, the tests fail in CI and are skipped elsewhere. */
export function sippThere(): boolean {
  const found = spawnSync('sipp', ['-v']).error === undefined;
  if (found) return true;
  if (process.env['CI'] === 'true') throw new Error('sipp is missing; install the package sip-tester');
  process.stderr.write('SKIPPED: sipp is missing (Debian package sip-tester)\n');
  return false;
}

/** Options of a sipp process. */
export interface SippOptions {
  side: Side;
  /** Steps of a scenario, or the `uac` or `uas` scenario that is built into sipp. */
  steps: readonly Step[] | 'uac' | 'uas';
  local: SocketAddress;
  /** Address that it calls; absent for a callee. */
  remote?: SocketAddress;
  /** The user that it calls; `callee` by default. */
  dialled?: string | undefined;
  transport?: 'UDP' | 'TCP';
  calls: number;
  /** New calls per second, and the limit on concurrent calls. */
  rate?: number;
  limit?: number;
  /** Duration of a call of the built-in scenario in ms. */
  lengthMs?: number;
  timeoutS?: number;
  /** Whether the result has `responsesMs`. */
  isTimed?: boolean;
}

/** Statistics of a sipp process. */
export interface SippResult {
  exitCode: number;
  successful: number;
  failed: number;
  retransmissions: number;
  unexpected: number;
  /** Contents of its error log. */
  errors: string;
  /** How long each timed response took. */
  responsesMs?: number[];
}

const DEFAULT_TIMEOUT_S = 30;
const STARTS_WITHIN_MS = 60_000;
/** On an overloaded machine, sipp may hang past its timeout. It is killed this much later, in s. */
const KILL_AFTER_S = 30;
/** With its default of 64 kB, sipp loses messages at 1,000 calls per second. */
const SOCKET_BUFFER_BYTES = 1_048_576;

/** A sipp process that runs until all its calls have ended. */
export class Sipp {
  readonly result: Promise<SippResult>;
  readonly #child: ChildProcess;
  readonly #port: number;

  constructor(options: SippOptions) {
    const dir = mkdtempSync(join(tmpdir(), 'rehome-sipp-'));
    this.#port = options.local.port;
    this.#child = spawn('sipp', arguments_(options, dir), { cwd: dir, stdio: ['ignore', 'ignore', 'pipe'] });
    let complaint = '';
    this.#child.stderr?.on('data', (bytes: Buffer) => {
      complaint += bytes.toString('latin1');
    });
    const deadline = setTimeout(
      () => {
        process.stderr.write('sipp hangs past its timeout and is killed\n');
        this.stop();
      },
      ((options.timeoutS ?? DEFAULT_TIMEOUT_S) + KILL_AFTER_S) * 1000,
    ).unref();
    this.result = new Promise((resolve) => {
      this.#child.once('close', (code) => {
        clearTimeout(deadline);
        const counted = readCounts(dir);
        const errors = complaint + textOf(join(dir, 'errors.log'));
        const times = options.isTimed && {
          responsesMs: readTimes(join(dir, `scenario_${this.#child.pid}_rtt.csv`)),
        };
        rmSync(dir, { recursive: true, force: true });
        resolve({ exitCode: code ?? -1, ...counted, ...times, errors });
      });
    });
  }

  /** Waits until the process has opened its port, or has ended. */
  async listening(): Promise<void> {
    const isOver = (): boolean => (this.#child.exitCode ?? this.#child.signalCode) !== null;
    await until(
      () => isOver() || hasBound(this.#child.pid ?? 0, this.#port),
      STARTS_WITHIN_MS,
      'sipp to listen',
    );
  }

  /** Kills the process. */
  stop(): void {
    this.#child.kill('SIGKILL');
  }
}

function arguments_(options: SippOptions, dir: string): string[] {
  const { local, remote, calls, rate = 10, limit = calls, timeoutS = DEFAULT_TIMEOUT_S } = options;
  const tcp = options.transport === 'TCP';
  return [
    ...(remote === undefined ? [] : [hostPort(remote)]),
    ...scenarioArguments(options, dir),
    '-i',
    local.address.includes(':') ? `[${local.address}]` : local.address,
    '-p',
    String(local.port),
    '-m',
    String(calls),
    '-r',
    String(rate),
    '-l',
    String(limit),
    '-s',
    options.dialled ?? 'callee',
    '-t',
    tcp ? 't1' : 'u1',
    '-timeout',
    `${String(timeoutS)}s`,
    '-timeout_error',
    '-nostdin',
    '-buff_size',
    String(SOCKET_BUFFER_BYTES),
    '-trace_stat',
    '-stf',
    join(dir, 'counts.csv'),
    '-fd',
    '1',
    '-trace_err',
    '-error_file',
    join(dir, 'errors.log'),
    ...(options.isTimed ? ['-trace_rtt', '-rtt_freq', '1'] : []),
    ...(options.lengthMs === undefined ? [] : ['-d', String(options.lengthMs)]),
  ];
}

function scenarioArguments(options: SippOptions, dir: string): string[] {
  if (typeof options.steps === 'string') return ['-sn', options.steps];
  const file = join(dir, 'scenario.xml');
  writeFileSync(file, renderScenario(options.side, options.steps));
  return ['-sf', file];
}

type Counts = Omit<SippResult, 'exitCode' | 'errors'>;

function readCounts(dir: string): Counts {
  const rows = textOf(join(dir, 'counts.csv')).trim().split('\n');
  const names = rows[0]?.split(';') ?? [];
  const values = rows.at(-1)?.split(';') ?? [];
  const count = (name: string): number => Number(values[names.indexOf(name)] ?? 0);
  return {
    successful: count('SuccessfulCall(C)'),
    failed: count('FailedCall(C)'),
    retransmissions: count('Retransmissions(C)'),
    unexpected: count('FailedUnexpectedMessage(C)'),
  };
}

function readTimes(file: string): number[] {
  const [, ...rows] = textOf(file).trim().split('\n');
  return rows.map((row) => Number(row.split(';')[1]));
}

function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'latin1') : '';
}
