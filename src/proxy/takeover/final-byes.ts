import type { LegIndex } from '../../dialog/record.ts';
import { Pacing } from '../../rehoming/index.ts';
import { formatReason } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { InboundLayer } from '../inbound/layer.ts';

/** How soon a BYE that may not leave yet is tried again, in ms. */
const RETRY_MS = 100;

/** Why a call ends whose endpoints did nothing (RFC 3326). */
const REASON = formatReason({ protocol: 'SIP', cause: 503, text: 'Service Unavailable' });

type Turn = Parameters<Pacing['queue']>[0];

/** Sends BYE to both sides of calls that no pod can continue, at the pace of re-homing. */
export class FinalByes {
  readonly #runtime: Runtime;
  readonly #parts: InboundLayer;
  readonly #pacing: Pacing;
  /** Calls that are not over, with the number of sides that have not answered. */
  readonly #open = new Map<Call, number>();
  readonly #begun = new Set<Call>();
  #progressMs: number;

  constructor(runtime: Runtime, parts: InboundLayer) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#pacing = new Pacing(parts.rehoming.pace, runtime.monotonicMs());
    this.#progressMs = runtime.monotonicMs();
  }

  /** The number of calls that are not over. */
  get left(): number {
    return this.#open.size;
  }

  /** When a BYE was last sent or answered, in ms of the monotonic clock. */
  get progressMs(): number {
    return this.#progressMs;
  }

  add(call: Call): void {
    const nowMs = this.#runtime.monotonicMs();
    this.#progressMs = nowMs;
    this.#open.set(call, call.record.legs.length);
    for (const leg of [0, 1] as const) this.#queue(call, leg, nowMs);
  }

  /** Sends the BYEs whose turn it is; to be called repeatedly. */
  step(): void {
    for (const turn of this.#pacing.take(this.#runtime.monotonicMs())) this.#send(turn);
    for (const call of this.#open.keys())
      if (this.#parts.calls.get(call.record.id) !== call) this.#open.delete(call);
  }

  #queue(call: Call, leg: LegIndex, notBeforeMs: number): void {
    const { id, legs } = call.record;
    this.#pacing.queue({ id, leg, peer: legs[leg].peer, notBeforeMs, dueAtMs: 0 });
  }

  #send({ id, leg, peer }: Turn): void {
    const { calls, mesh, rehoming, replicator, requests } = this.#parts;
    const nowMs = this.#runtime.monotonicMs();
    const call = calls.get(id);
    if (call === undefined || !mesh.owns(call.record.shard)) {
      this.#pacing.release(peer);
      if (call && !this.#begun.has(call)) this.#open.delete(call);
      return;
    }
    if (!mesh.mayAct(call.record.shard) || !replicator.prepareCSeq(call, leg)) {
      this.#pacing.release(peer);
      this.#queue(call, leg, nowMs + RETRY_MS);
      return;
    }
    if (!this.#begun.has(call)) {
      this.#begun.add(call);
      rehoming.stop(call);
      call.enter({ name: 'ending' });
    }
    this.#progressMs = nowMs;
    requests.hangUp(call.record, leg, {
      reasons: [REASON],
      done: () => {
        this.#pacing.release(peer);
        this.#answered(call);
      },
    });
    replicator.replicate(call, false);
  }

  #answered(call: Call): void {
    this.#progressMs = this.#runtime.monotonicMs();
    const sides = (this.#open.get(call) ?? 1) - 1;
    this.#open.set(call, sides);
    if (sides > 0) return;
    this.#open.delete(call);
    this.#parts.closer.close(call, 'shutdown', REASON);
  }
}
