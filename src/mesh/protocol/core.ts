// The state that all parts of the mesh share. A "run" is one pass of all timers over all shards. "Awake time" is a clock
// that barely advances while this process is paused; the silence of peers is measured by it (protocol §2).

import { encode } from '../../common/codec.ts';
import { MAX_KNOWN_SHARDS } from '../../common/mesh-limits.ts';
import type { MeshEffect, NoteCode } from './effects.ts';
import { copyFrame, encodeFrame, nextSequence } from './frame.ts';
import type { DatagramMessage, Position, StreamMessage } from './message.ts';
import { meshMessage } from './message-codec.ts';
import { compileTuning, type MeshSettings, type MeshTuning, type Role, type ShardConfig } from './options.ts';
import { Peer } from './peer.ts';
import { ShardState } from './shard-state.ts';

const MAX_GUESTS = 16;
/**
 * For a while after its own timer was late, a pod counts only a share of a peer's silence: the peer may be as starved (protocol §2). A CPU
 * limit stops a process for less than its period of 100 ms, so the threshold has to be well below that.
 */
const LATE = { byMs: 50, forMs: 1000, share: 0.5 };
/** With lists, a guest that has stayed this long makes room for a new one, which may bring the list of a site. */
const GUEST_TURN_MS = 3000;
const LARGE_PEERS = 8;
/**
 * The pause between two runs of the timers, each of which visits all shards. Beyond `freeShards`, it grows with the
 * number of shards, up to `mostIntervals` probe intervals, so that one run serves many events at once (protocol §3).
 */
const RUN_PAUSE = { freeShards: 64, shardsPerMs: 8, mostIntervals: 0.5 };

/** State that all parts of the mesh share: time, effects, peers and shards. */
export class MeshCore {
  readonly settings: MeshSettings;
  readonly random: () => number;
  readonly startedAtMs: number;
  /** This pod's role in the roster. */
  role: Role;
  readonly peers: Map<string, Peer> = new Map<string, Peer>();
  /** Processes with a stream that are neither members nor configured peers (protocol §7). */
  readonly guests: Map<string, Peer> = new Map<string, Peer>();
  readonly shards: Map<string, ShardState> = new Map<string, ShardState>();
  /** Whether this pod is cordoned or shuts down. */
  isLeaving = false;
  /** Whether this pod wants the others to take its shards as if it were dead. */
  hasResigned = false;
  /** Incremented whenever the shards, their placement or the peers change. */
  placementVersion = 0;
  nowMs: number;
  /** Time for which this process was awake. A pause barely counts, so that peers do not seem silent after it. */
  awakeMs = 0;
  #lateAtMs = -Infinity;
  /** Whether a run has begun yet. Before the first one, no timer can be late. */
  #hasRun = false;
  /** When `tick` is due next. */
  wakeAtMs: number;
  /** The earliest time for the next run over all shards. */
  restsUntilMs = -Infinity;
  readonly pod: string;
  /** When this process last woke from a pause. */
  wokeAtMs = -Infinity;
  /** Awake time at which recent peers were removed. */
  readonly #removedAtAwakeMs = new Map<string, number>();
  /** Whether `setShards` has been called: shards that it did not name are then to be removed. */
  #configured = false;
  /** Removed shards, which must not reappear because a peer still mentions them. */
  readonly #removedShards = new Set<string>();
  #effects: MeshEffect[] = [];
  #nonce = 0;

  constructor(settings: MeshSettings, nowMs: number, random: () => number) {
    this.settings = settings;
    this.pod = settings.self.pod;
    this.role = settings.self.role;
    this.random = random;
    this.startedAtMs = nowMs;
    this.nowMs = nowMs;
    this.wakeAtMs = nowMs;
    this.#addShards(settings.shards);
  }

  get boot(): string {
    return this.settings.self.bootId;
  }

  /** '' in a cluster without sites. */
  get site(): string {
    return this.settings.self.site;
  }

  /** The site of this pod or of a peer; '' if unknown. */
  siteOf(pod: string): string {
    return pod === this.pod ? this.site : (this.peers.get(pod)?.site ?? '');
  }

  /** Whether a pod is a peer in another site. One whose site is unknown counts as local. */
  isRemote(pod: string): boolean {
    const site = this.siteOf(pod);
    return site !== '' && site !== this.site;
  }

  tune(tuning: MeshTuning): void {
    Object.assign(this.settings, compileTuning(tuning));
    // Standbys are chosen again.
    this.placementVersion++;
    this.wakeAt(this.nowMs);
  }

  /** Sets the time, which never goes back; returns the milliseconds that have passed. */
  advance(nowMs: number): number {
    const stepMs = nowMs - this.nowMs;
    if (stepMs <= 0) return 0;
    const countedMs = Math.min(stepMs, this.settings.probeIntervalMs * 2);
    const lateMs = nowMs - this.runAtMs;
    if (this.#hasRun && lateMs > LATE.byMs) this.#lateAtMs = nowMs;
    this.awakeMs += nowMs - this.#lateAtMs < LATE.forMs ? countedMs * LATE.share : countedMs;
    this.nowMs = nowMs;
    // Only a delay of more than a probe interval counts as a pause. A process that is merely busy is less late.
    if (lateMs > this.settings.probeIntervalMs) this.wokeAtMs = nowMs;
    return stepMs;
  }

  /** Makes sure that `tick` is called at that time at the latest. */
  wakeAt(atMs: number): void {
    if (atMs < this.wakeAtMs) this.wakeAtMs = atMs;
  }

  /** Whether the cluster has so many pods that they probe and claim more sparingly (protocol §2, §3). */
  get isLarge(): boolean {
    return this.peers.size >= LARGE_PEERS;
  }

  /** When the next run over all shards is due. */
  get runAtMs(): number {
    return Math.max(this.wakeAtMs, this.restsUntilMs);
  }

  /** Begins a run over all shards. During the run, the parts of the mesh schedule the next one with `wakeAt`. */
  beginRun(): void {
    this.#hasRun = true;
    const { freeShards, mostIntervals, shardsPerMs } = RUN_PAUSE;
    const pauseMs = Math.max(0, this.shards.size - freeShards) / shardsPerMs;
    this.restsUntilMs = this.nowMs + Math.min(pauseMs, mostIntervals * this.settings.probeIntervalMs);
    this.wakeAtMs = Infinity;
  }

  /** Whether this process has run for `suspectAfter`; before, it neither claims nor grants (protocol §1). */
  get settled(): boolean {
    return this.nowMs - this.startedAtMs >= this.settings.suspectAfterMs;
  }

  nextNonce(): number {
    return ++this.#nonce;
  }

  emit(effect: MeshEffect): void {
    this.#effects.push(effect);
  }

  /** Reports something to log and count. */
  note(code: NoteCode, about: { shard?: string; pod?: string }, text: string): void {
    this.emit({ kind: 'note', code, shard: about.shard ?? '', pod: about.pod ?? '', text });
  }

  takeEffects(): MeshEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  sendDatagram({ pod, mesh }: { pod: string; mesh?: string }, message: DatagramMessage): void {
    const bytes = encode(meshMessage, message);
    this.emit({ kind: 'probe', to: pod, ...(mesh !== undefined && { mesh }), bytes });
  }

  /** Sends a message on the peer's stream; false if there is none. */
  sendFrame({ pod, link }: Peer, message: StreamMessage): boolean {
    if (link === undefined) return false;
    link.sequence = nextSequence(link.sequence);
    this.emit({ kind: 'frame', to: pod, bytes: encodeFrame(message, link.sequence) });
    return true;
  }

  /** Sends one message to several peers, encoding it once; returns the frame's length. */
  broadcast(peers: readonly Peer[], message: StreamMessage): number {
    let frame: Uint8Array | undefined;
    for (const { pod, link } of peers) {
      if (link === undefined) continue;
      link.sequence = nextSequence(link.sequence);
      frame = frame === undefined ? encodeFrame(message, link.sequence) : copyFrame(frame, link.sequence);
      this.emit({ kind: 'frame', to: pod, bytes: frame });
    }
    return frame?.length ?? 0;
  }

  /**
   * Introduces this process and lists its copies. A shard that it owns is listed without a position, so that a new owner compares the
   * copy.
   */
  sendHello(peer: Peer, voterId: string): void {
    const positions: Position[] = [];
    for (const { shard, store, tenure, copy } of this.shards.values())
      if (!store.isEmpty || copy.synced)
        positions.push({
          shard,
          ...(tenure === undefined ? copy : { epoch: 0, sequence: 0, synced: false }),
        });
    this.sendFrame(peer, {
      kind: 'hello',
      boot: this.boot,
      voterId,
      positions,
      guest: this.guests.has(peer.pod),
    });
  }

  /** Peers and guests with an open stream. This pod's hello is the first frame on it, so any message can follow. */
  connectedPeers(): Peer[] {
    return [...this.peers.values(), ...this.guests.values()].filter((peer) => peer.link !== undefined);
  }

  /** Peers whose hello has arrived on their stream. */
  greetedPeers(): Peer[] {
    return [...this.peers.values()].filter((peer) => peer.link?.greeted === true);
  }

  /** Records a sign of life if it came from the peer's current process. */
  recordContact(peer: Peer, boot: string): void {
    if (peer.boot === boot) peer.heardAtAwakeMs = this.awakeMs;
  }

  /** Adds a peer, or updates its role. */
  addPeer(pod: string, role: Role): void {
    const known = this.peers.get(pod);
    this.guests.delete(pod);
    this.placementVersion++;
    if (known !== undefined) known.role = role;
    else if (pod !== this.pod) this.peers.set(pod, new Peer(pod, role, this.awakeMs));
  }

  /** The peer with that name, or a guest; undefined if there are too many guests. */
  admit(pod: string): Peer | undefined {
    const known = this.peers.get(pod) ?? this.guests.get(pod);
    if (known !== undefined || !this.#makeRoomForGuest()) return known;
    const guest = new Peer(pod, 'proxy', this.awakeMs);
    this.guests.set(pod, guest);
    return guest;
  }

  #makeRoomForGuest(): boolean {
    const [oldest] = this.guests.values();
    if (oldest === undefined || this.guests.size < MAX_GUESTS) return true;
    if (!this.settings.followsLists || this.awakeMs - oldest.heardAtAwakeMs < GUEST_TURN_MS) return false;
    this.guests.delete(oldest.pod);
    this.emit({ kind: 'closeStream', to: oldest.pod, code: 'stranger' });
    return true;
  }

  /** Stops talking to a pod. */
  removePeer(pod: string): void {
    if (!this.peers.delete(pod)) return;
    this.placementVersion++;
    const oldMs = this.awakeMs - this.settings.suspectAfterMs;
    for (const [other, atMs] of this.#removedAtAwakeMs)
      if (atMs <= oldMs) this.#removedAtAwakeMs.delete(other);
    this.#removedAtAwakeMs.set(pod, this.awakeMs);
  }

  /** Awake time at which a pod stopped being a peer; 0 if it never was one. */
  removedAtAwakeMs(pod: string): number {
    return this.#removedAtAwakeMs.get(pod) ?? 0;
  }

  /** Replaces the configured shards. */
  setShards(shards: readonly ShardConfig[]): void {
    this.placementVersion++;
    this.#configured = true;
    for (const state of this.shards.values()) {
      state.placement = undefined;
      state.removed = true;
    }
    this.#addShards(shards);
  }

  #addShards(shards: readonly ShardConfig[]): void {
    for (const { shard, placement, site } of shards) {
      this.#removedShards.delete(shard);
      const state = this.shard(shard);
      if (state === undefined) continue;
      state.placement = placement;
      state.home = site;
      state.removed = false;
    }
  }

  /** Removes a shard; peers that mention it do not bring it back. */
  removeShard(shard: string): void {
    this.shards.delete(shard);
    for (const old of this.#removedShards)
      if (this.#removedShards.size >= MAX_KNOWN_SHARDS) this.#removedShards.delete(old);
    this.#removedShards.add(shard);
  }

  /** A peer owns or claims these shards. If no list names them any more, they still have calls, so they must stay or come back. */
  keepShards(shards: readonly { shard: string }[]): void {
    if (!this.settings.followsLists) return;
    for (const { shard } of shards) {
      this.#removedShards.delete(shard);
      const state = this.shards.get(shard);
      if (state?.removed === true) state.leaseAskedAtMs = this.nowMs;
    }
  }

  /** The state of a shard, created at its first mention; undefined if it was removed, or if there are too many. */
  shard(name: string): ShardState | undefined {
    const known = this.shards.get(name);
    if (known !== undefined || name === '' || this.shards.size >= MAX_KNOWN_SHARDS) return known;
    if (this.#removedShards.has(name)) return undefined;
    const state = new ShardState(name, this.#configured, this.nowMs);
    this.shards.set(name, state);
    return state;
  }
}
