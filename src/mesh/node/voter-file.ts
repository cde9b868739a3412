import { constants, mkdir, open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { VoterStore } from './voter-store.ts';

const { O_CREAT, O_SYNC, O_TRUNC, O_WRONLY } = constants;

/** Stores bytes in a file so that they survive a crash. */
export class VoterFile implements VoterStore {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Reads the file, undefined if there is none. Creates its folder if necessary. */
  async read(): Promise<Uint8Array | undefined> {
    await mkdir(dirname(this.#path), { recursive: true });
    try {
      return await readFile(this.#path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  }

  /**
   * Replaces the file atomically. Once this resolves, the new bytes survive a crash. Each step that is awaited takes a turn of the event loop,
   * which is long on a busy pod, and an election or a lease waits for it. So independent steps run together.
   */
  async write(bytes: Uint8Array): Promise<void> {
    const draft = `${this.#path}.new`;
    const file = await open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, 0o600);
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
