/** The problem of a value for which `isUndecoded` holds. It does not quote the value, which may be a password. */
export const NOT_UTF8 = 'has a character that is not UTF-8: save the file as UTF-8';

/** Whether a part of a user's file did not decode. Invalid bytes become U+FFFD, and UTF-16 without a byte order mark has NULs. */
export function isUndecoded(text: string): boolean {
  return text.includes('\u{fffd}') || text.includes('\0');
}
