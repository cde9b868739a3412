import { maskCredentials, masked } from '../sip/index.ts';
import { MAC_DIGITS, SECRET_DIGITS, SIGNED_DIGITS } from './token.ts';

/** V8 finds a class that is written out several times faster than one with a count. */
const hex = (digits: number): string => '[0-9a-f]'.repeat(digits);

/** A whole token anywhere, also after an escaped character such as `%3D`. */
const TOKEN = new RegExp(
  `(1${hex(SIGNED_DIGITS - 1)})(?<=(?:[^0-9a-f]|%(?:25)?${hex(2)})${hex(SIGNED_DIGITS)})` +
    `(${hex(MAC_DIGITS)})([abc])((?:${hex(SECRET_DIGITS)})?)(?![0-9a-f])`,
  'gi',
);
/** What is left of a token that an endpoint has cut off or changed. */
const DAMAGED_TOKEN = new RegExp(`(rh=${hex(SIGNED_DIGITS)})([0-9a-f%]+)`, 'gi');

/**
 * Overwrites the secrets in a SIP message, or in any text that quotes one: credentials, keys in SDP, and the part of
 * a token with which a reader could send requests into a call. The length stays, and so Content-Length is still right.
 */
export function maskSecrets(text: string): string {
  return maskCredentials(text.replace(TOKEN, maskToken).replace(DAMAGED_TOKEN, maskRest));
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
