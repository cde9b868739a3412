import { decimal } from '../common/decimal.ts';
import { SPACE } from './character-codes.ts';
import { methodIn } from './method.ts';

const VERSION = ' SIP/2.0';

/** The start line of a message. `status` is 0 for a request; `method` and `requestUri` are '' for a response. */
export interface StartLine {
  method: string;
  requestUri: string;
  version: string;
  status: number;
  reason: string;
}

/** Parses the first line of a message, which ends before `end`; undefined when it is not a start line. */
export function parseStartLine(text: string, end: number): StartLine | undefined {
  // No method has a slash.
  return text.startsWith('/', 3) ? parseStatusLine(text, end) : parseRequestLine(text, end);
}

/** Accepts superfluous spaces around the URI: such a request can still be answered with 400. */
function parseRequestLine(text: string, end: number): StartLine | undefined {
  const methodEnd = text.indexOf(' ');
  const versionAt = text.startsWith(VERSION, end - VERSION.length)
    ? end - VERSION.length
    : text.slice(0, end).toUpperCase().lastIndexOf(' SIP/');
  if (methodEnd < 1 || versionAt <= methodEnd) return undefined;
  const method = methodIn(text, 0, methodEnd);
  return {
    method,
    requestUri: text.slice(methodEnd + 1, versionAt),
    version: text.slice(versionAt + 1, end),
    status: 0,
    reason: '',
  };
}

function parseStatusLine(text: string, end: number): StartLine | undefined {
  const versionEnd = text.indexOf(' ');
  const statusEnd = versionEnd + 4;
  if (versionEnd < 0 || statusEnd > end || (statusEnd < end && text.charCodeAt(statusEnd) !== SPACE))
    return undefined;
  const status = decimal(text.slice(versionEnd + 1, statusEnd)) ?? 0;
  if (status < 100 || status > 699) return undefined;
  const reason = text.slice(statusEnd + 1, end);
  return { method: '', requestUri: '', version: text.slice(0, versionEnd), status, reason };
}
