import { hasOwnExchange, hasReplacedServer, mergeCarried } from '../../../dialog/record/carried-record.ts';
import { skipLostMove } from '../../../dialog/messages/epoch-cseq.ts';
import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import { decodeRecord } from '../../../dialog/record/snapshot.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { CallTakeover } from './call-takeover.ts';
import type { OwnerChanges } from './owner-changes.ts';

export interface CarriedReportParts {
  readonly calls: Calls;
  readonly callTakeover: CallTakeover;
  readonly closer: CallCloser;
  readonly mesh: MeshView;
  readonly owners: OwnerChanges;
  readonly siteReach: SiteReach;
  readonly legService: LegService;
  readonly writer: CallWriter;
}

/** Takes the records of calls that a former owner has carried during a network partition (protocol §11). */
export class CarriedReports {
  readonly #runtime: Runtime;
  readonly #parts: CarriedReportParts;

  constructor(runtime: Runtime, parts: CarriedReportParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /**
   * Handles one report. Calls `confirm` with the id of the call, unless the report has to be repeated. With
   * `mayHaveEnded`, a call that is unknown here counts as ended.
   */
  take(bytes: Uint8Array, mayHaveEnded: boolean, confirm: (id: string) => void): void {
    const { calls, mesh } = this.#parts;
    const carried = decodeRecord(bytes);
    if (!carried || !mesh.isReady(carried.shard) || !mesh.mayAct(carried.shard)) return;
    const call = calls.get(carried.id);
    if (call && this.#mustWait(call, carried)) return;
    if (call?.phase.name === 'up') this.#merge(call, carried);
    else if (!call && mesh.hasEnded(carried.shard, carried.id)) this.#endConfined(carried);
    else if (!call && !mayHaveEnded) this.#add(carried, bytes);
    confirm(carried.id);
  }

  #mustWait(call: Call, carried: DialogRecord): boolean {
    return !call.isFreeFor('merge') || (call.phase.name === 'up' && hasOwnExchange(call.record, carried));
  }

  #add(carried: DialogRecord, bytes: Uint8Array): void {
    const { calls, owners } = this.#parts;
    const { epoch, hangUp, id, shard, version } = carried;
    owners.received({ shard, id, epoch, version, bytes });
    const call = calls.get(id);
    if (call && hangUp) this.#parts.closer.finishHangUp(call, hangUp);
  }

  #merge(call: Call, carried: EditableRecord): void {
    const { callTakeover } = this.#parts;
    const { record, takenFrom } = call;
    const { hangUp } = carried;
    if (hangUp && !hasReplacedServer(record, carried, hangUp.by)) {
      // The BYE must go to the server that has the call.
      this.#parts.writer.change(call, (own) => (own.legs = mergeCarried(own, carried).legs), 'local');
      this.#runtime.clock.adopt(carried);
      this.#parts.closer.finishHangUp(call, hangUp);
    } else if (takenFrom?.epoch !== carried.epoch || takenFrom.version !== carried.version) {
      this.#runtime.clock.adopt(carried);
      const merged = this.#parts.writer.edit(call, (own) => {
        this.#runtime.clock.adopt(own);
        return mergeCarried(own, carried);
      });
      callTakeover.renew(call, merged, carried);
    }
  }

  /** For a call that has ended here, sends BYE to the endpoints that no BYE could reach during the partition. */
  #endConfined(carried: EditableRecord): void {
    const { mesh, legService, siteReach } = this.#parts;
    const epoch = mesh.ownerOf(carried.shard)?.epoch ?? carried.epoch;
    for (const leg of BOTH_LEGS) {
      // Skips ahead in CSeq, since the numbers that this pod has used were forgotten with the call.
      skipLostMove(carried.legs[leg]);
      if (carried.hangUp?.by !== leg && siteReach.isConfined(carried.legs[leg]))
        legService.hangUp({ ...carried, epoch }, leg);
    }
  }
}
