import { MAC_DIGITS, SECRET_DIGITS, SIGNED_DIGITS } from './token.ts';

/** Valid in a token, in a URI and in Base64, so that other programs can still parse a masked message. */
const MASK = 'x';
/** Parts of the names of headers and parameters that hold credentials. */
const SECRET_NAME = 'authorization|password|passwd|secret|token|api[-_]?key|cookie';
/** The rest of a line, with its continuation lines (RFC 3261 §7.3.1). */
const FOLDED = String.raw`.*(?:\r?\n[ \t].*)*`;

/** V8 finds a class that is written out several times faster than one with a count. */
const hex = (digits: number): string => '[0-9a-f]'.repeat(digits);

/**
 * Each pattern has two groups: what announces a secret, and the secret. They need no parsed message, so they also find
 * what stands in a malformed one, in a part of a body, or escaped in a URI. Each takes linear time.
 */
const SECRETS: readonly RegExp[] = [
  // Digest (RFC 7616 §3.4, §3.5), and the keys of AKA (RFC 3310 §3.4, 3GPP TS 24.229 §7.2A.1).
  /((?:response|rspauth)\s*(?:=|%3d)\s*(?:\\?"|%22)?|\b(?:auts|[ci]k)\s*=\s*")([\w+/=-]+)/,
  // Other schemes, such as Basic and Bearer, and headers such as X-API-Key.
  new RegExp(
    String.raw`((?:${SECRET_NAME})(?<=^[ \t]*[\w-]{1,64})[\w-]{0,40}[ \t]*:(?!\s*digest\s)(?:\s*(?:basic|bearer)\b)?)(${FOLDED})`,
  ),
  // Parameters, including the address of a phone at its push service (RFC 8599 §8.7).
  new RegExp(String.raw`([;?&][\w.-]{0,40}(?:${SECRET_NAME}|pn-prid|pn-tok)="?)([^\s;&>,"\\]+)`),
  // The password in a URI (RFC 3261 §19.1.1).
  /((?:sips?:|:\/\/)[^\s:@<>"]{1,256}:)([^\s:;?/@<>"]{1,256})(?=@)/,
  // SDP: keys of SRTP (RFC 4568 §6.1), ICE (RFC 8839 §5.4), MIKEY (RFC 4567 §3.1) and k= (RFC 4566 §5.12).
  /(inline:[ \t]*|ice-pwd:[ \t]*|key-mgmt:[ \t]*\w+[ \t]+)([^\s|;"\\]+)/,
  /^(k=(?:clear:|base64:|uri:)?)(.+)/,
].map(({ source }) => new RegExp(source, 'gim'));

/** A whole token anywhere, also after an escaped character such as `%3D`. */
const TOKEN = new RegExp(
  `(1${hex(SIGNED_DIGITS - 1)})(?<=(?:[^0-9a-f]|%(?:25)?${hex(2)})${hex(SIGNED_DIGITS)})` +
    `${hex(MAC_DIGITS)}([abc])(${hex(SECRET_DIGITS)})?(?![0-9a-f])`,
  'gi',
);
/** What is left of a token that an endpoint has cut off or changed. */
const DAMAGED_TOKEN = new RegExp(`(rh=${hex(SIGNED_DIGITS)})([0-9a-f%]+)`, 'gi');

/** Announces content in which no pattern can find a key. */
const ENCODED =
  /^(?:(?:content-encoding|e)[ \t]*:\s*(?:gzip|deflate)|content-transfer-encoding[ \t]*:\s*base64)/im;
const EMPTY_LINE = /\n\r?\n/g;

/**
 * Overwrites the secrets in a SIP message, or in any text that quotes one: credentials, keys in SDP, and the part of
 * a token with which a reader could send requests into a call. The length stays, and so Content-Length is still right.
 */
export function maskSecrets(text: string): string {
  let masked = maskEncoded(text).replace(TOKEN, maskToken).replace(DAMAGED_TOKEN, maskSecondGroup);
  for (const pattern of SECRETS) masked = masked.replace(pattern, maskSecondGroup);
  return masked;
}

function maskSecondGroup(_match: string, before: string, secret: string): string {
  return before + secret.replace(/[^ \t\r\n]/g, MASK);
}

function maskToken(_match: string, before: string, side: string, secret = ''): string {
  return before + MASK.repeat(MAC_DIGITS) + side + MASK.repeat(secret.length);
}

/** Masks all that follows the headers of the first compressed or encoded body, except the boundaries of parts. */
function maskEncoded(text: string): string {
  EMPTY_LINE.lastIndex = text.search(ENCODED) + 1;
  if (EMPTY_LINE.lastIndex === 0 || !EMPTY_LINE.test(text)) return text;
  const body = text.slice(EMPTY_LINE.lastIndex);
  const masked = body.replace(/^(?!--[ -~]+$).+/gm, (line) => MASK.repeat(line.length));
  return text.slice(0, EMPTY_LINE.lastIndex) + masked;
}
