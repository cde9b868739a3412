import { constants } from 'node:fs';

export const BLOCK = 4096;
export const FOLDER = '/data';

function failure(code: string): Error {
  return Object.assign(new Error(code), { code });
}

function resized(bytes: Buffer, size: number): Buffer {
  return Buffer.concat([bytes], size);
}

/**
 * A file system with one folder, which knows all that a power cut may leave. Changes of the folder reach the disk in
 * their order, but only a sync makes sure of that. The blocks of a write, and the size of the file, reach it in any order.
 */
export class CutDisk {
  /** Blocks that are freed do not come back, since another program takes them. */
  freeBlocks = Infinity;
  hasLinks = true;
  /** So many steps succeed. All later ones fail, as if the process had been killed. */
  stepsLeft = Infinity;
  /** Is called at each moment at which the power may fail. */
  onMoment = (): void => undefined;
  #names = new Map();
  /** The states of the folder since its last sync. */
  #folders = [new Map()];
  #inodes = 0n;

  /** Adds a file that is on the disk. */
  add(path: string, bytes: Uint8Array): void {
    const data = Buffer.from(bytes);
    this.#names.set(path, { ino: ++this.#inodes, data, onDisk: [data] });
    this.#folders = [new Map(this.#names)];
  }

  /** Each content that a file may have after a power cut now; undefined if it may be missing. */
  afterCut(path: string): (Buffer | undefined)[] {
    return this.#folders.flatMap((names) => names.get(path)?.onDisk ?? [undefined]);
  }

  readonly fs = {
    mkdir: () => this.#step(() => undefined),
    rm: (path) => this.#change(() => this.#names.delete(path)),
    stat: (path) => this.#step(() => ({ ino: this.#at(path).ino, size: BigInt(this.#at(path).data.length) })),
    link: (from, to) =>
      this.#change(() => {
        if (!this.hasLinks || this.#names.has(to)) throw failure(this.hasLinks ? 'EEXIST' : 'EPERM');
        this.#names.set(to, this.#at(from));
      }),
    rename: (from, to) =>
      this.#change(() => {
        this.#names.set(to, this.#at(from)).delete(from);
      }),
    open: (path, flags) => this.#change(() => (path === FOLDER ? this.#folder() : this.#file(path, flags))),
  };

  #folder() {
    return {
      sync: () => this.#step(() => (this.#folders = [new Map(this.#names)])),
      close: () => Promise.resolve(),
    };
  }

  #file(path, flags) {
    if (flags & constants.O_CREAT && !this.#names.has(path))
      this.#names.set(path, { ino: ++this.#inodes, data: Buffer.alloc(0), onDisk: [Buffer.alloc(0)] });
    const file = this.#at(path);
    const sync = () => (file.onDisk = [file.data]);
    return {
      stat: () => this.#step(() => ({ size: file.data.length, blksize: BLOCK })),
      truncate: (size) => this.#step(() => file.onDisk.push((file.data = resized(file.data, size)))),
      write: (bytes, from, length, at) =>
        this.#step(() => {
          const bytesWritten = this.#write(file, bytes.subarray(from, from + length), at);
          this.onMoment();
          if (flags & constants.O_SYNC) sync();
          return { bytesWritten };
        }),
      sync: () => this.#step(sync),
      close: () => Promise.resolve(),
    };
  }

  #write(file, bytes: Uint8Array, at: number): number {
    const blocks = Math.ceil(file.data.length / BLOCK);
    const end = Math.min(at + bytes.length, (blocks + this.freeBlocks) * BLOCK);
    if (end <= at) throw failure('ENOSPC');
    this.freeBlocks -= Math.max(0, Math.ceil(end / BLOCK) - blocks);
    const data = resized(file.data, Math.max(end, file.data.length));
    data.set(bytes.subarray(0, end - at), at);
    const parts = file.onDisk.flatMap((old) => [
      resized(data, old.length),
      resized(old, data.length),
      resized(Buffer.concat([data.subarray(0, BLOCK), old.subarray(BLOCK)]), data.length),
    ]);
    file.onDisk.push(...parts, data);
    file.data = data;
    return end - at;
  }

  #at(path: string) {
    if (!this.#names.has(path)) throw failure('ENOENT');
    return this.#names.get(path);
  }

  #change(act) {
    return this.#step(() => {
      const result = act();
      this.#folders.push(new Map(this.#names));
      return result;
    });
  }

  async #step(act) {
    await Promise.resolve();
    if (this.stepsLeft-- <= 0) throw failure('EIO');
    const result = act();
    this.onMoment();
    return result;
  }
}
