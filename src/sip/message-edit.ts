import { H, headerId, headerPrefix, type HeaderId } from './header-names.ts';
import type { SipMessage } from './message.ts';
import { onOneLine } from './whitespace.ts';

/** Changes to a message, applied by `toString()`. Everything else is copied byte for byte: order, case and folding. */
export class MessageEdit {
  readonly #message: SipMessage;
  readonly #ids: HeaderId[] = [];
  readonly #values: (readonly string[])[] = [];
  readonly #removedNames: string[] = [];
  /** Lines of headers without an id, by name; undefined without any. */
  #named: Map<string, string> | undefined;
  #startLine: string | undefined;
  #body: string | undefined;

  constructor(message: SipMessage) {
    this.#message = message;
  }

  /** Replaces the start line by a request line. */
  requestLine(method: string, uri: string): this {
    this.#startLine = `${onOneLine(method)} ${onOneLine(uri)} SIP/2.0`;
    return this;
  }

  /** Replaces the start line by a status line. */
  statusLine(status: number, reason: string): this {
    this.#startLine = `SIP/2.0 ${String(status)} ${onOneLine(reason)}`;
    return this;
  }

  /**
   * Replaces all header fields with this id by a single one, at the position of the first. A new Via goes to the top,
   * any other new header before Content-Length. Line breaks in the value become spaces.
   */
  set(id: HeaderId, value: string): this {
    return this.setAll(id, [value]);
  }

  /** Same as `set`, with one header field for each value. */
  setAll(id: HeaderId, values: readonly string[]): this {
    const known = this.#ids.indexOf(id);
    if (known >= 0) this.#values[known] = values;
    else {
      this.#ids.push(id);
      this.#values.push(values);
    }
    return this;
  }

  /** Removes all header fields with this id. */
  remove(id: HeaderId): this {
    return this.setAll(id, []);
  }

  /** Removes all header fields with this name, case-insensitive, long or compact. */
  removeNamed(name: string): this {
    const id = headerId(name);
    if (id !== H.Other) return this.remove(id);
    this.#removedNames.push(name.toLowerCase());
    return this;
  }

  /** Same as `set`, for a header with any name. */
  setNamed(name: string, value: string): this {
    const id = headerId(name);
    if (id !== H.Other) return this.set(id, value);
    this.#named ??= new Map();
    this.#named.set(name.toLowerCase(), `${onOneLine(name)}: ${onOneLine(value)}\r\n`);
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
    const body = this.#body ?? this.#message.body;
    this.#correctContentLength(body.length);
    const first = headers.starts[0] ?? 0;
    const startLine = this.#startLine === undefined ? text.slice(0, first) : `${this.#startLine}\r\n`;
    return `${startLine}${this.#absentVia()}${this.#headerLines(first)}\r\n${body}`;
  }

  #headerLines(first: number): string {
    const { text, headers } = this.#message;
    const { ids, starts } = headers;
    const lengthLine = ids.indexOf(H.ContentLength);
    let out = '';
    let copied = first;
    for (let line = 0; line < ids.length; line++) {
      const id = ids[line] ?? H.Other;
      const edit = this.#ids.indexOf(id);
      const isKept = edit < 0 && !this.#isRemovedByName(id, line);
      if (isKept && line !== lengthLine) continue;
      out += text.slice(copied, starts[line]);
      copied = starts[isKept ? line : line + 1] ?? text.length;
      if (line === lengthLine) out += this.#absentLines();
      if (edit >= 0 && ids.indexOf(id) === line) out += this.#linesOf(edit);
    }
    out += text.slice(copied, starts[ids.length]);
    return lengthLine < 0 ? out + this.#absentLines() : out;
  }

  #correctContentLength(length: number): void {
    const message = this.#message;
    const isRight = message.contentLength === length && message.count(H.ContentLength) === 1;
    if (!isRight || this.#ids.includes(H.ContentLength)) this.set(H.ContentLength, String(length));
  }

  #isRemovedByName(id: HeaderId, line: number): boolean {
    if (id !== H.Other || this.#removedNames.length === 0) return false;
    return this.#removedNames.includes(this.#message.lineName(line).toLowerCase());
  }

  #absentVia(): string {
    const edit = this.#ids.indexOf(H.Via);
    return edit < 0 || this.#message.headers.ids.includes(H.Via) ? '' : this.#linesOf(edit);
  }

  #absentLines(): string {
    let lines = this.#named ? [...this.#named.values()].join('') : '';
    for (let edit = 0; edit < this.#ids.length; edit++) {
      const id = this.#ids[edit] ?? H.Other;
      if (id !== H.Via && !this.#message.headers.ids.includes(id)) lines += this.#linesOf(edit);
    }
    return lines;
  }

  #linesOf(edit: number): string {
    const prefix = headerPrefix(this.#ids[edit] ?? H.Other);
    let lines = '';
    for (const value of this.#values[edit] ?? []) lines += `${prefix}${onOneLine(value)}\r\n`;
    return lines;
  }
}
