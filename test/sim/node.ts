import {
  Mesh,
  type MeshEffect,
  type MeshOptions,
  type Role,
  type TakenOver,
} from '../../src/mesh/protocol/index.ts';
import type { EventLoop } from './calls/event-loop.ts';
import type { Endpoint, Network } from './network.ts';

/** A record as the simulated program holds it. */
export interface SimRecord {
  key: string;
  epoch: number;
  version: number;
  isStale: boolean;
}

/** Observes a node. */
export interface Observer {
  effect(node: SimNode, effect: MeshEffect): void;
  /** Called after every input. */
  stepped(node: SimNode): void;
}

/** Options that all nodes share. */
export type NodeOptions = Omit<MeshOptions, 'self' | 'source'>;

/** Returns the voter file that a node reads at its start; lets a test damage or lose it. */
export type DiskFilter = (file: Uint8Array | undefined) => Uint8Array | undefined;

/** Takes the place of the simulated program in one process. */
export interface Program {
  /** Decides when the process gets to each input. */
  readonly loop: EventLoop;
  readonly random: () => number;
  read(shard: string, key: string): Uint8Array | undefined;
  effect(effect: MeshEffect): void;
}

/** Dependencies of a node. */
export interface NodeParts {
  /** Creates the program of each process; by default, one that only stores records. */
  newProgram?: (node: SimNode) => Program | undefined;
  network: Network;
  observer: Observer;
  options: NodeOptions;
  diskFilter?: DiskFilter;
  /** Name in the mesh; defaults to the address. */
  pod?: string;
  role?: Role;
  site?: string | undefined;
  /** Replaces the disk for the voter file; calls `saved` once the file is stored. */
  store?: (file: Uint8Array, saved: () => void) => void;
}

/** An attempt to claim a shard asks each voter up to fifty times a second. */
const MAX_TICKS_PER_SHARD = 200;
const MAX_TICKS_PER_SECOND = 400;

/** A simulated pod: a mesh, a disk, a clock with a random offset, and a program that holds records. */
export class SimNode implements Endpoint {
  /** Also its address. */
  readonly name: string;
  readonly pod: string;
  readonly role: Role;
  /** '' without sites. */
  readonly site: string;
  process = 0;
  mesh: Mesh | undefined;
  disk: Uint8Array | undefined;
  /** No write of the voter file succeeds. */
  isDiskFailing = false;
  paused = false;
  /** Whether it is reading input that arrived during a pause, possibly from processes that have ended since. */
  catchingUp = false;
  /** Addresses of the peers that it wants streams with. */
  readonly peers: Set<string> = new Set<string>();
  options: NodeOptions;
  /** Additional bytes in each record. */
  padding = 0;
  /** The records of the program, by shard. */
  readonly records: Map<string, Map<string, SimRecord>> = new Map<string, Map<string, SimRecord>>();
  readonly #network: Network;
  readonly #observer: Observer;
  readonly #diskFilter: DiskFilter;
  readonly #store: NodeParts['store'];
  readonly #newProgram: NodeParts['newProgram'];
  #program: Program | undefined;
  readonly #addresses = new Map<string, string>();
  /** Number of the stream with each peer. */
  readonly #streams = new Map<string, number>();
  #inbox: (() => void)[] = [];
  #clockOffsetMs = 0;
  #tickAtMs = Infinity;
  #isTickQueued = false;
  #starts = 0;
  #ticks = 0;
  #tickSecond = 0;
  /** When the last write completes; writes do not overlap. */
  #diskFreeAtMs = 0;

  constructor(name: string, parts: NodeParts) {
    this.name = name;
    this.pod = parts.pod ?? name;
    this.role = parts.role ?? 'proxy';
    this.site = parts.site ?? '';
    if (this.site !== '') parts.network.sites.set(name, this.site);
    this.#store = parts.store;
    this.#newProgram = parts.newProgram;
    this.#network = parts.network;
    this.#observer = parts.observer;
    this.options = parts.options;
    this.#diskFilter = parts.diskFilter ?? ((file) => file);
    parts.network.endpoints.set(name, this);
  }

  get boot(): string {
    return `${this.name}#${String(this.process)}`;
  }

  /** Whether the process runs, and is neither paused nor behind. */
  get running(): boolean {
    return this.mesh !== undefined && !this.paused && this.#program?.loop.isBehind !== true;
  }

  get clockMs(): number {
    return this.#network.nowMs + this.#clockOffsetMs;
  }

  /** Starts a new process. */
  start(): void {
    this.process = ++this.#starts;
    this.paused = false;
    this.#inbox = [];
    this.records.clear();
    this.#tickAtMs = Infinity;
    this.#isTickQueued = false;
    this.#clockOffsetMs = Math.floor(this.#network.random() * 1e6);
    const program = (this.#program = this.#newProgram?.(this));
    const read = (shard: string, key: string): Uint8Array | undefined => this.#read(shard, key);
    const source = program ?? { read };
    const self = { pod: this.pod, bootId: this.boot, role: this.role, site: this.site };
    const options: MeshOptions = { ...this.options, self, source };
    this.mesh = new Mesh(
      options,
      this.#diskFilter(this.disk),
      this.clockMs,
      (program ?? this.#network).random,
    );
    this.peers.clear();
    this.#network.started(this.name);
    this.performAll();
  }

  /** Kills the process. `silent`: with its host, so that peers see no closed streams. */
  crash(silent = false): void {
    if (this.mesh === undefined) return;
    this.#program?.loop.end(silent);
    this.mesh = undefined;
    this.process = 0;
    this.paused = false;
    this.#network.ended(this.name, silent);
  }

  /** Suspends the process; its input waits. */
  pause(): void {
    this.paused = true;
  }

  /** Resumes the process. As after SIGCONT, its program's overdue timers fire before any input is read. */
  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.#observer.stepped(this);
    const inbox = this.#inbox;
    this.#inbox = [];
    this.catchingUp = true;
    for (const run of inbox) run();
    this.catchingUp = false;
    this.#schedule();
  }

  datagram(from: string, bytes: Uint8Array): void {
    this.#input((mesh) => {
      mesh.receiveProbe(from, bytes, this.clockMs);
    }, 'probes');
  }

  bytes(from: string, bytes: Uint8Array): void {
    this.#input((mesh) => {
      mesh.receiveFrames(from, bytes, this.clockMs);
    });
  }

  opened(peer: string, stream: number): void {
    this.#input((mesh) => {
      this.#streams.set(peer, stream);
      mesh.streamOpened(peer, this.clockMs);
    });
  }

  closed(peer: string, how: 'remote' | 'error'): void {
    this.#input((mesh) => {
      mesh.streamClosed(peer, how, this.clockMs);
    });
  }

  refused(peer: string): void {
    this.#input((mesh) => {
      mesh.connectRefused(peer, this.clockMs);
    });
  }

  /** Calls the mesh, then performs the effects. */
  call(action: (mesh: Mesh, nowMs: number) => void): void {
    this.#input((mesh) => {
      action(mesh, this.clockMs);
    });
  }

  /** Whether it may act for the shard now. */
  mayAct(shard: string): boolean {
    return this.running && this.mesh?.mayAct(shard, this.clockMs) === true;
  }

  #input(action: (mesh: Mesh) => void, socket = 'streams'): void {
    const { mesh, process } = this;
    if (mesh === undefined) return;
    if (this.paused) {
      this.#inbox.push(() => {
        if (this.process === process) this.#input(action);
      });
      return;
    }
    const run = (): void => {
      action(mesh);
      this.performAll();
    };
    if (this.#program) this.#program.loop.input(socket, run);
    else run();
  }

  /** Performs the pending effects of the mesh. */
  performAll(): void {
    const { mesh } = this;
    if (mesh === undefined) return;
    for (const effect of mesh.takeEffects()) this.#perform(effect);
    if (this.#program && this.mesh === mesh) for (const effect of mesh.takeEffects()) this.#perform(effect);
    this.#observer.stepped(this);
    this.#schedule();
  }

  #schedule(): void {
    const { mesh, process } = this;
    if (mesh === undefined || this.paused || this.#isTickQueued) return;
    const atMs = Math.max(mesh.nextTickAt - this.#clockOffsetMs, this.#network.nowMs + 0.05);
    if (atMs >= this.#tickAtMs && this.#tickAtMs > this.#network.nowMs) return;
    this.#tickAtMs = atMs;
    this.#network.events.put(atMs, () => {
      if (this.process !== process || this.#tickAtMs !== atMs) return;
      this.#tickAtMs = Infinity;
      this.#countTick();
      this.#isTickQueued = this.#program !== undefined;
      this.#input((mesh) => {
        this.#isTickQueued = false;
        mesh.tick(this.clockMs);
      });
    });
  }

  /** Fails if the mesh keeps its process busy with ticks. */
  #countTick(): void {
    const second = Math.floor(this.#network.nowMs / 1000);
    if (second !== this.#tickSecond) this.#ticks = 0;
    this.#tickSecond = second;
    if (++this.#ticks <= MAX_TICKS_PER_SECOND) return;
    const shards = this.mesh?.report(this.clockMs).shards.length ?? 0;
    if (this.#ticks > MAX_TICKS_PER_SHARD * shards) throw new Error(`${this.name} requests too many ticks`);
  }

  #perform(effect: MeshEffect): void {
    switch (effect.kind) {
      case 'probe':
        this.#network.sendDatagram(this.name, this.#addressOf(effect.to), effect.bytes);
        break;
      case 'frame':
        this.#network.sendBytes(this.name, this.#addressOf(effect.to), {
          stream: this.#streams.get(effect.to) ?? 0,
          bytes: effect.bytes,
        });
        break;
      case 'peers':
        this.#replacePeers(effect.peers);
        break;
      case 'closeStream':
        this.#network.closeFrom(this.name, this.#addressOf(effect.to));
        break;
      case 'save':
        this.#save(effect.token, effect.bytes);
        break;
      default:
        if (this.#program) this.#program.effect(effect);
        else this.#applyToRecords(effect);
    }
    this.#observer.effect(this, effect);
  }

  #applyToRecords(effect: MeshEffect): void {
    switch (effect.kind) {
      case 'takenOver':
        this.#takeOver(effect);
        break;
      case 'lost':
        this.records.delete(effect.shard);
        break;
      case 'merged':
        if (effect.record === undefined) this.records.get(effect.shard)?.delete(effect.key);
        else this.#table(effect.shard).set(effect.key, readRecord(effect.record));
        break;
      default:
    }
  }

  #replacePeers(peers: readonly { pod: string; mesh: string }[]): void {
    const former = [...this.peers];
    this.peers.clear();
    this.#addresses.clear();
    for (const { pod, mesh } of peers) {
      this.#addresses.set(pod, mesh === '' ? pod : mesh);
      this.peers.add(this.#addressOf(pod));
    }
    for (const address of former) if (!this.peers.has(address)) this.#network.closeFrom(this.name, address);
    for (const address of this.peers)
      if (!former.includes(address)) {
        // A guest that becomes a peer introduces itself again.
        this.#network.closeFrom(this.name, address);
        this.#network.reopen(this.name, address);
      }
  }

  #addressOf(pod: string): string {
    return this.#addresses.get(pod) ?? pod;
  }

  #save(token: number, bytes: Uint8Array): void {
    const { process } = this;
    if (this.isDiskFailing) return;
    if (this.#store !== undefined) {
      this.#store(bytes, () => {
        if (this.process !== process) return;
        this.#input((mesh) => {
          mesh.saved(token, this.clockMs);
        });
      });
      return;
    }
    const { nowMs, conditions } = this.#network;
    this.#diskFreeAtMs = Math.max(this.#diskFreeAtMs, nowMs) + this.#network.between(conditions.diskMs);
    this.#network.events.put(this.#diskFreeAtMs, () => {
      if (this.process !== process) return;
      this.disk = bytes;
      this.#input((mesh) => {
        mesh.saved(token, this.clockMs);
      });
    });
  }

  #takeOver(effect: TakenOver): void {
    const table = this.#table(effect.shard);
    for (const record of effect.records) table.set(record.key, readRecord(record));
  }

  #table(shard: string): Map<string, SimRecord> {
    const table = this.records.get(shard) ?? new Map<string, SimRecord>();
    this.records.set(shard, table);
    return table;
  }

  #read(shard: string, key: string): Uint8Array | undefined {
    const record = this.records.get(shard)?.get(key);
    if (record === undefined) return undefined;
    const text = `${key} ${String(record.epoch)} ${String(record.version)}\n`;
    return new TextEncoder().encode(text + '.'.repeat(this.padding));
  }
}

function readRecord(copy: {
  key: string;
  epoch: number;
  version: number;
  bytes: Uint8Array;
  isStale: boolean;
}): SimRecord {
  const { key, epoch, version, isStale } = copy;
  const [text] = new TextDecoder().decode(copy.bytes).split('\n');
  if (text !== `${key} ${String(epoch)} ${String(version)}`)
    throw new Error(`copy ${key} (${String(epoch)},${String(version)}) has the bytes of "${String(text)}"`);
  return { key, epoch, version, isStale };
}
