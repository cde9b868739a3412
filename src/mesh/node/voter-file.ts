// A vote must need no free disk space, and a power cut must leave a whole file (protocol §1). So the voter file is a hard
// link to one of two slots, which are padded and never shrink. A write overwrites the other slot, and then moves the link.

import fs, { constants, type FileHandle } from 'node:fs/promises';
import { constants as system } from 'node:os';
import { dirname } from 'node:path';
import { padVoterFile } from '../protocol/index.ts';
import { AtomicFile } from './atomic-file.ts';
import type { VoterStore } from './voter-store.ts';

const { O_CREAT, O_NONBLOCK, O_SYNC, O_WRONLY } = constants;
/** O_NONBLOCK: anything but a regular file must fail, not wait. */
const OVERWRITE = O_WRONLY | O_SYNC | O_NONBLOCK;
const BLOCK_BYTES = 4096;
/** A slot has room for this many times its content, so that the content can grow on a full disk. */
const GROWTH = 2;

type FileSystem = Pick<typeof fs, 'link' | 'mkdir' | 'open' | 'rename' | 'rm' | 'stat'>;

interface Slot {
  readonly path: string;
  size: number;
}

/** The file in which a pod keeps its votes. */
export class VoterFile implements VoterStore {
  readonly #path: string;
  readonly #draft: string;
  readonly #fs: FileSystem;
  /** The spare slot, and the one in use. Undefined at the start and after a failure. */
  #slots: readonly [Slot, Slot] | undefined;

  constructor(path: string, fileSystem: FileSystem = fs) {
    this.#path = path;
    this.#draft = `${path}.new`;
    this.#fs = fileSystem;
  }

  read(): Promise<Uint8Array | undefined> {
    return new AtomicFile(this.#path).read();
  }

  /** Stores an encoded voter file, and creates the folder if necessary. Once this resolves, the content survives a power cut. */
  async write(bytes: Uint8Array): Promise<void> {
    const [spare, used] = this.#slots ?? (await this.#findSlots());
    this.#slots = undefined;
    try {
      await this.#switchTo(spare, bytes);
      this.#slots = [used, spare];
    } catch (error) {
      if (!isFull(error)) throw error;
      await this.#settleFolder();
      if (!(await this.#overwriteBlock(bytes))) throw error;
    }
  }

  /** Cleans up after an interrupted write. It may have moved the link only in memory, so that on the disk, the spare slot is still the voter file. */
  async #settleFolder(): Promise<void> {
    const folder = dirname(this.#path);
    await this.#fs.mkdir(folder, { recursive: true });
    await this.#fs.rm(this.#draft, { force: true });
    const opened = await this.#fs.open(folder, 'r');
    await opened.sync().finally(() => opened.close());
  }

  async #findSlots(): Promise<[Slot, Slot]> {
    await this.#settleFolder();
    const [file, first, second] = await Promise.all([this.#find(''), this.#find('.0'), this.#find('.1')]);
    return file.inode !== undefined && file.inode === first.inode ? [second, first] : [first, second];
  }

  async #find(suffix: string): Promise<Slot & { inode: bigint | undefined }> {
    const path = this.#path + suffix;
    const stats = await this.#fs.stat(path, { bigint: true }).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
    return { path, size: Number(stats?.size ?? 0), inode: stats?.ino };
  }

  /** Each step that is awaited takes a turn of the event loop, which is long on a busy pod. So independent steps run together. */
  async #switchTo(slot: Slot, bytes: Uint8Array): Promise<void> {
    const file = await this.#fs.open(slot.path, OVERWRITE | O_CREAT, 0o600);
    const folder = this.#fs.open(dirname(this.#path), 'r');
    const filled = fill(file, slot.size, bytes);
    try {
      // A retry must not find any of these steps still running.
      const [linked] = await Promise.allSettled([this.#fs.link(slot.path, this.#draft), filled, folder]);
      const size = await filled;
      // A file system without hard links gets a new slot for each write.
      const isKept = linked.status === 'fulfilled';
      await this.#fs.rename(isKept ? this.#draft : slot.path, this.#path);
      slot.size = isKept ? size : 0;
      await (await folder).sync();
    } finally {
      // The bytes are durable or the write has failed, so an error in closing changes nothing.
      void Promise.allSettled([file.close(), folder.then((opened) => opened.close())]);
    }
  }

  /**
   * The last resort on a disk that was full before there were two slots. A disk writes a single block whole or not at
   * all, so a file of one block can be overwritten. Returns false for any other file.
   */
  async #overwriteBlock(bytes: Uint8Array): Promise<boolean> {
    const file = await this.#fs.open(this.#path, OVERWRITE).catch(() => undefined);
    if (file === undefined) return false;
    try {
      const { blksize, size } = await file.stat();
      const blockBytes = Math.min(blksize, BLOCK_BYTES);
      const content = padVoterFile(bytes, size) ?? padVoterFile(bytes, blockBytes);
      if (size === 0 || size > blockBytes || content === undefined) return false;
      // Size and content do not reach the disk together, so the size goes first. Readers skip the zeros that it adds.
      if (content.length > size) await file.truncate(content.length);
      await file.sync();
      await writeAll(file, content);
      return true;
    } finally {
      await file.close();
    }
  }
}

/** Overwrites a slot of this size, and returns its new size. On a full disk, it makes do with the room that the slot has. */
async function fill(slot: FileHandle, size: number, bytes: Uint8Array): Promise<number> {
  // The bytes that were read at the start have their padding already.
  const leastBytes = padVoterFile(bytes)?.length ?? 0;
  const content = padVoterFile(bytes, wholeBlocks(Math.max(size, GROWTH * leastBytes)));
  if (content === undefined) throw new Error('the content is not a voter file');
  try {
    await writeAll(slot, content);
    return content.length;
  } catch (error) {
    const shorter = isFull(error) ? padVoterFile(bytes, (await slot.stat()).size) : undefined;
    if (shorter === undefined) throw error;
    await writeAll(slot, shorter);
    return shorter.length;
  }
}

function wholeBlocks(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;)
    at += (await file.write(bytes, at, bytes.length - at, at)).bytesWritten;
}

function isFull(error: unknown): boolean {
  const { code, errno } = error as NodeJS.ErrnoException;
  // Node has no name for an exceeded quota.
  return code === 'ENOSPC' || errno === -system.errno.EDQUOT;
}
