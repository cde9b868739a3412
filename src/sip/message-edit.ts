import { H, headerId, headerPrefix, type HeaderId } from './header-names.ts';
import type { SipMessage } from './message.ts';
import { onOneLine } from './whitespace.ts';

/** Changes to a message, applied by `toString()`. Everything else is copied byte for byte: order, case and folding. */
export class MessageEdit {
  readonly #message: SipMessage;
  /** For each header field of the message, the lines that replace it; undefined if it stays. */
  readonly #replaced: (string | undefined)[];
  /** The lines of headers that are new to the message, by id or by lower-case name; undefined until one is added. */
  #added: Map<HeaderId | string, string> | undefined;
  #startLine: string | undefined;
  #body: string | undefined;

  constructor(message: SipMessage) {
    this.#message = message;
    this.#replaced = new Array<string | undefined>(message.headers.ids.length);
  }

  /** Replaces the start line by a request line. */
  requestLine(method: string, uri: string): this {
    this.#startLine = `${onOneLine(method)} ${onOneLine(uri)} SIP/2.0\r\n`;
    return this;
  }

  /** Replaces the start line by a status line. */
  statusLine(status: number, reason: string): this {
    this.#startLine = `SIP/2.0 ${String(status)} ${onOneLine(reason)}\r\n`;
    return this;
  }

  /**
   * Replaces all header fields with this id by a single one, at the position of the first. A new Via goes to the top,
   * any other new header before Content-Length. Line breaks in the value become spaces.
   */
  set(id: HeaderId, value: string): this {
    return this.#replace(id, lineOf(id, value));
  }

  /** Same as `set`, with one header field for each value. */
  setAll(id: HeaderId, values: readonly string[]): this {
    let lines = '';
    for (const value of values) lines += lineOf(id, value);
    return this.#replace(id, lines);
  }

  /** Removes all header fields with this id. */
  remove(id: HeaderId): this {
    return this.#replace(id, '');
  }

  /** Removes all header fields with this name, case-insensitive, long or compact. */
  removeNamed(name: string): this {
    const id = headerId(name);
    if (id !== H.Other) return this.remove(id);
    const removed = name.toLowerCase();
    this.#message.headers.ids.forEach((other, line) => {
      if (other === H.Other && this.#message.lineName(line).toLowerCase() === removed)
        this.#replaced[line] = '';
    });
    return this;
  }

  /** Same as `set`, for a header with any name. */
  setNamed(name: string, value: string): this {
    const id = headerId(name);
    if (id !== H.Other) return this.set(id, value);
    this.#added ??= new Map();
    this.#added.set(name.toLowerCase(), `${onOneLine(name)}: ${onOneLine(value)}\r\n`);
    return this.removeNamed(name);
  }

  /** Replaces the body and its Content-Type; an empty body removes the Content-Type. */
  body(type: string, text: string): this {
    this.#body = text;
    return this.setAll(H.ContentType, text === '' ? [] : [type]);
  }

  /** The changed message, with a correct Content-Length. */
  toString(): string {
    const { text, headers } = this.#message;
    const { ids, starts } = headers;
    const lengthLine = ids.indexOf(H.ContentLength);
    this.#correctContentLength(lengthLine);
    if (this.#added) return this.#withAdded(this.#added, lengthLine < 0 ? ids.length : lengthLine);
    return (this.#startLine ?? text.slice(0, starts[0])) + this.#lines(0, ids.length) + this.#end();
  }

  /** The changed message with a new Via at the top, and other new headers before the header field `line`. */
  #withAdded(added: ReadonlyMap<HeaderId | string, string>, line: number): string {
    const { text, headers } = this.#message;
    let out =
      (this.#startLine ?? text.slice(0, headers.starts[0])) + (added.get(H.Via) ?? '') + this.#lines(0, line);
    for (const [header, lines] of added) if (header !== H.Via) out += lines;
    return out + this.#lines(line, headers.ids.length) + this.#end();
  }

  /** The header fields from `from` up to `to`. Those that stay are copied in as few pieces as possible. */
  #lines(from: number, to: number): string {
    const { text, headers } = this.#message;
    const { starts } = headers;
    let out = '';
    let copied = from;
    for (let line = from; line < to; line++) {
      const lines = this.#replaced[line];
      if (lines === undefined) continue;
      if (copied < line) out += text.slice(starts[copied], starts[line]);
      out += lines;
      copied = line + 1;
    }
    return out + text.slice(starts[copied], starts[to]);
  }

  /** The empty line and the body. */
  #end(): string {
    const { text, headers } = this.#message;
    return this.#body === undefined ? text.slice(headers.starts[headers.ids.length]) : `\r\n${this.#body}`;
  }

  #replace(id: HeaderId, lines: string): this {
    const { ids } = this.#message.headers;
    let isFound = false;
    for (let line = 0; line < ids.length; line++) {
      if (ids[line] !== id) continue;
      this.#replaced[line] = isFound ? '' : lines;
      isFound = true;
    }
    if (isFound) return this;
    if (lines === '') this.#added?.delete(id);
    else (this.#added ??= new Map()).set(id, lines);
    return this;
  }

  #correctContentLength(line: number): void {
    const message = this.#message;
    const { length } = this.#body ?? message.body;
    const isRight = message.contentLength === length && message.count(H.ContentLength) === 1;
    if (!isRight || this.#replaced[line] !== undefined) this.set(H.ContentLength, String(length));
  }
}

function lineOf(id: HeaderId, value: string): string {
  return `${headerPrefix(id)}${onOneLine(value)}\r\n`;
}
