import type { CallFileName, CallStore } from '../../../../src/mesh/node/call-file.ts';
import { SavedCalls } from '../../../../src/mesh/node/saved-calls.ts';
import { Mesh, type TakenOver } from '../../../../src/mesh/protocol/index.ts';
import type { Clock } from '../../../../src/runtime/clock.ts';
import type { Logger } from '../../../../src/runtime/logger.ts';

const TICK_MS = 50;

/** A disk in memory that can be full, fail or hang. */
export class MemoryDisk implements CallStore {
  readonly files: Map<CallFileName, Uint8Array[]> = new Map<CallFileName, Uint8Array[]>();
  voterFile: Uint8Array | undefined;
  capacity = Infinity;
  /** The code of the error with which writes to each file fail. */
  errors: Partial<Record<CallFileName, string>> = {};
  /** Writes wait for this. */
  gate: Promise<void> | undefined;
  /** The length of each write. */
  readonly writes: number[] = [];
  /** Is called whenever a file has grown or gone. */
  onChange = (): void => undefined;

  size(name: CallFileName): number {
    return (this.files.get(name) ?? []).reduce((sum, { length }) => sum + length, 0);
  }

  /** The disk as a crash at this moment leaves it. */
  copy(): MemoryDisk {
    const disk = new MemoryDisk();
    disk.voterFile = this.voterFile;
    for (const [name, pieces] of this.files) disk.files.set(name, [...pieces]);
    return disk;
  }

  read(take: (chunk: Uint8Array) => void): Promise<void> {
    this.files.get('file')?.forEach((piece) => {
      take(piece);
    });
    return Promise.resolve();
  }

  room(): Promise<number> {
    return Promise.resolve(this.capacity - this.size('file') - this.size('draft'));
  }

  begin(): Promise<void> {
    this.files.set('draft', []);
    return Promise.resolve();
  }

  async append(name: CallFileName, bytes: Uint8Array): Promise<void> {
    this.writes.push(bytes.length);
    await this.gate;
    const code = this.errors[name];
    if (code !== undefined) throw Object.assign(new Error(code), { code });
    this.files.get(name)?.push(bytes);
    this.onChange();
  }

  commit(): Promise<void> {
    this.files.set('file', this.files.get('draft') ?? []);
    return this.remove('draft');
  }

  remove(name: CallFileName): Promise<void> {
    this.files.delete(name);
    this.onChange();
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** A mesh of one pod with the shard T, which saves its records, on a virtual clock. */
export class SavingPod implements Clock {
  readonly mesh: Mesh;
  readonly saved: SavedCalls;
  /** The program's records. */
  readonly records: Map<string, string> = new Map<string, string>();
  readonly logged: string[] = [];
  readonly errors: string[] = [];
  isFailing = false;
  /** How often the program has encoded a record. */
  encodings = 0;
  timers: { atMs: number; callback: () => void }[] = [];
  readonly #disk: MemoryDisk;
  #nowMs = 0;
  #version = 0;

  private constructor(disk: MemoryDisk, options: { isEnabled?: boolean; maxBytes?: number }) {
    const read = (_shard: string, key: string): Uint8Array => {
      this.encodings++;
      return Buffer.from(this.records.get(key) ?? '');
    };
    const roster = { number: 1, members: [{ pod: 'A', role: 'proxy' as const }] };
    const self = { pod: 'A', bootId: String(Math.random()) };
    const mesh = { self, roster, shards: ['T'], source: { read }, protectTimeoutMs: 50 };
    this.#disk = disk;
    this.mesh = new Mesh(mesh, disk.voterFile, 0, Math.random);
    const metrics = {
      callFileBytes: { set: (): void => undefined },
      callFileErrors: { inc: ({ reason }: { reason: string }) => this.errors.push(reason) },
      callFileFailing: { set: (value: number) => (this.isFailing = value === 1) },
    };
    const write = (event: string): number => this.logged.push(event);
    const log = { info: write, warn: write } as unknown as Logger;
    const defaults = { store: disk, isEnabled: true, maxBytes: 1e9, metrics, wallMs: () => this.#nowMs };
    this.saved = new SavedCalls(this.mesh, { ...defaults, ...options }, this, log);
  }

  /** Resolves when the pod acts for its shard. */
  static async start(disk: MemoryDisk, options = {}): Promise<SavingPod> {
    const pod = new SavingPod(disk, options);
    await pod.saved.open();
    while (!pod.mesh.mayAct('T', pod.#nowMs)) await pod.run(TICK_MS);
    return pod;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, callback: () => void): void {
    this.timers.push({ atMs: this.#nowMs + delayMs, callback });
  }

  put(key: string, content: string = key): void {
    this.records.set(key, content);
    this.mesh.put({ shard: 'T', key, version: ++this.#version, prompt: false }, this.#nowMs);
  }

  end(key: string): void {
    this.records.delete(key);
    this.mesh.end('T', key, this.#nowMs);
  }

  /** Advances the clock. */
  async run(forMs: number): Promise<void> {
    for (let ms = 0; ms < forMs; ms += TICK_MS) {
      this.#nowMs += TICK_MS;
      this.#tick();
      const due = this.timers.filter(({ atMs }) => atMs <= this.#nowMs);
      this.timers = this.timers.filter((timer) => !due.includes(timer));
      for (const { callback } of due) callback();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #tick(): void {
    this.mesh.tick(this.#nowMs);
    for (const effect of this.mesh.takeEffects()) {
      if (effect.kind === 'takenOver') this.#takeOver(effect);
      if (effect.kind !== 'save') continue;
      this.#disk.voterFile = effect.bytes;
      this.mesh.saved(effect.token, this.#nowMs);
    }
  }

  #takeOver({ records }: TakenOver): void {
    for (const { key, bytes } of records) this.records.set(key, Buffer.from(bytes).toString());
  }
}

/** The records of a pod that starts after a crash at this moment. */
export async function afterCrash(disk: MemoryDisk): Promise<Record<string, string>> {
  return Object.fromEntries((await SavingPod.start(disk.copy())).records);
}
