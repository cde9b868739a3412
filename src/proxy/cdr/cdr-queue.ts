import { flat } from '../../common/flat.ts';
import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { ShardTable } from '../cluster/placement.ts';
import { CDR_LEVEL } from '../cluster/pod-message.ts';
import type { KindKey, KindRecord, RecordKind, RecordKinds } from '../cluster/record-kinds.ts';
import { CdrDelivery, type CdrDeliveryParts } from './cdr-delivery.ts';
import { CDR_PREFIX, decodeCdr, encodeCdr, isOfAnsweredCall, type CdrCopy } from './cdr-record.ts';
import { countOf } from './dropped-cdrs.ts';
import { revisionIn } from './revision.ts';

const DEFAULT_BUFFER_BYTES = 64 * 1024 * 1024;
/** The memory of a waiting CDR besides its bytes, here and in the mesh. */
const ENTRY_BYTES = 450;
/** A draft is delivered if nothing has replaced it in this time, in ms. A BYE has timed out by then. */
const DRAFT_MS = 40_000;
const SHARE_MS = 500;
/** More at once could overflow the stream to an owner. */
const SHARED_AT_ONCE = 500;

/** A CDR that the receiver has not confirmed. */
export interface QueuedCdr extends CdrCopy {
  readonly key: KindKey;
  readonly isAnswered: boolean;
  /** It has come with its shard. */
  readonly isTakenOver: boolean;
  /** The last epoch whose owner has got it from this pod. */
  sharedIn?: number;
  /** It was in its shard when a handover began. */
  isHandedOver?: boolean;
  draftTimer?: TimerEntry;
}

export interface CdrQueueParts extends CdrDeliveryParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly records: RecordKinds;
  readonly shards: ShardTable;
}

/**
 * Keeps each CDR as a record of a shard until the receiver has confirmed it (protocol §6). Any pod that has one delivers it, with or without
 * a lease, since a repeat does no harm.
 */
export class CdrQueue implements RecordKind {
  readonly keyPrefix: string = CDR_PREFIX;
  readonly delivery: CdrDelivery<QueuedCdr>;
  readonly #parts: CdrQueueParts;
  readonly #cdrs = new Map<string, QueuedCdr>();
  /** Those whose shard is another pod's. */
  readonly #foreign = new Set<QueuedCdr>();
  readonly #sharing: RepeatedTask;
  #bytes = 0;

  constructor(parts: CdrQueueParts) {
    const { mesh, records, runtime } = parts;
    this.#parts = parts;
    this.delivery = new CdrDelivery(parts, this.#end.bind(this));
    this.#sharing = new RepeatedTask(runtime.wheel, SHARE_MS, () => this.share());
    records.register(this);
    // What was sent to a pod may have been lost with its stream.
    mesh.onAlive(() => {
      for (const cdr of this.#foreign) cdr.sharedIn = 0;
    });
    runtime.metrics.onScrape(() => {
      runtime.metrics.cdrsWaiting.set(this.size);
      runtime.metrics.cdrBufferRatio.set(this.#bytes / this.#maxBytes);
    });
  }

  get size(): number {
    return this.#cdrs.size;
  }

  /** Whether the CDRs in this pod's shards would be lost if it stopped without a successor: the disk of a managed pod goes with it. */
  get needsSuccessor(): boolean {
    const { managed, replication } = this.#parts.config;
    return (
      this.delivery.hasReceiver &&
      this.size > this.#foreign.size &&
      (managed || replication.saveToDisk === false)
    );
  }

  /** The CDRs of other pods' shards that no living owner has got. */
  get unshared(): QueuedCdr[] {
    const { mesh } = this.#parts;
    return [...this.#foreign].filter(({ shard, sharedIn }) => {
      const { epoch, pod = '' } = mesh.ownerOf(shard) ?? {};
      return sharedIn !== epoch || !mesh.isAlive(pod);
    });
  }

  /** Whether a CDR waits here that no former owner of its shard has had. */
  hasMade(key: string): boolean {
    return this.#cdrs.get(key)?.isTakenOver === false;
  }

  /** Queues the line of a CDR, in the place of its draft. `id` is its field `cdr`. */
  add(shard: string, id: string, line: string): void {
    if (!this.delivery.hasReceiver) return;
    const key = this.#keyOf(shard, id, revisionIn(line));
    const draft = this.#cdrs.get(this.#keyOf(shard, id, 'draft'));
    if (draft && this.#isNew(shard, key)) this.delivery.add(this.#create(shard, key, line));
    else this.#queue(shard, key, line);
    if (draft) this.#end(draft);
  }

  /** Queues the CDR of a call without a shard. Anyone can cause those, so they leave half of the buffer to calls that had a target. */
  addRefusal(id: string, line: string): void {
    const { mesh, shards } = this.#parts;
    if (2 * this.#bytes >= this.#maxBytes)
      this.delivery.dropped.add('cdr.buffer is half full, and the call was refused', {
        count: 1,
        answered: 0,
      });
    else this.add(mesh.takenOverShards()[0] ?? shards.all[0] ?? '', id, line);
  }

  /** Gives the standbys a CDR for the case that this pod dies before it has the complete one. */
  addDraft(shard: string, id: string, line: string): void {
    const key = this.#keyOf(shard, id, 'draft');
    if (!this.#isNew(shard, key) || !this.#findRoom(line)) return;
    const cdr = this.#create(shard, key, line);
    cdr.draftTimer = this.#parts.wheel.set(DRAFT_MS, this.delivery.add.bind(this.delivery, cdr));
  }

  read(_shard: string, key: KindKey): Uint8Array | undefined {
    return this.#cdrs.get(key)?.bytes;
  }

  /** The buffer is no limit here, because the copy has its memory already. */
  takeOver(shard: string, { bytes, key }: KindRecord): void {
    if (this.#cdrs.has(key) || !decodeCdr(bytes)) return;
    // A view would keep a whole chunk of the stream in memory.
    const cdr = {
      key: flat(key),
      shard,
      bytes: bytes.length < bytes.buffer.byteLength ? new Uint8Array(bytes) : bytes,
      isAnswered: isOfAnsweredCall(bytes),
      isTakenOver: true,
    };
    this.#keep(cdr);
    this.delivery.add(cdr);
  }

  adopt(bytes: Uint8Array): void {
    const given = decodeCdr(bytes);
    if (given) this.#queue(flat(given.shard), flat(given.key), given.line);
  }

  ended(_shard: string, key: KindKey): void {
    const cdr = this.#cdrs.get(key);
    if (cdr) this.#forget(cdr);
  }

  paused(shard: string): void {
    for (const cdr of this.#cdrs.values())
      if (cdr.shard === shard) cdr.isHandedOver = !this.#foreign.has(cdr);
  }

  /** Without a handover, the next owner may lack the copies, so this pod goes on, too. */
  lost(shard: string): void {
    const { mesh, messenger } = this.#parts;
    const isIgnored = messenger.isOutdated(mesh.ownerOf(shard)?.pod ?? '', CDR_LEVEL);
    for (const cdr of this.#cdrs.values()) {
      if (cdr.shard !== shard) continue;
      if (cdr.isHandedOver === true && !isIgnored) this.#forget(cdr);
      else this.#replicate(cdr);
    }
  }

  /** Gives CDRs to the pods that own their shards; returns whether this pod still has such CDRs. */
  share(): boolean {
    const { mesh, messenger } = this.#parts;
    let left = SHARED_AT_ONCE;
    for (const cdr of this.#foreign) {
      const { bytes, key: id, shard, sharedIn } = cdr;
      const { epoch = 0, pod = '' } = mesh.ownerOf(shard) ?? {};
      if (sharedIn === epoch || !mesh.isUp(pod) || messenger.isOutdated(pod, CDR_LEVEL)) continue;
      if (left-- === 0) break;
      if (mesh.hasEnded(shard, id)) this.#forget(cdr);
      else if (pod === mesh.pod) this.#replicate(cdr);
      else if (messenger.send(pod, { kind: 'adopt', record: { shard, id, epoch, version: 1, bytes } }))
        cdr.sharedIn = epoch;
    }
    return this.#foreign.size > 0;
  }

  get #maxBytes(): number {
    return Math.min(this.#parts.config.cdr?.buffer ?? DEFAULT_BUFFER_BYTES, MEMORY_SHARES.waitingCdrs);
  }

  /** A record that has ended cannot return, so each revision is one of its own. */
  #keyOf(shard: string, id: string, revision: number | 'draft'): KindKey {
    return flat(`${this.keyPrefix}${shard}:${id}:${revision}`);
  }

  #isNew(shard: string, key: KindKey): boolean {
    return !this.#cdrs.has(key) && !this.#parts.mesh.hasEnded(shard, key);
  }

  #queue(shard: string, key: KindKey, line: string): void {
    if (!this.#isNew(shard, key)) return;
    if (this.#findRoom(line)) this.delivery.add(this.#create(shard, key, line));
    else this.delivery.dropped.add('cdr.buffer is full', countOf([{ isAnswered: isOfAnsweredCall(line) }]));
  }

  /** After a takeover, the buffer may be far more than full. A CDR then displaces only as much as it takes. */
  #findRoom(line: string): boolean {
    const limit = Math.max(this.#maxBytes, this.#bytes - Buffer.byteLength(line) - ENTRY_BYTES);
    while (this.#bytes >= limit) if (!this.delivery.makeRoom(isOfAnsweredCall(line))) return false;
    return true;
  }

  #create(shard: string, key: KindKey, line: string): QueuedCdr {
    const bytes = encodeCdr({ key, shard, line });
    const cdr = { key, shard, bytes, isAnswered: isOfAnsweredCall(line), isTakenOver: false };
    this.#keep(cdr);
    this.#replicate(cdr);
    return cdr;
  }

  #replicate(cdr: QueuedCdr): void {
    if (this.#parts.mesh.put(cdr.shard, cdr.key, 1, false) === undefined) {
      this.#foreign.add(cdr);
      this.#sharing.wake();
    } else this.#foreign.delete(cdr);
  }

  #keep(cdr: QueuedCdr): void {
    this.#cdrs.set(cdr.key, cdr);
    this.#bytes += cdr.bytes.length + ENTRY_BYTES;
  }

  /** The shard may have left and returned while the CDR was on its way, so the key decides. */
  #end({ key, shard }: QueuedCdr): void {
    this.#parts.mesh.end(shard, key);
    this.ended(shard, key);
  }

  #forget(cdr: QueuedCdr): void {
    if (cdr.draftTimer) this.#parts.wheel.clear(cdr.draftTimer);
    this.#cdrs.delete(cdr.key);
    this.#foreign.delete(cdr);
    this.delivery.delete(cdr);
    this.#bytes -= cdr.bytes.length + ENTRY_BYTES;
  }
}
