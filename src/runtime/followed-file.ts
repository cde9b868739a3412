import { stat } from 'node:fs/promises';
import type { Clock } from './clock.ts';
import { onReloadSignal } from './reload-signal.ts';

const POLL_INTERVAL_MS = 500;
/** A file is read when it has not changed for this long, because half of a file may be valid by itself. */
const QUIET_MS = 1_000;
/** Replaces `QUIET_MS` for a file that was rewritten in place, and has lost more than a tenth of its size. */
const SHRUNK_QUIET_MS = 5_000;

/** What tells the contents of a file apart without reading it. */
export interface FileState {
  /** Differs after each write, and when the file is replaced. */
  readonly version: string;
  readonly ino: number;
  readonly size: number;
}

/** Reads a file, and must not reject. `isWanted` says afterwards whether the file is still followed, and has not changed meanwhile. */
export type ReadFile = (isWanted: () => Promise<boolean>) => Promise<void>;

/** Says when a large file is to be read: after a change that seems to be complete, and at SIGHUP. */
export class FollowedFile {
  readonly #state: () => Promise<FileState>;
  readonly #read: ReadFile;
  readonly #clock: Clock;
  #lastRead: FileState | undefined;
  #seen = { version: '', sinceMs: 0 };
  /** Reads take turns, so that an older content never follows a newer one. */
  #turn = Promise.resolve();
  #isAsked = false;
  #stopListening: (() => void) | undefined;

  /** Instead of a path, a function may give the state of several files. */
  constructor(path: string | (() => Promise<FileState>), read: ReadFile, clock: Clock) {
    this.#state = typeof path === 'string' ? fileState.bind(undefined, path) : path;
    this.#read = read;
    this.#clock = clock;
  }

  /** Resolves after the first read, which is left out if the caller has read the file already, in the state `known`. */
  start(known?: FileState): Promise<void> {
    this.#lastRead = known;
    this.#isAsked = known === undefined;
    this.#stopListening = onReloadSignal(() => {
      this.#isAsked = true;
      void this.#lookInTurn();
    });
    return this.#poll();
  }

  /** Has the file read at the next look, even if it is unchanged. */
  forget(): void {
    if (this.#lastRead) this.#lastRead = { ...this.#lastRead, version: '' };
  }

  stop(): void {
    this.#stopListening?.();
    this.#stopListening = undefined;
  }

  async #poll(): Promise<void> {
    if (this.#stopListening === undefined) return;
    await this.#lookInTurn();
    this.#clock.after(POLL_INTERVAL_MS, () => void this.#poll());
  }

  #lookInTurn(): Promise<void> {
    this.#turn = this.#turn.then(() => this.#look());
    return this.#turn;
  }

  async #look(): Promise<void> {
    const isAsked = this.#isAsked;
    this.#isAsked = false;
    const state = await this.#state();
    if (!isAsked && !this.#isDue(state)) return;
    this.#lastRead = state;
    await this.#read(
      async () => (await this.#state()).version === state.version && this.#stopListening !== undefined,
    );
  }

  #isDue({ ino, size, version }: FileState): boolean {
    const nowMs = this.#clock.nowMs();
    const last = this.#lastRead;
    if (version !== this.#seen.version) this.#seen = { version, sinceMs: nowMs };
    const hasShrunk = ino === last?.ino && size < 0.9 * last.size;
    return (
      version !== last?.version && nowMs - this.#seen.sinceMs >= (hasShrunk ? SHRUNK_QUIET_MS : QUIET_MS)
    );
  }
}

/** The state of files that belong together. */
export async function jointState(paths: readonly string[]): Promise<FileState> {
  const states = await Promise.all(paths.map(fileState));
  return {
    version: `files ${states.map(({ version }) => version).join()}`,
    ino: states.reduce((sum, { ino }) => sum + ino, 0),
    size: states.reduce((bytes, { size }) => bytes + size, 0),
  };
}

/** The current state of a file. Never rejects: an error is a state, too. */
export async function fileState(path: string): Promise<FileState> {
  try {
    const found = await stat(path);
    // A pipe gets a constant state, since it can be read only once, whatever is written to it.
    if (!found.isFile()) return { version: 'not a file', ino: 0, size: 0 };
    const { ctimeMs, dev, ino, mtimeMs, size } = found;
    return { version: [dev, ino, size, mtimeMs, ctimeMs].join(), ino, size };
  } catch (error) {
    return { version: String(error), ino: 0, size: 0 };
  }
}
