import { H, headerPrefix, type HeaderId } from './header-names.ts';
import { headerValue, indexHeaders, type HeaderTable } from './header-table.ts';
import { ParseFailure } from './parse-failure.ts';

/** Headers with a checksum of the content (RFC 1864, RFC 9530), which is wrong after a change. */
export const CHECKSUM_HEADERS: readonly string[] = ['content-md5', 'content-digest'];

/** What follows the boundary in a delimiter line (RFC 2046 §5.1.1). */
const DELIMITER_END = /--|[ \t]*\r\n/y;

/** A part of a multipart body (RFC 2046 §5.1). */
export class BodyPart {
  /** Its headers and its content. */
  readonly #text: string;
  readonly #headers: HeaderTable;
  readonly #whole: string;
  /** Position of the text in the whole body. */
  readonly #start: number;

  constructor(text: string, headers: HeaderTable, whole: string, start: number) {
    this.#text = text;
    this.#headers = headers;
    this.#whole = whole;
    this.#start = start;
  }

  /** Its content, without the line break that belongs to the next boundary. */
  get body(): string {
    return this.#text.slice((this.#headers.starts.at(-1) ?? 0) + 2);
  }

  /** The value of the first header with this id. */
  get(id: HeaderId): string | undefined {
    const line = this.#headers.ids.indexOf(id);
    return line < 0 ? undefined : headerValue(this.#text, this.#headers, line);
  }

  /** The whole multipart body with another content in this part, and headers that describe it. */
  replacedBy(content: string): string {
    const { colons, ids, starts } = this.#headers;
    const lines = ids.map((id, line) => {
      if (id === H.ContentLength) return `${headerPrefix(id)}${String(content.length)}\r\n`;
      const name = this.#text.slice(starts[line], colons[line]).trimEnd().toLowerCase();
      return CHECKSUM_HEADERS.includes(name) ? '' : this.#text.slice(starts[line], starts[line + 1]);
    });
    const before = this.#whole.slice(0, this.#start);
    const after = this.#whole.slice(this.#start + this.#text.length);
    return `${before}${lines.join('')}\r\n${content}${after}`;
  }
}

/** The parts of a multipart body whose headers can be read. */
export function* partsOf(body: string, boundary: string): Generator<BodyPart> {
  const delimiter = `\r\n--${boundary}`;
  // The first delimiter needs no line break before it.
  const text = `\r\n${body}`;
  let at = nextDelimiter(text, delimiter, 0);
  while (at < text.length && !text.startsWith('--', at + delimiter.length)) {
    const start = text.indexOf('\n', at + delimiter.length) + 1;
    at = nextDelimiter(text, delimiter, start);
    const part = text.slice(start, at);
    const headers = indexHeaders(part, 0);
    if (headers !== undefined && !(headers instanceof ParseFailure))
      yield new BodyPart(part, headers, body, start - 2);
  }
}

/** The position of the next delimiter, or the end of the text. The boundary of a nested body may begin like this one. */
function nextDelimiter(text: string, delimiter: string, from: number): number {
  for (let at = text.indexOf(delimiter, from); at >= 0; at = text.indexOf(delimiter, at + 1)) {
    DELIMITER_END.lastIndex = at + delimiter.length;
    if (DELIMITER_END.test(text)) return at;
  }
  return text.length;
}
