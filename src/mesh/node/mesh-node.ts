// The I/O shell around the `Mesh` of the protocol. It feeds that state machine with what arrives from sockets, disk and
// timer, and performs the effects that it returns.

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { BoundedMap } from '../../common/bounded-map.ts';
import { parseHostPort } from '../../schema/base/address.ts';
import {
  Mesh,
  type RecordChange,
  type ForwardedRecord,
  type MeshEffect,
  type MeshReport,
  type Owner,
  type PeerConfig,
  type RosterConfig,
  type ShardConfig,
  type SiteList,
  type VoterAddress,
} from '../protocol/index.ts';
import { systemClock } from '../../runtime/clock.ts';
import { AddressLookup } from '../../runtime/address-lookup.ts';
import type { ReceiveBuffer } from '../../runtime/receive-buffer.ts';
import { KeyRing } from './key-ring.ts';
import { Links, type LinksParts, type MeshAddress } from './links.ts';
import { optionsOf, tuningOf, type TunedConfig } from './mesh-config.ts';
import { MeshLog } from './mesh-log.ts';
import { MeshMetrics } from './mesh-metrics.ts';
import type { MeshNodeParts, ProgramEffect } from './mesh-node-parts.ts';
import { MeshTimer } from './mesh-timer.ts';
import { ProbeSeal } from './probe-seal.ts';
import { Probes } from './probes.ts';
import { SavedCalls } from './saved-calls.ts';
import { VoterWriter } from './voter-writer.ts';

const BOOT_ID_BYTES = 8;
/**
 * How long a stopping node waits for the last changes, its own and those of other pods, so that no disk keeps an ended
 * call.
 */
const LAST_BATCH_MS = 150;

export type { ProgramEffect };

/** A member of the mesh: runs the protocol with real sockets, a store and a timer. */
export class MeshNode {
  /** Random, new at each start of the process. */
  readonly bootId: string = randomBytes(BOOT_ID_BYTES).toString('hex');
  readonly #parts: MeshNodeParts;
  readonly #log: MeshLog;
  readonly #metrics: MeshMetrics;
  readonly #mesh: Mesh;
  /** Addresses of the peers, shared with links and probes. */
  readonly #peers = new Map<string, MeshAddress>();
  readonly #links: Links;
  readonly #probes: Probes;
  readonly #seal: ProbeSeal;
  readonly #voterWriter: VoterWriter;
  readonly #listsWriter: VoterWriter | undefined;
  readonly #savedCalls: SavedCalls | undefined;
  readonly #timer: MeshTimer;
  #performing = false;
  #turn: NodeJS.Immediate | undefined;
  #state: 'new' | 'running' | 'stopped' = 'new';

  /** Creates a node with the state of its store. Rejects if that cannot be read. */
  static async open(parts: MeshNodeParts): Promise<MeshNode> {
    const node = new MeshNode(parts, await parts.store.read(), await parts.listsStore?.read());
    await node.#savedCalls?.open();
    return node;
  }

  private constructor(parts: MeshNodeParts, voterFile?: Uint8Array, listsFile?: Uint8Array) {
    const { config, listsStore, log, metrics, random } = parts;
    const nowMs = (): number => parts.clock.nowMs();
    const self = { cluster: config.cluster, pod: config.pod, bootId: this.bootId };
    const keys = parts.keys ?? KeyRing.of(config.mesh.keys);
    const peers = this.#peers;
    const { bind } = config.mesh;
    const lookup = new AddressLookup(bind.address, parts.names?.find, { isDualStack: true });
    this.#parts = parts;
    this.#log = new MeshLog(log, metrics, nowMs);
    this.#metrics = new MeshMetrics(metrics, nowMs);
    this.#seal = new ProbeSeal(self, keys, Date.now());
    this.#voterWriter = this.#newVoterWriter();
    // No answer waits for the lists, since no vote depends on them.
    const listEvents = { saved: () => undefined, failed: this.#log.listsNotSaved.bind(this.#log) };
    this.#listsWriter = listsStore && new VoterWriter(listsStore, listEvents);
    const options = optionsOf(config, this.bootId, parts.source);
    const siteLists = listsStore && { file: listsFile };
    this.#mesh = new Mesh({ ...options, siteLists }, voterFile, nowMs(), random);
    this.#savedCalls = parts.savedCalls && new SavedCalls(this.#mesh, parts.savedCalls, systemClock, log);
    this.#links = this.#newLinks({ self, keys, bind, peers, lookup, nowMs, random });
    const isFixedVoter = listsStore !== undefined && config.role === 'witness';
    const age = { ms: config.failover.suspectAfterMs, nowMs };
    const returnPaths = isFixedVoter ? new BoundedMap<string, MeshAddress>({ age }) : undefined;
    const received = this.#receiveProbe.bind(this);
    this.#probes = new Probes({
      bind,
      peers,
      lookup,
      received,
      returnPaths,
      log: this.#log,
      seal: this.#seal,
    });
    this.#timer = new MeshTimer(nowMs, this.#tick.bind(this));
    metrics.onScrape(() => {
      this.#metrics.sample(this.report(), this.#links.waitingBytes);
    });
  }

  /** Opens the sockets and joins the mesh. Rejects if an address cannot be bound. */
  async start(): Promise<void> {
    await this.#probes.start();
    await this.#links.start();
    this.#state = 'running';
    this.#tick();
  }

  /** The size of the receive buffer that the kernel has granted to the socket of the probes; only after `start`. */
  get receiveBuffer(): ReceiveBuffer {
    return this.#probes.receiveBuffer;
  }

  /** Leaves the mesh. Closes the listener last, because the other pods then consider this process dead. */
  async stop(): Promise<void> {
    if (this.#savedCalls !== undefined) await sleep(LAST_BATCH_MS);
    this.#state = 'stopped';
    this.#timer.stop();
    clearImmediate(this.#turn);
    await Promise.all([this.#voterWriter.close(), this.#listsWriter?.close()]);
    this.#probes.stop();
    this.#links.stop();
    await this.#savedCalls?.close();
  }

  /** Replicates a change with the next batch; see `Mesh.put`. */
  put(change: RecordChange): number {
    const sequence = this.#mesh.put(change, this.#nowMs);
    if (this.#mesh.needsTurn) this.#performSoon();
    return sequence;
  }

  /** Ends a record for good; returns the same as `put`. `longerMs` extends the time for which the end is remembered. */
  end(shard: string, key: string, longerMs = 0): number {
    const sequence = this.#mesh.end(shard, key, this.#nowMs, longerMs);
    if (this.#mesh.needsTurn) this.#performSoon();
    return sequence;
  }

  /** Merges a forwarded record. True if it is newer than the known version; then the program must use it, too. */
  merge(record: ForwardedRecord): boolean {
    this.#performSoon();
    return this.#mesh.merge(record, this.#nowMs);
  }

  /** Sends bytes to the program of `pod`; false if there is no stream. */
  send(pod: string, payload: Uint8Array): boolean {
    this.#performSoon();
    return this.#mesh.send(pod, payload);
  }

  /** Begins a planned move of a shard to `pod`; returns the reason if that is not possible. */
  handOver(shard: string, pod: string): string | undefined {
    this.#performSoon();
    return this.#mesh.handOver(shard, pod, this.#nowMs);
  }

  /** Makes `pod` a further standby of a shard, for a planned move; undefined ends that. */
  setNextOwner(shard: string, pod: string | undefined): void {
    this.#performSoon();
    this.#mesh.setNextOwner(shard, pod, this.#nowMs);
  }

  /** Adopts a roster with a higher number once it is on disk, and passes it on. */
  adoptRoster(roster: RosterConfig): void {
    this.#input(() => {
      this.#mesh.adoptRoster(roster, this.#nowMs);
    });
  }

  /** Puts the same members in force under the next number, which gives a voter with a new id its vote (protocol §7). */
  renewRoster(): void {
    this.#input(() => {
      this.#mesh.renewRoster(this.#nowMs);
    });
  }

  /** The peers whose handshakes fail because of the key. */
  get peersWithOtherKey(): string[] {
    return this.#links.keyFailures.peers;
  }

  /** Why the call file is not up to date; '' if it is. */
  get saveTrouble(): string {
    return this.#savedCalls?.trouble ?? '';
  }

  /** Sets the peers besides the members of the roster. All others are forgotten. */
  setPeers(peers: readonly PeerConfig[]): void {
    this.#input(() => {
      this.#mesh.setPeers(peers, this.#nowMs);
    });
  }

  /** Replaces the configured shards. A shard that is left out is dropped once it has no records. */
  setShards(shards: readonly ShardConfig[]): void {
    this.#input(() => {
      this.#mesh.setShards(shards, this.#nowMs);
    });
  }

  /** Takes the list of this pod's site from its operator, and the addresses of the voters (protocol §11). */
  publishList(list: SiteList, voters: readonly VoterAddress[]): void {
    this.#input(() => {
      this.#mesh.publishList(list, voters, this.#nowMs);
    });
  }

  /** Applies changed settings to the running mesh. These are only the settings on which no lease depends. */
  tune(config: TunedConfig): void {
    this.#input(() => {
      this.#mesh.tune(tuningOf(config), this.#nowMs);
    });
    this.#savedCalls?.setEnabled(config.replication.saveToDisk !== false);
  }

  /** Whether this pod owns the shard and holds its lease: to be asked before each act (protocol §4). */
  mayAct(shard: string): boolean {
    return this.#mesh.mayAct(shard, this.#nowMs);
  }

  /** Whether a majority has renewed the lease of an own shard within the last `withinMs`. */
  isRenewed(shard: string, withinMs: number): boolean {
    return this.#mesh.isRenewed(shard, withinMs, this.#nowMs);
  }

  /** The silence after which a pod counts as dead. */
  get suspectAfterMs(): number {
    return this.#parts.config.failover.suspectAfterMs;
  }

  /** Whether this process was paused until less than a second ago. */
  hasJustWoken(): boolean {
    return this.#mesh.hasJustWoken(this.#nowMs);
  }

  /** The newest known owner, dead or alive. */
  ownerOf(shard: string): Owner | undefined {
    return this.#mesh.ownerOf(shard);
  }

  /** Pods that are silent without proof that their process has ended, so they may still carry calls. */
  silentMembers(): string[] {
    return this.#mesh.silentMembers(this.#nowMs);
  }

  /** Whether a majority may have gone on without this process for seconds. */
  isCutOff(forMs?: number): boolean {
    return this.#mesh.isCutOff(this.#nowMs, forMs);
  }

  /** The boot id of a peer's current process; '' if none is known, or it has provably ended. */
  bootOf(pod: string): string {
    return this.#mesh.bootOf(pod);
  }

  /** The sequence of the last frame that was sent to a pod on the latest stream. */
  framesTo(pod: string): number {
    return this.#mesh.framesTo(pod);
  }

  /** Whether the stream with a pod is stuck in the direction towards that pod. */
  isStuckTowards(pod: string): boolean {
    return this.#mesh.isStuckTowards(pod);
  }

  /** The number of the latest stream to a pod. What is sent on one stream arrives in order. */
  streamTo(pod: string): number {
    return this.#mesh.streamTo(pod);
  }

  /** Whether this pod remembers that a record has ended. */
  hasEnded(shard: string, key: string): boolean {
    return this.#mesh.hasEnded(shard, key);
  }

  /** The records of this pod, and its copies of others, whose keys start like this. */
  copies(keyPrefix: string): { shard: string; key: string; bytes: Uint8Array }[] {
    return this.#mesh.journal.copies(keyPrefix);
  }

  /** The bytes of this pod's copies of other pods' records whose keys start like this, outside the shards of `exceptOwner`. */
  copiesOfOthers(keyPrefix: string, exceptOwner: string): Iterable<Uint8Array> {
    return this.#mesh.journal.copiesOfOthers(keyPrefix, exceptOwner);
  }

  /** After `stop`: whether the call file has a record. */
  isSaved(shard: string, key: string): boolean {
    return this.#savedCalls?.has(shard, key) === true;
  }

  /** A pod that is about to leave lets other standbys claim the shards of a dead owner first. */
  setLeaving(isLeaving: boolean): void {
    this.#mesh.setLeaving(isLeaving);
  }

  /** A pod that has resigned claims nothing, and its shards go to other pods without a handover. */
  setResigned(hasResigned: boolean): void {
    this.#mesh.setResigned(hasResigned);
  }

  /** Describes the current state, with all shards or only with this one. */
  report(shard?: string): MeshReport {
    return this.#mesh.report(this.#nowMs, shard);
  }

  get #nowMs(): number {
    return this.#parts.clock.nowMs();
  }

  #newVoterWriter(): VoterWriter {
    return new VoterWriter(this.#parts.store, {
      saved: (token) => {
        this.#input(() => {
          this.#mesh.saved(token, this.#nowMs);
        });
      },
      failed: (error) => {
        this.#log.saveFailed(error);
      },
    });
  }

  #newLinks(parts: LinksParts): Links {
    return new Links(parts, {
      opened: ({ pod, bootId }) => {
        this.#log.opened(pod, bootId);
        this.#seal.replays.trustBoot(pod, bootId);
        this.#input(() => {
          this.#mesh.streamOpened(pod, this.#nowMs);
        });
      },
      received: (pod, bytes) => {
        this.#metrics.received(pod, bytes.length);
        this.#input(() => {
          this.#mesh.receiveFrames(pod, bytes, this.#nowMs);
        });
      },
      closed: (pod, how, why) => {
        this.#log.closed(pod, why);
        this.#input(() => {
          this.#mesh.streamClosed(pod, how, this.#nowMs);
        });
      },
      refused: (pod) => {
        this.#input(() => {
          this.#mesh.connectRefused(pod, this.#nowMs);
        });
      },
      rejected: this.#log.rejected.bind(this.#log),
    });
  }

  #receiveProbe(pod: string, payload: Uint8Array): void {
    if (this.#parts.mayAnswer?.() === false) return;
    this.#metrics.received(pod, 0);
    this.#input(() => {
      this.#mesh.receiveProbe(pod, payload, this.#nowMs);
    });
  }

  #tick(): void {
    this.#input(() => {
      this.#mesh.tick(this.#nowMs);
    });
  }

  /** Passes an input to the mesh, and performs the effects. */
  #input(feed: () => void): void {
    if (this.#state === 'stopped') return;
    feed();
    this.#performAll();
  }

  /** Performs the pending effects, including those that they cause in turn. */
  #performAll(): void {
    if (this.#performing || this.#state !== 'running') return;
    this.#performing = true;
    try {
      let effects = this.#mesh.takeEffects();
      while (effects.length > 0) {
        for (const effect of effects) this.#perform(effect);
        effects = this.#mesh.takeEffects();
      }
    } finally {
      this.#performing = false;
      this.#links.flush();
      this.#timer.wakeAt(this.#mesh.nextTickAt);
    }
  }

  #perform(effect: MeshEffect): void {
    switch (effect.kind) {
      case 'probe':
        // The owner table should arrive before the probe that asks for a new owner's lease.
        this.#links.flush();
        this.#probes.send(
          effect.to,
          effect.bytes,
          effect.mesh === undefined ? undefined : parseHostPort(effect.mesh),
        );
        return;
      case 'frame':
        this.#metrics.sent(effect.bytes.length);
        this.#links.write(effect.to, effect.bytes);
        return;
      case 'peers':
        this.#replacePeers(effect.peers);
        return;
      case 'closeStream':
        this.#links.close(effect.to);
        return;
      case 'save':
        this.#voterWriter.save(effect.token, effect.bytes);
        return;
      case 'saveLists':
        this.#listsWriter?.save(0, effect.bytes);
        return;
      default:
        this.#report(effect);
    }
  }

  #replacePeers(peers: readonly { pod: string; mesh: string }[]): void {
    this.#peers.clear();
    for (const { pod, mesh } of peers)
      this.#peers.set(pod, parseHostPort(mesh) ?? { address: pod, port: this.#parts.config.mesh.bind.port });
    this.#parts.names?.keep([...this.#peers.values()].map(({ address }) => address));
    this.#links.peersChanged();
  }

  /** Passes an effect to log, metrics and program. */
  #report(effect: ProgramEffect): void {
    this.#log.effect(effect);
    this.#metrics.effect(effect);
    if (effect.kind === 'member' && !effect.alive) this.#links.peerIsSilent(effect.pod);
    if (effect.kind === 'member' && effect.alive) this.#links.peerIsBack(effect.pod);
    if (effect.kind === 'takenOver' && effect.records.length > 0) this.#savedCalls?.noteTakeover();
    this.#parts.onEffect(effect);
  }

  /** Performs effects at the end of this event loop turn, so that changes share frames and frames share a write. */
  #performSoon(): void {
    this.#turn ??= setImmediate(() => {
      this.#turn = undefined;
      this.#performAll();
    });
  }
}
