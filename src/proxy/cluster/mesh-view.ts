import type { MeshNode, ProgramEffect } from '../../mesh/node/mesh-node.ts';
import type { MeshReport, Owner, RemoteCopies } from '../../mesh/protocol/index.ts';
import { EDIT } from '../base/edit-key.ts';
import type { RecordCopy } from './pod-message.ts';
import type { KindKey } from './record-kinds.ts';

/** The part of the mesh that the view reads and writes. */
export type ViewedMesh = Pick<
  MeshNode,
  | 'put'
  | 'end'
  | 'merge'
  | 'send'
  | 'hasJustWoken'
  | 'mayAct'
  | 'isRenewed'
  | 'suspectAfterMs'
  | 'ownerOf'
  | 'silentMembers'
  | 'isCutOff'
  | 'bootOf'
  | 'streamTo'
  | 'framesTo'
  | 'isStuckTowards'
  | 'hasEnded'
  | 'copiesOfOthers'
  | 'setLeaving'
  | 'setResigned'
  | 'setNextOwner'
  | 'handOver'
  | 'renewRoster'
  | 'report'
>;

/**
 * The mesh as calls see it: shards, their owners and the other pods. The effects of the mesh keep this view current, so
 * that handling a SIP message never needs the costly `report()`.
 */
export class MeshView {
  /** This pod. */
  readonly pod: string;
  /** Direct write access to the mesh for the records of calls, whose keys have no prefix. */
  readonly [EDIT]: Pick<ViewedMesh, 'end' | 'put'>;
  readonly #mesh: ViewedMesh;
  readonly #ready = new Set<string>();
  readonly #standbys = new Map<string, number>();
  readonly #remoteCopies = new Map<string, RemoteCopies>();
  readonly #alive = new Set<string>();
  readonly #dead = new Set<string>();
  readonly #stuck = new Set<string>();
  readonly #everAlive = new Set<string>();
  readonly #aliveListeners: ((pod: string) => void)[] = [];
  readonly #deathListeners: ((pod: string) => void)[] = [];
  readonly #linkListeners: ((pod: string) => void)[] = [];
  readonly #streamListeners: (() => void)[] = [];
  readonly #deaths = new Map<string, number>();
  /** Resolves when the cluster has given this pod up. */
  readonly removed: Promise<void>;
  #isRemoved = false;
  #isolations = 0;
  #isIsolated = false;
  #resolveRemoved: () => void = () => undefined;

  constructor(pod: string, mesh: ViewedMesh) {
    this.pod = pod;
    this[EDIT] = mesh;
    this.#mesh = mesh;
    this.removed = new Promise((resolve) => {
      this.#resolveRemoved = resolve;
    });
  }

  /** Whether the cluster has given this pod up: its calls go on elsewhere. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Applies an effect of the mesh, before anyone else acts on it. */
  update(effect: ProgramEffect): void {
    switch (effect.kind) {
      // `setReady` follows when the calls are taken over.
      case 'takenOver':
      case 'paused':
        this.#ready.delete(effect.shard);
        return;
      case 'lost':
        this.#ready.delete(effect.shard);
        this.#standbys.delete(effect.shard);
        this.#remoteCopies.delete(effect.shard);
        return;
      case 'remoteCopies':
        this.#remoteCopies.set(effect.shard, effect);
        return;
      case 'standbys':
        this.#standbys.set(effect.shard, effect.inSync);
        return;
      case 'member':
        if (this.#isIsolated && effect.isIsolated !== true) this.#isolations++;
        this.#isIsolated = effect.isIsolated === true;
        this.#updateMember(effect.pod, effect.alive);
        return;
      case 'linked':
        for (const listener of this.#linkListeners) listener(effect.pod);
        return;
      case 'stream':
        this.#updateStream(effect.pod, effect.isStuck);
        return;
      case 'removed':
        this.#isRemoved = true;
        this.#resolveRemoved();
        return;
      default:
    }
  }

  /** Marks a shard that this pod owns as ready, once the pod has taken over its calls. */
  setReady(shard: string): void {
    this.#ready.add(shard);
  }

  /** Replicates the next version of a record; returns its sequence, or undefined if the shard is not this pod's. */
  put(shard: string, key: KindKey, version: number, prompt: boolean): number | undefined {
    return this.#mesh.put({ shard, key, version, prompt }) || undefined;
  }

  /** Ends a record for all pods. */
  end(shard: string, key: KindKey): void {
    this.#mesh.end(shard, key, 0);
  }

  /** Stores a record of another pod; true if it is newer than the one that the mesh had. */
  merge({ shard, id: key, epoch, version, bytes }: RecordCopy): boolean {
    return this.#mesh.merge({ shard, key, epoch, version, bytes });
  }

  /** Issues the roster again, under the next number. */
  renewRoster(): void {
    this.#mesh.renewRoster();
  }

  /** Sends a payload to another pod. Returns false if that pod cannot be reached now. */
  send(pod: string, payload: Uint8Array): boolean {
    return this.#mesh.send(pod, payload);
  }

  /** Whether this pod owns the shard and its lease holds now. */
  mayAct(shard: string): boolean {
    return this.#mesh.mayAct(shard);
  }

  /** Whether a majority has renewed the lease of an own shard within the last `withinMs`. A lease that merely holds may be much older. */
  isRenewed(shard: string, withinMs: number): boolean {
    return this.#mesh.isRenewed(shard, withinMs);
  }

  /** The silence after which a pod counts as dead. Whatever has to outlast the loss of a machine adds this time. */
  get suspectAfterMs(): number {
    return this.#mesh.suspectAfterMs;
  }

  /** Whether this process was paused until a moment ago, so that it may not know yet who owns its shards by now. */
  hasJustWoken(): boolean {
    return this.#mesh.hasJustWoken();
  }

  /** Whether a copy with this prefix contains a text, outside the shards of one pod. It reads all of them, so it is for rare cases. */
  hasCopyWith(text: string, keyPrefix: string, exceptOwner: string): boolean {
    const wanted = Buffer.from(text);
    for (const { buffer, byteOffset, length } of this.#mesh.copiesOfOthers(keyPrefix, exceptOwner))
      if (Buffer.from(buffer, byteOffset, length).includes(wanted)) return true;
    return false;
  }

  /** The newest owner that this pod knows, alive or not. */
  ownerOf(shard: string): Owner | undefined {
    return this.#mesh.ownerOf(shard);
  }

  /** Whether this pod is the newest owner that it knows. */
  owns(shard: string): boolean {
    return this.#mesh.ownerOf(shard)?.pod === this.pod;
  }

  /** Whether this pod owns the shard, has taken over its calls, and is not handing it over. */
  isReady(shard: string): boolean {
    return this.#ready.has(shard) && this.owns(shard);
  }

  /** Whether this pod owns the shard but holds the requests of its established calls: it is not ready, or may have lost it during a pause. */
  isBlocked(shard: string): boolean {
    return this.owns(shard) && (!this.#ready.has(shard) || this.hasLostLeaseInStall(shard));
  }

  /** Whether the lease has ended during a pause, so that another pod may have done by now what this one was about to do. */
  hasLostLeaseInStall(shard: string): boolean {
    return this.hasJustWoken() && !this.mayAct(shard);
  }

  /** The shards that are ready. */
  ownedShards(): readonly string[] {
    return [...this.#ready].filter((shard) => this.owns(shard));
  }

  /** The shards whose calls this pod has taken over. Cheaper than `ownedShards`, but it may have lost some of them a moment ago. */
  takenOverShards(): readonly string[] {
    return [...this.#ready];
  }

  inSyncStandbys(shard: string): number {
    return this.#standbys.get(shard) ?? 0;
  }

  /** A shard's standbys in other sites that are in sync; undefined if there has been none. */
  remoteCopies(shard: string): RemoteCopies | undefined {
    return this.#remoteCopies.get(shard);
  }

  /** The other pods that carry calls and are alive. */
  alivePods(): string[] {
    return [...this.#alive];
  }

  /** Calls `listener` whenever another pod is reported alive. */
  onAlive(listener: (pod: string) => void): void {
    this.#aliveListeners.push(listener);
  }

  /** Calls `listener` whenever a pod that was alive is reported dead. */
  onDeath(listener: (pod: string) => void): void {
    this.#deathListeners.push(listener);
  }

  /** Calls `listener` whenever a pod or witness may have missed messages: it has a new stream, or is reported alive. */
  onLink(listener: (pod: string) => void): void {
    this.#linkListeners.push(listener);
  }

  /** Calls `listener` whenever a stream gets stuck or works again. */
  onStream(listener: () => void): void {
    this.#streamListeners.push(listener);
  }

  isAlive(pod: string): boolean {
    return this.#alive.has(pod);
  }

  /** Whether a pod or witness was last reported dead. */
  isDead(pod: string): boolean {
    return this.#dead.has(pod);
  }

  /** Whether messages to or from a pod do not arrive, although its probes do. */
  isStuck(pod: string): boolean {
    return this.#stuck.has(pod);
  }

  /** Whether `pod` is this pod, or another one that is alive. */
  isUp(pod = ''): boolean {
    return pod === this.pod || this.isAlive(pod);
  }

  /** Whether this pod hears a majority of the voters. If not, it may be the one that is partitioned. */
  hearsMajority(): boolean {
    return this.#mesh.report().majorityAlive;
  }

  /** Whether a majority may have gone on without this process for this long, by default for longer than a stall. */
  isCutOff(forMs?: number): boolean {
    return this.#mesh.isCutOff(forMs);
  }

  /** How often this pod has regained a majority. What it has sent before may have been lost on its own side. */
  get isolations(): number {
    return this.#isolations;
  }

  /** Pods that are not heard or do not hear this one, and are not proven to have ended: they may still act for calls. */
  silentPods(): string[] {
    return this.#mesh.silentMembers();
  }

  /** The boot id of a pod's current process; '' if none is known, or it has provably ended. */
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

  /**
   * Tells the mesh whether this pod is about to leave. If so, it lets other standbys claim the shards of a dead owner
   * first.
   */
  setLeaving(isLeaving: boolean): void {
    this.#mesh.setLeaving(isLeaving);
  }

  /** Tells the mesh whether this pod has resigned. If so, it claims nothing, and loses its shards without a handover. */
  setResigned(hasResigned: boolean): void {
    this.#mesh.setResigned(hasResigned);
  }

  /** A live standby of the shard that is in sync and accepted by `accepts`. */
  successor(shard: string, accepts: (pod: string) => boolean): string | undefined {
    return this.standbysInSync(shard).find((pod) => this.#alive.has(pod) && accepts(pod));
  }

  /** The standbys of a shard that are in sync. They are known only for the shards of this pod. */
  standbysInSync(shard: string): readonly string[] {
    return this.#mesh.report(shard).shards.find((each) => each.shard === shard)?.standbysInSync ?? [];
  }

  /** Makes `pod` a further standby of a shard, for a planned move; undefined ends that. */
  setNextOwner(shard: string, pod: string | undefined): void {
    this.#mesh.setNextOwner(shard, pod);
  }

  /** Begins a planned handover; returns the reason if it is refused. */
  handOver(shard: string, pod: string): string | undefined {
    return this.#mesh.handOver(shard, pod);
  }

  /** Whether this process has ever seen a pod alive. */
  wasAlive(pod: string): boolean {
    return this.#everAlive.has(pod);
  }

  /** How often this process has seen a pod die. */
  deathsOf(pod: string): number {
    return this.#deaths.get(pod) ?? 0;
  }

  /** The whole state of the mesh. It visits every shard, so it is not for the handling of messages. */
  report(): MeshReport {
    return this.#mesh.report();
  }

  #updateStream(pod: string, isStuck: boolean): void {
    if (isStuck) this.#stuck.add(pod);
    else this.#stuck.delete(pod);
    for (const listener of this.#streamListeners) listener();
  }

  #updateMember(pod: string, isAlive: boolean): void {
    if (isAlive) this.#dead.delete(pod);
    else this.#dead.add(pod);
    if (this.#alive.delete(pod) && !isAlive) {
      this.#deaths.set(pod, this.deathsOf(pod) + 1);
      for (const listener of this.#deathListeners) listener(pod);
    }
    if (!isAlive) return;
    // Witnesses are members, but take no messages of endpoints.
    if (this.#mesh.report().members.find((member) => member.pod === pod)?.role === 'proxy') {
      this.#alive.add(pod);
      this.#everAlive.add(pod);
      for (const listener of this.#aliveListeners) listener(pod);
    }
    for (const listener of this.#linkListeners) listener(pod);
  }
}
