import { descriptionFor } from '../../../dialog/sdp/continued-session.ts';
import { isHeldBy } from '../../../dialog/sdp/holds.ts';
import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import { asOffer, directionOf, flat } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { Description } from '../../media/engines/relay-engine.ts';
import { TONE_PERIOD_MS } from '../../media/engines/ringing-tone.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { Rehoming } from '../../calls/rehoming/rehoming.ts';

/** A referrer that is still in the call may only pause in its speech, so it has to be silent for this long before a tone, in ms. */
const PAUSE_MS = 1_500;

export interface RingbackParts {
  readonly media: MediaSessions;
  readonly rehoming: Rehoming;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** What the ringback has to know about its transfer. */
export interface RingingTransfer {
  readonly call: Call;
  /** The leg of the referrer. */
  readonly leg: LegIndex;
  isRinging(): boolean;
  /** Whether no offer is under way. */
  isQuiet(): boolean;
}

/** Plays tones to the remaining party of a transfer while the new party rings, and the referrer sends nothing. */
export class Ringback {
  readonly #parts: RingbackParts;
  readonly #transfer: RingingTransfer;
  #nextToneMs = -Infinity;
  #hasOpened = false;

  constructor(parts: RingbackParts, transfer: RingingTransfer) {
    this.#parts = parts;
    this.#transfer = transfer;
  }

  /** Plays the tone that is due, and returns the time until the next one in ms; Infinity if the call has no relay for that. */
  step(isReferrerGone: boolean): number {
    const { media, runtime } = this.#parts;
    const { call, leg } = this.#transfer;
    const nowMs = runtime.monotonicMs();
    if (!media.commands.canRing(call.record)) return Infinity;
    if (this.#isDeaf() && !this.#hasOpened && this.#transfer.isQuiet()) this.#open();
    if (nowMs >= this.#nextToneMs) {
      this.#nextToneMs = nowMs + TONE_PERIOD_MS;
      const quietMs = isReferrerGone || isHeldBy(call.record, leg) ? undefined : PAUSE_MS;
      media.commands.ring(call.record, {
        to: otherLeg(leg),
        quietMs,
        isWanted: () => this.#transfer.isRinging(),
      });
    }
    return this.#nextToneMs - nowMs;
  }

  /** Whether the remaining party receives nothing only because the referrer holds with `inactive`. */
  #isDeaf(): boolean {
    const { call, leg } = this.#transfer;
    const { record } = call;
    const isInactive = directionOf(record.legs[leg].sdpOriginal) === 'inactive';
    return isInactive && isHeldBy(record, leg) && !isHeldBy(record, otherLeg(leg));
  }

  /** Turns that hold into one with `sendonly` for the remaining party, which may then get media (RFC 3264 §6.1). The referrer gets no request. */
  #open(): void {
    const { media, rehoming, writer } = this.#parts;
    const { call, leg } = this.#transfer;
    const { record } = call;
    const remaining = otherLeg(leg);
    const offer = record.legs[leg].sdpOriginal.replaceAll('a=inactive', 'a=sendonly');
    const answer = record.legs[remaining].sdpOriginal.replaceAll('a=inactive', 'a=recvonly');
    const exchange: Description[] = [
      { from: leg, role: 'offer', sdp: offer },
      { from: remaining, role: 'answer', sdp: answer, offer },
    ];
    this.#hasOpened = true;
    media.exchange(call, exchange, ([forRemaining, forReferrer]) => {
      if (forRemaining === undefined || forReferrer === undefined || !this.#transfer.isRinging()) return;
      writer.change(call, ({ legs }) => {
        legs[remaining].sdpSent = legs[leg].sdpReceived = flat(
          descriptionFor(record, remaining, asOffer(forRemaining)),
        );
        legs[remaining].isOfferDue = true;
        // The answer that the remaining party is expected to give is stored now, so that the referrer gets no re-INVITE
        // for it.
        legs[remaining].sdpReceived = flat(forReferrer);
        legs[leg].sdpOriginal = flat(offer);
      });
      rehoming.reoffer(call, [remaining]);
    });
  }
}
