import { decimal } from '../../common/decimal.ts';
import * as hostPort from '../../common/host-port.ts';
import * as ipAddress from '../../common/ip-address.ts';
import { splitList } from '../../sip/header-list.ts';
import * as message from '../../sip/message.ts';
import { parseParameters, type Parameters } from '../../sip/parameters.ts';
import { quote } from '../../sip/quoted-string.ts';
import * as token from '../../sip/token.ts';
import * as uri from '../../sip/uri.ts';

/** @deprecated It is the result of `parseHostPort`. */
export type HostPort = hostPort.HostPort;

/** @deprecated `parseMessage` reports `message-too-long`. */
export const MAX_MESSAGE_LENGTH: number = message.MAX_MESSAGE_LENGTH;

/** @deprecated `withDomain` adds the brackets. */
export const bracketed: (host: string) => string = hostPort.bracketed;

/** @deprecated Use `isIPv6` of node:net. */
export const isIPv6: (text: string) => boolean = ipAddress.isIPv6;

/** @deprecated The parsers check their tokens. */
export const isToken: (text: string) => boolean = token.isToken;

/** @deprecated Use `SipUri.scheme`. */
export const uriScheme: (text: string) => string = uri.uriScheme;

/** @deprecated Use `isIPv4` of node:net. Unlike that, this one accepts leading zeros. */
export function isIPv4(text: string): boolean {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255);
}

/** @deprecated Use `SipMessage.list`. */
export function cutList(value: string, elements: string[]): string[] {
  for (const element of splitList(value)) elements.push(element);
  return elements;
}

/** @deprecated Use `SipMessage.list`, and `toLowerCase`. */
export function lowerTokens(elements: readonly string[]): string[] {
  return elements.filter(token.isToken).map((element) => element.toLowerCase());
}

/** A value of the Reason header field (RFC 3326 §2). */
export interface Reason {
  /** `SIP` for a status code, `Q.850` for an ISDN cause. */
  protocol: string;
  cause: number | undefined;
  /** Without quotes; '' when absent. */
  text: string;
}

/** Writes a Reason value. */
export function formatReason({ cause, protocol, text }: Reason): string {
  return (
    protocol + (cause === undefined ? '' : `;cause=${cause}`) + (text === '' ? '' : `;text=${quote(text)}`)
  );
}

/** @deprecated Use `headerParam`. */
export function parseReason(value: string): Reason | undefined {
  const [protocol, params] = split(value);
  if (params === undefined || !token.isToken(protocol)) return undefined;
  return { protocol, cause: decimal(params.get('cause') ?? ''), text: params.get('text') ?? '' };
}

/** @deprecated Only for `parseRetryAfter`. */
export interface RetryAfter {
  seconds: number;
  durationSeconds: number | undefined;
}

/** @deprecated Use `parseDeltaSeconds`. */
export function parseRetryAfter(value: string): RetryAfter | undefined {
  const open = value.indexOf('(');
  const close = value.lastIndexOf(')');
  if (close < open) return undefined;
  const [digits, params] = split(open < 0 ? value : value.slice(0, open) + value.slice(close + 1));
  const seconds = decimal(digits);
  if (seconds === undefined || params === undefined) return undefined;
  return { seconds, durationSeconds: decimal(params.get('duration') ?? '') };
}

/** @deprecated Use `parseDeltaSeconds`. */
export function parseMinSE(value: string): number | undefined {
  const [digits, params] = split(value);
  return params && decimal(digits);
}

function split(value: string): [head: string, params: Parameters | undefined] {
  const end = `${value};`.indexOf(';');
  return [value.slice(0, end).trim(), parseParameters(value, end)];
}
