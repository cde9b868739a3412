import { decimal } from '../common/decimal.ts';
import { parseCSeq, type CSeq } from './cseq.ts';
import { firstOfList, splitList } from './header-list.ts';
import { H, headerId, type HeaderId } from './header-names.ts';
import { headerValue, indexHeaders, MAX_LINE_LENGTH, type HeaderTable } from './header-table.ts';
import { withSource, type MessageSource } from './message-source.ts';
import { parseAddress, uriOf, type NameAddr } from './name-addr.ts';
import { headerParam, headerParams, withoutParam } from './parameters.ts';
import { ParseFailure } from './parse-failure.ts';
import { parseStartLine, type StartLine } from './start-line.ts';
import { parseUri, type SipUri } from './uri.ts';
import { parseVia, type Via } from './via.ts';
import { cutTrimmed } from './whitespace.ts';

/** Start of every branch of RFC 3261 (§8.1.1.7). */
export const MAGIC_COOKIE = 'z9hG4bK';

/** With its members in the order of `parseCSeq`, V8 would store every CSeq number as a fraction. */
const NO_CSEQ: CSeq = { method: '', number: NaN };

/**
 * A SIP message as received: one latin1 string, so that lengths count bytes and unchanged headers leave byte for byte.
 * The headers that identify the message are parsed at once, all others on first use. A substring keeps the whole
 * message in memory, so a value that is stored for long must be copied.
 */
export class SipMessage {
  /** The message in latin1, without leading line breaks and without bytes beyond Content-Length. */
  readonly text: string;
  readonly startLine: StartLine;
  readonly headers: HeaderTable;
  readonly isRequest: boolean;
  /** Method of a request; for a response the method in its CSeq. */
  readonly method: string;
  readonly requestUri: string;
  /** Status code of a response, 0 for a request. */
  readonly status: number;
  readonly callId: string;
  /** CSeq number, NaN when the header is absent or malformed. */
  readonly cseq: number;
  readonly cseqMethod: string;
  /** Value of To including its tag, '' when absent. */
  readonly to: string;
  readonly toTag: string;
  readonly body: string;
  /** Value of Content-Length in bytes, undefined when the header is absent or malformed. */
  readonly contentLength: number | undefined;
  /** Only for `serverKey()`, which is called several times for each request. */
  cachedServerKey: string | undefined;
  #from: string | undefined;
  #fromTag: string | undefined;
  #vias: readonly string[] | undefined;
  #via: Via | undefined;
  #branch: string | undefined;
  #target: SipUri | undefined;
  #contactValue: string | undefined;
  #contact: NameAddr | undefined;
  #contactParams: string | undefined;
  #maxForwards: number | undefined;

  /** `via`: the top Via, if the caller has parsed it already. */
  constructor(text: string, startLine: StartLine, headers: HeaderTable, via?: Via) {
    this.#via = via;
    this.startLine = startLine;
    this.headers = headers;
    const bodyStart = (headers.starts[headers.ids.length] ?? text.length) + 2;
    this.text = text;
    this.contentLength = decimal(this.get(H.ContentLength) ?? '');
    const end = bodyStart + (this.contentLength ?? text.length);
    if (end < text.length) this.text = text.slice(0, end);
    this.body = this.text.slice(bodyStart);

    const cseq = parseCSeq(this.get(H.CSeq) ?? '') ?? NO_CSEQ;
    this.cseq = cseq.number;
    this.cseqMethod = cseq.method;
    this.status = startLine.status;
    this.isRequest = startLine.status === 0;
    this.method = this.isRequest ? startLine.method : this.cseqMethod;
    this.requestUri = startLine.requestUri;
    this.callId = this.get(H.CallId) ?? '';
    this.to = this.get(H.To) ?? '';
    this.toTag = headerParam(this.to, 'tag') ?? '';
  }

  /** The Request-URI parsed; undefined unless it is a valid SIP, SIPS or tel URI. */
  get target(): SipUri | undefined {
    return (this.#target ??= parseUri(this.requestUri));
  }

  /** SIP version in the start line, normally `SIP/2.0`. */
  get version(): string {
    return this.startLine.version;
  }

  /** Reason phrase of a response, '' for a request. */
  get reason(): string {
    return this.startLine.reason;
  }

  /** Whether there is a header field with this id. */
  has(id: HeaderId): boolean {
    return this.headers.ids.includes(id);
  }

  /** Value of the first header field with this id, trimmed and unfolded, a comma list in one piece. */
  get(id: HeaderId): string | undefined {
    const line = this.headers.ids.indexOf(id);
    return line < 0 ? undefined : this.lineValue(line);
  }

  /** Values of all header fields with this id. */
  all(id: HeaderId): string[] {
    const { ids } = this.headers;
    const first = ids.indexOf(id);
    if (first < 0) return [];
    const values = [this.lineValue(first)];
    for (let line = first + 1; line < ids.length; line++)
      if (ids[line] === id) values.push(this.lineValue(line));
    return values;
  }

  /** Elements of the comma lists in all header fields with this id. */
  list(id: HeaderId): string[] {
    const values = this.all(id);
    return values.every(isOneElement) ? values : values.flatMap(splitList);
  }

  /** Number of header fields with this id. */
  count(id: HeaderId): number {
    const { ids } = this.headers;
    let lines = 0;
    for (let line = ids.indexOf(id); line >= 0; line = ids.indexOf(id, line + 1)) lines++;
    return lines;
  }

  /** Value of the first header field with this name, case-insensitive, long or compact. */
  named(name: string): string | undefined {
    const id = headerId(name);
    if (id !== H.Other) return this.get(id);
    const { ids } = this.headers;
    for (let line = ids.indexOf(H.Other); line >= 0; line = ids.indexOf(H.Other, line + 1)) {
      if (this.lineName(line).toLowerCase() === name.toLowerCase()) return this.lineValue(line);
    }
    return undefined;
  }

  /** Values of all header fields with this name, case-insensitive, long or compact. */
  allNamed(name: string): string[] {
    const id = headerId(name);
    if (id !== H.Other) return this.all(id);
    const lower = name.toLowerCase();
    return this.headers.ids.flatMap((other, line) =>
      other === H.Other && this.lineName(line).toLowerCase() === lower ? [this.lineValue(line)] : [],
    );
  }

  /** Name of the header field `line` of `headers`, as written in the message. */
  lineName(line: number): string {
    return cutTrimmed(this.text, this.headers.starts[line] ?? 0, this.headers.colons[line] ?? 0);
  }

  /** Value of the header field `line` of `headers`, trimmed and unfolded. */
  lineValue(line: number): string {
    return headerValue(this.text, this.headers, line);
  }

  /** Value of From including its tag, '' when absent. */
  get from(): string {
    return (this.#from ??= this.get(H.From) ?? '');
  }

  get fromTag(): string {
    return (this.#fromTag ??= headerParam(this.from, 'tag') ?? '');
  }

  /** Values of Via, top first. */
  get vias(): readonly string[] {
    return (this.#vias ??= this.list(H.Via));
  }

  /** The top Via, undefined when absent or malformed. */
  get via(): Via | undefined {
    return (this.#via ??= parseVia(firstOfList(this.get(H.Via) ?? '')));
  }

  /** Branch of the top Via; undefined when it does not start with the magic cookie, or is only that. */
  get branch(): string | undefined {
    if (this.#branch !== undefined) return this.#branch;
    // A response with a malformed Via still has to find its transaction.
    const branch = this.via?.branch ?? headerParam(firstOfList(this.get(H.Via) ?? ''), 'branch') ?? '';
    if (branch.length > MAGIC_COOKIE.length && branch.startsWith(MAGIC_COOKIE)) this.#branch = branch;
    return this.#branch;
  }

  /** The first Contact, undefined without a valid URI. Its name and header parameters may be malformed. */
  get contact(): NameAddr | undefined {
    return (this.#contact ??= parseAddress(uriOf(this.#firstContact())));
  }

  /** What the first Contact says of its user agent, such as `;isfocus` (RFC 3840 §9): its header parameters as written. */
  get contactParams(): string {
    return (this.#contactParams ??= userAgentParams(this.#firstContact()));
  }

  /** Value of Max-Forwards, undefined when the header is absent or malformed. */
  get maxForwards(): number | undefined {
    return (this.#maxForwards ??= decimal(this.get(H.MaxForwards) ?? ''));
  }

  get contentType(): string {
    return this.get(H.ContentType) ?? '';
  }

  #firstContact(): string {
    return (this.#contactValue ??= firstOfList(this.get(H.Contact) ?? ''));
  }
}

function isOneElement(value: string): boolean {
  return value !== '' && !value.includes(',');
}

/** Parameters of a Contact that belong to a registration or redirection (RFC 3261 §20.10). */
const OF_BINDINGS: readonly string[] = ['expires', 'q'];

function userAgentParams(contact: string): string {
  return contact.endsWith('>') ? '' : headerParams(OF_BINDINGS.reduce(withoutParam, contact));
}

/** Longest message in bytes. */
export const MAX_MESSAGE_LENGTH = 65_536;

/**
 * Parses a latin1 text, one character a byte, as a SIP message; never throws. Given a `source`, it also notes the source
 * address of a request in its top Via (RFC 3261 §18.2.1, RFC 3581 §4).
 */
export function parseMessage(text: string, source?: MessageSource): SipMessage | ParseFailure {
  const begin = afterBlankLines(text);
  if (begin === text.length) return new ParseFailure('empty');
  if (text.length - begin > MAX_MESSAGE_LENGTH) return new ParseFailure('message-too-long');
  return parseTrimmed(begin === 0 ? text : text.slice(begin), source);
}

function afterBlankLines(text: string): number {
  let at = 0;
  while (text.startsWith('\r\n', at)) at += 2;
  return at;
}

function parseTrimmed(text: string, source: MessageSource | undefined): SipMessage | ParseFailure {
  const lineFeed = text.indexOf('\n');
  if (lineFeed > MAX_LINE_LENGTH) return new ParseFailure('line-too-long');
  if (lineFeed < 1) return new ParseFailure('no-start-line');
  if (text.charAt(lineFeed - 1) !== '\r') return parseTrimmed(withFullLineBreaks(text), source);
  const startLine = parseStartLine(text, lineFeed - 1);
  if (startLine === undefined) return new ParseFailure('no-start-line');
  const headers = indexHeaders(text, lineFeed + 1);
  if (headers === undefined) return parseTrimmed(withFullLineBreaks(text), source);
  if (headers instanceof ParseFailure) return headers;
  if (source === undefined || startLine.status !== 0) return new SipMessage(text, startLine, headers);
  const marked = withSource(text, headers, source);
  return new SipMessage(marked.text, startLine, headers, marked.via);
}

/** The message with CRLF after each line of its head. Some senders end single lines with LF alone. */
function withFullLineBreaks(text: string): string {
  const head = /\n\r?\n/.exec(text);
  const end = head === null ? text.length : head.index + head[0].length;
  return text.slice(0, end).replace(/\r?\n/g, '\r\n') + text.slice(end);
}
