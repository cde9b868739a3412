import { constants, mkdir, open, readFile, rename, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { VoterStore } from './voter-store.ts';

const { O_CREAT, O_NONBLOCK, O_SYNC, O_TRUNC, O_WRONLY } = constants;
/** O_NONBLOCK: anything but a regular file under the draft's name must fail, not wait. */
const DRAFT_FLAGS = O_WRONLY | O_CREAT | O_TRUNC | O_SYNC | O_NONBLOCK;

/** Stores bytes in a file so that they survive a crash. Each write needs room for a second copy. */
export class AtomicFile implements VoterStore {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Reads the file, undefined if there is none. */
  async read(): Promise<Uint8Array | undefined> {
    try {
      return await readFile(this.#path);
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  /**
   * Replaces the file atomically, and creates its folder if necessary. Once this resolves, the new bytes survive a crash.
   */
  async write(bytes: Uint8Array): Promise<void> {
    const draft = `${this.#path}.new`;
    const file = await openDraft(draft);
    const folder = open(dirname(this.#path), 'r');
    const written = file.writeFile(bytes);
    try {
      // A retry must not find this write still running.
      await Promise.allSettled([written, folder]);
      await written;
      await rename(draft, this.#path);
      await (await folder).sync();
    } finally {
      // The bytes are durable or the write has failed, so an error in closing changes nothing.
      void Promise.allSettled([file.close(), folder.then((opened) => opened.close())]);
    }
  }
}

async function openDraft(path: string): Promise<FileHandle> {
  try {
    return await open(path, DRAFT_FLAGS, 0o600);
  } catch (error) {
    if (!isMissing(error)) throw error;
    await mkdir(dirname(path), { recursive: true });
    return open(path, DRAFT_FLAGS, 0o600);
  }
}

function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ENOTDIR';
}
