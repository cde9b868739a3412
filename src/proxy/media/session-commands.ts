import { isDeepStrictEqual } from 'node:util';
import { BoundedMap } from '../../common/bounded-map.ts';
import { fnv1a } from '../../common/fnv.ts';
import { hasAgent } from '../../dialog/first-only/agent-legs.ts';
import { isAssumed } from '../../dialog/first-only/assumed-offer.ts';
import { hasNewEndpoint } from '../../dialog/sdp/continued-session.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../dialog/record/record.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import { audioStreamOf, mediaFamilyOf, type KeyPress } from '../../sip/index.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Listeners } from '../transport/listeners.ts';
import { forAgents, type Translate } from './agent-translation.ts';
import { turned, type MediaQuality } from './engines/media-quality.ts';
import {
  type Description,
  type RelayEngine,
  type RelayFailure,
  type RelaySession,
  type RelaySide,
  type RelaySounds,
  type Sound,
} from './engines/relay-engine.ts';
import { relayOf, type RelayAddress } from '../../dialog/record/relay-address.ts';
import { nameOfRelay } from './relay-client.ts';
import type { MediaRelays } from './relays.ts';

/** How many suspect descriptions are remembered. Each failure of a relay adds about one, so each outlasts its call. */
const MAX_SUSPECTS = 256;
/** An endpoint that sends audio sends a packet within this time, in ms. */
const LISTEN_MS = 100;
/**
 * rtpengine puts a key into the codec that most of the sender's last 32 packets have, and loses the key if that codec is out of use.
 * After a change of codecs, the sender has its answer and has sent 17 packets of up to 40 ms within this time, in ms.
 */
const NEW_CODEC_MS = 1_500;
/** The flags by which rtpengine reads or changes the payload of packets. */
const REWRITING = /transcode|inject-DTMF|record-call/;

/** A key that the endpoint of leg `from` has pressed. */
export interface KeyToPlay {
  readonly from: LegIndex;
  readonly key: KeyPress;
  /** Whether the relay gets it even during a pause in the sender's audio. The relay then holds it back until the audio goes on. */
  readonly mayWait: boolean;
}

/** A sound for the endpoint of leg `to`. */
export interface Tone {
  /** A ringing tone by default. */
  readonly sound?: Sound;
  readonly to: LegIndex;
  readonly quietMs?: number | undefined;
  /** Checked after `quietMs`, just before the tone is played. */
  readonly isWanted: () => boolean;
}

/** What the offer to a callee depends on. */
export interface Callee {
  readonly listener: string;
  readonly target?: string;
}

export interface SessionCommandsParts {
  readonly knownTargets: KnownTargets;
  readonly limitReports: LimitReports;
  readonly listeners: Listeners;
  readonly relays: MediaRelays;
  readonly wheel: TimingWheel;
}

/** Tells media relays about the sessions of calls. */
export class SessionCommands {
  readonly #parts: SessionCommandsParts;
  /** Session descriptions that may have crashed a relay, and would do the same to the next one. */
  readonly #suspects = new BoundedMap<string, true>({ count: MAX_SUSPECTS });
  /** The keys that wait in each call whose codecs have just changed. */
  readonly #heldKeys = new WeakMap<DialogRecord, (() => void)[]>();

  constructor(parts: SessionCommandsParts) {
    this.#parts = parts;
  }

  /**
   * Gives a relay one description after the other; `use` gets what the other endpoints get, or undefined if the relay fails. A description
   * at which a relay has fallen silent is given to no other.
   */
  describe(
    record: DialogRecord,
    relay: RelayAddress,
    descriptions: readonly Description[],
    use: (sdps: readonly string[] | undefined) => void,
  ): void {
    const isSuspect = ({ sdp }: Description): boolean => this.#suspects.has(suspectKey(record.id, sdp));
    if (this.#suspects.size > 0 && descriptions.some(isSuspect)) {
      use(undefined);
      return;
    }
    const engine = this.#engineOf(record, relay);
    const session = this.#sessionOf(record, relay);
    const sdps: string[] = [];
    const giveNext = (): void => {
      const next = descriptions[sdps.length];
      if (!next) {
        use(sdps);
        return;
      }
      const translate: Translate = (description, settled) => {
        engine.translate(session, { ...description, from: sideAt(record, description.from) }, settled);
      };
      (hasAgent(record) ? forAgents(translate, record, sdps.at(-1)) : translate)(next, (outcome) => {
        if (typeof outcome === 'string') {
          if (changesCodecs(record, next)) this.#holdKeys(record);
          sdps.push(outcome);
          giveNext();
        } else {
          this.#noteFailure(record, relay, next, outcome);
          use(undefined);
        }
      });
    };
    giveNext();
  }

  /** Whether a relay would make the same offer to both callees. */
  needSameOffer(one: Callee, other: Callee): boolean {
    const { listeners } = this.#parts;
    const settingsOf = ({ listener, target = '' }: Callee): unknown[] => [
      this.#wishesOf(listener, target),
      listeners.familyOf(listener),
      listeners.isExternal(listener),
    ];
    const isSame = one.listener === other.listener && one.target === other.target;
    return isSame || isDeepStrictEqual(settingsOf(one), settingsOf(other));
  }

  /** Has the relay of a call play a key; `use` gets false if it cannot. */
  play(record: DialogRecord, toPlay: KeyToPlay, use: (isPlayed: boolean) => void): void {
    const held = this.#heldKeys.get(record);
    if (held) {
      held.push(this.play.bind(this, record, toPlay, use));
      return;
    }
    const { from, key, mayWait } = toPlay;
    const relay = record.media && relayOf(record.media);
    const sounds = relay && this.#engineOf(record, relay).sounds;
    if (!relay || !sounds) {
      use(false);
      return;
    }
    const [session, side] = [this.#sessionOf(record, relay), sideAt(record, from)];
    if (mayWait) {
      sounds.play(session, side, key, use);
      return;
    }
    this.#listen(sounds, session, { side, forMs: LISTEN_MS }, (isSending) => {
      if (isSending) this.play(record, { ...toPlay, mayWait: true }, use);
      else use(false);
    });
  }

  #holdKeys(record: DialogRecord): void {
    const held = this.#heldKeys.get(record)?.splice(0) ?? [];
    this.#heldKeys.set(record, held);
    this.#parts.wheel.set(NEW_CODEC_MS, () => {
      if (this.#heldKeys.get(record) === held) this.#heldKeys.delete(record);
      for (const play of held) play();
    });
  }

  /**
   * Has the relay of a call play one sound to an endpoint, unless the other endpoint sends audio within `quietMs`, such as music on hold.
   * The relay does not mix them, so the endpoint would get two streams at once.
   */
  ring(record: DialogRecord, { isWanted, quietMs = LISTEN_MS, sound = 'ringing', to }: Tone): void {
    const relay = record.media && relayOf(record.media);
    if (!relay || !this.#parts.relays.isUsable(record.media.target, relay)) return;
    const { sounds } = this.#engineOf(record, relay);
    if (!sounds) return;
    const [session, side] = [this.#sessionOf(record, relay), sideAt(record, to)];
    this.#listen(sounds, session, { side: otherLeg(side), forMs: quietMs }, (isSending) => {
      if (!isSending && isWanted()) sounds.ring(session, side, sound);
    });
  }

  /** Whether the relay of a call can play tones. */
  canRing(record: DialogRecord): boolean {
    return record.media !== undefined && this.#engineOf(record, relayOf(record.media)).sounds !== undefined;
  }

  /** Finds out whether one side of a session sends audio now. */
  #listen(
    sounds: RelaySounds,
    session: RelaySession,
    { forMs, side }: { forMs: number; side: LegIndex },
    use: (isSending: boolean) => void,
  ): void {
    const compare = (before: number): void => {
      sounds.count(session, side, (packets) => {
        use(packets > before);
      });
    };
    sounds.count(session, side, (packets) => {
      if (packets > 0) this.#parts.wheel.set(forMs, compare, packets);
      else use(false);
    });
  }

  /** Asks a relay for the session of a call; `use` gets false if the relay answers that it has none. */
  find(record: DialogRecord, relay: RelayAddress, use: (isThere: boolean) => void): void {
    this.#engineOf(record, relay).find(this.#sessionOf(record, relay), (lacking) => {
      if (lacking !== undefined) this.#parts.limitReports.relayFailed(nameOfRelay(relay), 'query', lacking);
      use(lacking === undefined);
    });
  }

  /** Asks the relay of a call what it has got so far; `use` gets undefined if there is no answer. */
  measure(record: DialogRecord, use: (quality: MediaQuality | undefined) => void): void {
    const relay = record.media && relayOf(record.media);
    if (relay && this.#parts.relays.isUsable(record.media.target, relay)) this.measureAt(record, relay, use);
    else use(undefined);
  }

  /** Like `measure`, at any relay that has a session of the call. */
  measureAt(
    record: DialogRecord,
    relay: RelayAddress,
    use: (quality: MediaQuality | undefined) => void,
  ): void {
    this.#engineOf(record, relay).measure(this.#sessionOf(record, relay), (quality) => {
      use(quality && record.mediaName?.isTurned ? turned(quality) : quality);
    });
  }

  /** Whether the relay of a call may change the packets themselves, and then has to decrypt them even if both endpoints have SRTP. */
  mayRewrite(record: DialogRecord, relay: RelayAddress): boolean {
    const { flags, sides } = this.#sessionOf(record, relay);
    const all = [...flags, ...sides.flatMap((side) => side.flags ?? [])];
    return sides.some(({ needsEvents }) => needsEvents) || all.some((flag) => REWRITING.test(flag));
  }

  /**
   * Ends the session that a relay has for a call. A relay behind a network partition gets the command again afterwards.
   * With `needsCounts`, the session may stay for a moment, so it must not be begun anew.
   */
  end(
    record: DialogRecord,
    relay: RelayAddress,
    settled: (quality: MediaQuality | undefined) => void = () => undefined,
    needsCounts = false,
  ): void {
    const { relays } = this.#parts;
    const engine = this.#engineOf(record, relay);
    const session = this.#sessionOf(record, relay);
    const isThere = (): boolean => relays.isSame(relay, record.media && relayOf(record.media));
    const wasThere = isThere();
    const ended = (quality: MediaQuality | undefined): void => {
      settled(quality && record.mediaName?.isTurned ? turned(quality) : quality);
      if (quality) return;
      relays.afterSilence(relay, () => {
        // The call may have come to this relay since.
        if (wasThere || !isThere()) engine.end(session, () => undefined);
      });
    };
    engine.end(session, ended, needsCounts);
  }

  #noteFailure(record: DialogRecord, relay: RelayAddress, given: Description, failure: RelayFailure): void {
    const { limitReports, relays } = this.#parts;
    if (failure.kind === 'suspect') {
      this.#suspects.set(suspectKey(record.id, given.sdp), true);
      limitReports.suspectDescription(nameOfRelay(relay), record.legs[given.from]);
      return;
    }
    limitReports.relayFailed(nameOfRelay(relay), given.role, failure.reason);
    if (failure.kind === 'full') relays.avoid(relay);
  }

  #engineOf({ media }: DialogRecord, relay: RelayAddress): RelayEngine {
    return this.#parts.relays.engineOf(media?.target ?? '', relay);
  }

  /** The media settings for an endpoint. The settings of its target prevail over those of its listener. */
  #wishesOf(
    listener: string,
    target: string,
  ): Required<Pick<RelaySide, 'flags' | 'interface' | 'media' | 'needsEvents'>> {
    const { knownTargets, listeners } = this.#parts;
    const { dtmf, endpoints } = knownTargets.named(target) ?? {};
    return {
      flags: endpoints?.mediaFlags,
      interface: endpoints?.mediaInterface ?? listeners.mediaInterfaceOf(listener),
      media: endpoints?.media ?? listeners.mediaOf(listener),
      needsEvents: dtmf === 'RFC4733',
    };
  }

  #sessionOf(record: DialogRecord, relay: RelayAddress): RelaySession {
    const { id, legs, media, mediaName, remainingTarget } = record;
    const { listeners, relays } = this.#parts;
    const target = media?.target ?? '';
    const sideOf = (index: LegIndex): RelaySide => {
      const { firstOnly, listener, sdpOriginal, sdpSent, target: own } = legs[index];
      const sdp = isAssumed(sdpOriginal) ? '' : sdpOriginal;
      const {
        flags,
        interface: name,
        media: kind,
        needsEvents,
      } = this.#wishesOf(listener, index === 0 ? (remainingTarget ?? own) : own);
      return {
        flags,
        interface: name,
        media: kind,
        needsEvents: needsEvents || firstOnly !== undefined,
        playsKeys: needsEvents || (firstOnly?.keys.length ?? 0) > 0,
        isFirstOnly: firstOnly !== undefined,
        sdp,
        sdpSent,
        family: mediaFamilyOf(sdpOriginal) ?? listeners.familyOf(listener),
        external: listeners.isExternal(listener) ? relays.externalOf(target, relay) : undefined,
      };
    };
    return {
      relay,
      // Relays write the id into their logs, so they get no more of it than anyone may see.
      id: mediaName?.id ?? publicPartOf(id),
      sides: [sideOf(sideAt(record, 0)), sideOf(sideAt(record, 1))],
      flags: relays.settingsOf(target)?.flags ?? [],
      isContinued: hasNewEndpoint(record) || hasAgent(record),
    };
  }
}

/** Maps a leg to its side in the relay's session, or a side to its leg. They differ if `mediaName.isTurned` is set. */
function sideAt({ mediaName }: DialogRecord, leg: LegIndex): LegIndex {
  return mediaName?.isTurned ? otherLeg(leg) : leg;
}

/**
 * The key of a suspect description. It names the call, since the relay may have failed by chance, and other calls
 * should not suffer. It ignores the `o=` line, since an endpoint repeats its description with a new version.
 */
function suspectKey(call: string, sdp: string): string {
  return `${call} ${fnv1a(sdp.replace(/\no=.*/, ''))}`;
}

function changesCodecs({ legs }: DialogRecord, { from, sdp }: Description): boolean {
  const former = legs[from].sdpOriginal;
  if (former === '' || former === sdp) return false;
  return !isDeepStrictEqual(audioStreamOf(former).codecs, audioStreamOf(sdp).codecs);
}
