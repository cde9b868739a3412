import { BoundedMap } from '../../../common/bounded-map.ts';
import { fnv1a } from '../../../common/fnv.ts';
import { hex32 } from '../../../common/hex.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser, Ending } from '../../calls/ending/call-closer.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import { peersOf, type Pacer, type Turn } from '../../calls/pacer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';

/**
 * The response to a ringing call that is hung up. It is not a 5xx, after which a carrier would try the call elsewhere.
 */
const DECLINE = 603;
const ENDING: Ending = {
  cause: 'hangup',
  reason: formatReason({ protocol: 'Q.850', cause: 16, text: 'Ended by the administrator' }),
};
/** How long a request also applies to calls that come to this pod, in ms. */
const STANDS_MS = 60_000;
const MAX_WANTED = 20_000;
/** How long after the death of its pod a call rings again, if its callee ignores the CANCEL and the BYE, in ms. */
const RINGS_AGAIN_MS = 5_000;
/**
 * How long a hang-up waits for an open exchange, in ms. A BYE should not overtake an answer (RFC 3261 §15), but no
 * endpoint may keep a call up by withholding its ACK.
 */
const EXCHANGE_WAIT_MS = 5_000;

/** Names a call by the caller's Call-ID and tag. The call's own id would change if it rang again after a failover. */
export function hangUpKey(record: DialogRecord): string {
  const { callId, remoteTag } = firstCallerOf(record);
  return hex32(fnv1a(callId)) + hex32(fnv1a(`${remoteTag} ${callId}`));
}

export interface HangUpsParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly pacer: Pacer;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
}

/**
 * Ends the calls that a person has named. Every pod gets the keys of all these calls, so a call is still ended if it
 * changes its owner meanwhile.
 */
export class HangUps {
  readonly #parts: HangUpsParts;
  readonly #wanted: BoundedMap<string, true>;
  #isListening = false;
  #lastDeathMs = -Infinity;

  constructor(parts: HangUpsParts) {
    this.#parts = parts;
    this.#wanted = new BoundedMap({ count: MAX_WANTED, age: { ms: STANDS_MS, nowMs: parts.monotonicMs } });
    parts.mesh.onDeath(() => (this.#lastDeathMs = parts.monotonicMs()));
  }

  /** Whether a call that rang at a dead pod may be in the table of no pod. */
  get areCallsUnconfirmed(): boolean {
    const { monotonicMs, stalled } = this.#parts;
    return stalled.areCallsUnconfirmed || monotonicMs() - this.#lastDeathMs < RINGS_AGAIN_MS;
  }

  /** Hangs up the calls with these keys (see `hangUpKey`). Repeating a request does no harm. */
  request(keys: readonly string[], client: string): void {
    const { calls, runtime } = this.#parts;
    const added = new Set(keys.filter((key) => !this.#wanted.has(key)));
    for (const key of keys) this.#wanted.set(key, true);
    if (added.size === 0) return;
    runtime.log.info('hang-up requested', { calls: added.size, client });
    for (const { record } of calls.values()) if (added.has(hangUpKey(record))) this.#queue(record);
    if (this.#isListening) return;
    this.#isListening = true;
    calls.onAdded((record) => {
      if (this.#wanted.size > 0 && this.#wanted.has(hangUpKey(record))) this.#queue(record);
    });
  }

  #queue(record: DialogRecord): void {
    const { calls, monotonicMs, pacer } = this.#parts;
    const patientUntilMs = monotonicMs() + EXCHANGE_WAIT_MS;
    const run = (): Turn => {
      const call = calls.get(record.id);
      if (!call || record.subscription) return 'needless';
      if (this.#end(call, monotonicMs() < patientUntilMs)) return 'sent';
      return this.#wanted.has(hangUpKey(record)) ? 'later' : 'needless';
    };
    pacer.add({ priority: 'hangUp', peers: peersOf(record), run });
  }

  /** Hangs up or declines the call. Returns false if this pod cannot end it now. */
  #end(call: Call, isPatient: boolean): boolean {
    const { closer, mesh } = this.#parts;
    const { phase, record } = call;
    if (phase.name === 'ringing' && !mesh.hasJustWoken()) {
      phase.setup.giveUp({ ...ENDING, status: DECLINE });
      return true;
    }
    if (phase.name !== 'up' || (isPatient && !call.isFreeFor('handover'))) return false;
    if (!mesh.isReady(record.shard) || !closer.mayHangUp(call, ENDING)) return false;
    closer.hangUp(call, ENDING);
    return true;
  }
}
