import { H, type HeaderLine } from './header-names.ts';
import { acceptsAny, mediaType } from './media-type.ts';
import type { SipMessage } from './message.ts';
import { reasonPhrase } from './reason-phrase.ts';
import { requestFault } from './syntax.ts';
import { isToken } from './token.ts';
import { isAbsoluteUri, isSipScheme, uriScheme } from './uri.ts';

/** Whether a request is valid, and the response to send if it is not. */
export type Verdict =
  | { readonly ok: true }
  | {
      readonly ok: false;
      readonly status: number;
      /** Reason phrase: the standard one, or what is wrong with the request. */
      readonly reason: string;
      /** Header fields that the response must carry in addition to those of every response. */
      readonly headers: readonly HeaderLine[];
    };

/** Capabilities of the receiver; an omitted rule accepts everything. */
export interface RequestRules {
  /** Option tags that Proxy-Require may name, and Require if the request is not relayed. */
  extensions?: readonly string[];
  methods?: readonly string[];
  /** Schemes of the Request-URI; by default `sip`, `sips`, `tel`, and `urn` for emergency calls (RFC 5031). */
  schemes?: readonly string[];
  /** Media types accepted in the body. */
  contentTypes?: readonly string[];
  /** Media types of possible responses; the sender must accept one of them. */
  answerTypes?: readonly string[];
  maxBytes?: number | undefined;
  /** Longest Request-URI; a longer one gets 414 before it is parsed. */
  maxUriBytes?: number | undefined;
  /**
   * Whether the request will be relayed; true by default. Then it needs a hop left, but what only its recipient uses may be
   * malformed or unsupported (RFC 3261 §16.3).
   */
  isRelayed?: boolean;
}

const ACCEPTED: Verdict = { ok: true };
const DEFAULT_SCHEMES: readonly string[] = ['sip', 'sips', 'tel', 'urn'];
const MAX_HOPS = 255;

type Check = (request: SipMessage, rules: RequestRules) => Verdict;

/** In the order of RFC 3261 §16.3 and §8.2: malformed messages first, then unsupported ones. */
const CHECKS: readonly Check[] = [
  checkVersion,
  checkSize,
  checkUriLength,
  checkStartLine,
  checkSyntax,
  checkScheme,
  checkHops,
  checkMethod,
  checkExtensions,
  checkContent,
  checkAccept,
];

/** Validates a request (RFC 3261 §8.2, §16.3); the first violation decides the status code. */
export function validateRequest(request: SipMessage, rules: RequestRules = {}): Verdict {
  for (const check of CHECKS) {
    const verdict = check(request, rules);
    if (!verdict.ok) return verdict;
  }
  return ACCEPTED;
}

function reject(
  status: number,
  reason: string = reasonPhrase(status),
  headers: readonly HeaderLine[] = [],
): Verdict {
  return { ok: false, status, reason, headers };
}

function checkVersion({ version }: SipMessage): Verdict {
  if (version === 'SIP/2.0' || version.toUpperCase() === 'SIP/2.0') return ACCEPTED;
  return /^SIP\/\d+\.\d+$/i.test(version) ? reject(505) : reject(400, 'Malformed SIP-Version');
}

function checkSize(request: SipMessage, { maxBytes }: RequestRules): Verdict {
  return maxBytes === undefined || request.text.length <= maxBytes ? ACCEPTED : reject(513);
}

function checkUriLength({ requestUri }: SipMessage, { maxUriBytes }: RequestRules): Verdict {
  return maxUriBytes === undefined || requestUri.length <= maxUriBytes ? ACCEPTED : reject(414);
}

/** RFC 3261 §19.1.1: a Request-URI has no header fields. */
function checkStartLine({ method, requestUri, target }: SipMessage): Verdict {
  if (!isToken(method)) return reject(400, 'Malformed Method');
  const isValid = target ? !target.hasHeaders : !isSipScheme(requestUri) && isAbsoluteUri(requestUri);
  return isValid ? ACCEPTED : reject(400, 'Malformed Request-URI');
}

function checkSyntax(request: SipMessage, { isRelayed = true }: RequestRules): Verdict {
  const fault = requestFault(request, isRelayed);
  if (fault !== undefined) return reject(400, fault);
  if (request.cseqMethod !== request.method) return reject(400, 'CSeq Method Mismatch');
  const isWildcard = request.text.includes('*') && request.list(H.Contact).includes('*');
  return isWildcard && request.method !== 'REGISTER' ? reject(400, 'Malformed Contact') : ACCEPTED;
}

function checkScheme(
  { requestUri, target }: SipMessage,
  { schemes = DEFAULT_SCHEMES }: RequestRules,
): Verdict {
  return schemes.includes(target?.scheme ?? uriScheme(requestUri)) ? ACCEPTED : reject(416);
}

/** RFC 3261 §16.3 item 3; a request without Max-Forwards comes from an RFC 2543 sender and is valid. */
function checkHops(request: SipMessage, { isRelayed = true }: RequestRules): Verdict {
  if (!request.has(H.MaxForwards)) return ACCEPTED;
  const hops = request.maxForwards;
  if (hops === undefined || hops > MAX_HOPS) return reject(400, 'Malformed Max-Forwards');
  return hops === 0 && isRelayed ? reject(483) : ACCEPTED;
}

function checkMethod({ method }: SipMessage, { methods }: RequestRules): Verdict {
  if (methods === undefined || methods.includes(method)) return ACCEPTED;
  return reject(405, undefined, [[H.Allow, methods.join(', ')]]);
}

/** RFC 3261 §8.2.2.3: Require is ignored in ACK and CANCEL. It concerns the recipient, Proxy-Require a relay (§16.3 item 5). */
function checkExtensions(request: SipMessage, { extensions, isRelayed = true }: RequestRules): Verdict {
  if (extensions === undefined || request.method === 'ACK' || request.method === 'CANCEL') return ACCEPTED;
  const ofRelays = request.list(H.ProxyRequire);
  const required = isRelayed ? ofRelays : [...request.list(H.Require), ...ofRelays];
  const unsupported = required.filter((tag) => !extensions.includes(tag.toLowerCase()));
  return unsupported.length === 0
    ? ACCEPTED
    : reject(420, undefined, [[H.Unsupported, unsupported.join(', ')]]);
}

/** RFC 3261 §8.2.3. */
function checkContent(request: SipMessage, { contentTypes }: RequestRules): Verdict {
  if (contentTypes === undefined || request.body === '') return ACCEPTED;
  const encoding = (request.get(H.ContentEncoding) ?? 'identity').toLowerCase();
  if (encoding !== 'identity') return reject(415, undefined, [[H.AcceptEncoding, 'identity']]);
  if (contentTypes.includes(mediaType(request.contentType))) return ACCEPTED;
  return reject(415, undefined, [[H.Accept, contentTypes.join(', ')]]);
}

/** RFC 3261 §20.1: without Accept the sender accepts the default types. */
function checkAccept(request: SipMessage, { answerTypes }: RequestRules): Verdict {
  if (answerTypes === undefined || request.get(H.Accept) === undefined) return ACCEPTED;
  return acceptsAny(request.list(H.Accept), answerTypes) ? ACCEPTED : reject(406);
}
