import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import { decodeRecord } from '../../../dialog/record/snapshot.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { isBehind, type MovedCalls } from '../takeover/moved-calls.ts';
import type { OwnerChanges } from '../takeover/owner-changes.ts';

export interface MoveNoticeParts {
  readonly closer: CallCloser;
  readonly mesh: MeshView;
  readonly moved: MovedCalls;
  readonly owners: OwnerChanges;
}

/** Handles the notices that the owners of two shards exchange about a call that has moved between them (protocol §5). */
export class MoveNotices {
  readonly #parts: MoveNoticeParts;

  constructor(parts: MoveNoticeParts) {
    this.#parts = parts;
  }

  /** Another pod says that a call has left `shard`, and where it is. This pod owns one of the two shards, or both. */
  learn(shard: string, bytes: Uint8Array): void {
    const record = decodeRecord(bytes);
    if (record?.state === 'ended') {
      this.#end(shard, record);
    } else if (record) {
      this.#learnDeparture(shard, record, bytes);
      this.#learnArrival(shard, record, bytes);
    }
  }

  #learnDeparture(shard: string, record: EditableRecord, bytes: Uint8Array): void {
    const { mesh, moved, owners } = this.#parts;
    const { id, version } = record;
    const known = moved.departureOf(shard, id);
    if (!mesh.isReady(shard)) {
      // The takeover of the shard finds this copy, even if all others are of the time before the move.
      const epoch = mesh.ownerOf(shard)?.epoch ?? 0;
      if (mesh.owns(shard)) owners.received({ shard, id, epoch, version, bytes });
    } else if (!known?.hasLeft || isBehind(known.record, record)) {
      moved.leave(shard, record, 0);
    }
  }

  #learnArrival(former: string, record: DialogRecord, bytes: Uint8Array): void {
    const { mesh, moved, owners } = this.#parts;
    const { epoch, id, shard, version } = record;
    if (!mesh.owns(shard) || moved.isActing(record)) return;
    owners.received({ shard, id, epoch, version, bytes });
    const isOver = mesh.isReady(shard) && !moved.isActing(record) && !moved.departureOf(shard, id);
    if (isOver) moved.tell(former, former, { ...record, state: 'ended' });
  }

  #end(shard: string, record: DialogRecord): void {
    const { closer, moved } = this.#parts;
    if (moved.departureOf(shard, record.id)?.hasLeft !== true) return;
    closer.endCopies(shard, record);
    moved.ended(shard, record.id);
  }
}
