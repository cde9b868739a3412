import type { DescriptionRole } from '../../../dialog/sdp/description-role.ts';
import type { LegIndex, PeerAddress } from '../../../dialog/record/record.ts';
import type { EndpointMedia } from '../../../schema/config/proxy-config.ts';
import type { KeyPress } from '../../../sip/index.ts';
import type { MediaQuality } from './media-quality.ts';

/** Names of the two endpoints of a call in commands to relays. They are fixed, so that no endpoint can choose them. */
export const TAGS = ['caller', 'callee'] as const;

/** A session description of one endpoint. */
export interface Description {
  readonly from: LegIndex;
  readonly role: DescriptionRole;
  readonly sdp: string;
  /** The offer that an answer belongs to, unless that is the description in force of the other endpoint. */
  readonly offer?: string | undefined;
  /** With an offer: the relay closes the other endpoint's ports, and opens others. The value is unique within the call. */
  readonly reopening?: string;
  /** With the first answer of a session: the other endpoint keeps the SRTP keys that it has from an earlier session. */
  readonly keepsKeys?: boolean;
  /** The endpoints have had other SRTP keys meanwhile, and count rollovers from 0 again, so they need streams that they do not know. */
  readonly restartsStreams?: boolean;
  /** With an offer: the codecs that the relay adds, and transcodes if they are chosen. */
  readonly transcodes?: readonly string[];
  /** With an offer: the codecs that the relay accepts, but does not offer to the other endpoint. */
  readonly masks?: readonly string[];
}

/** One endpoint of a call, and how it reaches the relay. */
export interface RelaySide {
  /** Its description in force; '' for none. */
  readonly sdp: string;
  /** The description that it has got last. */
  readonly sdpSent: string;
  readonly media: EndpointMedia;
  /** IP version of its media: that of its description, or else that of its listener. */
  readonly family: 4 | 6;
  readonly interface: string | undefined;
  /** The address that it gets instead of the relay's own. */
  readonly external: string | undefined;
  /** `endpoints.mediaFlags` of its target. */
  readonly flags?: readonly string[] | undefined;
  /** It gets keys that come by INFO in RTP. */
  readonly needsEvents?: boolean;
  /** The relay has to be ready for such keys now. */
  readonly playsKeys?: boolean;
  /** It takes no further offer, so it needs the relay's address even while the other endpoint has named none. */
  readonly isFirstOnly?: boolean;
}

/** A call at one relay. */
export interface RelaySession {
  readonly relay: PeerAddress;
  readonly id: string;
  readonly sides: readonly [RelaySide, RelaySide];
  /** `mediaRelays.flags`. */
  readonly flags: readonly string[];
  /** An endpoint is to keep the ports and keys that it knows, because the other one has been replaced, or it takes no further offer. */
  readonly isContinued: boolean;
}

/** Why a relay has not translated a description. */
export interface RelayFailure {
  /** `full`: the relay takes no more calls for now. `suspect`: it fell silent on this description, which may have crashed it. */
  readonly kind: 'failed' | 'full' | 'suspect';
  readonly reason: string;
}

export const NO_ANSWER: RelayFailure = { kind: 'failed', reason: 'no answer' };

/** What a relay can play to an endpoint. */
export type Sound = 'ringing' | 'silence';

/** What a relay can add to the audio of a call. */
export interface RelaySounds {
  /** `settled` gets the number of packets that have come from an endpoint; 0 if the relay does not say. */
  count(session: RelaySession, from: LegIndex, settled: (packets: number) => void): void;
  /** Adds a key to the audio that comes from one endpoint. */
  play(session: RelaySession, from: LegIndex, key: KeyPress, settled: (isPlayed: boolean) => void): void;
  ring(session: RelaySession, to: LegIndex, sound: Sound): void;
}

/** A kind of media relay. Each method calls its callback once. */
export interface RelayEngine {
  readonly sounds?: RelaySounds;
  ping(relay: PeerAddress, settled: (isAnswered: boolean) => void): void;
  /** `settled` gets the description as the other endpoint needs it. */
  translate(
    session: RelaySession,
    description: Description,
    settled: (outcome: string | RelayFailure) => void,
  ): void;

  /** `settled` gets the reason if the relay answers that it lacks the session. */
  find(session: RelaySession, settled: (lacking: string | undefined) => void): void;
  /** `settled` gets undefined if the relay does not answer, or lacks the session. */
  measure(session: RelaySession, settled: (quality: MediaQuality | undefined) => void): void;
  /**
   * `settled` gets undefined if the relay does not answer, or reports no counts. With `needsCounts`, the relay may keep
   * the session for a moment longer.
   */
  end(
    session: RelaySession,
    settled: (quality: MediaQuality | undefined) => void,
    needsCounts?: boolean,
  ): void;
}
