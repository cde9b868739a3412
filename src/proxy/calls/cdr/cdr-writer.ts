import type { DialogRecord } from '../../../dialog/record.ts';
import { LONGEST_OUTAGE_MS, type Owner } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MediaLayer } from '../../media/layer.ts';
import { endText } from './end-text.ts';
import { cdrLine, cdrOfCall, type CallEnd } from './cdr.ts';
import type { RecentCdrs } from './recent-cdrs.ts';

/** How long a CDR waits until its pod knows who owns the shard, in ms. */
const MAX_WAIT_MS = 60_000;
const RETRY_MS = 500;
/** Beyond this number, CDRs are written without waiting. */
const MAX_WAITING = 10_000;
/** Number of calls taken over from other pods of which this one remembers that it has written the CDR. */
const MAX_REMEMBERED = 10_000;

/** The CDR of an answered call, on its way to the owner of the shard. */
export interface AnsweredCdr {
  readonly shard: string;
  /** Id of the dialog. */
  readonly id: string;
  /** The CDR as a line. */
  readonly line: string;
}

interface WaitingCdr {
  readonly cdr: AnsweredCdr;
  /** In ms of the monotonic clock. */
  readonly untilMs: number;
  /** The process that has got the CDR, and may have written it before it stalled. */
  sentTo: Owner | undefined;
}

/** Dependencies of `CdrWriter`. */
export interface CdrWriterParts extends MediaLayer {
  readonly recentCdrs: RecentCdrs;
}

/**
 * Writes the CDRs of calls. The pod that sees the end of an answered call makes the CDR, and the owner of the shard writes
 * it. So a former owner writes none, even if it does not know yet that it was superseded.
 */
export class CdrWriter {
  readonly #runtime: Runtime;
  readonly #parts: CdrWriterParts;
  /** CDRs that wait for the lease, or until the owner has written them, by id. */
  readonly #waiting = new Map<string, WaitingCdr>();
  /** Calls with a CDR that other pods had to do with, and may report again. */
  readonly #written = new RecentIds(MAX_REMEMBERED);
  readonly #retries: RepeatedTask;

  constructor(runtime: Runtime, parts: CdrWriterParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#retries = new RepeatedTask(runtime.wheel, RETRY_MS, () => this.#retry());
  }

  /** A call ended without an answer. No other pod knows of it. */
  unanswered(record: DialogRecord, end: CallEnd): void {
    this.#noteEnd(record, end);
    this.#parts.recentCdrs.write(this.#lineOf(record, end));
  }

  /** An answered call ended on this pod. */
  answered(record: DialogRecord, end: CallEnd): void {
    const { formerPods, id, shard } = record;
    this.#noteEnd(record, end);
    const cdr = { shard, id, line: this.#lineOf(record, end) };
    if (formerPods.length === 0 && this.#parts.mesh.mayAct(shard)) this.#parts.recentCdrs.write(cdr.line);
    else this.#wait(cdr, this.#parts.ways.mayBeTakenOver(record));
  }

  /** An answered call of this pod's shard ended on the pod `from`, which repeats that until it is told that the CDR is written. */
  received(from: string, cdr: AnsweredCdr): void {
    const { mesh, peers } = this.#parts;
    if (mesh.mayAct(cdr.shard)) this.#write(cdr);
    const isWritten = this.#written.has(cdr.id);
    if (peers.isOutdated(from) && !isWritten) this.#wait(cdr);
    else if (!peers.isOutdated(from) && (isWritten || !mesh.owns(cdr.shard)))
      peers.send(from, { kind: 'written', id: cdr.id, isRefused: !isWritten });
  }

  /** Another pod has written the CDR of a call, or refuses it because it does not own the shard. */
  answeredBy(pod: string, id: string, isRefused: boolean): void {
    const waiting = this.#waiting.get(id);
    if (isRefused && waiting?.sentTo?.pod === pod) waiting.sentTo = undefined;
    if (!isRefused && this.#waiting.delete(id)) this.#written.add(id);
  }

  /** Writes all CDRs that wait, because the process ends. */
  flush(): void {
    for (const { cdr } of this.#waiting.values()) this.#write(cdr);
    this.#waiting.clear();
  }

  #noteEnd(record: DialogRecord, end: CallEnd): void {
    const { clock, decisions, wallMs } = this.#runtime;
    clock.adopt(record);
    decisions.aboutCall(record, 'ended', endText(record, end, wallMs()));
  }

  #lineOf(record: DialogRecord, end: CallEnd): string {
    const { config, mesh } = this.#parts;
    const { clock, wallMs } = this.#runtime;
    clock.adopt(record);
    const context = { cluster: config.cluster, pod: mesh.pod, nowMs: wallMs(), offsetMs: clock.offsetMs() };
    return cdrLine(cdrOfCall(record, end, context));
  }

  /** Writes the CDR or gives it to the owner of the shard; returns whether nothing is left to do. */
  #settle(waiting: WaitingCdr): boolean {
    const { mesh, peers, stalled } = this.#parts;
    const { cdr, sentTo } = waiting;
    const owner = sentTo && stalled.isThere(sentTo) ? sentTo : mesh.ownerOf(cdr.shard);
    if (owner !== undefined && owner.pod !== mesh.pod) {
      if (!peers.send(owner.pod, { kind: 'ended', ...cdr })) return false;
      waiting.sentTo = owner;
      return peers.isOutdated(owner.pod);
    }
    if (!mesh.mayAct(cdr.shard)) return false;
    this.#write(cdr);
    return true;
  }

  #write({ id, line }: AnsweredCdr): void {
    if (this.#written.has(id)) return;
    this.#written.add(id);
    this.#parts.recentCdrs.write(line);
  }

  /** `isCutOff`: a pod beyond a network partition may write a CDR, too, and must learn of the end however long the cut lasts. Only calls from before it wait like that. */
  #wait(cdr: AnsweredCdr, isCutOff = false): void {
    const untilMs = this.#runtime.monotonicMs() + (isCutOff ? LONGEST_OUTAGE_MS : MAX_WAIT_MS);
    const waiting = { cdr, untilMs, sentTo: undefined };
    if (this.#waiting.has(cdr.id) || this.#settle(waiting)) return;
    if (this.#waiting.size >= MAX_WAITING && !isCutOff) this.#write(cdr);
    else this.#waiting.set(cdr.id, waiting);
    this.#retries.wake();
  }

  /** Returns whether CDRs are left. */
  #retry(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    for (const [id, waiting] of this.#waiting) {
      const isSettled = this.#settle(waiting);
      if (!isSettled && nowMs < waiting.untilMs) continue;
      if (!isSettled) this.#write(waiting.cdr);
      this.#waiting.delete(id);
    }
    return this.#waiting.size > 0;
  }
}
