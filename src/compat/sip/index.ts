// The entry point of `rehome/sip`. A name that is listed here replaces that of src/sip.
export * from '../../sip/index.ts';
export {
  answerDigest,
  parseDigestChallenge,
  type DigestChallenge,
  type DigestHashes,
  type DigestRequest,
} from './digest.ts';
export { parseNameAddr, formatNameAddr, NameAddr } from './name-addr.ts';
export { Parameters, withParam } from './parameters.ts';
export { areUrisEqual, escapeHeaderValue, parseUri, removeUriParam, SipUri, unescape } from './uri.ts';
export { formatVia, parseVia, type Via, type ViaFields } from './via.ts';
export { HeaderFilter, parseMessage, SipMessage, step, withDescription, type Effect } from './message.ts';
export {
  bracketed,
  cutList,
  formatReason,
  isIPv4,
  isIPv6,
  isToken,
  lowerTokens,
  MAX_MESSAGE_LENGTH,
  parseMinSE,
  parseReason,
  parseRetryAfter,
  uriScheme,
  type HostPort,
  type Reason,
  type RetryAfter,
} from './values.ts';
