import { formatHostPort } from '../../common/host-port.ts';
import { ipFamily, isHost, isNetwork, parseHostPort } from './address.ts';
import type { AddressAndPort } from './address.ts';
import { didYouMean } from './did-you-mean.ts';
import { matchesInCel, type JsonSchema, type ValidationRule } from './json-schema.ts';
import { Invalid, quoted, typeName, value } from './schema.ts';
import type { Schema } from './schema.ts';
import { withoutScheme } from './sip-address.ts';

/** How a string is parsed; `expected` completes the sentence "must be …". */
export interface TextFormat<T> {
  expected: string;
  parse: (text: string) => T | Invalid | undefined;
  /** The inverse of `parse`, where that changes the text. */
  write?: (value: T) => string;
  json?: JsonSchema;
}

/** A string in some format. The pattern, if there is one, must accept every valid string. */
export function text<T>({ expected, parse, write, json = {} }: TextFormat<T>): Schema<T> {
  const read = (given: unknown): T | Invalid => {
    // The message must not show the number: YAML has dropped a sign or zeros, or read it as octal.
    if (typeof given === 'number' || typeof given === 'boolean')
      return new Invalid('CONFIG_TYPE', `must be ${expected}, is ${typeName(given)}: put it in quotes`);
    if (typeof given !== 'string') return wrongType(expected, given);
    if (isTooLong(given, json))
      return new Invalid('CONFIG_VALUE', `must have at most ${json.maxLength} characters`);
    return parse(given) ?? new Invalid('CONFIG_VALUE', `must be ${expected}, is ${JSON.stringify(given)}`);
  };
  return value({ type: 'string', ...patternRules(expected, json), ...json }, read, write);
}

/** The pattern as a rule of the API server, which explains it. */
function patternRules(expected: string, { pattern }: JsonSchema): JsonSchema {
  if (pattern === undefined) return {};
  return {
    'x-kubernetes-validations': [{ rule: matchesInCel(pattern), message: `must be ${expected}` }],
  };
}

function isTooLong(text: string, { maxLength }: JsonSchema): boolean {
  // The API server counts characters, not the units of UTF-16.
  return maxLength !== undefined && text.length > maxLength && Array.from(text).length > maxLength;
}

function wrongType(expected: string, given: unknown, remedy = ''): Invalid {
  return new Invalid('CONFIG_TYPE', `must be ${expected}, is ${quoted(given)}${remedy}`);
}

/** A string that matches a regular expression, which the API server checks as well (RE2). */
export function matching(expected: string, pattern: string, maxLength: number): Schema<string> {
  const expression = new RegExp(pattern);
  const parse = (given: string): string | undefined => (expression.test(given) ? given : undefined);
  return text({ expected, parse, json: { pattern, maxLength } });
}

/**
 * Removes the CEL rules from a schema, for a field that may occur so often that they would exceed the cost limit. The
 * API server still checks the `pattern`.
 */
export function withoutRule<T>(schema: Schema<T>): Schema<T> {
  const json = { ...schema.json };
  delete json['x-kubernetes-validations'];
  return { ...schema, json };
}

/** The CEL rule that asks for quotes around a text that YAML has taken for a number. */
export const NEEDS_QUOTES: ValidationRule = {
  // With `==`, Kubernetes up to 1.33 estimates the cost of comparing two strings of any length.
  rule: 'type(self) in [string]',
  message: 'must be in quotes: without them, YAML reads a number and drops a + or leading zeros',
};

/**
 * Marks text that often looks like a number. The API server then does not refuse a number for its type, but through
 * `NEEDS_QUOTES`, which says how to write it.
 */
export function numberLike(schema: Schema<string>): Schema<string> {
  return {
    ...schema,
    json: { ...schema.json, 'x-kubernetes-int-or-string': true, 'x-kubernetes-validations': [NEEDS_QUOTES] },
  };
}

function accepting(expected: string, accepts: (text: string) => boolean, json?: JsonSchema): Schema<string> {
  const parse = (given: string): string | undefined => (accepts(given) ? given : undefined);
  return text({ expected, parse, ...(json && { json }) });
}

/** Any string, which may have several lines. */
export const anyText: Schema<string> = accepting('a string', () => true);

/** A single line of text, not empty. */
export const line: Schema<string> = matching('a single line of text', '^[^\\r\\n]+$', 1024);

/** A single line of text, or an empty one. */
export const anyLine: Schema<string> = accepting('a single line of text', (given) => !/[\r\n]/.test(given));

const NAME = '^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$';
const MAX_NAME_LENGTH = 63;

/** A name: letters, digits, dots, dashes and underscores, at most 63. */
export const name: Schema<string> = matching(
  'a name of letters, digits, ".", "-" and "_"',
  NAME,
  MAX_NAME_LENGTH,
);

/** A reference to a listener. */
export const listenerName: Schema<string> = matching('the name of a listener', NAME, MAX_NAME_LENGTH);

/** A reference to a target. */
export const targetName: Schema<string> = matching('the name of a target', NAME, MAX_NAME_LENGTH);

/** The value of a Kubernetes label: a name, or empty. */
export const labelValue: Schema<string> = matching(
  'a name of letters, digits, ".", "-" and "_", or empty',
  '^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$',
  63,
);

/** The key of a Kubernetes label or annotation: a name with an optional domain prefix. */
export const metadataKey: Schema<string> = matching(
  'a name, optionally after a domain, such as example.org/name',
  '^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$',
  317,
);

/** The name of a Kubernetes object: labels separated by dots (RFC 1123 §2.1). */
export const objectName: Schema<string> = matching(
  'the name of a Kubernetes object: lower-case letters, digits, "." and "-"',
  '^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$',
  253,
);

const MIN_SECRET_LENGTH = 16;

/**
 * A shared secret. It needs a minimum length: mesh probes show a signature made with it to everyone on the path, so a
 * short secret could be guessed offline.
 */
export const secret: Schema<string> = value({ type: 'string', minLength: MIN_SECRET_LENGTH }, (given) => {
  // The messages must not quote the secret.
  if (typeof given !== 'string') return new Invalid('CONFIG_TYPE', `must be a string, is ${typeName(given)}`);
  if (given.length >= MIN_SECRET_LENGTH) return given;
  return new Invalid('CONFIG_VALUE', `must have at least ${MIN_SECRET_LENGTH} characters`);
});

/** The name of one SIP header. */
export const headerName: Schema<string> = withoutRule(
  matching('the name of a header, such as X-Tenant', "^[A-Za-z0-9.!%_+`'~-]+$", 128),
);

/** The name of a SIP header, or its beginning and an asterisk. */
export const headerPattern: Schema<string> = matching(
  'the name of a header, or its beginning and * as in X-*',
  "^[A-Za-z0-9.!%_+`'~-]+\\*?$",
  128,
);

/** A literal IPv4 or IPv6 address. */
export const ipAddress: Schema<string> = accepting(
  'an IPv4 or IPv6 address',
  (given) => ipFamily(given) !== 0,
);

/** A literal address or a DNS name. */
export const host: Schema<string> = accepting('an address or a host name', isHost);

const OCTET = '(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)';
/** Regular expression (RE2) for the API server. It checks IPv4 addresses and all prefix lengths, but only the characters of IPv6. */
const NETWORK = `(${OCTET}[.]){3}${OCTET}(/0?([0-2]?\\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\\d?\\d|1[01]\\d|12[0-8]))?`;
/** The same for a host name that cannot be taken for an address or a range, such as 10.0.0.x. */
const SOURCE_NAME = '([A-Za-z]|\\d+[Xx-]|\\d[0-9.Xx-]*[A-WYZa-wyz])[A-Za-z0-9.-]*';

/** An address, or a network in CIDR notation. */
export const network: Schema<string> = accepting('an address or a network such as 10.0.0.0/8', isNetwork, {
  pattern: `^(${NETWORK})$`,
  maxLength: 49,
});

/** Where a web page comes from, as browsers name it (RFC 6454 §6.2). */
export const origin: Schema<string> = text({
  expected: 'an origin such as https://phone.example',
  parse: (given) => /^(https?:\/\/[a-z0-9.:[\]-]+)\/?$/.exec(given.toLowerCase())?.[1],
  json: { pattern: '^[Hh][Tt][Tt][Pp][Ss]?://[A-Za-z0-9.:\\[\\]-]+/?$', maxLength: 300 },
});

/** Words that are valid host names, but by which a user probably means `any`, nobody, or a range of addresses. */
const NO_HOST = /^(?:all|any(?:one|body|where)|every(?:one|body)|none|\d+\.[-\dx.]+)$/;

/** A network, an address, a host name, or `any`. */
export const source: Schema<string> = text({
  expected: 'an address, a network such as 10.0.0.0/8, a host name, or any',
  parse: (given) => {
    if (isNetwork(given)) return given;
    const name = given.toLowerCase();
    return isHost(name) && !NO_HOST.test(name) ? name : undefined;
  },
  json: { pattern: `^(${NETWORK}|${SOURCE_NAME})$`, maxLength: 253 },
});

/** A network in CIDR notation. */
export const cidr: Schema<string> = accepting(
  'a network in CIDR notation, such as 10.0.0.0/8',
  (given) => given.includes('/') && isNetwork(given),
  { pattern: '^[0-9A-Fa-f:.]+/[0-9]{1,3}$', maxLength: 49 },
);

/** `host:port`, also as a SIP URI. */
export const hostPort: Schema<AddressAndPort> = text({
  expected: 'host:port such as 192.0.2.1:5060',
  parse: (given) => parseHostPort(withoutScheme(given) ?? ''),
  write: ({ address, port }) => formatHostPort(address, port),
});

/** One of several words, in any letter case. */
export function choice<const T extends string>(...words: readonly T[]): Schema<T> {
  const expected = `one of ${words.join(', ')}`;
  return value({ enum: words }, (given) => {
    if (typeof given !== 'string') return wrongType(expected, given);
    const word = words.find((each) => each.toLowerCase() === given.toLowerCase());
    if (word !== undefined) return word;
    const near = didYouMean(given, words);
    const advice = near === undefined ? '' : `; did you mean ${near}?`;
    return new Invalid('CONFIG_VALUE', `must be ${expected}, is ${JSON.stringify(given)}${advice}`);
  });
}

/** true or false. */
export const flag: Schema<boolean> = value({ type: 'boolean' }, (given) =>
  typeof given === 'boolean' ? given : wrongType('true or false', given),
);

/** A whole number within bounds, both included. */
export function integer(minimum: number, maximum: number): Schema<number> {
  return value({ type: 'integer', minimum, maximum }, (given) => {
    if (typeof given !== 'number') {
      const isNumber = typeof given === 'string' && /^\d+$/.test(given);
      return wrongType('a number', given, isNumber ? ': remove the quotes' : '');
    }
    if (Number.isInteger(given) && given >= minimum && given <= maximum) return given;
    return new Invalid(
      'CONFIG_VALUE',
      `must be a whole number from ${minimum} to ${maximum}, is ${String(given)}`,
    );
  });
}

/** A TCP or UDP port. */
export const port: Schema<number> = integer(1, 65535);
