import * as current from '../../sip/name-addr.ts';
import { headerParams } from '../../sip/parameters.ts';
import { afterQuoted, quote, unquote } from '../../sip/quoted-string.ts';
import { isToken } from '../../sip/token.ts';
import { Parameters } from './parameters.ts';
import { parseUri, type SipUri } from './uri.ts';

/** The address in a From, To, Contact, Route or Refer-To value (RFC 3261 §20.10). */
export class NameAddr {
  /** The URI as written; `*` in the Contact that removes all bindings. */
  readonly uri: string;
  /** The same URI parsed; undefined unless it is a SIP, SIPS or tel URI. */
  readonly sipUri: SipUri | undefined;
  /** @deprecated Use `headerParam`. */
  readonly params: Parameters;
  /** @deprecated The display name without quotes; '' when there is none. */
  readonly display: string;

  /** @deprecated Use `parseNameAddr`. */
  constructor(name: string, uri: string, sipUri: SipUri | undefined, params: Parameters) {
    this.uri = uri;
    this.sipUri = sipUri;
    this.params = params;
    this.display = unquote(name.trim());
  }
}

/** Parses one address with its header parameters; undefined when any part of it is malformed. */
export function parseNameAddr(value: string): NameAddr | undefined {
  const address = current.parseNameAddr(value);
  return address && nameAddrOf(value, address.uri);
}

/** The address of a value whose URI is known to be valid. */
export function nameAddrOf(value: string, uri: string): NameAddr {
  const params = headerParams(value);
  const address = value.slice(0, value.length - params.length);
  const open = address.indexOf('<', value.startsWith('"') ? afterQuoted(value, 0) : 0);
  return new NameAddr(value.slice(0, Math.max(0, open)), uri, parseUri(uri), new Parameters(params));
}

/** @deprecated Write `<URI>`, after a quoted display name if there is one. */
export function formatNameAddr(display: string, uri: string): string {
  return display === '' ? `<${uri}>` : `${isToken(display) ? display : quote(display)} <${uri}>`;
}
