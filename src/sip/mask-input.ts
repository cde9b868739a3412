import { FOLDED, isSecretName, maskNamed, PARAMETER, type NamedValue } from './mask-credentials.ts';

/** Matches an INFO or its response, whose body may have digits in any format, and any other body with a type for digits. */
const HAS_DIGITS =
  /^(?:INFO |cseq[ \t]*:[ \t]*\d+[ \t]+INFO\b|(?:content-type|c)[ \t]*:[^\r\n]*(?:dtmf|telephone-event|digits))/im;
/** Matches the types of INFO bodies that never have digits: requests for a video frame, ICE candidates and charges. */
const HAS_NO_DIGITS =
  /^(?:content-type|c)[ \t]*:[ \t]*application\/(?:media_control|trickle-ice|vnd\.etsi\.aoc)/im;
const END_OF_HEAD = /\S[ \t]*\r?\n\r?\n/;
/** Names of keyed digits, as in KPML (RFC 4730) and the post-dial string (RFC 2806), and of the key of a server's state. */
const INPUT_NAME = /(?:digits?|dtmf|^postd|^x-rehome-state)$/i;
/** Digest credentials stay readable but for their response. */
const DIGEST_HEADER = /^(?:proxy-)?authorization$/i;

const NAMED_VALUES: readonly NamedValue[] = [
  PARAMETER,
  // Headers, the fields of JSON, and the elements of XML.
  { name: /^[ \t]*([\w.-]+)[ \t]*:/gm, value: new RegExp(FOLDED, 'y') },
  { name: /"([\w.-]+)"[ \t]*:[ \t]*"?/g, value: /(?<=")(?:[^"\\]|\\.)+|\d+/y },
  { name: /<([\w.:-]+)(?:\s[^<>]*)?>/g, value: /[^<]+(?=<\/)/y },
];

/**
 * Overwrites the DTMF digits that a caller has pressed, and the value of X-Rehome-State, which is the key under which
 * a server stores the conversation. The length stays.
 */
export function maskInput(message: string): string {
  return maskValues(maskBody(message), (name) => INPUT_NAME.test(name));
}

/** Like `maskInput`, but also overwrites all values that are named like a key, a PIN or a password. */
export function maskInputAndKeys(message: string): string {
  const isSecret = (name: string): boolean =>
    INPUT_NAME.test(name) || (isSecretName(name) && !DIGEST_HEADER.test(name));
  return maskValues(maskBody(message), isSecret);
}

function maskValues(message: string, isSecret: (name: string) => boolean): string {
  return NAMED_VALUES.reduce((text, values) => maskNamed(text, values, isSecret), message);
}

/** Overwrites a body that may have digits. Only CRLF stays, since a tab or a line feed is a digit in a binary event. */
function maskBody(message: string): string {
  const end = HAS_DIGITS.test(message) ? END_OF_HEAD.exec(message) : null;
  if (!end) return message;
  const head = message.slice(0, end.index + end[0].length);
  if (HAS_NO_DIGITS.test(head)) return message;
  const lines = message.slice(head.length).split('\r\n');
  return head + lines.map((line) => 'x'.repeat(line.length)).join('\r\n');
}
