import { constants, mkdir, open, rename, rm, statfs, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';

const { O_CREAT, O_DSYNC, O_EXCL, O_NONBLOCK, O_RDONLY, O_WRONLY } = constants;
const READ_BYTES = 1_048_576;
/** Space that is left to the voter file, or a quarter of a file system that is smaller than four times this. */
const RESERVE_BYTES = 8_388_608;

/** The file in use, and the draft that is to replace it. */
export type CallFileName = 'file' | 'draft';

/**
 * Where a pod saves its copies. Its methods run one at a time, so a disk that hangs blocks only one of Node's four I/O
 * threads.
 */
export interface CallStore {
  /** Passes on the content of the file, piece by piece; nothing if there is none. */
  read(take: (chunk: Uint8Array) => void): Promise<void>;
  /** How many more bytes may be written. Rejects if the file in use was deleted. */
  room(): Promise<number>;
  /** Creates an empty draft. */
  begin(): Promise<void>;
  /** Resolves once the bytes are durable. */
  append(name: CallFileName, bytes: Uint8Array): Promise<void>;
  /** Replaces the file by the draft. */
  commit(): Promise<void>;
  remove(name: CallFileName): Promise<void>;
  close(): Promise<void>;
}

/** The call file in a directory. Only its owner can read it, because it has the keys of media sessions. */
export class CallFile implements CallStore {
  readonly #paths: Readonly<Record<CallFileName, string>>;
  readonly #folder: string;
  readonly #open = new Map<CallFileName, FileHandle>();

  constructor(path: string) {
    this.#paths = { file: path, draft: `${path}.new` };
    this.#folder = dirname(path);
  }

  async read(take: (chunk: Uint8Array) => void): Promise<void> {
    const file = await open(this.#paths.file, O_RDONLY | O_NONBLOCK).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
    if (file === undefined) return;
    try {
      if (!(await file.stat()).isFile()) throw new Error(`${this.#paths.file} is not a regular file`);
      const buffer = Buffer.allocUnsafe(READ_BYTES);
      for (let read = await file.read(buffer); read.bytesRead > 0; read = await file.read(buffer))
        take(buffer.subarray(0, read.bytesRead));
    } finally {
      await file.close();
    }
  }

  async room(): Promise<number> {
    if ((await this.#open.get('file')?.stat())?.nlink === 0)
      throw new Error(`${this.#paths.file} was deleted`);
    const { bavail, blocks, bsize } = await statfs(this.#folder);
    // Some file systems report no size.
    if (blocks === 0) return Infinity;
    return bavail * bsize - Math.min(RESERVE_BYTES, (blocks * bsize) / 4);
  }

  async begin(): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await this.remove('draft');
    // Each write is synchronous, so that the sync of the voter file never has to wait for a heap of unwritten data.
    this.#open.set('draft', await open(this.#paths.draft, O_WRONLY | O_CREAT | O_EXCL | O_DSYNC, 0o600));
  }

  async append(name: CallFileName, bytes: Uint8Array): Promise<void> {
    const file = this.#open.get(name);
    if (file === undefined) throw new Error(`${this.#paths[name]} is not open`);
    for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at)).bytesWritten;
  }

  async commit(): Promise<void> {
    // An open file is freed when it is closed, and not during the rename, which locks the folder of the voter file.
    await rename(this.#paths.draft, this.#paths.file);
    await this.#release('file');
    const draft = this.#open.get('draft');
    this.#open.delete('draft');
    if (draft !== undefined) this.#open.set('file', draft);
    const folder = await open(this.#folder, 'r');
    await folder.sync().finally(() => folder.close());
  }

  async remove(name: CallFileName): Promise<void> {
    await rm(this.#paths[name], { force: true }).finally(() => this.#release(name));
  }

  async close(): Promise<void> {
    await this.#release('file');
    await this.#release('draft');
  }

  async #release(name: CallFileName): Promise<void> {
    const file = this.#open.get(name);
    this.#open.delete(name);
    // The bytes are durable or their write has failed, so an error in closing changes nothing.
    await file?.close().catch(() => undefined);
  }
}
