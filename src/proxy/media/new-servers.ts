import { descriptionFor, fittedToCaller, sessionToContinue } from '../../dialog/continued-session.ts';
import type { DialogRecord, Leg, MediaSession } from '../../dialog/record.ts';
import { asCallerWants, isUsableAnswer, offerForNewServer } from '../../dialog/server-offer.ts';
import { asOffer, flat, isSentAlike } from '../../sip/index.ts';
import type { Place } from '../cluster/ways.ts';
import type { Description } from './engines/relay-engine.ts';
import type { MediaCall, MediaSessions } from './media-sessions.ts';
import { relayOf } from '../../dialog/relay-address.ts';
import type { MediaRelays } from './relays.ts';

/** The session descriptions of the leg to a new server. The caller needs an offer if `sdpReceived` is not what it has got last. */
export type ServerDescriptions = Pick<Leg, 'sdpOriginal' | 'sdpReceived' | 'sdpSent'>;

/** Maximum number of calls that are offered to new relays concurrently. With many more, a busy relay would answer none in time. */
const MAX_OPEN = 20;

/** A relay that a call gets together with a new server, and what it offers that server. */
export interface NextRelay {
  readonly media: MediaSession;
  readonly offer: string;
}

/** Connects the media of calls to the servers that replace their callees. */
export class NewServers {
  readonly #sessions: MediaSessions;
  readonly #relays: MediaRelays;
  /** The calls whose turn to get a relay comes when others have one. */
  readonly #waiting: (() => void)[] = [];
  #open = 0;

  constructor(sessions: MediaSessions, relays: MediaRelays) {
    this.#sessions = sessions;
    this.#relays = relays;
  }

  /**
   * Finds the relay for a new server. A call keeps its own, at once, unless that is abroad: it may have died there, or be
   * out of the server's reach. The old server goes on with it until the caller accepts the new one.
   */
  prepare(call: MediaCall, server: Place, use: (relay: NextRelay | 'own' | 'none') => void): void {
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
  shutOut(call: MediaCall, name: string, done: () => void): void {
    const { record } = call;
    const [caller, callee] = record.legs;
    const offer: Description = { from: 0, role: 'offer', sdp: caller.sdpOriginal, reopening: name };
    this.#sessions.exchange(call, [offer], ([sdp]) => {
      if (sdp !== undefined)
        callee.sdpSent = caller.sdpReceived = flat(descriptionFor(record, 1, asOffer(sdp)));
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
    [media, ...others]: readonly MediaSession[],
    use: (next?: NextRelay) => void,
  ): void {
    if (!media) {
      use();
      return;
    }
    const { record } = call;
    const offer: Description = {
      from: 0,
      role: 'offer',
      sdp: asCallerWants(record, record.legs[0].sdpOriginal),
    };
    const described = ([sdp]: readonly string[]): void => {
      if (sdp === undefined) this.#offerTo(call, others, use);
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
    given: string,
    use: (descriptions: ServerDescriptions | undefined) => void,
    next?: NextRelay,
  ): void {
    const { record } = call;
    const offer = offerForNewServer(record);
    if (offer === undefined || !isUsableAnswer(record, given)) {
      use(undefined);
      return;
    }
    record.continuedSession = sessionToContinue(record);
    const sdpSent = flat(offer);
    const answer = flat(fittedToCaller(record, given));
    if (!record.media) {
      use({ sdpSent, sdpReceived: descriptionForCaller(record, answer), sdpOriginal: '' });
      return;
    }
    const ofCaller = asCallerWants(record, record.legs[0].sdpOriginal);
    const exchange: Description[] = [
      { from: 0, role: 'offer', sdp: ofCaller },
      { from: 1, role: 'answer', sdp: answer, offer: ofCaller },
    ];
    if (next) {
      const answered = ([relayed]: readonly string[]): void => {
        use(
          relayed === undefined
            ? undefined
            : {
                sdpSent: next.offer,
                sdpReceived: descriptionForCaller(record, relayed),
                sdpOriginal: answer,
              },
        );
      };
      this.#sessions.exchange(call, exchange.slice(1), answered, next.media);
      return;
    }
    // If the relay fails, the caller keeps what it has until another one has the call.
    this.#sessions.exchange(call, exchange, ([, relayed = record.legs[0].sdpSent]) => {
      use({ sdpSent, sdpReceived: descriptionForCaller(record, relayed), sdpOriginal: answer });
    });
  }
}

/** What the caller has got last if that still fits; otherwise the next offer. */
export function descriptionForCaller(record: DialogRecord, sdp: string): string {
  const known = record.legs[0].sdpSent;
  if (isSentAlike(sdp, known) && playsSourcesOf(sdp, known)) return known;
  return flat(descriptionFor(record, 0, asOffer(sdp)));
}

/** A browser that has been told the sources of a stream (RFC 5576) accepts packets of others, but does not play them. */
function playsSourcesOf(sdp: string, known: string): boolean {
  const sourcesOf = (description: string): string => description.match(/^a=ssrc:\d+/gm)?.join() ?? '';
  return !/^a=fingerprint:/m.test(known) || ['', sourcesOf(sdp)].includes(sourcesOf(known));
}
