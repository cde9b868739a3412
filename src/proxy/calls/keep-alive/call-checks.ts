import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import { noteUnattended } from '../../../dialog/record/last-alive.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { DialogChecks } from '../liveness/dialog-checks.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import { rehomedOf, type RehomedCall } from '../rehoming/rehomed-call.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import { KEEP_ALIVE } from './keep-alive.ts';

/** The time between two checks of a re-homed leg, in ms. The spread keeps calls apart that began or moved together. */
const INTERVAL_MS = 40_000;
const SPREAD_MS = 20_000;
/** Any leg is checked once it has not been asked, and has given no sign of life, for this long, in ms. */
const LONG_MS = 300_000;

/** The checks of one leg. */
interface Check {
  readonly leg: LegIndex;
  /** When to decide whether the leg needs a check, by the wall clock; Infinity while a check is open. */
  dueMs: number;
  /** When the last check was over, by the wall clock. */
  checkedMs: number;
}

export interface CallChecksParts {
  readonly addresses: ClusterAddresses;
  readonly config: ProxyConfig;
  readonly dialogChecks: DialogChecks;
  readonly nextHops: NextHops;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/**
 * Finds calls whose BYE has reached no pod: re-homed calls, whose BYE may have gone to a former pod, and long calls. A
 * check without a response does not end the call, since its media may still flow.
 */
export class CallChecks {
  readonly #parts: CallChecksParts;
  /** The checks of each call, which begin anew with each re-home. */
  readonly #checks = new WeakMap<Call | RehomedCall, readonly Check[]>();

  constructor(parts: CallChecksParts) {
    this.#parts = parts;
  }

  /** Sends the checks of a call that are due. It is called for every call in every round. */
  visit(call: Call, wallMs: number): void {
    if (!call.rehomed && !this.#isLong(call.record.answeredMs, wallMs)) return;
    const rehomed = rehomedOf(call);
    const checks = this.#checks.get(rehomed ?? call);
    if (checks) {
      for (const check of checks) if (check.dueMs <= wallMs) this.#begin(call, check, wallMs);
      return;
    }
    const dueMs = this.#nextMs(call, rehomed ? INTERVAL_MS : 0);
    this.#checks.set(
      rehomed ?? call,
      BOTH_LEGS.map((leg) => ({ leg, dueMs, checkedMs: 0 })),
    );
  }

  /** Whether the checks of long calls are on, and one is due after this time. `calls.keepAlive` takes their place. */
  #isLong(sinceMs: number, wallMs: number): boolean {
    if (sinceMs === 0 || wallMs - sinceMs < LONG_MS) return false;
    const { checkLongCalls, keepAlive } = this.#parts.config.calls;
    return checkLongCalls !== false && !keepAlive;
  }

  #begin(call: Call, check: Check, wallMs: number): void {
    const { config, dialogChecks, runtime } = this.#parts;
    const { leg } = check;
    const { answeredMs, legs } = call.record;
    const mayStray = config.rehoming.checkCalls !== false && rehomedOf(call)?.mayStray(leg) === true;
    const isLong = this.#isLong(Math.max(answeredMs, legs[leg].aliveMs, check.checkedMs), wallMs);
    if (!(mayStray || isLong) || !this.#mayCheck(call, leg)) {
      check.dueMs = this.#nextMs(call);
      return;
    }
    check.dueMs = Infinity;
    dialogChecks.ask(call, leg, {
      ...(!mayStray && { ending: KEEP_ALIVE, isRoutine: true }),
      // A check must not overtake a lost request, such as a digit, or the endpoint would refuse that request's
      // retransmission.
      isWanted: () => call.transactions.bytes === 0 && call.isFreeFor('change'),
      done: (answer) => {
        check.dueMs = answer ? this.#nextMs(call) : 0;
        if (answer) check.checkedMs = runtime.wallMs();
        if (answer === 'gone') this.#missedBye(call, leg, mayStray);
      },
    });
  }

  #mayCheck(call: Call, index: LegIndex): boolean {
    const { addresses, dialogChecks, nextHops } = this.#parts;
    const leg = call.record.legs[index];
    if (!dialogChecks.mayAsk(call, index)) return false;
    // An endpoint without Allow may ignore the check. The timeout would then close its connection, which it may need.
    if (leg.allow === '' && nextHops.isAwaited(leg)) return false;
    return !addresses.isOtherCall(leg.remoteTarget, call.record.id);
  }

  /**
   * Notes that a leg's BYE has reached no pod. The call counts as up until this leg's last good check, unless the BYE
   * of the other endpoint may have gone to a former pod, too.
   */
  #missedBye(call: Call, leg: LegIndex, mayStray: boolean): void {
    if (mayStray) rehomedOf(call)?.missedBye(leg);
    this.#parts.writer.edit(call, ({ legs }) => {
      const other = legs[otherLeg(leg)];
      if (!mayStray || hasStableContact(other)) noteUnattended(other, legs[leg].aliveMs);
    });
  }

  #nextMs({ record }: Call, intervalMs = INTERVAL_MS): number {
    return this.#parts.runtime.wallMs() + intervalMs + (parseInt(record.id.slice(-6), 16) % SPREAD_MS);
  }
}
