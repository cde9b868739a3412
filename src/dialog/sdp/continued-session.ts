import {
  audioStreamOf,
  dynamicTypesOf,
  followingDescription,
  inOrderOf,
  nextDescription,
  parseStreams,
  versionOf,
  withoutTypes,
  withVersion,
} from '../../sip/index.ts';
import { replacementAt } from '../record/either-leg.ts';
import { isHeldBy } from './holds.ts';
import {
  otherLeg,
  type ContinuedSession,
  type DialogRecord,
  type EditableRecord,
  type LegIndex,
  type PayloadType,
} from '../record/record.ts';

/*
 * After a server has been replaced, the other endpoint goes on with the session that it had with the first one, and the new server has a session
 * of its own. So the pod keeps each description within the rules of RFC 3264 §8 for the endpoint that gets it. It also counts the
 * versions once it has offered a description that no endpoint has written.
 */

/** Limits the payload types that are remembered. Real calls have far fewer. */
const MAX_PAYLOAD_TYPES = 256;

const TYPES = ['payloadTypes', 'calleePayloadTypes'] as const;

/** The session as it has to be continued when the endpoint of a leg is replaced. */
export function sessionToContinue(record: DialogRecord, leg: LegIndex): ContinuedSession {
  const { continuedSession, legs } = record;
  const other = otherLeg(leg);
  const known = continuedSession?.[TYPES[other]] ?? [];
  const added = payloadTypesOf(legs[other].sdpSent).filter((type) => !known.some(isSameNumber(type)));
  return {
    payloadTypes: [],
    calleePayloadTypes: [],
    callerVersion: '',
    calleeVersion: '',
    [TYPES[other]]: [...known, ...added].slice(0, MAX_PAYLOAD_TYPES),
    [versionKeyOf(other)]:
      continuedSession?.[versionKeyOf(other)] ?? replacementAt(record, leg)?.offeredVersion ?? '',
  };
}

/** Whether an endpoint of the call has been replaced, or is about to be. */
export function hasNewEndpoint({ continuedSession }: DialogRecord): boolean {
  return continuedSession !== undefined && continuedSession.hasFirstEndpoints !== true;
}

/** Lets the pod choose the versions of all further descriptions. */
export function countVersions(record: EditableRecord): void {
  record.continuedSession ??= {
    payloadTypes: [],
    calleePayloadTypes: [],
    callerVersion: record.replacement?.offeredVersion ?? record.legs[0].versionDuringHold,
    calleeVersion: record.callerReplacement?.offeredVersion ?? record.legs[1].versionDuringHold,
    hasFirstEndpoints: true,
  };
}

/**
 * Fits a description of the new server to the session of leg `to`. It gets the streams that this endpoint knows, and
 * loses the payload types to which an earlier server has given another meaning (RFC 3264 §8.3.2). They are removed
 * because a media relay cannot be asked to renumber them.
 */
export function fittedTo({ continuedSession, legs }: DialogRecord, to: LegIndex, sdp: string): string {
  if (!continuedSession || continuedSession.hasFirstEndpoints === true) return sdp;
  const { sdpReceived, sdpSent } = legs[to];
  const { session, streams } = parseStreams(inOrderOf(sdp, sdpSent));
  const own = payloadTypesOf(sdpReceived);
  const changed = payloadTypesOf(session + streams.map(({ text }) => text).join('')).filter(
    (type) => hasOtherMeaning(type, continuedSession[TYPES[to]]) && !hasMeaning(type, own),
  );
  const texts = streams.map(({ text }, index) => {
    const types = new Set(changed.filter(({ stream }) => stream === index).map(({ number }) => number));
    const rest = withoutTypes(text, types);
    // A stream that would have no codec left stays unchanged. The endpoint may then refuse it.
    return types.size > 0 && audioStreamOf(session + rest).codecs.length > 0 ? rest : text;
  });
  return session + texts.join('');
}

/** A description as the next one for the endpoint of a leg: with the origin that it knows, and a higher version if anything changes. */
export function descriptionFor({ continuedSession, legs }: DialogRecord, leg: LegIndex, sdp: string): string {
  const { sdpSent } = legs[leg];
  if (!continuedSession) return nextDescription(sdp, sdpSent);
  return followingDescription(sdp, sdpSent, continuedSession[versionKeyOf(leg)]);
}

/** The description in force, for an endpoint that is to get it again. Its version is raised above that of any offer in between. */
export function repeatedDescription(record: EditableRecord, index: LegIndex): string {
  const leg = record.legs[index];
  if (record.continuedSession) leg.sdpSent = descriptionFor(record, index, leg.sdpSent);
  return leg.sdpSent;
}

/**
 * Takes back the version of a changed description that was never sent to the endpoint. The offer that is sent instead
 * then gets this version, so that no version is skipped.
 */
export function freeUnsentVersion({ continuedSession, legs }: EditableRecord, index: LegIndex): void {
  const leg = legs[index];
  const version = BigInt(versionOf(leg.sdpSent));
  if (leg.isOfferDue && version > BigInt(continuedSession?.[versionKeyOf(index)] ?? ''))
    leg.sdpSent = withVersion(leg.sdpSent, version - 1n);
}

/** Notes an offer that the endpoint of a leg has got: even if it refuses, no other description may have that version. */
export function noteUsedVersion(record: EditableRecord, leg: LegIndex, offer: string): void {
  if (offer === '') return;
  const { continuedSession, legs, media } = record;
  const replacement = replacementAt(record, otherLeg(leg));
  if (continuedSession) {
    if (BigInt(versionOf(offer)) > BigInt(continuedSession[versionKeyOf(leg)]))
      record.continuedSession = { ...continuedSession, [versionKeyOf(leg)]: versionOf(offer) };
    return;
  }
  if (replacement) replacement.offeredVersion = versionOf(offer);
  else if (isHeldBy(record, leg)) legs[leg].versionDuringHold = versionOf(offer);
  if (!media) return;
  // With a relay the pod counts the versions, from that of the description in force.
  const { sdpSent } = legs[leg];
  const following = followingDescription(sdpSent, sdpSent, versionOf(offer));
  legs[leg].sdpSent = legs[otherLeg(leg)].sdpReceived = following;
}

function versionKeyOf(leg: LegIndex): 'callerVersion' | 'calleeVersion' {
  return leg === 0 ? 'callerVersion' : 'calleeVersion';
}

function payloadTypesOf(sdp: string): PayloadType[] {
  return parseStreams(sdp)
    .streams.flatMap(({ text }, stream) =>
      [...dynamicTypesOf(text)].map(([number, encoding]) => ({ stream, number, encoding })),
    )
    .slice(0, MAX_PAYLOAD_TYPES);
}

function isSameNumber({ number, stream }: PayloadType): (other: PayloadType) => boolean {
  return (other) => other.stream === stream && other.number === number;
}

function hasMeaning(type: PayloadType, known: readonly PayloadType[]): boolean {
  return known.find(isSameNumber(type))?.encoding === type.encoding;
}

function hasOtherMeaning(type: PayloadType, known: readonly PayloadType[]): boolean {
  return known.some(isSameNumber(type)) && !hasMeaning(type, known);
}
