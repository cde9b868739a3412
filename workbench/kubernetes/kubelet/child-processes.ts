import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, renameSync } from 'node:fs';
import { constants } from 'node:os';
import { REHOME } from '../../rehome-command.ts';
import { imagePrograms } from './image-programs.ts';
import type { OrphanGuard } from './orphan-guard.ts';
import {
  previousLog,
  type ProcessEnd,
  type ProcessRunner,
  type ProcessStart,
  type RunningProcess,
} from './process-runner.ts';

const SIGNAL_EXIT = 128;
const CANNOT_START = 127;

/**
 * Runs `bin/rehome` of this installation, unless another program stands in for the image. Each process has a session of its own, so that
 * Ctrl-C reaches the kubelet alone.
 */
export class ChildProcesses implements ProcessRunner {
  readonly #guard: OrphanGuard;
  readonly #launcher: readonly string[];
  readonly #programs = imagePrograms();

  /** `launcher` goes before each command, and must keep its process id. */
  constructor(guard: OrphanGuard, launcher: readonly string[] = []) {
    this.#guard = guard;
    this.#launcher = launcher;
  }

  start(
    { image, argv, env, folder, logFile }: ProcessStart,
    onEnd: (end: ProcessEnd) => void,
  ): RunningProcess {
    mkdirSync(folder, { recursive: true });
    if (existsSync(logFile)) renameSync(logFile, previousLog(logFile));
    const log = openSync(logFile, 'a');
    const { PATH = '', REHOME_BUNDLED } = process.env;
    const [program = '', ...args] = [...this.#launcher, this.#programs.get(image) ?? REHOME, ...argv];
    const child = spawn(program, args, {
      stdio: ['ignore', log, log],
      // Of the environment of this process, pods inherit only what bin/rehome needs.
      env: { PATH, REHOME_BUNDLED, HOME: folder, ...env },
      cwd: folder,
      detached: true,
    });
    closeSync(log);
    child.once('exit', (code, signal) => {
      const number = signal === null ? undefined : constants.signals[signal];
      onEnd(
        number === undefined
          ? { exitCode: code ?? CANNOT_START }
          : { exitCode: SIGNAL_EXIT + number, signal: number },
      );
    });
    child.once('error', () => {
      if (child.pid === undefined) onEnd({ exitCode: CANNOT_START });
    });
    if (child.pid !== undefined) this.#guard.add(child.pid);
    return { pid: child.pid ?? 0, signal: (name) => child.kill(name) };
  }
}
