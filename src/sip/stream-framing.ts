import { flat } from '../common/flat.ts';
import { MAX_MESSAGE_LENGTH } from './message.ts';

/** Why a byte stream cannot be split into messages any further. The codes are stable. */
export type FramingErrorCode =
  | 'no-content-length'
  | 'duplicate-content-length'
  | 'bad-content-length'
  | 'headers-too-large'
  | 'message-too-large';

/** A message or another event in a byte stream. */
export type StreamEvent =
  | { readonly type: 'message'; readonly text: string }
  /** A keep-alive, to be answered with a single CRLF (RFC 5626 §3.5.1). */
  | { readonly type: 'ping' }
  /** The last event of a stream: the start of the next message cannot be found. */
  | { readonly type: 'error'; readonly code: FramingErrorCode };

/** Longest start line and headers together, in bytes. */
export const MAX_HEAD_BYTES: number = 32 * 1024;

/** An unfinished message in more pieces than this is joined. */
const MAX_PIECES = 16;

const CRLF = '\r\n';
/** Skipped between messages, because some phones end their keep-alive with a NUL byte. */
const NUL = '\0';
const END_OF_HEAD = '\r\n\r\n';
const CONTENT_LENGTH_VALUE = /^[ \t\r\n]*(\d{1,10})[ \t\r\n]*$/;
const NO_EVENTS: readonly StreamEvent[] = Object.freeze([]);

/** Splits a stream of latin1 text into SIP messages by Content-Length (RFC 3261 §18.3); buffers at most 64 KiB. */
export class StreamFraming {
  #state: 'idle' | 'head' | 'body' | 'failed' = 'idle';
  /** Number of characters of CRLF CRLF seen between two messages. */
  #pingProgress = 0;
  /** The received pieces of an unfinished message, and their total length. */
  #pieces: string[] = [];
  #held = 0;
  /** The last three characters of an unfinished head: CRLF CRLF may be split between two chunks. */
  #tail = '';
  /** Total length of the message, known once its head is complete. */
  #length = 0;

  /** Whether a message has begun and is not complete. */
  get isInMessage(): boolean {
    return this.#state === 'head' || this.#state === 'body';
  }

  /** Length of the unfinished message so far. */
  get heldBytes(): number {
    return this.#held;
  }

  /** Adds the next chunk of the stream, of any size, and returns the events that it completes. */
  feed(chunk: string): readonly StreamEvent[] {
    if (this.#state === 'failed' || chunk === '') return NO_EVENTS;
    const events: StreamEvent[] = [];
    let position = 0;
    while (position < chunk.length) {
      position = this.#advance(chunk, position, events);
    }
    // The pieces are copied into one string: a slice keeps its whole chunk in memory, and a tiny piece takes many times
    // its length.
    const keepsMore = this.#held < chunk.length || this.#pieces.length > MAX_PIECES;
    if (this.#held > 0 && keepsMore) this.#pieces = [flat(this.#pieces.join(''))];
    return events;
  }

  /** Consumes the chunk from `position` up to the next change of state; returns the new position. */
  #advance(chunk: string, position: number, events: StreamEvent[]): number {
    switch (this.#state) {
      case 'idle':
        return this.#skipLineEnds(chunk, position, events);
      case 'head':
        return this.#readHead(chunk, position, events);
      case 'body':
        return this.#readBody(chunk, position, events);
      case 'failed':
        return chunk.length;
    }
  }

  #skipLineEnds(chunk: string, start: number, events: StreamEvent[]): number {
    let position = start;
    for (; position < chunk.length; position++) {
      if (chunk[position] === NUL) continue;
      if (chunk[position] !== END_OF_HEAD[this.#pingProgress]) break;
      this.#pingProgress += 1;
      if (this.#pingProgress === END_OF_HEAD.length) {
        this.#pingProgress = 0;
        events.push({ type: 'ping' });
      }
    }
    if (position < chunk.length) {
      this.#pingProgress = 0;
      this.#state = 'head';
    }
    return position;
  }

  #readHead(chunk: string, start: number, events: StreamEvent[]): number {
    const end = this.#findEndOfHead(chunk, start);
    const stop = end === -1 ? chunk.length : end;
    if (this.#held + stop - start > MAX_HEAD_BYTES) return this.#fail('headers-too-large', chunk, events);
    this.#keep(chunk, start, stop);
    if (end === -1) {
      this.#tail = (this.#tail + chunk.slice(Math.max(start, stop - 3))).slice(-3);
      return stop;
    }
    const head = this.#pieces.join('');
    const contentLength = readContentLength(head);
    if (typeof contentLength === 'string') return this.#fail(contentLength, chunk, events);
    this.#length = head.length + contentLength;
    if (this.#length > MAX_MESSAGE_LENGTH) return this.#fail('message-too-large', chunk, events);
    this.#pieces = [head];
    this.#tail = '';
    this.#state = 'body';
    return contentLength === 0 ? this.#readBody(chunk, stop, events) : stop;
  }

  /** Position in the chunk after the head, -1 when the head continues in the next chunk. */
  #findEndOfHead(chunk: string, start: number): number {
    const seam = (this.#tail + chunk.slice(start, start + 3)).indexOf(END_OF_HEAD);
    if (seam !== -1) return start + seam + END_OF_HEAD.length - this.#tail.length;
    const end = chunk.indexOf(END_OF_HEAD, start);
    return end === -1 ? -1 : end + END_OF_HEAD.length;
  }

  #readBody(chunk: string, start: number, events: StreamEvent[]): number {
    const stop = Math.min(chunk.length, start + this.#length - this.#held);
    this.#keep(chunk, start, stop);
    if (this.#held === this.#length) {
      const text = this.#pieces.join('');
      // A message from a much longer chunk is copied, since a slice would keep that whole chunk in memory.
      events.push({ type: 'message', text: 2 * text.length < chunk.length ? flat(text) : text });
      this.#release();
      this.#state = 'idle';
    }
    return stop;
  }

  #keep(chunk: string, start: number, stop: number): void {
    if (stop === start) return;
    this.#pieces.push(chunk.slice(start, stop));
    this.#held += stop - start;
  }

  #release(): void {
    this.#pieces = [];
    this.#held = 0;
    this.#tail = '';
    this.#length = 0;
  }

  #fail(code: FramingErrorCode, chunk: string, events: StreamEvent[]): number {
    events.push({ type: 'error', code });
    this.#release();
    this.#state = 'failed';
    return chunk.length;
  }
}

/** The Content-Length of a head, or why the head has no reliable one. */
function readContentLength(head: string): number | FramingErrorCode {
  let value: string | undefined;
  let lineEnd = head.indexOf(CRLF);
  while (lineEnd + CRLF.length < head.length) {
    const line = lineEnd + CRLF.length;
    lineEnd = head.indexOf(CRLF, line);
    const nameLength = lengthOfContentLengthName(head, line, lineEnd);
    if (nameLength === 0) continue;
    if (value !== undefined) return 'duplicate-content-length';
    lineEnd = endOfFoldedLine(head, lineEnd);
    value = head.slice(line + nameLength + 1, lineEnd);
  }
  if (value === undefined) return 'no-content-length';
  const digits = CONTENT_LENGTH_VALUE.exec(value)?.[1];
  return digits === undefined ? 'bad-content-length' : Number(digits);
}

/** Number of characters before the colon of a Content-Length, long or compact; 0 for any other header. */
function lengthOfContentLengthName(head: string, line: number, lineEnd: number): number {
  const first = head[line];
  if (first !== 'C' && first !== 'c' && first !== 'L' && first !== 'l') return 0;
  const text = head.slice(line, lineEnd);
  const colon = text.indexOf(':');
  // RFC 3261 §7.3.1 allows white space before the colon.
  const name = text.slice(0, Math.max(colon, 0)).trimEnd().toLowerCase();
  return name === 'content-length' || name === 'l' ? colon : 0;
}

/** End of a header field, including continuation lines, which start with white space (RFC 3261 §7.3.1). */
function endOfFoldedLine(head: string, firstEnd: number): number {
  let end = firstEnd;
  while (head[end + CRLF.length] === ' ' || head[end + CRLF.length] === '\t') {
    end = head.indexOf(CRLF, end + CRLF.length);
  }
  return end;
}
