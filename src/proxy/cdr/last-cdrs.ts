import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { LeavingPods } from '../cluster/leaving-pods.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { ShardTable } from '../cluster/placement.ts';
import type { PodInbox } from '../cluster/pod-inbox.ts';
import type { CdrQueue } from './cdr-queue.ts';
import { isOfAnsweredCall, type CdrCopy } from './cdr-record.ts';
import { countOf } from './dropped-cdrs.ts';

export interface LastCdrsParts {
  readonly config: ProxyConfig;
  readonly inbox: PodInbox;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
  readonly shards: ShardTable;
}

/**
 * When a pod stops, finds the undelivered CDRs that no remaining pod has, and logs whether they are on disk or lost.
 */
export class LastCdrs {
  readonly #parts: LastCdrsParts;
  readonly #queue: CdrQueue;
  /** The shards whose CDRs were counted by a pod that has stopped just before this one. */
  readonly #countedShards = new Set<string>();

  constructor(parts: LastCdrsParts, queue: CdrQueue) {
    this.#parts = parts;
    this.#queue = queue;
    parts.inbox.on('cdrsCounted', (_from, { shards }) => {
      for (const shard of shards) if (parts.shards.all.includes(shard)) this.#countedShards.add(shard);
    });
  }

  /**
   * Finds the CDRs whose last copy is on this pod, among the waiting CDRs and the `copies` that the mesh has. Other
   * pods that are stopping are told not to count them again.
   */
  find(copies: readonly CdrCopy[]): CdrCopy[] {
    const { leaving, mesh, messenger } = this.#parts;
    const shards = [...new Set([...copies, ...this.#queue.unshared].map(({ shard }) => shard))];
    const leftHere = new Set(shards.filter((shard) => this.#isLeftHere(shard)));
    const last = new Map(this.#queue.unshared.map((cdr): [string, CdrCopy] => [cdr.key, cdr]));
    for (const cdr of copies) {
      const isCounted = this.#countedShards.has(cdr.shard) && !this.#queue.hasMade(cdr.key);
      if (leftHere.has(cdr.shard) && !isCounted) last.set(cdr.key, cdr);
    }
    if (last.size > 0)
      for (const pod of mesh.alivePods())
        if (leaving.has(pod)) messenger.send(pod, { kind: 'cdrsCounted', shards: [...leftHere] });
    return [...last.values()];
  }

  /** Logs how many of the `last` CDRs stay on disk, and how many are lost. Call it after the call file is closed. */
  report(last: readonly CdrCopy[], isSaved: (cdr: CdrCopy) => boolean): void {
    const { config, mesh, runtime } = this.#parts;
    const { dropped } = this.#queue.delivery;
    // The disk of a managed pod is deleted with the pod, and a pod that was removed does not return.
    const diskStays = !config.managed && !mesh.isRemoved;
    const cdrs = last.map((cdr) => ({
      isAnswered: isOfAnsweredCall(cdr.bytes),
      isKept: diskStays && isSaved(cdr),
    }));
    const kept = countOf(cdrs.filter(({ isKept }) => isKept));
    const lost = countOf(cdrs.filter(({ isKept }) => !isKept));
    if (kept.count > 0)
      runtime.log.warn('CDRs wait on disk; start this pod again with its dataDir to deliver them', {
        code: 'CDR_ON_DISK',
        dataDir: config.dataDir,
        ...kept,
      });
    if (lost.count > 0) dropped.add('the pod stops with their last copy', lost);
    dropped.flush();
  }

  /**
   * Whether no other pod will deliver a shard's CDRs: this pod owns the shard and has no successor, or the owner is
   * dead. A living owner reports the CDRs of its shard itself.
   */
  #isLeftHere(shard: string): boolean {
    const { leaving, mesh } = this.#parts;
    if (mesh.owns(shard)) return mesh.successor(shard, (pod) => !leaving.has(pod)) === undefined;
    const owner = mesh.ownerOf(shard);
    return !owner || !mesh.isAlive(owner.pod) || mesh.bootOf(owner.pod) !== owner.boot;
  }
}
