import { backOffMs } from '../../common/back-off.ts';
import { failureText } from '../../runtime/failure-text.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Journal, Mesh } from '../protocol/index.ts';
import type { CallFileName, CallStore } from './call-file.ts';
import { BlockReader, markerOf } from './call-file-format.ts';
import { CallFileStatus, type CallFileInstruments, type CallFileProblem } from './call-file-status.ts';
import { CallFileWriter } from './call-file-writer.ts';
import type { RankOf } from './held-back-records.ts';

/** How long changes wait for their write. With the write itself, this is less than the second that a crash may lose. */
const SAVE_MS = 500;
/**
 * A step is slow if it still runs after this many turns of the timer. Turns are counted so that a pause of the process
 * is not.
 */
const SLOW_TURNS = 3;
/**
 * If more unsaved changes than this pile up while the disk is slow, they are dropped, and a new file is written later.
 */
const MAX_BACKLOG = 100_000;
/** The waits after failures double up to this. */
const MAX_RETRY_MS = 4000;
/** How long after a takeover a rewrite waits, so that the re-INVITEs have the CPU. */
const TAKEOVER_MS = 15_000;
/** How long a process that stops waits for its disk. */
const CLOSE_WAIT_MS = 5000;

/** Where and whether a pod saves its copies. */
export interface SavedCallsOptions {
  readonly store: CallStore;
  /** Whether saving is on at the start. If false, nothing is saved, and the file of a former process is removed. */
  readonly isEnabled: boolean;
  /** Limit of the file, and of its draft. */
  readonly maxBytes: number;
  /** Ranks records for a disk that is short of room. By default, all records are `needed`. */
  readonly rankOf?: RankOf;
  readonly metrics: CallFileInstruments;
  readonly wallMs: () => number;
}

/** Keeps the copies of a pod on its disk, so that they outlive all processes (protocol §6). Nothing waits for that. */
export class SavedCalls {
  readonly #mesh: Mesh;
  readonly #journal: Journal;
  readonly #options: SavedCallsOptions;
  readonly #clock: Clock;
  readonly #status: CallFileStatus;
  readonly #writer: CallFileWriter;
  #working: Promise<void> | undefined;
  #isTimerSet = false;
  /** Whether changes have waited long enough. */
  #isDue = false;
  /** Turns of the timer during the current step. */
  #turns = 0;
  /** Whether changes were forgotten, so that the files are outdated. */
  #hasGap = false;
  #failures = 0;
  #rewriteAtMs = -Infinity;
  #busyUntilMs = -Infinity;
  #isClosed = false;
  /** Whether the last changes have reached the file before it was closed. */
  #isComplete = false;
  #isEnabled: boolean;
  /** Ends when saving has been turned on or off. */
  #switching = Promise.resolve();

  constructor(mesh: Mesh, options: SavedCallsOptions, clock: Clock, log: Logger) {
    const nowMs = (): number => clock.nowMs();
    const { journal } = mesh;
    this.#mesh = mesh;
    this.#journal = journal;
    this.#options = options;
    this.#isEnabled = options.isEnabled;
    this.#clock = clock;
    this.#status = new CallFileStatus(log, options.metrics, nowMs);
    const marker = markerOf(mesh.voterId);
    this.#writer = new CallFileWriter({ rankOf: () => 'needed', ...options, journal, marker, nowMs });
  }

  /** Why changes are not saved; '' if they are. */
  get trouble(): string {
    return this.#status.trouble;
  }

  /** Gives the mesh what a former process has saved, and begins to save. Never rejects. */
  async open(): Promise<void> {
    if (!this.#isEnabled) {
      await this.#remove(['draft', 'file']);
      return;
    }
    const hadFile = await this.#restore();
    this.#track();
    if (hadFile) this.#work();
  }

  /** Begins to save all copies, or stops and removes the files. */
  setEnabled(isEnabled: boolean): void {
    this.#switching = this.#switching.then(async () => {
      if (this.#isClosed || isEnabled === this.#isEnabled) return;
      this.#isEnabled = isEnabled;
      if (isEnabled) this.#begin();
      else await this.#end();
    });
  }

  /** This pod has taken calls over. For a while, changes are saved as ever, but the file is rewritten only if it must be. */
  noteTakeover(): void {
    this.#busyUntilMs = this.#clock.nowMs() + TAKEOVER_MS;
  }

  /** Saves the last changes, unless the disk hangs. */
  async close(): Promise<void> {
    this.#isDue = this.#journal.hasChanges;
    this.#writer.hurry();
    if (this.#hasWork) this.#work();
    await Promise.race([
      (this.#working ?? Promise.resolve()).then(() => {
        this.#isClosed = true;
        this.#isComplete = !this.#journal.hasChanges;
        return this.#options.store.close();
      }),
      new Promise<void>((resolve) => {
        this.#clock.after(CLOSE_WAIT_MS, resolve);
      }),
    ]);
    this.#isClosed = true;
    this.#journal.stop();
  }

  /** After `close`: whether the file has a record. */
  has(shard: string, key: string): boolean {
    return this.#isComplete && this.#journal.has(shard, key) && this.#writer.has(key);
  }

  /** Loads the file of a former process into the mesh. Returns whether there was a file. */
  async #restore(): Promise<boolean> {
    const { store, wallMs } = this.#options;
    const restore = this.#mesh.restore();
    let savedAtMs: number | undefined;
    let length = 0;
    const reader = new BlockReader(markerOf(this.#mesh.voterId), (block) => {
      savedAtMs = block.wallMs;
      for (const part of block.parts) restore.add(part);
    });
    try {
      await store.read((chunk) => {
        length += chunk.length;
        reader.feed(chunk);
      });
    } catch (error) {
      this.#status.problem('read', { error: failureText(error) });
    }
    reader.end();
    const { damagedBytes, laterVersion } = reader;
    if (laterVersion !== undefined) this.#status.problem('version', { version: laterVersion });
    if (damagedBytes > 0) this.#status.problem('damaged', { bytes: length, damagedBytes });
    if (savedAtMs !== undefined) {
      const ageMs = Math.max(0, wallMs() - savedAtMs);
      this.#status.restored(restore.finish(ageMs), ageMs);
    }
    return length > 0;
  }

  get #isSaving(): boolean {
    return this.#isEnabled && !this.#isClosed;
  }

  /** Records that the file lacks are tried again and again, since the disk may have room by now. */
  get #hasWork(): boolean {
    return this.#isDue || this.#writer.heldBack > 0;
  }

  /** Writes a new file. */
  #begin(): void {
    this.#track();
    this.#work();
  }

  async #end(): Promise<void> {
    await this.#working;
    this.#journal.stop();
    this.#isDue = this.#hasGap = false;
    await this.#remove(['draft', 'file']);
    this.#status.removed();
  }

  #track(): void {
    this.#journal.start(() => {
      this.#setTimer();
    });
  }

  #setTimer(): void {
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.#clock.after(SAVE_MS, () => {
      this.#isTimerSet = false;
      if (this.#isSaving) this.#turn();
    });
  }

  #turn(): void {
    this.#isDue = this.#journal.hasChanges;
    if (this.#working === undefined) {
      if (this.#hasWork) this.#work();
      return;
    }
    this.#setTimer();
    if (++this.#turns === SLOW_TURNS) this.#status.failing('slow', {});
    if (this.#turns < SLOW_TURNS || this.#journal.backlog() <= MAX_BACKLOG) return;
    this.#journal.stop();
    this.#hasGap = true;
  }

  #work(): void {
    this.#working ??= this.#doSteps();
    this.#setTimer();
  }

  /** Changes and a rewrite take turns, so that neither waits for the other to end. */
  async #doSteps(): Promise<void> {
    const writer = this.#writer;
    try {
      do {
        await this.#step(() => this.#rewrite());
        await this.#step(() => this.#saveChanges());
      } while (this.#isSaving && ((await writer.catchUp()) || this.#hasSteps()));
      this.#failures = 0;
      if (writer.heldBack > 0) this.#status.lacking(writer.heldBack);
      else this.#noteSaved();
    } catch (error) {
      await this.#fail(error);
    }
    this.#status.resized(writer.fileBytes);
    this.#working = undefined;
  }

  async #step(step: () => Promise<void>): Promise<void> {
    this.#turns = 0;
    await step();
    if (!this.#hasGap) return;
    this.#hasGap = false;
    this.#writer.giveUp('file');
    this.#writer.giveUp('draft');
    this.#isDue = false;
    this.#track();
  }

  #hasSteps(): boolean {
    return this.#isDue || this.#writer.isRewriting || this.#isRewriteDue();
  }

  #isRewriteDue(): boolean {
    const writer = this.#writer;
    const nowMs = this.#clock.nowMs();
    if (!writer.hasFile) return true;
    if (nowMs < this.#rewriteAtMs) return false;
    return writer.needsRewrite || (writer.isWasteful && nowMs >= this.#busyUntilMs);
  }

  async #rewrite(): Promise<void> {
    const writer = this.#writer;
    if (!writer.isRewriting && !this.#isRewriteDue()) return;
    await this.#forDraft(writer.rewrite());
    if (!writer.isRewriting) this.#noteSaved();
  }

  async #saveChanges(): Promise<void> {
    if (!this.#isDue) return;
    const changes = this.#journal.takeChanges();
    this.#isDue = this.#journal.hasChanges;
    await this.#writer.append('file', changes);
    await this.#forDraft(this.#writer.append('draft', changes));
    this.#noteSaved();
  }

  #noteSaved(): void {
    const { fileBytes, hasFile, heldBack } = this.#writer;
    this.#status.resized(fileBytes);
    if (hasFile && heldBack === 0 && !this.#hasGap && this.#turns < SLOW_TURNS) this.#status.saved();
  }

  /**
   * Awaits a write to the draft. If it fails while the file in use still gets the changes, only the draft is given up.
   */
  async #forDraft(writing: Promise<void>): Promise<void> {
    try {
      await writing;
    } catch (error) {
      if (!this.#writer.hasFile) throw error;
      this.#status.problem(problemOf(error), { error: failureText(error) });
      this.#rewriteAtMs = this.#clock.nowMs() + MAX_RETRY_MS;
      await this.#remove(['draft']);
    }
  }

  /**
   * After a failed write, removes both files and tries again later. A file that misses changes would bring ended calls
   * back, and the voter file may need its space.
   */
  async #fail(error: unknown): Promise<void> {
    this.#status.failing(problemOf(error), { error: failureText(error) });
    this.#journal.stop();
    this.#isDue = this.#hasGap = false;
    await this.#remove(['draft', 'file']);
    this.#clock.after(backOffMs(SAVE_MS, this.#failures++, MAX_RETRY_MS), () => {
      // Saving may have been turned off and on again meanwhile.
      if (this.#isSaving && !this.#working && !this.#writer.hasFile) this.#begin();
    });
  }

  async #remove(names: readonly CallFileName[]): Promise<void> {
    for (const name of names) {
      this.#writer.giveUp(name);
      await this.#options.store.remove(name).catch((error: unknown) => {
        this.#status.problem('write', { error: failureText(error) });
      });
    }
  }
}

function problemOf(error: unknown): CallFileProblem {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT' ? 'full' : 'write';
}
