import { H, headerPrefix, type HeaderId, type HeaderLine } from './header-names.ts';
import type { SipMessage } from './message.ts';
import { withTag } from './name-addr.ts';
import { reasonPhrase } from './reason-phrase.ts';
import { onOneLine } from './whitespace.ts';

/** A body and its Content-Type. */
export interface Body {
  type: string;
  text: string;
}

/** Parts of a new request. */
export interface RequestParts {
  method: string;
  uri: string;
  /** In writing order; Content-Type and Content-Length are added after them. */
  headers: readonly HeaderLine[];
  body?: Body;
}

/** Parts of a response that do not come from its request. */
export interface ResponseParts {
  /** Reason phrase; the standard one by default. */
  reason?: string;
  /** Tag added to To when the request's To has none (RFC 3261 §8.2.6.2). */
  toTag?: string;
  /** Whether Record-Route is copied, as in a response that creates a dialog (RFC 3261 §12.1.1); false by default. */
  recordRoute?: boolean;
  headers?: readonly HeaderLine[];
  body?: Body;
}

/** Writes a request; line breaks in values become spaces. */
export function buildRequest(request: RequestParts): string {
  const startLine = `${onOneLine(request.method)} ${onOneLine(request.uri)} SIP/2.0\r\n`;
  return startLine + writeHeaders(request.headers) + endOf(request.body);
}

/**
 * Writes a response to a request (RFC 3261 §8.2.6). Copies Via, From, To, Call-ID and CSeq, and Timestamp into a 100.
 * Line breaks in values become spaces.
 */
export function buildResponse(request: SipMessage, status: number, parts: ResponseParts = {}): string {
  const reason = parts.reason ?? reasonPhrase(status);
  const to = request.toTag === '' ? withTag(request.to, parts.toTag ?? '') : request.to;
  return (
    `SIP/2.0 ${String(status)} ${onOneLine(reason)}\r\n` +
    copyLines(request, H.Via) +
    (parts.recordRoute === true ? copyLines(request, H.RecordRoute) : '') +
    copyLine(H.From, request.from) +
    copyLine(H.To, to) +
    copyLine(H.CallId, request.callId) +
    copyLine(H.CSeq, request.get(H.CSeq) ?? '') +
    (status === 100 ? copyLines(request, H.Timestamp) : '') +
    writeHeaders(parts.headers ?? []) +
    endOf(parts.body)
  );
}

function writeHeaders(headers: readonly HeaderLine[]): string {
  let lines = '';
  for (const line of headers) {
    const header = line[0];
    lines += `${typeof header === 'number' ? headerPrefix(header) : `${onOneLine(header)}: `}${onOneLine(line[1])}\r\n`;
  }
  return lines;
}

function copyLines(request: SipMessage, id: HeaderId): string {
  let lines = '';
  for (const value of request.all(id)) lines += `${headerPrefix(id)}${value}\r\n`;
  return lines;
}

function copyLine(id: HeaderId, value: string): string {
  return value === '' ? '' : `${headerPrefix(id)}${value}\r\n`;
}

function endOf(body: Body | undefined): string {
  if (body === undefined || body.text === '') return 'Content-Length: 0\r\n\r\n';
  return `Content-Type: ${onOneLine(body.type)}\r\nContent-Length: ${String(body.text.length)}\r\n\r\n${body.text}`;
}
