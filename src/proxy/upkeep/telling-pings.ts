import { BoundedMap } from '../../common/bounded-map.ts';
import { allows } from '../../dialog/peer-capabilities.ts';
import type { LegIndex } from '../../dialog/record.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import { inventedDialog } from '../calls/invented-dialog.ts';
import type { OwnRequests, Ping } from '../calls/own-requests.ts';
import { peersOf, type Pacer, type Turn } from '../calls/pacer.ts';
import type { NextHops } from '../routes/next-hop.ts';

/** Neither changes a call. diago looks for the dialog of an INFO only if it has this type, which an empty body may have (RFC 3261 §20.15). */
const PINGS: readonly Ping[] = [
  { method: 'OPTIONS' },
  { method: 'INFO', contentType: 'application/dtmf-relay' },
];
/** How long the result of a trial holds, in ms. */
const VALID_MS = 600_000;
const MAX_ENDPOINTS = 50_000;

export interface TellingPingsParts {
  readonly nextHops: NextHops;
  readonly pacer: Pacer;
  readonly requests: OwnRequests;
  readonly runtime: Runtime;
}

/**
 * Finds a request that an endpoint answers with 481 if it does not know the call. The trial is in an invented dialog, so an endpoint that
 * would take the request for an error never gets it in a real call.
 */
export class TellingPings {
  readonly #parts: TellingPingsParts;
  readonly #known: BoundedMap<string, Ping | 'none' | 'open'>;

  constructor(parts: TellingPingsParts) {
    this.#parts = parts;
    this.#known = new BoundedMap({
      count: MAX_ENDPOINTS,
      age: { ms: VALID_MS, nowMs: parts.runtime.monotonicMs },
    });
  }

  /** `open`: the trial is under way. */
  of(call: Call, index: LegIndex): Ping | 'none' | 'open' {
    const leg = call.record.legs[index];
    const key = `${leg.listener} ${leg.site} ${leg.peer.address} ${leg.peer.port}`;
    // A request without a response closes its connection, which this endpoint may need.
    const mayGuess = leg.allow === '' && !this.#parts.nextHops.isAwaited(leg);
    if (!this.#known.has(key) && this.#known.size < MAX_ENDPOINTS)
      this.#try(
        key,
        call,
        index,
        PINGS.filter(({ method }) => mayGuess || allows(leg, method)),
      );
    return this.#known.get(key) ?? 'none';
  }

  #try(key: string, call: Call, leg: LegIndex, [ping, ...others]: readonly Ping[]): void {
    const { pacer, requests, runtime } = this.#parts;
    this.#known.set(key, ping ? 'open' : 'none');
    if (!ping) return;
    const responded = (status: number): void => {
      if (status === 481) this.#known.set(key, ping);
      else this.#try(key, call, leg, status === 408 ? [] : others);
    };
    const run = (): Turn => {
      requests.ping(inventedDialog(call, leg, runtime.random), leg, responded, ping);
      return 'sent';
    };
    pacer.add({ priority: 'check', peers: peersOf(call.record, [leg]), run });
  }
}
