/** Overwrites secrets. It is valid in a token, a URI and Base64, so other programs can still parse the message. */
const MASK = 'x';
/** Parts of the names of headers and parameters that hold credentials. */
const SECRET_NAME = 'authorization|password|passwd|secret|token|api[-_]?key|cookie';
/** Matches these parts, and the names of a phone's address at its push service (RFC 8599 §8.7). */
const SECRET_PART = new RegExp(`${SECRET_NAME}|pn-prid|pn-tok|pwd`, 'i');
/** Matches words that name a secret only at their end, such as `accesskey`, but not `keyword` or `mapping`. */
const SECRET_WORD =
  /(?:(?<!mon|hoc|tur)key|(?<!^s)pin|(?<!by|com)pass|auth|credential|signature|^(?:jwt|otp|psk|pw|sig))(?:s|code|phrase|no|number)?$/i;
/** The places between the words of a name: at anything but a letter, and before a capital in camel case. */
const BETWEEN_WORDS = /[^A-Za-z]+|(?<=[a-z])(?=[A-Z])/;

/** Finds names, as its first group, and then the value that follows. */
export interface NamedValue {
  readonly name: RegExp;
  readonly value: RegExp;
}

/**
 * A parameter or an attribute, also escaped in a URI. A quote before a comma or a bracket ends a string of JSON, and
 * opens no value.
 */
export const PARAMETER: NamedValue = {
  name: /(?<![\w.-])([\w.-]+)[ \t]*(?:=|%(?:25)?3d)[ \t]*(?:\\?["'](?![,}\]]))?/gi,
  value: /(?<=")[^"\\\r\n]+|(?<=')[^'"\\\r\n]+|[^\s;&>,"\\]+/y,
};

/** The rest of a line, with its continuation lines (RFC 3261 §7.3.1). */
export const FOLDED: string = String.raw`.*(?:\r?\n[ \t].*)*`;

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
  // The password in a URI (RFC 3261 §19.1.1).
  /((?:sips?:|:\/\/)[^\s:@<>"]*:)([^\s:;?/@<>"]+)(?=@)/,
  // SDP: keys of SRTP (RFC 4568 §6.1), ICE (RFC 8839 §5.4), MIKEY (RFC 4567 §3.1) and k= (RFC 4566 §5.12).
  /(inline:[ \t]*|ice-pwd:[ \t]*|key-mgmt:[ \t]*\w+[ \t]+)([^\s|;"\\]+)/,
  /^(k=(?:clear:|base64:|uri:)?)(.+)/,
].map(({ source }) => new RegExp(source, 'gim'));

/** Matches a header that announces a compressed or Base64 body, in which the patterns above cannot find secrets. */
const ENCODED =
  /^(?:(?:content-encoding|e)[ \t]*:\s*(?:gzip|deflate)|content-transfer-encoding[ \t]*:\s*base64)/im;
const EMPTY_LINE = /\n\r?\n/g;

/** Overwrites the credentials in a message and the keys in its SDP. The length stays. */
export function maskCredentials(text: string): string {
  let result = maskEncoded(text);
  for (const pattern of SECRETS) result = result.replace(pattern, maskSecondGroup);
  return maskNamed(result, PARAMETER, isSecretName);
}

/** Whether a header, parameter or field is named like a key, a PIN or a password. */
export function isSecretName(name: string): boolean {
  return SECRET_PART.test(name) || name.split(BETWEEN_WORDS).some((word) => SECRET_WORD.test(word));
}

/** Overwrites the values whose names `isSecret` selects. It takes linear time. */
export function maskNamed(
  text: string,
  { name, value }: NamedValue,
  isSecret: (name: string) => boolean,
): string {
  let result = '';
  for (const { 0: before, 1: found = '', index } of text.matchAll(name)) {
    if (index < result.length || !isSecret(found)) continue;
    const start = index + before.length;
    value.lastIndex = start;
    result += text.slice(result.length, start) + masked(value.exec(text)?.[0] ?? '');
  }
  return result + text.slice(result.length);
}

/** Overwrites each character of a secret, except for spaces and line breaks. */
export function masked(secret: string): string {
  return secret.replace(/[^ \t\r\n]/g, MASK);
}

function maskSecondGroup(_match: string, before: string, secret: string): string {
  return before + masked(secret);
}

/** Masks all that follows the headers of the first compressed or encoded body, except the boundaries of parts. */
export function maskEncoded(text: string): string {
  EMPTY_LINE.lastIndex = text.search(ENCODED) + 1;
  if (EMPTY_LINE.lastIndex === 0 || !EMPTY_LINE.test(text)) return text;
  const body = text.slice(EMPTY_LINE.lastIndex);
  const hidden = body.replace(/^(?!--[ -~]+$).+/gm, (line) => MASK.repeat(line.length));
  return text.slice(0, EMPTY_LINE.lastIndex) + hidden;
}
