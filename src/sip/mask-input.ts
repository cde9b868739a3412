import { masked } from './mask-credentials.ts';

/** The body of an INFO, in whatever format it has its digits. */
const INFO_BODY = /^(\s*INFO .*?\n\r?\n)(.+)/s;
/** The report of KPML (RFC 4730). */
const KPML_DIGITS = /(\sdigits\s*=\s*["'])([^"']+)/g;
const STATE_KEY = /^(x-rehome-state[ \t]*:)(.*(?:\r?\n[ \t].*)*)/gim;

/**
 * Overwrites the DTMF digits that a caller has pressed, and the value of X-Rehome-State, which is the key under which
 * a server stores the conversation. The length stays.
 */
export function maskInput(message: string): string {
  return [INFO_BODY, KPML_DIGITS, STATE_KEY].reduce(
    (text, pattern) => text.replace(pattern, (_, before: string, secret: string) => before + masked(secret)),
    message,
  );
}
