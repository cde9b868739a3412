import type { Call } from '../../calls/call.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { MediaRelays } from '../../media/relays.ts';

/**
 * How many sessions each check queries: `STEADY` normally, and `FAST` after a lost session, because then the relay has
 * probably restarted.
 */
const STEADY = 8;
const FAST = 250;

export interface LostSessionsParts {
  readonly calls: Calls;
  readonly media: MediaSessions;
  readonly relays: MediaRelays;
}

/** Finds calls that a working relay does not know: it was restarted, or has dropped a session without packets. */
export class LostSessions {
  readonly #parts: LostSessionsParts;
  /**
   * Ids of the calls that this round still has to check. A paused iterator over the calls would keep ended calls in
   * memory.
   */
  #waiting: string[] = [];
  /** Number of calls that are still to be checked at the higher rate. */
  #toCheckFast = 0;

  constructor(parts: LostSessionsParts) {
    this.#parts = parts;
  }

  /** Asks for the sessions of the next few calls; to be called repeatedly. */
  check(): void {
    const count = this.#toCheckFast > 0 ? FAST : STEADY;
    this.#toCheckFast = Math.max(0, this.#toCheckFast - count);
    const { calls } = this.#parts;
    if (this.#waiting.length === 0) this.#waiting = Array.from(calls.values(), ({ record }) => record.id);
    for (const id of this.#waiting.splice(-count)) {
      const call = calls.get(id);
      if (call) this.#ask(call);
    }
  }

  #ask(call: Call): void {
    const { calls, media, relays } = this.#parts;
    const { phase, record } = call;
    const session = record.media;
    const isDescribed = record.legs.every(({ sdpOriginal }) => sdpOriginal !== '');
    if (!session || !isDescribed || phase.name !== 'up' || call.hasLostMedia) return;
    const relay = relayOf(session);
    if (!relays.isUsable(session.target, relay)) return;
    media.commands.find(record, relay, (isThere) => {
      // A replacement may delete the session and begin it again.
      if (isThere || call.record.media !== session || call.slot.current?.kind === 'switching') return;
      media.noteLost(call);
      // New calls avoid this relay: it would give them the ports of lost sessions, to which endpoints still send.
      relays.avoid(relay);
      this.#toCheckFast = calls.size;
    });
  }
}
