import { MAGIC_COOKIE, maskCredentials, masked, maskInputAndKeys } from '../../sip/index.ts';
import { MAC_DIGITS, SECRET_DIGITS, SIGNED_DIGITS } from '../addresses/token.ts';

/** A pattern for that many hex digits. V8 matches a repeated character class several times faster than `{n}`. */
const hex = (digits: number): string => '[0-9a-f]'.repeat(digits);

/** A whole token anywhere, also after an escaped character such as `%3D`. */
const TOKEN = new RegExp(
  `(1${hex(SIGNED_DIGITS - 1)})(?<=(?:^|[^0-9a-f]|%(?:25)?${hex(2)})${hex(SIGNED_DIGITS)})` +
    `(${hex(MAC_DIGITS)})([abc])((?:${hex(SECRET_DIGITS)})?)(?![0-9a-f])`,
  'gi',
);
/** What is left of a token that an endpoint has cut off or changed. */
const DAMAGED_TOKEN = new RegExp(`(rh=${hex(SIGNED_DIGITS)})([0-9a-f%]+)`, 'gi');
const ESCAPE = '%(?:25){0,3}';
/**
 * A branch or a tag, also as `to-tag` of a Replaces that is escaped in a URI, `ftag` of a route, or `local-tag` of a dialog in XML
 * (RFC 3891, RFC 4235, RFC 4538).
 */
const IDENTIFIER = new RegExp(
  String.raw`((?:tag|branch)\s*(?:=|${ESCAPE}3D)\s*(?:\\?["'])?(?:${MAGIC_COOKIE})?)((?:(?!${ESCAPE}(?:3B|26))[^\s;,<>&"'\\])+)`,
  'gi',
);

/**
 * Overwrites the secrets in a SIP message, or in any text that quotes one: credentials, keys in SDP, and the part of
 * a token with which a reader could send requests into a call. The length stays, and so Content-Length is still right.
 */
export function maskSecrets(text: string): string {
  return maskCredentials(maskTokens(text));
}

/**
 * Like `maskSecrets`, but also overwrites keyed digits, and all headers and fields that are named like a secret. CDRs
 * keep those, since they have only the ones that the config asks for, and a bill may depend on them.
 */
export function maskForTrace(text: string): string {
  return maskInputAndKeys(maskSecrets(text));
}

/** Like `maskSecrets`, but overwrites only the secret parts of tokens. */
export function maskTokens(text: string): string {
  return text.replace(TOKEN, maskToken).replace(DAMAGED_TOKEN, maskRest);
}

/** Replaces the tags and branches in a text. They are no secret to the endpoints, but others could end or replace a call with them. */
export function replaceIdentifiers(text: string, replace: (value: string) => string): string {
  return text.replace(IDENTIFIER, (_match, name: string, value: string) => name + replace(value));
}

function maskToken(
  _match: string,
  ...[publicPart, mac, side, secret]: [string, string, string, string]
): string {
  return publicPart + masked(mac) + side + masked(secret);
}

function maskRest(_match: string, publicPart: string, rest: string): string {
  return publicPart + masked(rest);
}
