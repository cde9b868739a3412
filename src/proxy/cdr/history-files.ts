import { appendFile, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { failureText } from '../../runtime/failure-text.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { LiveConfig } from '../base/live-config.ts';
import type { Runtime } from '../base/runtime.ts';
import { BLOCK_BYTES, sizeOf, type CdrBlock, type RecentCdrs } from './recent-cdrs.ts';

/** The folder of the history files. The number in its name is the version of their format. */
const FOLDER = 'ended-calls-1';
/** ID.jsonl for an open block, and LAST_MS-COUNT-ID.jsonl.gz for the others. */
const FILE_NAME = /^(?:(\d{1,15})-\d{1,6}-)?([\da-f]{16})\.jsonl(\.gz)?$/;
const SAVE_MS = 1_000;
/** How much of the free space the files may take. The rest is left to the call file. */
const DISK_SHARE = 0.25;
/** How long a process that stops waits for its disk, in ms. */
const CLOSE_MS = 3_000;

export interface HistoryFileParts {
  readonly config: ProxyConfig;
  readonly limitReports: LimitReports;
  readonly live: LiveConfig;
  readonly recentCdrs: RecentCdrs;
  readonly runtime: Runtime;
  readonly wheel: TimingWheel;
}

/** Keeps a file in `dataDir` for each block of recent CDRs. The files are written in the background. */
export class HistoryFiles {
  readonly #parts: HistoryFileParts;
  readonly #folder: string;
  readonly #room: () => Promise<number>;
  /** By name, how many bytes of each file are known to be written. */
  readonly #lengths = new Map<string, number>();
  #saving: Promise<void> | undefined;

  /** `room` says how many more bytes may be written. */
  constructor(parts: HistoryFileParts, room: () => Promise<number>) {
    this.#parts = parts;
    this.#folder = join(parts.config.dataDir, FOLDER);
    this.#room = room;
  }

  /** Loads the blocks that former processes have saved, and begins to save changes. Both happen in the background. */
  start(): void {
    const { live, recentCdrs, wheel } = this.#parts;
    const saves = new RepeatedTask(wheel, SAVE_MS, () => {
      if (this.#saving) return true;
      this.#run(this.#save());
      return false;
    });
    this.#run(this.#loadAll());
    recentCdrs.changed = saves.wake.bind(saves);
    live.follow(['replication'], recentCdrs.changed);
  }

  /** Saves the last changes, unless the disk hangs. */
  stop(): Promise<void> {
    return new Promise((resolve) => {
      this.#parts.wheel.set(CLOSE_MS, resolve);
      this.#run(
        Promise.resolve(this.#saving)
          .then(() => this.#save())
          .finally(resolve),
      );
    });
  }

  #run(work: Promise<void>): void {
    const saving = work.catch(this.#report.bind(this)).then(() => {
      if (this.#saving === saving) this.#saving = undefined;
    });
    this.#saving = saving;
  }

  async #loadAll(): Promise<void> {
    const names = await readdir(this.#folder).catch(() => []);
    // If a block has both files, the compressed one may be incomplete.
    names.sort((one, other) => one.length - other.length);
    for (const name of names) await this.#load(name).catch(this.#report.bind(this));
  }

  async #load(name: string): Promise<void> {
    const [, lastMs, id] = FILE_NAME.exec(name) ?? [];
    if (id === undefined) return;
    const path = join(this.#folder, name);
    const file = await stat(path);
    if (!file.isFile()) return;
    this.#lengths.set(name, file.size);
    const block = { id, lastMs: Math.ceil(Number(lastMs ?? file.mtimeMs)), isOpen: lastMs === undefined };
    if (file.size > BLOCK_BYTES || !this.#parts.recentCdrs.add({ ...block, bytes: await readFile(path) }))
      throw new Error(`${path} is damaged; using the CDRs that are whole`);
  }

  async #save(): Promise<void> {
    const blocks = this.#parts.config.replication.saveToDisk === false ? [] : await this.#blocksThatFit();
    const wanted = new Map(blocks.map((block) => [nameOf(block), block.bytes]));
    try {
      for (const [name, bytes] of wanted)
        if (this.#lengths.get(name) !== bytes.length) await this.#write(name, bytes);
    } finally {
      for (const name of this.#lengths.keys()) {
        if (wanted.has(name)) continue;
        await rm(join(this.#folder, name), { force: true });
        this.#lengths.delete(name);
      }
    }
  }

  /** The blocks that fit into the history's share of the disk. Blocks of answered calls are preferred. */
  async #blocksThatFit(): Promise<CdrBlock[]> {
    const { recentCdrs } = this.#parts;
    if (recentCdrs.blocks.length === 0) return [];
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const taken = [...this.#lengths.values()].reduce((sum, length) => sum + length, 0);
    let room = DISK_SHARE * ((await this.#room()) + taken);
    const blocks = recentCdrs.blocks.filter((block) => (room -= sizeOf(block)) >= 0);
    if (room < 0) this.#report('the disk has no room for all of them');
    return blocks;
  }

  async #write(name: string, bytes: Uint8Array): Promise<void> {
    const written = this.#lengths.get(name) ?? 0;
    // After a failure, the file is written anew.
    this.#lengths.set(name, 0);
    await (written === 0 ? writeFile : appendFile)(join(this.#folder, name), bytes.subarray(written));
    this.#lengths.set(name, bytes.length);
  }

  #report(error: unknown): void {
    const { limitReports, runtime } = this.#parts;
    limitReports.logRarely('history_file', () => {
      runtime.log.warn('cannot keep ended calls on disk', {
        code: 'HISTORY_FILE',
        error: failureText(error),
      });
    });
  }
}

function nameOf({ count, id, isOpen, lastMs }: CdrBlock): string {
  return isOpen === true ? `${id}.jsonl` : `${String(lastMs)}-${String(count)}-${id}.jsonl.gz`;
}
