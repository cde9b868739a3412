export { flat } from '../common/flat.ts';
export { agreedCodec, audioStreamOf, codecsOf, encodingsOf } from './audio-stream.ts';
export { buildRequest, buildResponse, type Body, type RequestParts, type ResponseParts } from './build.ts';
export { callIdIn } from './call-id.ts';
export { cseqMethodIn, parseCSeq, type CSeq } from './cseq.ts';
export { sdpOf, withBody, withDescription } from './description-body.ts';
export {
  answerDigest,
  digestIdentity,
  expectedResponse,
  parseDigestAnswer,
  parseDigestChallenge,
  writeChallenge,
  type DigestAnswer,
  splitChallenges,
  type DigestChallenge,
  type DigestHashes,
  type DigestRequest,
  type HexHash,
} from './digest.ts';
export { HeaderFilter } from './header-filter.ts';
export { splitList } from './header-list.ts';
export { H, headerId, headerName, type HeaderId, type HeaderLine } from './header-names.ts';
export { isGroupAddress, parseHostPort } from './host.ts';
export { identifyingPart } from './identifying-part.ts';
export { keyPressIn, type KeyPress } from './key-press.ts';
export { masked, maskCredentials, maskEncoded } from './mask-credentials.ts';
export { maskInput, maskInputAndKeys } from './mask-input.ts';
export { MAGIC_COOKIE, parseMessage, SipMessage } from './message.ts';
export { MessageEdit } from './message-edit.ts';
export type { MessageSource } from './message-source.ts';
export {
  parseNameAddr,
  uriBracket,
  uriOf,
  withQuotedName,
  withTag,
  withUri,
  type NameAddr,
} from './name-addr.ts';
export { mediaFamilyOf, parseStreams, type MediaStream, type MediaStreams } from './media-streams.ts';
export { headerParam, withoutParam, withParam } from './parameters.ts';
export { parseDeltaSeconds } from './number.ts';
export { isOutsideDialog } from './outside-dialog.ts';
export { ParseFailure, type ParseFailureCode } from './parse-failure.ts';
export {
  audioFormatsOf,
  dynamicTypesOf,
  formatsOf,
  withAudioFormats,
  withFormatsOf,
  withoutTypes,
} from './payload-types.ts';
export { buildAck } from './transaction/ack.ts';
export { formatRAck, parseRAck, type RAck } from './rack.ts';
export { reasonPhrase } from './reason-phrase.ts';
export { formatReason, reasonCause, type Reason } from './reason.ts';
export { formatReplaces, parseReplaces, type Replaces } from './replaces.ts';
export {
  asAnswer,
  asOffer,
  changesSession,
  followingDescription,
  isEarlierVersion,
  isSentAlike,
  nextDescription,
  versionOf,
  withNextVersion,
  withVersion,
} from './session-description.ts';
export { formatSessionExpires, parseSessionExpires, type SessionExpires } from './session-expires.ts';
export {
  answeringDirection,
  directionOf,
  widensDirection,
  withDirectionsOf,
  withoutHold,
  withoutMirroredHold,
} from './stream-direction.ts';
export { StreamFraming } from './stream-framing.ts';
export { inOrderOf } from './stream-order.ts';
export {
  asRequestUri,
  isSips,
  isTelephoneNumber,
  parseUri,
  uriFields,
  uriHeader,
  uriHeaders,
  uriParam,
  uriParamName,
  uriParams,
  uriPort,
  uriTransport,
  userAtHost,
  withDomain,
  withHostPort,
  withoutUriParam,
  withoutUriHeaders,
  withUriHeader,
  withUriParam,
  withUriParams,
  withUser,
  type SipUri,
} from './uri.ts';
export { isSameDestination, isSameHost, isSameUri } from './uri-equality.ts';
export { phoneContexts, splitUser, userParams, usersIn, withoutUser } from './user-part.ts';
export { verstatOf, withoutVerstat, withVerstat } from './verstat.ts';
export { parseVia, type Via } from './via.ts';
export {
  step,
  type ClientTransaction,
  type ServerTransaction,
  type Transaction,
} from './transaction/transaction.ts';
export { createInviteClient, hasProvisional } from './transaction/invite-client.ts';
export { createInviteServer } from './transaction/invite-server.ts';
export { createNonInviteClient } from './transaction/non-invite-client.ts';
export { createNonInviteServer } from './transaction/non-invite-server.ts';
export { cancelKey, clientKey, clientKeyOf, serverKey } from './transaction/key.ts';
export type { Effect } from './transaction/effect.ts';
export type { Input } from './transaction/input.ts';
export {
  DEFAULT_TIMERS,
  type TimerConfig,
  type TimerName,
  type TransactionOptions,
} from './transaction/timers.ts';
export { validateRequest, type RequestRules, type Verdict } from './validate-request.ts';
export { validateResponse, type ResponseRules, type ResponseVerdict } from './validate-response.ts';
