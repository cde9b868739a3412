import { encodeRecord } from '../../../dialog/record/snapshot.ts';
import type { ReplicatedRecord } from '../../../mesh/protocol/index.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RecordKind, RecordKinds } from '../../cluster/record-kinds.ts';
import type { CallRelease } from './call-release.ts';
import type { CallTakeover } from './call-takeover.ts';
import type { CarriedCalls } from './carried-calls.ts';
import type { MovedCalls } from './moved-calls.ts';

export interface CallRecordParts {
  readonly callRelease: CallRelease;
  readonly calls: Calls;
  readonly callTakeover: CallTakeover;
  readonly carried: CarriedCalls;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly records: RecordKinds;
}

/** Answered calls and subscriptions as a kind of record. Their keys are their tokens, which have no prefix. */
export class CallRecords implements RecordKind {
  readonly keyPrefix: string = '';
  readonly #parts: CallRecordParts;
  /** The epoch in which each shard was last handed over. */
  readonly #handedOver = new Map<string, number>();

  constructor(parts: CallRecordParts) {
    this.#parts = parts;
    parts.records.register(this);
  }

  read(shard: string, id: string): Uint8Array | undefined {
    const call = this.#parts.calls.get(id);
    return this.#parts.moved.read(shard, id) ?? (call && encodeRecord(call.record));
  }

  takeOver(shard: string, copy: ReplicatedRecord): void {
    this.#parts.callTakeover.takeOver(shard, copy);
  }

  ended(shard: string, id: string): void {
    this.#parts.callTakeover.ended(shard, id);
  }

  paused(shard: string): void {
    this.#handedOver.set(shard, this.#parts.mesh.ownerOf(shard)?.epoch ?? 0);
    this.#parts.callRelease.paused(shard);
  }

  lost(shard: string): void {
    const { callRelease, calls, callTakeover } = this.#parts;
    const lost = [...calls.values()].filter(
      ({ phase, record }) => record.shard === shard && phase.name !== 'ringing',
    );
    const epoch = this.#handedOver.get(shard) ?? -1;
    for (const call of lost) call.isTakenOver = call.record.epoch > epoch;
    if (lost.some(({ record }) => record.epoch > epoch)) this.#parts.carried.lost(shard, lost);
    callTakeover.forget(lost);
    callRelease.release(shard, lost);
  }
}
