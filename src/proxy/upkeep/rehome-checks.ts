import { hasReferrerLeft } from '../../dialog/either-leg.ts';
import { noteInCall, provesAlive } from '../../dialog/last-alive.ts';
import type { LegIndex } from '../../dialog/record.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { BOTH_LEGS, type Call } from '../calls/call.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { Ping } from '../calls/own-requests.ts';
import { peersOf, type Turn } from '../calls/pacer.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { rehomedOf, type RehomedCall } from '../rehoming/rehomed-call.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import { TellingPings, type TellingPingsParts } from './telling-pings.ts';

/** The time between two checks of a leg, in ms. The spread keeps the calls of one takeover apart. */
const INTERVAL_MS = 40_000;
const SPREAD_MS = 20_000;

/** The checks of one leg. */
interface Check {
  readonly leg: LegIndex;
  /** By the wall clock; Infinity while a check is open, and when the leg gets no more. */
  dueMs: number;
}

export interface RehomeChecksParts extends TellingPingsParts {
  readonly addresses: ClusterAddresses;
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly rehoming: Rehoming;
  readonly writer: CallWriter;
}

/**
 * Finds re-homed calls whose BYE has gone to a former pod. Silence ends no call here, and neither does a 481 alone: the endpoint has to
 * repeat it for a re-INVITE.
 */
export class RehomeChecks {
  readonly #parts: RehomeChecksParts;
  readonly #pings: TellingPings;
  readonly #checks = new WeakMap<RehomedCall, readonly Check[]>();

  constructor(parts: RehomeChecksParts) {
    this.#parts = parts;
    this.#pings = new TellingPings(parts);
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
    const ping = this.#needsCheck(call, leg) ? this.#pings.of(call, leg) : 'none';
    if (ping === 'none') check.dueMs = this.#nextMs(call);
    if (typeof ping === 'string') return;
    check.dueMs = Infinity;
    const run = this.#send.bind(this, call, check, ping);
    this.#parts.pacer.add({ priority: 'check', peers: peersOf(call.record, [leg]), run });
  }

  #needsCheck(call: Call, leg: LegIndex): boolean {
    const { addresses, mesh } = this.#parts;
    const { phase, record } = call;
    if (phase.name !== 'up' || !rehomedOf(call)?.mayStray(leg) || !mesh.mayAct(record.shard)) return false;
    return !hasReferrerLeft(record, leg) && !addresses.isOtherCall(record.legs[leg].remoteTarget, record.id);
  }

  #mayAsk(call: Call, leg: LegIndex): boolean {
    return this.#needsCheck(call, leg) && call.isFreeFor('change');
  }

  #send(call: Call, check: Check, ping: Ping): Turn {
    const { requests, writer } = this.#parts;
    // A check that overtook a lost request, such as a digit, would make the endpoint refuse its repeat.
    const isQuiet = call.transactions.bytes === 0;
    if (!isQuiet || !this.#mayAsk(call, check.leg) || !writer.prepareCSeq(call, check.leg)) {
      check.dueMs = 0;
      return 'needless';
    }
    requests.ping(call, check.leg, this.#responded.bind(this, call, check), ping);
    return 'sent';
  }

  #responded(call: Call, check: Check, status: number): void {
    const { runtime, writer } = this.#parts;
    check.dueMs = this.#nextMs(call);
    if (!this.#mayAsk(call, check.leg)) return;
    if (status === 481) this.#confirm(call, check);
    else if (provesAlive(status))
      writer.edit(call, ({ legs }) => {
        noteInCall(legs[check.leg], runtime.wallMs());
      });
  }

  /** An endpoint that accepts the re-INVITE says 481 to every check, so it gets no more. */
  #confirm(call: Call, check: Check): void {
    const ended = (): void => rehomedOf(call)?.missedBye(check.leg);
    if (this.#parts.rehoming.refresh(call, check.leg, { ended })) check.dueMs = Infinity;
  }

  #nextMs({ record }: Call): number {
    return this.#parts.runtime.wallMs() + INTERVAL_MS + (parseInt(record.id.slice(-6), 16) % SPREAD_MS);
  }
}
