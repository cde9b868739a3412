import { hasStableContact } from '../../../dialog/hop.ts';
import { noteUnattended } from '../../../dialog/last-alive.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { DialogChecks } from '../dialog-checks.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import { rehomedOf, type RehomedCall } from '../rehoming/rehomed-call.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';

/** The time between two checks of a leg, in ms. The spread keeps the calls of one takeover apart. */
const INTERVAL_MS = 40_000;
const SPREAD_MS = 20_000;

/** The checks of one leg. */
interface Check {
  readonly leg: LegIndex;
  /** By the wall clock; Infinity while a check is open. */
  dueMs: number;
}

export interface RehomeChecksParts {
  readonly addresses: ClusterAddresses;
  readonly config: ProxyConfig;
  readonly dialogChecks: DialogChecks;
  readonly nextHops: NextHops;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** Finds re-homed calls whose BYE has gone to a former pod. A check without a response does not end the call. */
export class RehomeChecks {
  readonly #parts: RehomeChecksParts;
  readonly #checks = new WeakMap<RehomedCall, readonly Check[]>();

  constructor(parts: RehomeChecksParts) {
    this.#parts = parts;
  }

  /** Sends the checks of a call that are due. */
  visit(call: Call, wallMs: number): void {
    const rehomed = rehomedOf(call);
    if (!rehomed || this.#parts.config.rehoming.checkCalls === false) return;
    const checks = this.#checks.get(rehomed);
    if (!checks)
      this.#checks.set(
        rehomed,
        BOTH_LEGS.map((leg) => ({ leg, dueMs: this.#nextMs(call) })),
      );
    else for (const check of checks) if (check.dueMs <= wallMs) this.#begin(call, check);
  }

  #begin(call: Call, check: Check): void {
    const { leg } = check;
    if (!this.#needsCheck(call, leg)) {
      check.dueMs = this.#nextMs(call);
      return;
    }
    check.dueMs = Infinity;
    this.#parts.dialogChecks.ask(call, leg, {
      // A check must not overtake a lost request, such as a digit, or the endpoint would refuse that request's
      // retransmission.
      isWanted: () => call.transactions.bytes === 0 && call.isFreeFor('change'),
      done: (answer) => {
        check.dueMs = answer ? this.#nextMs(call) : 0;
        if (answer === 'gone') this.#missedBye(call, leg);
      },
    });
  }

  #needsCheck(call: Call, index: LegIndex): boolean {
    const { addresses, dialogChecks, nextHops } = this.#parts;
    const leg = call.record.legs[index];
    if (!rehomedOf(call)?.mayStray(index) || !dialogChecks.mayAsk(call, index)) return false;
    // An endpoint without Allow may ignore the check. The timeout would then close its connection, which it may need.
    if (leg.allow === '' && nextHops.isAwaited(leg)) return false;
    return !addresses.isOtherCall(leg.remoteTarget, call.record.id);
  }

  /**
   * Notes that a leg's BYE has reached no pod. If the other endpoint has a lasting Contact, its own BYE would have
   * arrived, so the call counts as up until this leg's last good check.
   */
  #missedBye(call: Call, leg: LegIndex): void {
    rehomedOf(call)?.missedBye(leg);
    this.#parts.writer.edit(call, ({ legs }) => {
      const other = legs[otherLeg(leg)];
      if (hasStableContact(other)) noteUnattended(other, legs[leg].aliveMs);
    });
  }

  #nextMs({ record }: Call): number {
    return this.#parts.runtime.wallMs() + INTERVAL_MS + (parseInt(record.id.slice(-6), 16) % SPREAD_MS);
  }
}
