// Offer/answer (RFC 3264) through a media relay. Each SDP of an endpoint is given to the call's relay, and replaced by
// the relay's version before the message goes on. Later messages of the call wait in its outbox meanwhile. If the relay
// fails or has lost the session, the call is marked with `hasLostMedia`, so that it gets a new session.

import { sortedBy } from '../../common/order.ts';
import { assumedOffer, isAssumed } from '../../dialog/first-only/assumed-offer.ts';
import { narrowerLeg, narrowsAgent, sendsOtherTypes } from '../../dialog/first-only/relayed-descriptions.ts';
import { makesOffer } from '../../dialog/messages/in-dialog-check.ts';
import type { LegStart } from '../../dialog/record/call-start.ts';
import { descriptionFor, fittedTo } from '../../dialog/sdp/continued-session.ts';
import { descriptionRole, mayNegotiate } from '../../dialog/sdp/description-role.ts';
import { changesStreams, untranslated } from '../../dialog/sdp/holds.ts';
import {
  otherLeg,
  type DialogRecord,
  type FirstOnly,
  type Leg,
  type LegIndex,
  type MediaSession,
} from '../../dialog/record/record.ts';
import {
  asAnswer,
  flat,
  nextDescription,
  parseStreams,
  sdpOf,
  withBody,
  withDescription,
  type SipMessage,
} from '../../sip/index.ts';
import { EDIT } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MediaQuality } from './engines/media-quality.ts';
import type { Description } from './engines/relay-engine.ts';
import { relayOf, type RelayAddress } from '../../dialog/record/relay-address.ts';
import { RelayAttempts, type Attempt, type RelayedCall } from './relay-attempts.ts';
import { nameOfRelay } from './relay-client.ts';
import { SessionCommands, type SessionCommandsParts, type KeyToPlay } from './session-commands.ts';

/** A call as its media session sees it. */
export interface MediaCall extends RelayedCall {
  readonly phase: { readonly name: string };
  /** The call's media relay does not know what its endpoints have agreed on, so it needs a new session. */
  hasLostMedia: boolean;
  /** The offer that the relay has, until it is answered. */
  relayedOffer: Offer | undefined;
}

/** The relay that a call had last, and what it has measured; undefined if it did not answer. */
export interface RelayedMedia {
  readonly relay: string;
  readonly quality: MediaQuality | undefined;
}

/** Gets the relay and its measurements at the end of a session; undefined if the call had no relay. */
export type Measured = (media: RelayedMedia | undefined) => void;

type Translated = (message: SipMessage, flaw?: string) => void;

/** Why an offer is refused that only a relay could carry out. */
export const NO_RELAY = 'it changes the streams, and no media relay works';

/** An offer that is not answered yet. */
interface Offer {
  from: LegIndex;
  /** Names the request that had the offer; undefined if a response to an INVITE had it. */
  request: string | undefined;
  original: string;
}

export type MediaSessionsParts = SessionCommandsParts;

/**
 * Puts media relays between the endpoints of calls. A session description is changed on its way into the pod, so the record
 * has what the other endpoint gets, and the next owner of the call can repeat it without asking the relay.
 */
export class MediaSessions {
  readonly #runtime: Runtime;
  readonly #parts: MediaSessionsParts;
  readonly commands: SessionCommands;
  readonly #attempts: RelayAttempts;
  #losses = 0;

  constructor(runtime: Runtime, parts: MediaSessionsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.commands = new SessionCommands(parts);
    this.#attempts = new RelayAttempts(this.commands);
  }

  /**
   * Starts the session of a new call at a relay of this target, and calls `use` with the INVITE for the callee: undefined if
   * no relay takes the call, and it must not go on without.
   */
  begin(
    call: MediaCall,
    target: string,
    invite: SipMessage,
    use: (invite: SipMessage | undefined) => void,
  ): void {
    for (const leg of call[EDIT].legs) leg.firstOnly = this.#firstOnlyOf(call, target, leg);
    this.#offer(call, target, invite, (offered) => {
      const withoutRelay = offered ? 'bypassed' : 'rejected';
      this.#runtime.metrics.mediaSessions.inc({ result: call.record.media ? 'relayed' : withoutRelay });
      use(offered);
    });
  }

  /**
   * Calls `use` with the INVITE for the next callee, at once if `invite` suits it. Otherwise the relay makes another offer; `use` then gets
   * undefined if no relay takes the call, and it must not go on without.
   */
  offerTo(
    call: MediaCall,
    callee: LegStart,
    invite: SipMessage,
    use: (invite: SipMessage | undefined) => void,
  ): void {
    const { legs, media } = call[EDIT];
    const firstOnly = media && this.#firstOnlyOf(call, media.target, callee);
    const given = call.relayedOffer?.from === 0 ? call.relayedOffer.original : legs[0].sdpOriginal;
    const isLate = isAssumed(given) || sdpOf(invite) === '';
    const isSame = !firstOnly === !legs[1].firstOnly && this.commands.needSameOffer(legs[1], callee);
    const needsOffer = isLate
      ? changesAssumption(given, firstOnly, isSame)
      : given !== '' && !isSame && streamsIn(invite) !== '';
    legs[1].firstOnly = firstOnly;
    if (!media || !needsOffer) {
      use(invite);
      return;
    }
    const offer = (): void => {
      // The early media of the last callee says nothing about the next one.
      Object.assign(legs[1], { listener: callee.listener, target: callee.target ?? '', sdpOriginal: '' });
      const next = isLate ? this.#assumeOffer(call, invite) : withDescription(invite, given);
      this.#offer(call, media.target, next, (offered) => {
        if (call.phase.name === 'ended') this.end(call.record);
        use(offered);
      });
    };
    // The session is ended first, since it would keep some of its first offer, such as the suites for SRTP.
    call.outbox.after(this.commands.end.bind(this.commands, call.record, relayOf(media)), offer);
  }

  /** What a new leg keeps if its endpoint takes only one offer. */
  #firstOnlyOf({ record }: MediaCall, relays: string, leg: LegStart): FirstOnly | undefined {
    if (!this.#parts.knownTargets.isFirstOnly(leg)) return undefined;
    if (this.#parts.relays.settingsOf(relays)?.engine !== 'RTPProxy') return { keys: [] };
    this.#runtime.decisions.aboutCall(
      record,
      'relay',
      'ignores offers: FirstOnly: the relay is no rtpengine',
    );
    return undefined;
  }

  /** The INVITE of a caller that has made no offer: with an assumed one if the callee is an agent, and otherwise without. */
  #assumeOffer(call: MediaCall, invite: SipMessage): SipMessage {
    const [caller, callee] = call[EDIT].legs;
    caller.sdpOriginal = callee.firstOnly
      ? assumedOffer(this.#parts.listeners.familyOf(caller.listener))
      : '';
    call.relayedOffer = undefined;
    return withBody(invite, caller.sdpOriginal);
  }

  /**
   * Gives the INVITE's offer to the relays of a target in turn, until one takes it. The call's own relay, if any, is
   * first.
   */
  #offer(
    call: MediaCall,
    target: string,
    invite: SipMessage,
    use: (invite: SipMessage | undefined) => void,
  ): void {
    const { relays } = this.#parts;
    const record = call[EDIT];
    const offer: Description = { from: 0, role: 'offer', sdp: streamsIn(invite) };
    const all = relays.forCall(target, record);
    const inOrder = record.media ? sortedBy(all, (relay) => [!this.isAt(record, relay)]) : all;
    const attempts = inOrder.map((relay) => ({ relay, descriptions: [offer], isNew: true }));
    const [first] = attempts;
    record.media = first && relays.sessionAt(target, first.relay);
    if (first && offer.sdp === '') {
      use(invite);
      return;
    }
    this.#attempts.ask(call, attempts, ({ relay, sdps: [sdp] }) => {
      if (sdp !== undefined && relay) {
        record.media = relays.sessionAt(target, relay);
        this.#note(call, offer, invite);
        use(withDescription(invite, sdp));
        return;
      }
      const mayGoOn = relays.settingsOf(target)?.whenUnavailable === 'Bypass';
      record.media = undefined;
      for (const leg of record.legs) leg.firstOnly = undefined;
      if (!mayGoOn) use(undefined);
      else use(isAssumed(offer.sdp) ? withBody(invite, '') : invite);
    });
  }

  /**
   * Calls `use` with a message from the endpoint of leg `from` as the other endpoint gets it; later messages of the call wait.
   * For an offer that changes the streams while no relay works, `use` gets the reason to refuse it, too.
   */
  translate(call: MediaCall, from: LegIndex, message: SipMessage, use: Translated): void {
    const { record } = call;
    const sdp = record.continuedSession ? streamsIn(message) : '';
    if (sdp === '') {
      this.#relay(call, from, message, use);
      return;
    }
    this.#relay(call, from, withDescription(message, fitted(record, from, sdp)), (relayed, flaw) => {
      if (flaw === undefined)
        use(withDescription(relayed, descriptionFor(record, otherLeg(from), sdpOf(relayed))));
      else use(message, flaw);
    });
  }

  /** Has the call's relay, if it has one, translate the description in a message. */
  #relay(call: MediaCall, from: LegIndex, message: SipMessage, use: Translated): void {
    const { outbox, record } = call;
    const original = record.media ? streamsIn(message) : '';
    if (!record.media || original === '') {
      use(message);
      return;
    }
    if (outbox.isWaiting) {
      outbox.add(() => {
        this.#relay(call, from, message, use);
      });
      return;
    }
    const leg = record.legs[from];
    const open = call.relayedOffer;
    const role = descriptionRole(record, from, message, open?.from);
    if (role === undefined || (!open && isRepeated(leg, original, role))) {
      use(withDescription(message, leg.sdpReceived || original));
      return;
    }
    const description = { from, role, sdp: original, offer: open?.original };
    this.#attempts.ask(call, this.#attemptsFor(call, description), ({ relay, sdps }) => {
      const sdp = sdps.at(-1);
      if (sdp === undefined && needsRelay(leg, message)) {
        this.noteLost(call);
        use(message, NO_RELAY);
        return;
      }
      this.#note(call, description, message);
      // No endpoint gets the relay's version of a repeated offer, so new ports in it mean that the session is lost.
      if (sdps.length > 1 && movesPorts(sdps[0], record.legs[otherLeg(from)].sdpReceived))
        this.noteLost(call);
      if (!relay || !this.isAt(record, relay)) {
        this.noteLost(call);
        // Another relay has only translated the description, so its session is ended.
        if (relay) this.commands.end(record, relay);
      }
      const passed = sdp === undefined ? untranslated(leg, original) : nextDescription(sdp, leg.sdpReceived);
      use(withDescription(message, passed));
      if (role !== 'answer') return;
      if (open ? sendsOtherTypes(record, from) : narrowsAgent(record, from)) this.restore(call);
    });
  }

  /**
   * Handles the offer in a response to an INVITE that the pod has sent without SDP. `use` gets the response as the
   * other endpoint would get it. The other endpoint's description in force serves as the answer, which is stored in the
   * leg's `sdpSent`.
   */
  answerOffer(
    call: MediaCall,
    from: LegIndex,
    message: SipMessage,
    use: (message: SipMessage) => void,
  ): void {
    const { outbox, [EDIT]: record } = call;
    const { legs, media } = record;
    const leg = legs[from];
    const far = otherLeg(from);
    const given = streamsIn(message);
    if (!media || given === '' || legs[far].sdpOriginal === '') {
      this.translate(call, from, message, use);
      return;
    }
    if (outbox.isWaiting) {
      outbox.add(() => {
        this.answerOffer(call, from, message, use);
      });
      return;
    }
    const original = fitted(record, from, given);
    const descriptions: Description[] = [
      { from, role: 'offer', sdp: original },
      { from: far, role: 'answer', sdp: asAnswer(legs[far].sdpOriginal, original), offer: original },
    ];
    this.exchange(call, descriptions, ([forFar = leg.sdpReceived, answer = leg.sdpSent]) => {
      leg.sdpOriginal = flat(original);
      leg.sdpSent = descriptionFor(record, from, answer);
      use(withDescription(message, descriptionFor(record, far, forFar)));
    });
  }

  /**
   * Gives the relay of a call an offer and its answer; later messages of the call wait. `use` gets the relay's version
   * of each description, or none if the relay fails: the call then moves to another relay. `at`: a relay that the call
   * does not have yet.
   */
  exchange(
    call: MediaCall,
    descriptions: readonly Description[],
    use: (sdps: readonly string[]) => void,
    at?: MediaSession,
  ): void {
    call.outbox.add(() => {
      const media = at ?? call.record.media;
      const relay = media && this.#parts.relays.isUsable(media.target, relayOf(media)) && relayOf(media);
      this.#attempts.ask(call, relay ? [{ relay, descriptions, isNew: false }] : [], ({ sdps }) => {
        if (sdps.length === 0 && !at) this.noteLost(call);
        use(sdps);
      });
    });
  }

  /** A request was refused. If it had an offer, the relay goes back to the descriptions in force. */
  refused(call: MediaCall, request: SipMessage): void {
    const offer = call.relayedOffer;
    if (!offer || !isVoidWithout(offer, request)) return;
    call.relayedOffer = undefined;
    this.restore(call);
  }

  /** Gives the relay of a call the descriptions in force again; later messages of the call wait. */
  restore(call: MediaCall): void {
    const { outbox, record } = call;
    const { legs, media } = record;
    // The relay would take the offer of a call that has ended for a new call.
    if (!media || call.phase.name === 'ended' || legs.some(({ sdpOriginal }) => sdpOriginal === '')) return;
    if (outbox.isWaiting) {
      outbox.add(() => {
        this.restore(call);
      });
    } else if (this.#parts.relays.isUsable(media.target, relayOf(media))) {
      const descriptions = exchangeOf(record, narrowerLeg(record));
      this.#attempts.ask(call, [{ relay: relayOf(media), descriptions, isNew: false }], ({ sdps }) => {
        const isMoved = descriptions.some(({ from }, index) =>
          movesPorts(sdps[index], legs[from].sdpReceived),
        );
        if (sdps.length === 0 || isMoved) this.noteLost(call);
      });
    }
  }

  /** Gives a relay the descriptions in force; `use` gets those for caller and callee, or undefined if the relay fails. */
  describe(
    record: DialogRecord,
    { relay, restartsStreams = false }: { relay: RelayAddress; restartsStreams?: boolean },
    use: (descriptions: readonly [string, string] | undefined) => void,
  ): void {
    const exchange = exchangeOf(record).map((description) => ({ ...description, restartsStreams }));
    this.commands.describe(record, relay, exchange, (sdps) => {
      const [forCallee, forCaller] = sdps ?? [];
      use(forCaller === undefined || forCallee === undefined ? undefined : [forCaller, forCallee]);
    });
  }

  /** Ends the session of a call. `settled` gets what the relay has measured, at once if there is no relay. */
  end(record: DialogRecord, settled?: Measured): void {
    const relay = record.media && relayOf(record.media);
    if (!relay) {
      settled?.(undefined);
      return;
    }
    const ended = (quality: RelayedMedia['quality']): void => {
      if (quality && quality.mos > 0) this.#runtime.metrics.mediaMos.observe(quality.mos);
      settled?.({ relay: nameOfRelay(relay), quality });
    };
    this.commands.end(record, relay, ended, settled !== undefined);
  }

  /** Has the relay of a call send a key in the place of its sender; later messages of the call wait. */
  play({ outbox, record }: MediaCall, key: KeyToPlay, use: (isPlayed: boolean) => void): void {
    outbox.after(this.commands.play.bind(this.commands, record, key), use);
  }

  /** Whether a call has its media at this relay. */
  isAt({ media }: DialogRecord, relay: RelayAddress): boolean {
    return this.#parts.relays.isSame(relay, media && relayOf(media));
  }

  /** Marks a call whose relay does not know what its endpoints have agreed on. */
  noteLost(call: MediaCall): void {
    call.hasLostMedia = true;
    this.#losses++;
  }

  /** How often {@link noteLost} was called. */
  get losses(): number {
    return this.#losses;
  }

  /**
   * The relays to try for a description: the call's own, and other relays only if this is its sender's first
   * description. The receiver then has no earlier one to go on with, and may be unable to use it untranslated. The call
   * changes its relay once it is up.
   */
  #attemptsFor(call: MediaCall, description: Description): Attempt[] {
    const { relays } = this.#parts;
    const { legs, media } = call.record;
    if (!media) return [];
    const { target } = media;
    const own = relayOf(media);
    const isMissing = legs[description.from].sdpReceived === '';
    const others = isMissing ? relays.forCall(target, call.record) : [];
    return [own, ...others.filter((relay) => !relays.isSame(relay, own))]
      .filter((relay) => relays.isUsable(target, relay))
      .map((relay) => {
        const isNew = relay !== own;
        return { relay, descriptions: [...this.#offerBefore(call, description, isNew), description], isNew };
      });
  }

  /**
   * The offer of the other endpoint that an answer belongs to, if the relay has not seen it: the relay is new, or the
   * pod made the offer.
   */
  #offerBefore(call: MediaCall, { from, role }: Description, isNew: boolean): Description[] {
    const far = otherLeg(from);
    const open = call.relayedOffer?.original;
    const sdp = open ?? call.record.legs[far].sdpOriginal;
    const isMissing = role === 'answer' && sdp !== '' && (isNew || open === undefined);
    return isMissing ? [{ from: far, role: 'offer', sdp }] : [];
  }

  /** Remembers what the endpoints sent: an offer only when it is answered. */
  #note(call: MediaCall, { from, role, sdp: original }: Description, message: SipMessage): void {
    if (role === 'offer') {
      call.relayedOffer = { from, request: message.isRequest ? nameOf(message) : undefined, original };
      return;
    }
    const { legs } = call[EDIT];
    const offer = call.relayedOffer;
    call.relayedOffer = undefined;
    if (offer) legs[offer.from].sdpOriginal = flat(offer.original);
    legs[from].sdpOriginal = flat(original);
  }
}

/** Whether the relay needs another offer for the next callee of a caller that has made none. Only an agent gets one. */
function changesAssumption(given: string, firstOnly: FirstOnly | undefined, isSameCallee: boolean): boolean {
  return isAssumed(given) ? !isSameCallee : firstOnly !== undefined;
}

/** Whether a request has an offer that cannot pass without a relay, and that its sender can be refused. */
function needsRelay(leg: Leg, message: SipMessage): boolean {
  return message.isRequest && makesOffer(message) && changesStreams(leg, sdpOf(message));
}

/** Whether the relay's last version of a description still holds. That of an agent may mirror a hold, which its offer must not (RFC 6337 §5.3). */
function isRepeated({ firstOnly, sdpOriginal }: Leg, sdp: string, role: Description['role']): boolean {
  return sdp === sdpOriginal && !(firstOnly && role === 'offer');
}

/** The offer or answer in a message; '' if it has no stream, as in calls that a third party sets up (RFC 3725 §4.4). */
function streamsIn(message: SipMessage): string {
  const sdp = mayNegotiate(message) ? sdpOf(message) : '';
  return sdp.includes('\nm=') ? sdp : '';
}

/**
 * Fits a description to the session that the other endpoint knows. The description of a caller that was never replaced
 * needs no fitting, since every callee has begun with an offer of that caller.
 */
function fitted(record: DialogRecord, from: LegIndex, sdp: string): string {
  return from === 1 || record.callerReplacement ? fittedTo(record, otherLeg(from), sdp) : sdp;
}

/** Whether a relay has other ports for a stream than an endpoint knows: it has lost the session, and taken the offer for a new one. */
export function movesPorts(sdp: string | undefined, known: string): boolean {
  const { streams } = parseStreams(known);
  return parseStreams(sdp ?? '').streams.some(({ port }, index) => {
    const knownPort = streams[index]?.port ?? 0;
    return port !== 0 && knownPort !== 0 && port !== knownPort;
  });
}

/** Identifies a request within its call. The From tag is needed, since each endpoint has its own CSeq numbers. */
function nameOf({ cseq, fromTag }: SipMessage): string {
  return `${cseq} ${fromTag}`;
}

/** Whether the failure of a request takes an offer back. */
function isVoidWithout(offer: Offer, request: SipMessage): boolean {
  return offer.request === undefined ? request.method === 'INVITE' : offer.request === nameOf(request);
}

/** The descriptions in force as an offer of leg `from` and its answer. */
function exchangeOf({ legs }: DialogRecord, from: LegIndex = 0): Description[] {
  return [
    { from, role: 'offer', sdp: legs[from].sdpOriginal },
    { from: otherLeg(from), role: 'answer', sdp: legs[otherLeg(from)].sdpOriginal },
  ];
}
