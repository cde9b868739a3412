// Parses SIP, SIPS and tel URIs, and edits their text in place, so that the unchanged parts stay as they were written.

import { decimal } from '../common/decimal.ts';
import { bracketed, MAX_PORT, type HostPort } from '../common/host-port.ts';
import { defaultPort } from '../common/transport.ts';
import { COLON } from './character-codes.ts';
import { parseHostPort } from './host.ts';
import { indexOrEnd } from './whitespace.ts';

/** A SIP, SIPS or tel URI (RFC 3261 §19.1, RFC 3966). */
export class SipUri {
  /** As written. */
  readonly text: string;
  /** `sip`, `sips` or `tel`. */
  readonly scheme: string;
  /** In lower case, an IPv6 address without brackets; '' in a tel URI. */
  readonly host: string;
  readonly port: number | undefined;

  constructor(text: string, scheme: string, { host, port }: HostPort) {
    this.text = text;
    this.scheme = scheme;
    this.host = host;
    this.port = port;
  }

  /**
   * The user part without password and without escapes that change nothing; the number of a tel URI without separators; ''
   * when there is none.
   */
  get user(): string {
    const start = this.scheme.length + 1;
    // RFC 3966 §5.1.1: visual separators mean nothing.
    if (this.scheme === 'tel')
      return this.text.slice(start, parametersIn(this.text)[0]).replace(/[-.()]/g, '');
    const end = this.text.indexOf('@');
    if (end < 0) return '';
    const user = this.text.slice(start, Math.min(end, indexOrEnd(this.text, ':', start)));
    return user.includes('%') ? user.replace(ESCAPED, plainCharacter) : user;
  }

  /** Whether the URI carries header fields (`?name=value`). */
  get hasHeaders(): boolean {
    return this.text.includes('?') && parametersIn(this.text)[1] < this.text.length;
  }
}

/** Whether this is a SIPS URI, which is reached only over TLS (RFC 3261 §26.2.2). */
export function isSips(uri: string): boolean {
  return uri.charCodeAt(4) === COLON && uriScheme(uri) === 'sips';
}

/** The port of a URI, or the default one of its scheme and transport (RFC 3261 §19.1.2). */
export function uriPort({ port, scheme, text }: SipUri): number {
  if (port !== undefined) return port;
  return defaultPort(uriTransport(text, scheme === 'sips') ?? '');
}

/** The transport that a URI names or implies, in upper case; undefined if it leaves that open (RFC 3261 §26.2.2, RFC 7118 §5.2). */
export function uriTransport(uri: string, isSecured: boolean = isSips(uri)): string | undefined {
  const named = uriParam(uri, 'transport')?.toUpperCase();
  if (!isSecured) return named;
  return named === 'WS' || named === 'WSS' ? 'WSS' : 'TLS';
}

/** Parses a SIP, SIPS or tel URI; undefined when it is malformed or has another scheme. */
export function parseUri(text: string): SipUri | undefined {
  const usual = USUAL_URI.exec(text);
  const port = decimal(usual?.[2] ?? '');
  if (usual && (port ?? 0) <= MAX_PORT) return new SipUri(text, 'sip', { host: usual[1] ?? '', port });
  const scheme = uriScheme(text);
  if (scheme === 'sip' || scheme === 'sips') return parseSip(text, scheme, scheme.length + 1);
  return scheme === 'tel' ? parseTel(text) : undefined;
}

/** How nearly every URI is written: without escapes and header fields, and with its host in lower case. */
const USUAL_URI = /^sip:(?:[-+.\w]+@)?([-.0-9a-z]+)(?::(\d{1,5}))?(?:;\w[-.=\w]*)*$/;

/** The scheme of any URI in lower case, '' when the text does not begin with one (RFC 3986 §3.1). */
export function uriScheme(text: string): string {
  return SCHEME.exec(text)?.[1]?.toLowerCase() ?? '';
}

const SCHEME = /^([a-z][a-z0-9+.-]*):/i;

/**
 * `user@host` of a SIP or SIPS URI, without scheme, password, port, parameters and headers; `host` alone without a user.
 * The number of a tel URI. '' for any other string.
 */
export function userAtHost(uri: string): string {
  const parsed = parseUri(uri);
  if (parsed === undefined || parsed.scheme === 'tel') return parsed?.user ?? '';
  return `${parsed.user}${parsed.user === '' ? '' : '@'}${bracketed(parsed.host)}`;
}

/** Value of a URI parameter, escapes resolved; '' when it has none, undefined when it is absent. `name` is in lower case. */
export function uriParam(uri: string, name: string): string | undefined {
  // Most look-ups are for absent parameters.
  if (!uri.includes(';') || !(uri.includes('%') || uri.toLowerCase().includes(name))) return undefined;
  const [start, end] = parametersIn(uri);
  for (let at = start + 1; at <= end;) {
    const next = Math.min(indexOrEnd(uri, ';', at), end);
    const parameter = uri.slice(at, next);
    if (uriParamName(parameter) === name) return unescape(parameter.slice(indexOrEnd(parameter, '=', 0) + 1));
    at = next + 1;
  }
  return undefined;
}

/** Value of a header field in a URI (`?name=value`), escapes resolved; undefined when it is absent. `name` is in lower case. */
export function uriHeader(uri: string, name: string): string | undefined {
  return uriHeaders(uri, name)[0];
}

/** Like `uriHeader`, but returns the values of all header fields with this name. */
export function uriHeaders(uri: string, name: string): string[] {
  const fields = headersIn(uri).filter((text) => uriParamName(text) === name);
  return fields.map((field) => unescape(field.slice(indexOrEnd(field, '=', 0) + 1)));
}

/** The names and values of all header fields of a URI, without escapes. */
export function uriFields(uri: string): [name: string, value: string][] {
  return headersIn(uri).map((field) => {
    const end = indexOrEnd(field, '=', 0);
    return [unescape(field.slice(0, end)), unescape(field.slice(end + 1))];
  });
}

/** The URI with a new value for its header field `name`. A missing field is not added. */
export function withUriHeader(uri: string, name: string, value: string): string {
  const fields = headersIn(uri).map((text) =>
    uriParamName(text) === name ? `${text.slice(0, indexOrEnd(text, '=', 0))}=${escape(value)}` : text,
  );
  return `${uri.slice(0, parametersIn(uri)[1])}?${fields.join('&')}`;
}

/** The URI without the header fields whose names begin with `prefix`, which is in lower case. */
export function withoutUriHeaders(uri: string, prefix: string): string {
  const fields = headersIn(uri);
  const kept = fields.filter((text) => !uriParamName(text).startsWith(prefix));
  if (kept.length === fields.length) return uri;
  return uri.slice(0, parametersIn(uri)[1]) + (kept.length > 0 ? `?${kept.join('&')}` : '');
}

/** The URI as a Request-URI, which has neither header fields nor a method parameter (RFC 3261 §19.1.1). */
export function asRequestUri(uri: string): string {
  return withoutUriParam(uri.slice(0, parametersIn(uri)[1]), 'method');
}

/** The parameters of a URI as written, each as `name` or `name=value`. */
export function uriParams(uri: string): string[] {
  return uri
    .slice(...parametersIn(uri))
    .split(';')
    .slice(1);
}

/** The URI with these parameters instead of its own. */
export function withUriParams(uri: string, parameters: readonly string[]): string {
  const [start, end] = parametersIn(uri);
  return [uri.slice(0, start), ...parameters].join(';') + uri.slice(end);
}

/** The URI with a parameter, written `name` or `name=value`, which replaces all parameters of that name. */
export function withUriParam(uri: string, parameter: string): string {
  const others = uriParams(withoutUriParam(uri, uriParamName(parameter)));
  return withUriParams(uri, [...others, parameter]);
}

/** The URI without a parameter, however often it occurs. `name` is in lower case. */
export function withoutUriParam(uri: string, name: string): string {
  const kept = uriParams(uri).filter((parameter) => uriParamName(parameter) !== name);
  return withUriParams(uri, kept);
}

/** A SIP or SIPS URI with another host and port, written `host:port`. */
export function withHostPort(uri: string, hostPort: string): string {
  const start = uri.indexOf('@') + 1 || uri.indexOf(':') + 1;
  const end = Math.min(indexOrEnd(uri, ';', start), indexOrEnd(uri, '?', start));
  return uri.slice(0, start) + hostPort + uri.slice(end);
}

/** A SIP, SIPS or tel URI with another user part or number; a password is removed. */
export function withUser(uri: string, user: string): string {
  const start = uri.indexOf(':') + 1;
  const at = uri.indexOf('@');
  if (uriScheme(uri) === 'tel') return uri.slice(0, start) + user + uri.slice(parametersIn(uri)[0]);
  return `${uri.slice(0, start)}${user}@${uri.slice(at < 0 ? start : at + 1)}`;
}

/** The URI at another host, without a port. A tel URI becomes a SIP URI (RFC 3261 §19.1.6). */
export function withDomain(uri: string, host: string): string {
  if (uriScheme(uri) !== 'tel') return withHostPort(uri, bracketed(host));
  return `sip:${uri.slice(uri.indexOf(':') + 1)}@${bracketed(host)};user=phone`;
}

/** The name of a parameter or header field of a URI, in lower case and with escapes resolved. */
export function uriParamName(parameter: string): string {
  return unescape(parameter.slice(0, indexOrEnd(parameter, '=', 0))).toLowerCase();
}

/** Whether the URI is a SIP, SIPS or tel URI by its scheme. */
export function isSipScheme(text: string): boolean {
  return /^(?:sips?|tel):/i.test(text);
}

/** Whether the text is a scheme, a colon and characters that a URI may contain, with valid escapes. */
export function isAbsoluteUri(text: string): boolean {
  return ABSOLUTE_URI.test(text) && isWellEscaped(text);
}

/** Where the parameters of a URI start and end; equal when there are none. */
export function parametersIn(uri: string): [start: number, end: number] {
  const host = uri.indexOf('@') + 1;
  const end = indexOrEnd(uri, '?', host);
  return [Math.min(indexOrEnd(uri, ';', host), end), end];
}

/** The header fields of a URI as written, each as `name=value`. */
export function headersIn(uri: string): string[] {
  return uri.slice(parametersIn(uri)[1] + 1).split('&');
}

/**
 * The characters that no part of a URI may contain. The patterns below accept all others except delimiters, and an empty
 * user before the `@`. That is more than RFC 3261 §25.1 allows, but real phones send it.
 */
const FORBIDDEN = '\\0-\\x20"<>\\x7f';
const USERINFO = `(?:[^${FORBIDDEN}@]*@)?`;
const HOST_PORT = `[^${FORBIDDEN}@;?]+`;
const PARAMETERS = `(?:;[^${FORBIDDEN}@;?=][^${FORBIDDEN}@;?]*)*`;
const HEADER = `[^${FORBIDDEN}@&=][^${FORBIDDEN}@&]*`;
const HEADERS = `(?:\\?${HEADER}(?:&${HEADER})*)?`;
const SIP_URI = new RegExp(`^[Ss][Ii][Pp][Ss]?:${USERINFO}${HOST_PORT}${PARAMETERS}${HEADERS}$`);
const TEL_URI = new RegExp(`^[Tt][Ee][Ll]:[-+0-9A-Fa-f.()*#]+${PARAMETERS}$`);
const ABSOLUTE_URI = new RegExp(`^[A-Za-z][A-Za-z0-9+.-]*:[^${FORBIDDEN}]+$`);

function parseSip(text: string, scheme: string, userStart: number): SipUri | undefined {
  if (!SIP_URI.test(text) || !isWellEscaped(text)) return undefined;
  const hostStart = text.indexOf('@', userStart) + 1 || userStart;
  const paramsAt = Math.min(indexOrEnd(text, ';', hostStart), indexOrEnd(text, '?', hostStart));
  const hostPort = parseHostPort(text.slice(hostStart, paramsAt));
  return hostPort === undefined ? undefined : new SipUri(text, scheme, hostPort);
}

function parseTel(text: string): SipUri | undefined {
  return TEL_URI.test(text) && isWellEscaped(text) ? new SipUri(text, 'tel', NO_HOST) : undefined;
}

const NO_HOST: HostPort = { host: '', port: undefined };

/** Whether each `%` is followed by two hexadecimal digits (RFC 3261 §25.1, escaped). */
function isWellEscaped(text: string): boolean {
  return !text.includes('%') || !/%(?![0-9a-f]{2})/i.test(text);
}

const ESCAPED = /%([0-9a-f]{2})/gi;

/** The text with each `%HH` replaced by the byte it stands for. */
function unescape(text: string): string {
  return text.includes('%') ? text.replace(ESCAPED, escapedCharacter) : text;
}

function escapedCharacter(_escape: string, hex: string): string {
  return String.fromCharCode(parseInt(hex, 16));
}

/**
 * Resolves the escape of a character that means the same unescaped (RFC 3261 §19.1.4), or of `+`, which phones write
 * both ways.
 */
function plainCharacter(escape: string, hex: string): string {
  const character = escapedCharacter(escape, hex);
  return /[\w.!~*'()+-]/.test(character) ? character : escape;
}

/** The text with each character escaped that the value of a header field in a URI cannot contain. */
function escape(text: string): string {
  return text.replace(
    /[^\w.!~*'()-]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}

/** Whether a user part is a telephone number. It may have parameters, such as `;phone-context` (RFC 3966). */
export function isTelephoneNumber(user: string): boolean {
  return /^\+?[*\d]+(?:;|$)/.test(user);
}
