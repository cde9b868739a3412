import type { DialogRecord } from '../../../dialog/record/record.ts';
import { encodeRecord } from '../../../dialog/record/snapshot.ts';
import { LONGEST_OUTAGE_MS } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { CarriedReports } from './carried-reports.ts';

const STEP_MS = 20;
/** Limits the reports to 5,000 a second. */
const REPORTS_PER_STEP = 100;
/** A report is repeated after this time, in ms. */
const REPEAT_MS = 1_000;

interface Report {
  readonly call: Call;
  /** The record to report. It is kept here, since the call gets another record if its shard returns. */
  readonly record: DialogRecord;
  readonly mayHaveEnded: boolean;
  readonly untilMs: number;
  dueMs: number;
}

export interface CarriedCallParts {
  readonly calls: Calls;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  /** Takes a report for a shard that has come back to this pod. */
  readonly take: CarriedReports['take'];
}

/**
 * Reports the calls that this pod has carried during a network partition to the owner of their shard, until the owner
 * confirms each (protocol §11). Replication cannot do this: the mesh lets the higher epoch win, and drops records that
 * were out of touch for minutes.
 */
export class CarriedCalls {
  readonly #runtime: Runtime;
  readonly #parts: CarriedCallParts;
  /** By id, in the order in which they are due. */
  readonly #reports = new Map<string, Report>();
  readonly #steps: RepeatedTask;

  constructor(runtime: Runtime, parts: CarriedCallParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#steps = new RepeatedTask(runtime.wheel, STEP_MS, () => this.#step());
  }

  /** Starts to report the calls of a shard that this pod has lost without handing it over. */
  lost(shard: string, calls: readonly Call[]): void {
    const { mesh, siteReach } = this.#parts;
    if (!siteReach.hasOutage && siteReach.isNear(mesh.ownerOf(shard)?.pod ?? '')) return;
    const nowMs = this.#runtime.monotonicMs();
    for (const call of calls) {
      const { phase, record } = call;
      if ((phase.name !== 'up' && phase.name !== 'ending') || this.#parts.calls.isLeftAlone(call)) continue;
      const mayHaveEnded = siteReach.mayHaveEnded(record);
      this.#reports.set(record.id, {
        call,
        record,
        mayHaveEnded,
        untilMs: nowMs + LONGEST_OUTAGE_MS,
        dueMs: nowMs,
      });
    }
    this.#steps.wake();
  }

  /** Stops reporting a call, since the owner has dealt with its report. */
  confirmed(id: string): void {
    this.#reports.delete(id);
  }

  #step(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    let left = REPORTS_PER_STEP;
    for (const [id, report] of this.#reports) {
      if (report.dueMs > nowMs || left-- === 0) break;
      this.#reports.delete(id);
      report.dueMs = nowMs + REPEAT_MS;
      if (nowMs >= report.untilMs) continue;
      this.#reports.set(id, report);
      this.#send(report);
    }
    return this.#reports.size > 0;
  }

  #send({ call, mayHaveEnded, record }: Report): void {
    const { mesh, messenger, take } = this.#parts;
    // A call that was hung up needs no report: its CDR tells the owner of the end.
    if (record.state === 'ended' && record.hangUp) this.confirmed(record.id);
    const isFinishing = call.phase.name === 'finishing' && call.transactions.bytes > 0;
    const owner = mesh.ownerOf(record.shard)?.pod ?? '';
    if (isFinishing || !this.#reports.has(record.id) || !mesh.isUp(owner)) return;
    const bytes = encodeRecord({ ...record, state: 'confirmed' });
    if (owner === mesh.pod) take(bytes, mayHaveEnded, this.confirmed.bind(this));
    else messenger.send(owner, { kind: 'carried', record: bytes, mayHaveEnded });
  }
}
