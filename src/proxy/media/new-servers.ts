import { keepsSession } from '../../dialog/first-only/agent-legs.ts';
import { descriptionFor, fittedTo, sessionToContinue } from '../../dialog/sdp/continued-session.ts';
import { replacementAt } from '../../dialog/record/either-leg.ts';
import { asWantedBy } from '../../dialog/sdp/holds.ts';
import {
  otherLeg,
  type DialogRecord,
  type Leg,
  type LegIndex,
  type MediaSession,
} from '../../dialog/record/record.ts';
import { isUsableAnswer, offerForNewServer } from '../../dialog/sdp/server-offer.ts';
import { asOffer, flat, isSentAlike, withAudioFormats } from '../../sip/index.ts';
import { EDIT } from '../base/edit-key.ts';
import type { Place } from '../cluster/reach/site-reach.ts';
import type { Description } from './engines/relay-engine.ts';
import type { MediaCall, MediaSessions } from './media-sessions.ts';
import { relayOf } from '../../dialog/record/relay-address.ts';
import type { MediaRelays } from './relays.ts';

/** The session descriptions of the leg to a new server. The other endpoint needs an offer if `sdpReceived` is not what it has got last. */
export type ServerDescriptions = Pick<Leg, 'sdpOriginal' | 'sdpReceived' | 'sdpSent'>;

/** Maximum number of calls that are offered to new relays concurrently. With many more, a busy relay would answer none in time. */
const MAX_OPEN = 20;

/** A relay that a call gets together with a new server, and what it offers that server. */
export interface NextRelay {
  readonly media: MediaSession;
  readonly offer: string;
}

/** Connects the media of calls to their new servers. */
export class NewServers {
  readonly #sessions: MediaSessions;
  readonly #relays: MediaRelays;
  /** The calls that wait to get a relay, because `MAX_OPEN` others are getting one. */
  readonly #waiting: (() => void)[] = [];
  #open = 0;

  constructor(sessions: MediaSessions, relays: MediaRelays) {
    this.#sessions = sessions;
    this.#relays = relays;
  }

  /**
   * Finds the relay for a new server. A call keeps its own relay, without waiting, unless that is in another site,
   * where it may have died or be out of the server's reach. The old server keeps the old relay until the other endpoint
   * accepts the new one.
   */
  prepare(
    call: MediaCall,
    leg: LegIndex,
    server: Place,
    use: (relay: NextRelay | 'own' | 'none') => void,
  ): void {
    const { media } = call.record;
    const own = media && relayOf(media);
    const isUsable = (): boolean => own !== undefined && this.#relays.isUsable(media?.target ?? '', own);
    if (!media || this.#relays.suits(media, server)) {
      use('own');
      return;
    }
    this.#waiting.push(() => {
      const others = this.#relays
        .inOrder(media.target, call.record.id)
        .filter((each) => !this.#relays.isSame(each, own));
      this.#offerTo(
        call,
        leg,
        others.map((relay) => this.#relays.sessionAt(media.target, relay)),
        (next) => {
          this.#open--;
          use(next ?? (isUsable() ? 'own' : 'none'));
          this.#prepareNext();
        },
      );
    });
    this.#prepareNext();
  }

  /**
   * Shuts a server that is gone out of the call's relay, since its media may outlive its signalling. The record then has other ports to
   * offer. `name` is unique within the call.
   */
  shutOut(call: MediaCall, leg: LegIndex, name: string, done: () => void): void {
    const record = call[EDIT];
    const other = record.legs[otherLeg(leg)];
    const offer: Description = {
      from: otherLeg(leg),
      role: 'offer',
      sdp: other.sdpOriginal,
      reopening: name,
    };
    this.#sessions.exchange(call, [offer], ([sdp]) => {
      if (sdp !== undefined)
        record.legs[leg].sdpSent = other.sdpReceived = flat(descriptionFor(record, leg, asOffer(sdp)));
      done();
    });
  }

  #prepareNext(): void {
    while (this.#open < MAX_OPEN && this.#waiting.length > 0) {
      this.#open++;
      this.#waiting.shift()?.();
    }
  }

  #offerTo(
    call: MediaCall,
    leg: LegIndex,
    [media, ...others]: readonly MediaSession[],
    use: (next?: NextRelay) => void,
  ): void {
    if (!media) {
      use();
      return;
    }
    const { record } = call;
    const offer: Description = {
      from: otherLeg(leg),
      role: 'offer',
      sdp: originalFor(record, leg),
    };
    const described = ([sdp]: readonly string[]): void => {
      if (sdp === undefined) this.#offerTo(call, leg, others, use);
      else use({ media, offer: flat(asOffer(sdp)) });
    };
    this.#sessions.exchange(call, [offer], described, media);
  }

  /**
   * Takes the answer to {@link offerForNewServer}, while the record still has the old server. `use` gets undefined if the answer is unusable.
   * Later messages of the call wait until then.
   */
  connect(
    call: MediaCall,
    { given, leg, next }: { given: string; leg: LegIndex; next?: NextRelay | undefined },
    use: (descriptions: ServerDescriptions | undefined) => void,
  ): void {
    const record = call[EDIT];
    const offer = offerForNewServer(record, leg);
    if (offer === undefined || !isUsableAnswer(record, given)) {
      use(undefined);
      return;
    }
    record.continuedSession = sessionToContinue(record, leg);
    const answer = flat(fittedTo(record, otherLeg(leg), given));
    const connected = (sdpSent: string, forOther: string, sdpOriginal: string): void => {
      use({ sdpSent, sdpReceived: descriptionAfterSwitch(record, otherLeg(leg), forOther), sdpOriginal });
    };
    if (!record.media) {
      connected(flat(offer), answer, '');
      return;
    }
    const ofOther = originalFor(record, leg);
    const exchange: Description[] = [
      { from: otherLeg(leg), role: 'offer', sdp: ofOther },
      { from: leg, role: 'answer', sdp: answer, offer: ofOther },
    ];
    if (next) {
      const answered = ([relayed]: readonly string[]): void => {
        if (relayed === undefined) use(undefined);
        else connected(next.offer, relayed, answer);
      };
      this.#sessions.exchange(call, exchange.slice(1), answered, next.media);
      return;
    }
    // If the relay fails, the other endpoint keeps its last description until another relay has the call.
    this.#sessions.exchange(call, exchange, ([, relayed = record.legs[otherLeg(leg)].sdpSent]) => {
      connected(flat(offer), relayed, answer);
    });
  }
}

/** The offer that the other endpoint would itself make to the new endpoint of this leg, before any relay changes it. */
export function originalFor(record: DialogRecord, leg: LegIndex): string {
  const { sdpOriginal, sdpReceived } = record.legs[otherLeg(leg)];
  const formats = replacementAt(record, leg)?.otherFormats;
  const last = asWantedBy(record, otherLeg(leg), record.media ? sdpOriginal : sdpReceived);
  // `original` is empty if the call had no relay when the endpoint named its formats.
  return withAudioFormats(last, formats ? formats.original || formats.received : '');
}

/** The description that the endpoint of leg `to` has got last, if that still fits `sdp`; otherwise `sdp` as a new offer. */
export function descriptionAfterSwitch(record: DialogRecord, to: LegIndex, sdp: string): string {
  const known = record.legs[to].sdpSent;
  if (keepsSession(record.legs[to], sdp) || (isSentAlike(sdp, known) && playsSourcesOf(sdp, known)))
    return known;
  return flat(descriptionFor(record, to, asOffer(sdp)));
}

/**
 * Whether an endpoint that has got `known` would play the SSRCs in `sdp`. A browser that has been told the sources of a
 * stream (RFC 5576) accepts packets of other sources, but does not play them.
 */
function playsSourcesOf(sdp: string, known: string): boolean {
  const sourcesOf = (description: string): string => description.match(/^a=ssrc:\d+/gm)?.join() ?? '';
  return !/^a=fingerprint:/m.test(known) || ['', sourcesOf(sdp)].includes(sourcesOf(known));
}
