// Adapts the descriptions of a call with an agent on their way through the media relay. The relay keeps the agent's
// session as it is, and the other endpoint gets what an agent that takes every offer would have written.
//
// The relay is told of each side exactly the formats which that side has named and been given, under its own payload
// types. It converts between the two lists, so no format may be added to or removed from a description behind its back.

import { agreedCodec, asAnswer, asOffer, audioStreamOf, codecsOf, parseStreams } from '../../sip/index.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../record/record.ts';
import type { DescriptionRole } from '../sdp/description-role.ts';
import { hasAgent } from './agent-legs.ts';
import { isAssumed } from './assumed-offer.ts';
import { withoutPreconditions, withPreconditionsOf } from './preconditions.ts';
import {
  audioOf,
  directionIn,
  withDirection,
  withOnlyCodecs,
  withSendingTypes,
  withStreamsOf,
  withSuitesOf,
} from './streams.ts';

/** Payload types below this number have a fixed meaning (RFC 3551 §6). */
const FIRST_UNASSIGNED = 35;

interface Given {
  readonly from: LegIndex;
  readonly role: DescriptionRole;
  readonly sdp: string;
  readonly offer?: string | undefined;
}

/** A description as the relay gets it, with the codecs that the relay is to transcode to and from. */
interface Step {
  readonly role: DescriptionRole;
  readonly sdp: string;
  readonly transcodes: readonly string[];
  readonly masks?: readonly string[];
}

/** What the relay gets for one description, and how its last reply becomes the description for the other endpoint. */
export interface Adapted {
  readonly steps: readonly Step[];
  finish(relayed: string): string;
}

/** Adapts a description of either endpoint. `relayedOffer` is the relay's version of the offer that it answers; '' if unknown. */
export function adaptDescription(record: DialogRecord, given: Given, relayedOffer: string): Adapted {
  const { from, role, sdp } = given;
  if (!record.legs[from].firstOnly) return ofOtherEndpoint(record, given);
  const own = sdp === record.legs[from].sdpOriginal ? sessionOf(record, from) : sdp;
  const other = record.legs[otherLeg(from)];
  const offer = given.offer ?? other.sdpOriginal;
  if (role === 'offer') return offerOfAgent(withLaterStreams(own, other.sdpSent), other.sdpSent);
  const complete = withSendingTypes(own, record.legs[from].sdpSent, offer);
  const answer = answerOfAgent(withSuitesOf(complete, relayedOffer), offer);
  if (!isAssumed(offer)) return answer;
  const late = offerOfAgent(asOffer(withOnlyCodecs(own, audioStreamOf(own).codecs.slice(0, 1))), offer);
  return { ...late, steps: [...answer.steps, ...late.steps] };
}

/** The codec that an agent has agreed on; '' before its first exchange is complete. */
export function codecOfAgent({ legs }: DialogRecord, leg: LegIndex): string {
  const [own, sent] = [audioStreamOf(legs[leg].sdpOriginal), audioStreamOf(legs[leg].sdpSent)];
  return leg === 0 ? agreedCodec(own, sent) : agreedCodec(sent, own);
}

/**
 * The leg whose description in force is to be the offer when the relay gets a session again. The relay keeps all formats
 * of an answer, but of an offer only those that it sends, so the side that may send more codecs has to answer.
 */
export function narrowerLeg(record: DialogRecord): LegIndex {
  const countOf = (leg: LegIndex): number => audioStreamOf(sessionOf(record, leg)).codecs.length;
  return hasAgent(record) && countOf(1) < countOf(0) ? 1 : 0;
}

/** Whether an answer from leg `from` has made the relay forget a codec that the agent may still send. */
export function narrowsAgent(record: DialogRecord, from: LegIndex): boolean {
  const agent = otherLeg(from);
  if (!record.legs[agent].firstOnly || record.state !== 'confirmed') return false;
  return audioStreamOf(sessionOf(record, agent)).codecs.length > 1;
}

/**
 * Whether the agent of a leg was told to send a payload type that neither its own answer nor the other endpoint's offer
 * has. The relay forgets such a type at the first answer, and converts it only after a further exchange.
 */
export function sendsOtherTypes({ legs }: DialogRecord, leg: LegIndex): boolean {
  const { firstOnly, sdpOriginal, sdpSent } = legs[leg];
  if (!firstOnly) return false;
  return withSendingTypes(sdpOriginal, sdpSent, legs[otherLeg(leg)].sdpOriginal) !== sdpOriginal;
}

/** An endpoint's description with only the codecs and the SRTP suite that it has been given too. */
function sessionOf(record: DialogRecord, leg: LegIndex): string {
  const { sdpOriginal, sdpSent } = record.legs[leg];
  return withSuitesOf(withOnlyCodecs(sdpOriginal, audioStreamOf(sdpSent).codecs), sdpSent);
}

/** The relay is told that the other endpoint always sends, since the agent is never told of a hold. */
function ofOtherEndpoint(record: DialogRecord, { from, offer, role, sdp }: Given): Adapted {
  const { sdpOriginal } = record.legs[otherLeg(from)];
  const direction = directionIn(sdp);
  const own = withoutPreconditions(sdp);
  const complete =
    role === 'answer' ? withSendingTypes(own, record.legs[from].sdpSent, offer ?? sdpOriginal) : own;
  const given = withDirection(complete, { ...direction, sends: true });
  const transcodes =
    role === 'offer' ? lackingIn(sdp, [codecOfAgent(record, otherLeg(from))], sdpOriginal) : [];
  const masks = transcodes.length > 0 ? audioStreamOf(sdp).codecs.map(nameOf) : [];
  return {
    steps: [{ role, sdp: given, transcodes, masks }],
    finish: (relayed) => withDirection(relayed, direction),
  };
}

/** The offer keeps the codecs of `known`, which the other endpoint may be using. */
function offerOfAgent(sdp: string, known: string): Adapted {
  const transcodes = lackingIn(sdp, audioStreamOf(known).codecs, known);
  return { steps: [{ role: 'offer', sdp, transcodes }], finish: (relayed) => relayed };
}

function answerOfAgent(sdp: string, offer: string): Adapted {
  const [own, offered] = [directionIn(sdp), directionIn(offer)];
  const sends = own.sends && offered.receives;
  const given = withDirection(withStreamsOf(asAnswer(sdp, offer), offer), { ...own, sends });
  return {
    steps: [{ role: 'answer', sdp: given, transcodes: [] }],
    finish: (relayed) =>
      withDirection(withPreconditionsOf(withSuitesOf(relayed, offer), offer), {
        sends,
        receives: own.receives && offered.sends,
      }),
  };
}

/** An offer repeats the streams that the pod has declined in the agent's place (RFC 3264 §8). */
function withLaterStreams(sdp: string, known: string): string {
  return parseStreams(known).streams.length > parseStreams(sdp).streams.length
    ? withStreamsOf(sdp, known)
    : sdp;
}

/**
 * The names of those codecs of `known` that an offer lacks. Codecs with dynamic payload types are left out, since the
 * relay would choose other numbers than the endpoint knows.
 */
function lackingIn(offer: string, codecs: readonly string[], known: string): string[] {
  const lowered = (names: readonly string[]): string[] => names.map((name) => name.toLowerCase());
  const [wanted, offered] = [lowered(codecs), lowered(audioStreamOf(offer).codecs)];
  return codecsOf(audioOf(known)?.text ?? '')
    .filter(
      ({ name, type }) =>
        Number(type) < FIRST_UNASSIGNED &&
        wanted.includes(name.toLowerCase()) &&
        !offered.includes(name.toLowerCase()),
    )
    .map(({ name }) => nameOf(name));
}

function nameOf(codec: string): string {
  return codec.replace(/\/.*/, '');
}
