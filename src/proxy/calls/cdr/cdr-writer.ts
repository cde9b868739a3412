import type { DialogRecord } from '../../../dialog/record.ts';
import type { ProxyConfig } from '../../../schema/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Peers } from '../../cluster/peers.ts';
import { cdrLine, cdrOfCall, type CallEnd } from './cdr.ts';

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

/** Dependencies of `CdrWriter`. */
export interface CdrWriterParts {
  readonly config: Pick<ProxyConfig, 'cluster'>;
  readonly mesh: MeshView;
  readonly peers: Peers;
}

/**
 * Writes the CDRs of calls. The pod that sees the end of an answered call makes the CDR, and the owner of the shard writes
 * it. So a former owner writes none, even if it does not know yet that it was superseded.
 */
export class CdrWriter {
  readonly #runtime: Runtime;
  readonly #parts: CdrWriterParts;
  /** CDRs that wait for the lease or a connection to the owner, and until when, in ms of the monotonic clock. */
  readonly #waiting = new Map<AnsweredCdr, number>();
  /** Calls that this pod took over and ended itself. Their former owners may report the end, too. */
  readonly #written = new Set<string>();

  constructor(runtime: Runtime, parts: CdrWriterParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** A call ended without an answer. No other pod knows of it. */
  unanswered(record: DialogRecord, end: CallEnd): void {
    this.#runtime.writeLine(this.#lineOf(record, end));
  }

  /** An answered call ended on this pod. */
  answered(record: DialogRecord, end: CallEnd): void {
    const { formerPods, id, shard } = record;
    if (formerPods.length > 0) this.#remember(id);
    const cdr = { shard, id, line: this.#lineOf(record, end) };
    if (!this.#settle(cdr)) this.#wait(cdr);
  }

  /** An answered call of this pod's shard ended on another pod. */
  received(cdr: AnsweredCdr): void {
    if (this.#written.has(cdr.id)) return;
    // Two pods that disagree on the owner must not send the CDR back and forth without a pause.
    if (this.#parts.mesh.mayAct(cdr.shard)) this.#runtime.writeLine(cdr.line);
    else this.#wait(cdr);
  }

  /** Writes all CDRs that wait, because the process ends. */
  flush(): void {
    for (const { line } of this.#waiting.keys()) this.#runtime.writeLine(line);
    this.#waiting.clear();
  }

  #lineOf(record: DialogRecord, end: CallEnd): string {
    const { config, mesh } = this.#parts;
    const { clock, wallMs } = this.#runtime;
    clock.adopt(record);
    const context = { cluster: config.cluster, pod: mesh.pod, nowMs: wallMs(), offsetMs: clock.offsetMs() };
    return cdrLine(cdrOfCall(record, end, context));
  }

  /** Writes the CDR or gives it to the owner of the shard; false if neither is possible now. */
  #settle(cdr: AnsweredCdr): boolean {
    const { mesh, peers } = this.#parts;
    const owner = mesh.ownerOf(cdr.shard)?.pod;
    if (owner !== undefined && owner !== mesh.pod) return peers.send(owner, { kind: 'ended', ...cdr });
    if (!mesh.mayAct(cdr.shard)) return false;
    this.#runtime.writeLine(cdr.line);
    return true;
  }

  #wait(cdr: AnsweredCdr): void {
    if (this.#waiting.size >= MAX_WAITING) {
      this.#runtime.writeLine(cdr.line);
      return;
    }
    if (this.#waiting.size === 0) this.#retryLater();
    this.#waiting.set(cdr, this.#runtime.monotonicMs() + MAX_WAIT_MS);
  }

  #retryLater(): void {
    this.#runtime.wheel.set(RETRY_MS, () => {
      const nowMs = this.#runtime.monotonicMs();
      for (const [cdr, untilMs] of this.#waiting) {
        const isSettled = this.#settle(cdr);
        if (!isSettled && nowMs < untilMs) continue;
        if (!isSettled) this.#runtime.writeLine(cdr.line);
        this.#waiting.delete(cdr);
      }
      if (this.#waiting.size > 0) this.#retryLater();
    });
  }

  #remember(id: string): void {
    const [oldest] = this.#written;
    if (oldest !== undefined && this.#written.size >= MAX_REMEMBERED) this.#written.delete(oldest);
    this.#written.add(id);
  }
}
