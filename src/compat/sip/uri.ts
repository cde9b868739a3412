import { isSameUri } from '../../sip/uri-equality.ts';
import * as current from '../../sip/uri.ts';

type Entry = [name: string, value: string];

/** A SIP, SIPS or tel URI (RFC 3261 §19.1, RFC 3966). */
export class SipUri extends current.SipUri {
  /** @deprecated Passwords in URIs are not recommended (RFC 3261 §19.1.1). */
  get password(): string {
    const userinfo = this.text.slice(this.scheme.length + 1, Math.max(0, this.text.indexOf('@')));
    return userinfo.includes(':') ? userinfo.slice(userinfo.indexOf(':') + 1) : '';
  }

  /** @deprecated Use `uriParam`. */
  get params(): UriFields {
    return new UriFields(partsOf(this.text).params, ';');
  }

  /** @deprecated Use `uriHeader`. */
  get headers(): UriFields {
    return new UriFields(partsOf(this.text).headers, '&');
  }
}

/** The parameters or the header fields of a URI. Names are in lower case, and escapes are resolved. */
export class UriFields {
  /** As written, from the first semicolon or the question mark; '' when there are none. */
  readonly text: string;
  readonly #pieces: string[];

  constructor(text: string, separator: string) {
    this.text = text;
    this.#pieces = text === '' ? [] : text.slice(1).split(separator);
  }

  get(name: string): string | undefined {
    return this.entries().find(([each]) => each === name.toLowerCase())?.[1];
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  entries(): Entry[] {
    return this.#pieces.map(entryOf);
  }

  /** The parameters as written, except those of this name. */
  without(name: string): string {
    return this.#pieces
      .map((piece) => (entryOf(piece)[0] === name.toLowerCase() ? '' : `;${piece}`))
      .join('');
  }
}

/** Parses a SIP, SIPS or tel URI; undefined when it is malformed or has another scheme. */
export function parseUri(text: string): SipUri | undefined {
  const uri = current.parseUri(text);
  return uri && new SipUri(uri.text, uri.scheme, uri);
}

/** @deprecated Use `withoutUriParam`. */
export function removeUriParam(uri: string, name: string): string {
  return current.withoutUriParam(uri, name.toLowerCase());
}

/** @deprecated Use `isSameUri`. */
export function areUrisEqual(one: current.SipUri, other: current.SipUri): boolean {
  return isSameUri(one.text, other.text);
}

/** @deprecated `uriParam` and `uriHeader` resolve escapes. */
export function unescape(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (_escape, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}

/** @deprecated `withUriHeader` escapes its value. */
export function escapeHeaderValue(text: string): string {
  return text.replace(
    /[^-[\]/?:+$\w.!~*'()]/g,
    (character) => `%${(character.charCodeAt(0) & 0xff).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}

function partsOf(uri: string): { params: string; headers: string } {
  const [start, end] = current.parametersIn(uri);
  return { params: uri.slice(start, end), headers: uri.slice(end) };
}

function entryOf(piece: string): Entry {
  const [name = '', ...value] = piece.split('=');
  return [unescape(name).toLowerCase(), unescape(value.join('='))];
}
