import type { LegIndex } from '../../../dialog/record/record.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { RehomeEffect } from '../../../policy/rehoming/index.ts';
import type { TakeoverReport } from '../../../schema/reports/control.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { RehomeObserver } from '../../calls/rehoming/rehome-observer.ts';

/** How many takeovers are kept: as many as a pod can have shards, so that none is missed between two reports. */
const MAX_TAKEOVERS = 1_024;

/** Which shard was taken over, from whom, and why. */
export interface TakeoverCause {
  shard: string;
  epoch: number;
  claim: TakeoverReport['claim'];
  from: string;
  why: string;
  /** Whether the pod `from` runs a later process by now. */
  restarted?: boolean | undefined;
  /** Whether its records came from disk. */
  restored?: boolean | undefined;
}

/** How far the takeover of one shard has come. Writes it to log and metrics. */
export class TakeoverProgress implements RehomeObserver {
  /** The takeover and its reason, for the trace of each call. */
  readonly text: string;
  /** Called when nothing is left to do. */
  finished: () => void = () => undefined;
  readonly #runtime: Runtime;
  readonly #cause: TakeoverCause;
  readonly #startedMs: number;
  readonly #startedAtMs: number;
  /** Calls that are not settled, except those that keep their old home for now. */
  #open = 0;
  readonly #kept = new Set<Call>();
  #dialogs = 0;
  #rehomed = 0;
  #lost = 0;
  #hasSentRequest = false;
  #hasBegun = false;
  #durationMs: number | undefined;

  constructor(runtime: Runtime, cause: TakeoverCause) {
    this.#runtime = runtime;
    this.#cause = cause;
    const from = cause.from === '' ? '' : ` from ${podNameOf(cause.from)}`;
    const why = cause.claim === 'handover' ? 'a planned handover' : cause.why;
    this.text = `takes the call over${from} in epoch ${String(cause.epoch)} of shard ${cause.shard}: ${why}`;
    this.#startedMs = runtime.monotonicMs();
    this.#startedAtMs = runtime.wallMs() + runtime.clock.offsetMs();
  }

  /** Whether all calls that came with the shard are added. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  report(): TakeoverReport {
    const { epoch, claim, from, restarted, shard, why } = this.#cause;
    return {
      shard,
      epoch,
      claim,
      from,
      why,
      startedAtMs: Math.round(this.#startedAtMs),
      dialogs: this.#dialogs,
      rehomed: this.#rehomed,
      kept: this.#kept.size,
      lost: this.#lost,
      ...(restarted !== undefined && { restarted }),
      ...(this.#cause.restored === true && { restored: true }),
      ...(this.#durationMs !== undefined && { durationMs: this.#durationMs }),
    };
  }

  /** Adds a call that may have to be re-homed. */
  add(): void {
    this.#dialogs++;
    this.#open++;
  }

  /** Notes that all calls that came with the shard have been added. */
  begun(): void {
    this.#hasBegun = true;
    this.#runtime.log.info('took over shard', { ...logFieldsOf(this.#cause), dialogs: this.#dialogs });
    this.#finishIfDone();
  }

  requestSent(): void {
    if (this.#hasSentRequest) return;
    this.#hasSentRequest = true;
    const seconds = (this.#runtime.monotonicMs() - this.#startedMs) / 1000;
    this.#runtime.metrics.failoverSeconds.observe({ stage: 'first_request' }, seconds);
  }

  leg(call: Call, effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    const { log, metrics } = this.#runtime;
    const cause = this.#cause.claim;
    if (effect.type === 'home') {
      metrics.countLegHome(cause);
      return;
    }
    const { state, status } = effect.rehomeResult;
    metrics.rehomes.inc({ result: state, cause });
    metrics.refusedLegs.inc({ status: String(status) });
    log.warn('re-homing a leg failed; retrying later', {
      ...fieldsOf(call, effect.leg),
      status,
      why: effect.reason,
    });
    this.#keep(call);
  }

  leftAlone(call: Call): void {
    this.#keep(call);
  }

  ended(call: Call, { leg, reason, status }: RehomeEffect & { type: 'ended' }): void {
    const { log, metrics } = this.#runtime;
    this.#lost++;
    metrics.rehomes.inc({ result: 'ended', cause: this.#cause.claim });
    log.warn('call lost while re-homing it', { ...fieldsOf(call, leg), status, why: reason });
    this.#settle(call);
  }

  settled(call: Call, result: 'rehomed' | 'stopped'): void {
    if (result === 'rehomed') this.#rehomed++;
    this.#settle(call);
  }

  /** Counts a call as kept at its old home. The takeover does not wait for it, since its leg is retried much later. */
  #keep(call: Call): void {
    if (this.#kept.has(call)) return;
    this.#kept.add(call);
    this.#open--;
    this.#finishIfDone();
  }

  #settle(call: Call): void {
    if (!this.#kept.delete(call)) this.#open--;
    this.#finishIfDone();
  }

  #finishIfDone(): void {
    if (!this.#hasBegun || this.#open > 0 || this.#durationMs !== undefined) return;
    this.#durationMs = Math.round(this.#runtime.monotonicMs() - this.#startedMs);
    if (this.#dialogs > 0) {
      this.#runtime.metrics.failoverSeconds.observe({ stage: 'last_answer' }, this.#durationMs / 1000);
      this.#runtime.log.info('re-homed shard', {
        ...logFieldsOf(this.#cause),
        dialogs: this.#dialogs,
        rehomed: this.#rehomed,
        lost: this.#lost,
        kept: this.#kept.size,
        durationMs: this.#durationMs,
      });
    }
    this.finished();
  }
}

/** The newest takeovers of this pod. */
export class TakeoverHistory {
  readonly #takeovers: TakeoverProgress[] = [];
  readonly #changed: () => void;

  /** `changed` is called when a takeover begins or is finished. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  add(takeover: TakeoverProgress): void {
    this.#takeovers.push(takeover);
    if (this.#takeovers.length > MAX_TAKEOVERS) this.#takeovers.shift();
    takeover.finished = this.#changed;
    this.#changed();
  }

  /** Oldest first. */
  reports(): TakeoverReport[] {
    return this.#takeovers.map((takeover) => takeover.report());
  }
}

function fieldsOf({ record }: Call, leg: LegIndex): Record<string, unknown> {
  const { id, shard, epoch, legs } = record;
  const side = leg === 0 ? 'caller' : 'callee';
  return { dialog: publicPartOf(id), callId: legs[0].callId, shard, epoch, leg: side };
}

/** The log names the kind of claim `reason`. */
function logFieldsOf({ claim, ...others }: TakeoverCause): Record<string, unknown> {
  return { ...others, reason: claim };
}
